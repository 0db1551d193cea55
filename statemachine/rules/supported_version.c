/* SPDX-License-Identifier: Apache-2.0 */
/* The newest version of the rules that this build supports. The function has its own file so that
 * tests can link a replacement, which simulates a build of another version. */
#include "statemachine/rules/machine.h"

uint32_t kz_rules_known(void)
{
    return 8;
}
