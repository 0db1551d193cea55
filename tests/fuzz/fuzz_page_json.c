/* SPDX-License-Identifier: Apache-2.0 */
/* The audit page's JSON parser agrees with jansson on every input. */
#include "statemachine/base/assert.h"
#include "tests/client/audit/page/json_comparison.h"

#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    KZ_ASSERT(kz_json_parsers_agree((const char *)data, size));
    return 0;
}
