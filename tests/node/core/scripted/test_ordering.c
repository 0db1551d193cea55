/* SPDX-License-Identifier: Apache-2.0 */
/* No ordered command overtakes an earlier one of its connection, whatever delays that one (G32). */
#include "tests/node/core/scripted/script.h"

static uint64_t submit_ordered(uint64_t follows, const struct kz_entry *entries, unsigned count)
{
    static const struct kz_command ordered[] = {
        {.is_ordered = true}, {.is_ordered = true}, {.is_ordered = true}};
    assert_true(count <= COUNT_OF(ordered));
    return submit_as(follows, entries, ordered, count);
}

static void only_an_unordered_command_overtakes_a_busy_one(void **state)
{
    (void)state;
    const struct kz_entry entries[] = {territory(1), application(2), application(3)};
    start_with(&(struct script_options){.roles = "Vvv", .pending_max = 1});
    elect();
    uint64_t first = submit_ordered(0, entries, 2);
    assert_int_equal(script.answers[1].code, KZ_ANSWER_BUSY);
    assert_reply(submit_ordered(first, entries + 2, 1), KZ_ANSWER_BUSY);
    assert_reply(submit_independent(application(4)), KZ_ANSWER_APPLIED);
    uint64_t again = submit_ordered(0, entries + 1, 1);
    assert_reply(again, KZ_ANSWER_APPLIED);
    assert_reply(submit_ordered(again, entries + 2, 1), KZ_ANSWER_APPLIED);
}

/* A full signature pool rejects a message before the core has seen the earlier ones. */
static void a_message_out_of_sequence_is_rejected_without_harm_to_earlier_ones(void **state)
{
    (void)state;
    const struct kz_entry entries[] = {territory(1), application(2), application(3)};
    lead("Vvv");
    uint64_t first = submit_ordered(0, entries, 1);
    uint64_t early = submit_ordered(TAG_MAX, entries + 2, 1);
    assert_reply(early, KZ_ANSWER_BUSY);
    assert_reply(submit_ordered(early, entries + 2, 1), KZ_ANSWER_BUSY);
    assert_reply(submit_ordered(early, entries, 1), KZ_ANSWER_REPEATED);
    assert_reply(submit_ordered(first, entries + 1, 1), KZ_ANSWER_APPLIED);
}

static void nothing_follows_a_command_that_was_lost_with_the_leadership(void **state)
{
    (void)state;
    const struct kz_entry entries[] = {territory(1), application(2)};
    lead("Vvv");
    hold_peers(true);
    uint64_t first = submit_ordered(0, entries, 1);
    take_over(2);
    assert_reply(first, KZ_ANSWER_UNKNOWN);
    hold_peers(false);
    commit(replicate((struct kz_entry){.type = KZ_BARRIER}, 1));
    elect();
    assert_reply(submit_ordered(first, entries + 1, 1), KZ_ANSWER_BUSY);
    assert_reply(submit_ordered(0, entries, 2), KZ_ANSWER_APPLIED);
}

/* Sends a duplicate of a command in flight, which is deferred, and a successor. Returns the tag. */
static uint64_t defer_with_successor(void)
{
    const struct kz_entry entries[] = {territory(1), application(2)};
    hold_peers(true);
    submit(territory(1));
    return submit_ordered(0, entries, 2);
}

static void release(void)
{
    hold_peers(false);
    acknowledge(2, metrics().last_index);
    confirm(2);
}

static void successors_wait_behind_a_deferred_command(void **state)
{
    (void)state;
    const struct kz_entry entries[] = {application(3), application(4)};
    lead("Vvv");
    uint64_t last = metrics().last_index;
    uint64_t second = submit_ordered(defer_with_successor(), entries, 1);
    assert_reply(submit_ordered(0, entries + 1, 1), KZ_ANSWER_BUSY);
    assert_int_equal(metrics().last_index, last + 1);
    submit_independent(territory(5));
    assert_int_equal(metrics().last_index, last + 2);
    release();
    confirm(2);
    assert_reply(second, KZ_ANSWER_APPLIED);
    assert_int_equal(script.replies[second].index, last + 4);
}

static void a_busy_command_does_not_end_the_deferred_ones_before_it(void **state)
{
    (void)state;
    const struct kz_entry entry = application(3);
    start_with(&(struct script_options){.roles = "Vvv", .pending_max = 3});
    elect();
    uint64_t first = defer_with_successor();
    assert_reply(submit_ordered(first, &entry, 1), KZ_ANSWER_BUSY);
    release();
    assert_reply(first, KZ_ANSWER_REPEATED);
    assert_int_equal(script.answers[1].code, KZ_ANSWER_APPLIED);
}

static void a_refused_claim_does_not_wait_behind_a_load(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t load = defer_with_successor();
    uint64_t claim = submit_independent(application(3));
    confirm(2);
    assert_reply(claim, KZ_ANSWER_REFUSED);
    assert_waiting(load);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(only_an_unordered_command_overtakes_a_busy_one),
        SCRIPTED(a_message_out_of_sequence_is_rejected_without_harm_to_earlier_ones),
        SCRIPTED(nothing_follows_a_command_that_was_lost_with_the_leadership),
        SCRIPTED(a_refused_claim_does_not_wait_behind_a_load),
        SCRIPTED(successors_wait_behind_a_deferred_command),
        SCRIPTED(a_busy_command_does_not_end_the_deferred_ones_before_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
