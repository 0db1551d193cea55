/* SPDX-License-Identifier: Apache-2.0 */
/* The number of pages of a work list depends on the waiting children, not on the ledger's age. */
#include "client/services/gateway/views/staff/work_list.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define SETTLED_CHILDREN 10000

static void apply_ok(struct town *town, struct kz_entry entry)
{
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static uint64_t add_attending(struct town *town)
{
    uint64_t number = town_application(town, KZ_GENERAL);
    apply_ok(town, (struct kz_entry){KZ_ATTEND, .attend = {number, 1, {1}}});
    return number;
}

static json_t *describe(void *context, const struct kz_application_view *application)
{
    (void)context;
    return json_integer((json_int_t)application->number);
}

static void children_who_have_their_place_fill_no_page(void **state)
{
    (void)state;
    struct town town = town_create();
    apply_ok(&town, (struct kz_entry){KZ_VERSION_ENTRY, .version = {kz_rules_known()}});
    apply_ok(&town,
             (struct kz_entry){KZ_POLICY,
                               .policy = {1, 18 * 60, 7 * 60, 1, 3, 3, .referral_days = 5,
                                          .by_wishes = KZ_SETTING_ON, .transfers = KZ_SETTING_ON}});
    for (int i = 0; i < SETTLED_CHILDREN; i++)
        (void)add_attending(&town);
    uint64_t mover = add_attending(&town);
    apply_ok(&town, (struct kz_entry){KZ_WISH, .wish = {mover, {2}}});
    uint64_t waiting = town_application(&town, KZ_GENERAL);

    const struct kz_work_page page = {1, {.limit = 100}, describe, NULL};
    json_t *read = kz_work_page_read(town.machine, &page);
    json_t *expected =
        json_pack("{s[II] sn}", "applications", (json_int_t)mover, (json_int_t)waiting, "next");
    assert_true(json_equal(read, expected));
    json_decref(expected);
    json_decref(read);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(children_who_have_their_place_fill_no_page),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
