/* SPDX-License-Identifier: Apache-2.0 */
/* The constant version of test programs, which a new commit therefore does not link again.
 * ops/cmake/KezekVersion.cmake overrides it in the installed programs. */
#include "client/common/process/version.h"

__attribute__((weak)) const char *kz_version(void)
{
    return "0.0.0";
}
