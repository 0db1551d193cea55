/* SPDX-License-Identifier: Apache-2.0 */
/* When a leader appends a `barrier` or `version` entry, what a node hashes at a barrier, and how it
 * compares an applied checkpoint with its own hashes (G7, G8). */
#include "tests/node/core/lone_core.h"

/* Applies a barrier and its checkpoint. */
static void complete_checkpoint(void)
{
    const struct kz_digest_value own = hash_barrier();
    const struct kz_entry checkpoint = checkpoint_of(&own);
    apply_entry(&checkpoint);
    step();
    assert_false(core.halted);
}

/* Checks that a barrier becomes due after exactly DELAY_MS. */
static void check_barrier_after(uint64_t delay_ms)
{
    core.now_ms += delay_ms - 1;
    assert_int_equal(due(), NOTHING_DUE);
    core.now_ms++;
    assert_int_equal(due(), KZ_BARRIER);
}

/* ---- When a barrier is due ---- */

static void a_barrier_follows_the_first_uncovered_command_after_a_fixed_delay(void **state)
{
    (void)state;
    begin(3, 0);
    for (unsigned round = 0; round < 2; round++) {
        complete_checkpoint();
        core.now_ms += 2 * KZ_CHECKPOINT_TIMEOUT_MS;
        assert_int_equal(due(), NOTHING_DUE);
        apply(KZ_CLAIM);
        core.now_ms += 100;
        apply(KZ_CLAIM);
        check_barrier_after(KZ_CHECKPOINT_DELAY_MS - 100);
    }
    assert_false(has_logged("checkpoint_missing"));
}

static void a_command_between_a_barrier_and_its_checkpoint_gets_the_next_one(void **state)
{
    (void)state;
    begin(3, 0);
    const struct kz_digest_value own = hash_barrier();
    const struct kz_entry checkpoint = checkpoint_of(&own);
    apply(KZ_CLAIM);
    apply_entry(&checkpoint);
    check_barrier_after(KZ_CHECKPOINT_DELAY_MS);
}

static void a_barrier_is_due_after_an_interval_of_entries(void **state)
{
    (void)state;
    begin(3, 0);
    complete_checkpoint();
    for (uint32_t uncovered = 1; uncovered < core.options.digest_interval; uncovered++) {
        assert_int_equal(due(), NOTHING_DUE);
        apply(KZ_CLAIM);
    }
    assert_int_equal(due(), KZ_BARRIER);
}

static void a_barrier_follows_a_daily_entry_once_no_scheduled_entry_is_due(void **state)
{
    static const enum kz_entry_type types[] = {KZ_PUBLISH, KZ_MORNING};
    (void)state;
    begin(3, 0);
    for (size_t i = 0; i < COUNT_OF(types); i++) {
        complete_checkpoint();
        assert_int_equal(due(), NOTHING_DUE);
        apply(types[i]);
        core.scheduled.may_be_due = true;
        assert_int_equal(due(), NOTHING_DUE);
        core.scheduled.may_be_due = false;
        assert_int_equal(due(), KZ_BARRIER);
    }
}

static void a_membership_gets_a_barrier_at_once(void **state)
{
    (void)state;
    begin(3, 0);
    hash_barrier();
    assert_int_equal(due(), NOTHING_DUE);
    apply(KZ_MEMBERSHIP);
    assert_int_equal(due(), KZ_BARRIER);
}

static void a_barrier_without_a_checkpoint_is_replaced_after_the_timeout(void **state)
{
    (void)state;
    begin(3, 0);
    apply(KZ_BARRIER);
    core.now_ms += KZ_CHECKPOINT_TIMEOUT_MS - 1;
    apply(KZ_BARRIER);
    assert_false(has_logged("checkpoint_missing"));

    apply(KZ_MORNING);
    check_barrier_after(KZ_CHECKPOINT_TIMEOUT_MS);
    apply(KZ_BARRIER);
    assert_true(has_logged("checkpoint_missing at=4 "));
}

/* ---- When a `version` entry is due ---- */

