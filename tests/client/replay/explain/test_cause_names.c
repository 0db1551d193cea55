/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/base/testing.h"

#include "client/replay/explain/position_change_causes.h"

static void the_newest_version_has_every_cause(void **state)
{
    (void)state;
    for (enum kz_cause cause = 0; cause < KZ_CAUSE_END; cause++) {
        assert_non_null(kz_cause_rule(cause));
        assert_int_equal(kz_cause_in_version(cause, KZ_CAUSES_VERSION), cause);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_newest_version_has_every_cause)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
