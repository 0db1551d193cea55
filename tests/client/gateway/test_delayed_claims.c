/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the order in which delayed claims are released, and the work that this takes. */
#include "tests/statemachine/base/testing.h"

#include "client/services/gateway/api/state/delayed_claims.h"

#define CLAIMS 3000

static struct kz_delayed_claim items[CLAIMS];

struct morning {
    uint32_t open_territory;
    uint32_t check_count;
};

static bool must_wait(void *data, uint32_t territory)
{
    struct morning *morning = data;

    morning->check_count++;
    return territory != morning->open_territory;
}

/* Checks that LIST has exactly the items from FIRST to below END, at intervals of STEP. */
static void expect(const struct kz_delayed_claim *list, uint32_t first, uint32_t end, uint32_t step)
{
    for (uint32_t i = first; i < end; i += step, list = list->next)
        assert_ptr_equal(list, &items[i]);
    assert_null(list);
}

static void each_territory_is_checked_once_and_released_in_order_of_arrival(void **state)
{
    (void)state;
    struct kz_delayed_claims claims;

    kz_delayed_claims_init(&claims);
    for (uint32_t i = 0; i < CLAIMS; i++)
        kz_delayed_claims_add(&claims, 1 + i % 3, &items[i], 1);
    const uint32_t territories[] = {2, 1, 3};
    for (uint32_t i = 0; i < 3; i++) {
        struct morning morning = {.open_territory = territories[i]};
        assert_true(kz_delayed_claims_has(&claims, territories[i]));
        expect(kz_delayed_claims_take(&claims, 0, must_wait, &morning), territories[i] - 1, CLAIMS,
               3);
        assert_false(kz_delayed_claims_has(&claims, territories[i]));
        assert_int_equal(morning.check_count, 3 - i);
    }
    assert_null(claims.waiting);
    kz_delayed_claims_finish(&claims);
}

static void a_claim_is_released_at_its_deadline_even_if_no_morning_comes(void **state)
{
    (void)state;
    struct kz_delayed_claims claims;
    struct morning never = {.open_territory = 0};

    kz_delayed_claims_init(&claims);
    for (int day = 0; day < 2; day++) {
        for (uint32_t i = 0; i < 5; i++)
            kz_delayed_claims_add(&claims, 1, &items[i], 10 + i);
        assert_null(kz_delayed_claims_take(&claims, 9, must_wait, &never));
        expect(kz_delayed_claims_take(&claims, 11, must_wait, &never), 0, 2, 1);
        kz_delayed_claims_add(&claims, 1, &items[5], 15);
        expect(kz_delayed_claims_take(&claims, 15, must_wait, &never), 2, 6, 1);
        assert_null(claims.waiting);
    }
    kz_delayed_claims_finish(&claims);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_territory_is_checked_once_and_released_in_order_of_arrival),
        cmocka_unit_test(a_claim_is_released_at_its_deadline_even_if_no_morning_comes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
