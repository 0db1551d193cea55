/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for failed assertions and other fatal errors. */
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <stdlib.h>

void kz_panic(const char *file, int line, const char *message)
{
    (void)fprintf(stderr, "%s:%d: %s\n", file, line, message);
    abort();
}
