/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the share of bulk requests against a simulated supply of pseudonyms. */
#include "tests/statemachine/base/testing.h"

#include "client/services/pseudonyms/bulk_share.h"

#define RESERVE KZ_PSEUDONYM_FAMILY_RESERVE

static uint32_t take(struct kz_bulk_share *share, unsigned sender, uint16_t count, uint32_t supply,
                     uint64_t now_ms)
{
    const uint8_t key_hash[KZ_HASH_SIZE] = {(uint8_t)sender, (uint8_t)(sender >> 8)};

    return kz_bulk_share_take(share, &(struct kz_bulk_request){key_hash, count, supply, 2, now_ms});
}

/* Sender 0 ignores the time that it is given, and asks for one pseudonym every second. */
static void a_sender_that_waits_as_told_is_admitted_whatever_others_ask(void **state)
{
    static struct kz_bulk_share share;
    uint64_t due_ms[5] = {0};
    bool was_refused[5] = {false};
    uint32_t received[5] = {0};
    uint32_t supply = RESERVE + 250;

    (void)state;
    for (uint64_t now_ms = 0; now_ms < 86400000; now_ms += 1000, supply += 2) {
        if (take(&share, 0, 1, supply, now_ms) == 0) supply--;
        for (unsigned sender = 1; sender < 5; sender++) {
            if (now_ms < due_ms[sender] || received[sender] == 30000) continue;
            uint32_t wait_ms = take(&share, sender, 100, supply, now_ms);
            assert_false(was_refused[sender] && wait_ms > 0);
            was_refused[sender] = wait_ms > 0;
            due_ms[sender] = now_ms + wait_ms;
            if (wait_ms > 0) continue;
            supply -= 100;
            received[sender] += 100;
        }
        assert_true(supply >= RESERVE);
    }
    for (unsigned sender = 1; sender < 5; sender++)
        assert_int_equal(received[sender], 30000);
}

static void nothing_stays_set_aside_for_senders_that_do_not_return(void **state)
{
    static struct kz_bulk_share share;

    (void)state;
    for (unsigned sender = 1; sender <= KZ_BULK_WAITERS_MAX + 1; sender++)
        assert_true(take(&share, sender, 100, RESERVE, 0) > sender * 50000);
    assert_int_not_equal(take(&share, 0, 100, RESERVE + 100, 0), 0);
    assert_int_equal(take(&share, 0, 100, RESERVE + 100, 86400000), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_sender_that_waits_as_told_is_admitted_whatever_others_ask),
        cmocka_unit_test(nothing_stays_set_aside_for_senders_that_do_not_return),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