static void the_rules_advance_to_the_newest_version_that_every_member_supports(void **state)
{
    enum { UNKNOWN = 100, DISCONNECTED };
    static const struct {
        uint32_t voter, standby, expected;
    } cases[] = {{4, 4, 4},       {5, 4, 4},       {4, 5, 4},
                 {5, 5, 5},       {3, 5, 0},       {5, 3, 0},
                 {UNKNOWN, 5, 0}, {5, UNKNOWN, 0}, {DISCONNECTED, 5, 0},
                 {2, 2, 0}};
    struct kz_entry entry;
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        begin_with(2, 2, 1, 3);
        if (cases[i].voter != UNKNOWN) connect_peer(1)->state.rules = cases[i].voter;
        if (cases[i].voter == DISCONNECTED) kz_peers_find(&core, 1)->accepted = NULL;
        if (cases[i].standby != UNKNOWN) connect_peer(3)->state.rules = cases[i].standby;
        assert_true(kz_agreement_due(&core, &entry));
        assert_int_equal(entry.type, cases[i].expected > 0 ? KZ_VERSION_ENTRY : KZ_BARRIER);
        if (cases[i].expected > 0) assert_int_equal(entry.version.rules, cases[i].expected);
    }

    begin_with(1, 2, 0, 3);
    connect_peer(2)->state.rules = kz_rules_known() + 1;
    assert_true(kz_agreement_due(&core, &entry));
    assert_int_equal(entry.version.rules, kz_rules_known());
}

/* ---- What is hashed ---- */

static void only_a_running_voter_under_rules_with_checkpoints_hashes_a_barrier(void **state)
{
    static const struct {
        uint64_t self;
        uint32_t rules;
        enum kz_phase phase;
        bool hashes;
    } cases[] = {{1, KZ_RULES_WITH_CHECKPOINTS, KZ_RUNNING, true},
                 {1, KZ_RULES_WITH_CHECKPOINTS - 1, KZ_RUNNING, false},
                 {1, KZ_RULES_WITH_CHECKPOINTS, KZ_REPLAYING, false},
                 {4, KZ_RULES_WITH_CHECKPOINTS, KZ_RUNNING, false}};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        begin_with(cases[i].self, 3, 1, cases[i].rules);
        core.phase = cases[i].phase;
        uint64_t barrier = apply(KZ_BARRIER);
        core.phase = KZ_RUNNING;
        apply(KZ_CLAIM);
        step();
        assert_int_equal(core.checkpoints.request.at, cases[i].hashes ? barrier : 0);
    }
}

static void the_roots_are_requested_once_and_after_the_pause_between_slices(void **state)
{
    (void)state;
    begin(3, 0);
    uint64_t barrier = apply(KZ_BARRIER);
    core.checkpoints.slice_ms = core.now_ms + 1;
    step();
    assert_int_equal(core.checkpoints.request.at, 0);
    core.now_ms++;
    step();
    assert_int_equal(core.checkpoints.request.at, barrier);
    kz_checkpoints_cancel_request(&core);
    step();
    assert_int_equal(core.checkpoints.request.at, 0);
}

static void a_barrier_without_positions_cancels_the_copy_for_an_earlier_one(void **state)
{
    (void)state;
    begin(3, 0);
    apply(KZ_BARRIER);
    assert_non_null(core.checkpoints.copier.machine);
    around.waiting = KZ_DIGEST_WAITING_MAX + 1;
    uint64_t barrier = apply(KZ_BARRIER);
    assert_null(core.checkpoints.copier.machine);
    step();
    assert_int_equal(core.checkpoints.request.at, barrier);
}

static void entries_that_cannot_be_hashed_are_read_again_and_nothing_is_signed(void **state)
{
    (void)state;
    begin(1, 0);
    core.results.stored = apply(KZ_BARRIER);
    for (uint64_t failed = 1; failed <= 2; failed++) {
        kz_agreement_on_hashed(&core,
                               &(struct kz_hashes){.at = core.applied, .failed_index = failed});
        step();
        assert_int_equal(core.storage.load_request_count, 1);
        assert_int_equal(core.storage.load_requests[0].first, 1);
        assert_int_equal(around.signed_count, 0);
    }
}

/* ---- Applied checkpoints ---- */

static void a_checkpoint_that_differs_in_any_hash_halts_the_node(void **state)
{
    enum { NONE, VERSION, STATE, RESULTS, ROOT, QUEUES, POSITIONS, FIELDS };
    (void)state;
    for (int kind = 0; kind < 2 * FIELDS; kind++) {
        int wrong = kind % FIELDS;
        bool are_roots_late = kind >= FIELDS;
        begin(3, 0);
        const struct kz_digest_value own = hash_barrier();
        struct kz_entry entry = checkpoint_of(&own);
        entry.checkpoint.version -= wrong == VERSION;
        entry.checkpoint.state[KZ_ID_SIZE - 1] ^= wrong == STATE;
        entry.checkpoint.results[KZ_HASH_SIZE - 1] ^= wrong == RESULTS;
        entry.checkpoint.root[KZ_HASH_SIZE - 1] ^= wrong == ROOT;
        entry.checkpoint.queues += wrong == QUEUES;
        entry.checkpoint.positions[KZ_HASH_SIZE - 1] ^= wrong == POSITIONS;

        if (are_roots_late) {
            begin(3, 0);
            apply(KZ_BARRIER);
        }
        apply_entry(&entry);
        assert_int_equal(core.halted, wrong != NONE && (wrong < ROOT || !are_roots_late));
        if (are_roots_late) deliver_roots(own.at);
        assert_int_equal(core.halted, wrong != NONE);
        assert_int_equal(core.halt.status, wrong != NONE ? KZ_CORRUPT : KZ_OK);
    }
}

static void a_digest_of_an_older_ledger_is_compared_too(void **state)
{
    (void)state;
    for (uint8_t difference = 0; difference <= 1; difference++) {
        struct kz_digest_value own;
        begin_with(1, 3, 0, KZ_RULES_WITH_CHECKPOINTS - 1);
        apply(KZ_MORNING);
        assert_true(kz_digests_next(core.comparison.digests, &own));
        /* The fields of a `digest` are the first ones of a `checkpoint`. The rest is ignored. */
        struct kz_entry entry = checkpoint_of(&own);
        entry.type = KZ_DIGEST;
        entry.checkpoint.queues = 1;
        entry.digest.state[0] ^= difference;
        apply_entry(&entry);
        assert_int_equal(core.halted, difference);
        assert_int_equal(kz_digest_values_equal(&core.comparison.verified, &own), !difference);
    }
}

static void a_checkpoint_of_an_entry_without_hashes_is_logged_and_not_compared(void **state)
{
    (void)state;
    begin(3, 0);
    assert_false(has_logged("digest_not_compared"));
    apply_entry(&(struct kz_entry){.type = KZ_CHECKPOINT, .checkpoint = {.at = 1}});
    assert_false(core.halted);
    assert_true(has_logged("digest_not_compared entry=3 at=1"));
    assert_int_equal(core.comparison.verified.at, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_barrier_follows_the_first_uncovered_command_after_a_fixed_delay,
                                  end),
        cmocka_unit_test_teardown(a_command_between_a_barrier_and_its_checkpoint_gets_the_next_one,
                                  end),
        cmocka_unit_test_teardown(a_barrier_is_due_after_an_interval_of_entries, end),
        cmocka_unit_test_teardown(a_barrier_follows_a_daily_entry_once_no_scheduled_entry_is_due,
                                  end),
        cmocka_unit_test_teardown(a_membership_gets_a_barrier_at_once, end),
        cmocka_unit_test_teardown(a_barrier_without_a_checkpoint_is_replaced_after_the_timeout,
                                  end),
        cmocka_unit_test_teardown(
            the_rules_advance_to_the_newest_version_that_every_member_supports, end),
        cmocka_unit_test_teardown(
            only_a_running_voter_under_rules_with_checkpoints_hashes_a_barrier, end),
        cmocka_unit_test_teardown(the_roots_are_requested_once_and_after_the_pause_between_slices,
                                  end),
        cmocka_unit_test_teardown(a_barrier_without_positions_cancels_the_copy_for_an_earlier_one,
                                  end),
        cmocka_unit_test_teardown(
            entries_that_cannot_be_hashed_are_read_again_and_nothing_is_signed, end),
        cmocka_unit_test_teardown(a_checkpoint_that_differs_in_any_hash_halts_the_node, end),
        cmocka_unit_test_teardown(a_digest_of_an_older_ledger_is_compared_too, end),
        cmocka_unit_test_teardown(
            a_checkpoint_of_an_entry_without_hashes_is_logged_and_not_compared, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
