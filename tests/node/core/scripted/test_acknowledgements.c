/* SPDX-License-Identifier: Apache-2.0 */
/* No entry is acknowledged or applied before it is committed and durable (G1). */
#include "node/core/clients/answers.h"
#include "tests/node/core/scripted/script.h"

#define APPLIED     (FIRST_INDEX - 1)
#define TYPE_OFFSET 1 /* The offset of the type in a record. */

/* ---- Commands ---- */

static void a_command_is_acknowledged_when_a_majority_of_the_voters_has_stored_it(void **state)
{
    (void)state;
    static const struct {
        const char *roles;
        unsigned needed; /* The number of other voters that must store it. */
    } cases[] = {{"V", 0},     {"Vss", 0},  {"Vv", 1},    {"sVsv", 1},  {"vVv", 1},
                 {"vvVss", 1}, {"Vvvv", 2}, {"svvvV", 2}, {"vvVvv", 2}, {"Vvvvvss", 2}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *roles = cases[i].roles;
        lead(roles);
        for (uint64_t id = 1; roles[id - 1] != '\0'; id++)
            script.peers[id].holds_writes = roles[id - 1] == 'v';
        uint64_t tag = submit(territory(1));
        unsigned stored = 0;
        for (uint64_t id = 1; stored < cases[i].needed; id++) {
            if (roles[id - 1] != 'v') continue;
            assert_waiting(tag);
            acknowledge(id, FIRST_INDEX + 1);
            stored++;
        }
        assert_reply(tag, KZ_ANSWER_APPLIED);
        assert_int_equal(script.replies[tag].index, FIRST_INDEX + 1);
    }
}

static void a_leader_acknowledges_only_the_writes_that_its_disk_has_finished(void **state)
{
    (void)state;
    static const char *const clusters[] = {"V", "Vv", "Vvv"};
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        lead(clusters[i]);
        script.holds_writes = true;
        uint64_t tags[4];
        for (size_t j = 0; j < COUNT_OF(tags); j++)
            tags[j] = submit(application(0));
        pass(HEARTBEAT_MS);
        assert_waiting(tags[0]);
        store(1);
        assert_reply(tags[0], KZ_ANSWER_APPLIED);
        assert_waiting(tags[1]);
        store(2);
        assert_reply(tags[2], KZ_ANSWER_APPLIED);
        assert_waiting(tags[3]);
    }
}

static void a_failed_write_acknowledges_nothing(void **state)
{
    (void)state;
    static const enum kz_status failures[] = {KZ_NO_SPACE, KZ_IO};
    for (size_t i = 0; i < COUNT_OF(failures); i++) {
        lead("V");
        script.holds_writes = true;
        uint64_t tag = submit(territory(1));
        deliver((struct kz_event){.type = KZ_EVENT_STORE_FAILED,
                                  .ticket = script.writes[0].ticket,
                                  .status = failures[i]});
        assert_waiting(tag);
        assert_int_equal(script.update.halted, failures[i] != KZ_NO_SPACE);
        if (script.update.halted) continue;
        store(1); /* The I/O shell repeats a write that found no space. */
        assert_reply(tag, KZ_ANSWER_APPLIED);
    }
}

static void a_command_gets_the_result_of_its_own_entry(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    uint64_t refused = submit(application(1));
    change(KZ_CHANGE_ADD, 4); /* This entry has no waiting command. */
    uint64_t accepted = submit(territory(2));
    acknowledge(2, FIRST_INDEX + 2);
    assert_int_equal(script.replies[refused].result, KZ_RESULT_UNKNOWN_TERRITORY);
    assert_waiting(accepted);
    acknowledge(2, FIRST_INDEX + 3);
    assert_int_equal(script.replies[accepted].result, KZ_RESULT_OK);
    assert_int_equal(script.replies[accepted].index, FIRST_INDEX + 3);
}

static void the_commands_of_one_frame_are_answered_when_the_last_is_applied(void **state)
{
    (void)state;
    const struct kz_entry entries[] = {territory(1), {.type = KZ_BARRIER}, application(2)};
    lead("Vvv");
    hold_peers(true);
    uint64_t tag = submit_all(entries, COUNT_OF(entries), false);
    acknowledge(2, FIRST_INDEX + 1);
    assert_waiting(tag);
    acknowledge(2, FIRST_INDEX + 2);
    assert_int_equal(script.answers[0].index, FIRST_INDEX + 1);
    assert_int_equal(script.answers[1].code, KZ_ANSWER_MALFORMED);
    assert_int_equal(script.answers[2].index, FIRST_INDEX + 2);
}

static void an_entry_that_turns_out_to_be_a_repeat_is_answered_with_the_original(void **state)
{
    (void)state;
    const struct kz_entry entry = territory(1);
    const struct kz_outcome outcome = {KZ_RESULT_REPEATED, KZ_RESULT_NOT_ALLOWED, .first_index = 2};
    lead("Vvv");
    hold_peers(true);
    uint64_t tag = submit(entry);
    kz_answers_on_applied(script.core, FIRST_INDEX + 1, script.core->term, &entry, &outcome);
    run();
    assert_reply(tag, KZ_ANSWER_REPEATED);
    assert_int_equal(script.replies[tag].result, KZ_RESULT_NOT_ALLOWED);
    assert_int_equal(script.replies[tag].index, 2);
}

/* ---- Losing the leadership ---- */

static void a_deposed_leader_acknowledges_exactly_the_commands_that_it_committed(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    const uint64_t tags[] = {submit(application(1)), submit(application(2)),
                             submit(application(3))};
    gather();
    acknowledge(2, FIRST_INDEX + 1);
    request_vote(3, script.core->term + 1);
    run();
    assert_reply(tags[0], KZ_ANSWER_APPLIED);
    assert_reply(tags[1], KZ_ANSWER_UNKNOWN);
    assert_reply(tags[2], KZ_ANSWER_UNKNOWN);
}

static void a_command_or_change_whose_entry_is_replaced_is_not_acknowledged(void **state)
{
    (void)state;
    for (int is_change = 0; is_change <= 1; is_change++) {
        lead("Vvv");
        hold_peers(true);
        uint64_t tag = is_change ? change(KZ_CHANGE_ADD, 4) : submit(application(1));
        gather();
        take_over(2);
        commit(replicate(territory(2), 1));
        run();
        commit(FIRST_INDEX + 1);
        assert_int_equal(metrics().applied_index, FIRST_INDEX + 1);
        assert_reply(tag, KZ_ANSWER_UNKNOWN);
    }
}

/* The node leads before and after the step, but another leader could have replaced its entries. */
static void a_leadership_that_is_lost_and_won_in_one_step_counts_as_lost(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    uint64_t command = submit(application(1));
    uint64_t read = query();
    const struct kz_core_metrics before = metrics();
    gather();
    take_over(2);
    send_raft(2, (struct raft_message){.type = RAFT_TIMEOUT_NOW,
                                       .timeout_now = {.term = script.term,
                                                       .last_log_index = before.last_index,
                                                       .last_log_term = before.term}});
    grant_vote(2, script.term + 1, false);
    run();
    assert_int_equal(metrics().elections, before.elections + 1);
    assert_reply(command, KZ_ANSWER_UNKNOWN);
    assert_reply(read, KZ_ANSWER_UNAVAILABLE);
}

static void a_failed_transfer_keeps_the_waiting_commands(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    uint64_t tag = submit(application(1));
    uint64_t elections = metrics().elections;
    change(KZ_CHANGE_LEADER, 2);
    pass(ELECTION_MS + HEARTBEAT_MS);
    assert_int_equal(metrics().leader, 1);
    assert_int_equal(metrics().elections, elections);
    acknowledge(3, FIRST_INDEX + 1);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

/* ---- Followers ---- */

static void a_follower_acknowledges_and_applies_only_what_it_has_stored(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    script.holds_writes = true;
    uint64_t first = replicate(application(0), 2);
    uint64_t second = replicate(application(0), 2);
    commit(second);
    pass(HEARTBEAT_MS);
    assert_int_equal(script.peers[2].acknowledged, APPLIED);
    assert_int_equal(metrics().applied_index, APPLIED);
    store(1);
    commit(second);
    assert_int_equal(script.peers[2].acknowledged, first);
    assert_int_equal(metrics().applied_index, first);
}

static void a_follower_applies_exactly_the_committed_part_of_a_batch(void **state)
{
    (void)state;
    static const uint64_t counts[] = {1, 2, 17, 33, 50, 59, 60, 61, 120};
    start("Vvv");
    take_over(2);
    replicate(application(0), 60);
    replicate(application(0), 60);
    for (size_t i = 0; i < COUNT_OF(counts); i++) {
        commit(APPLIED + counts[i]);
        assert_int_equal(metrics().applied_index, APPLIED + counts[i]);
    }
}

static void a_step_applies_more_entries_only_when_the_node_is_far_behind(void **state)
{
    (void)state;
    static const struct {
        uint32_t behind;
        uint32_t applied;
    } cases[] = {{KZ_STEP_APPLIED_MAX + 1, KZ_STEP_APPLIED_MAX},
                 {KZ_PENDING_MAX + KZ_STEP_APPLIED_MAX + 1, KZ_STEP_APPLIED_MAX + 1},
                 {2 * KZ_PENDING_MAX + 1, KZ_PENDING_MAX}};
    const struct kz_entry entry = {.type = KZ_WITHDRAW, .application_only.application = 1};
    start("Vvv");
    take_over(2);
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        uint64_t before = script.commit_index;
        while (script.last_index < before + cases[i].behind)
            replicate(entry, 4096);
        assert_int_equal(script.core->applied, before);
        gather();
        commit(before + cases[i].behind);
        step();
        assert_int_equal(script.core->applied - before, cases[i].applied);
        assert_int_equal(script.update.wake_ms, script.now_ms);
    }
}

/* ---- Entries that cannot be applied ---- */

/* Commits all entries, and expects the node to halt after entry APPLIED_INDEX. */
static void assert_halts(enum kz_status status, uint64_t applied_index, const char *text)
{
    uint64_t tag = query();
    gather();
    send_pair(2, KZ_PEER_READ_INDEX_ANSWER, script.core->reads.round, applied_index);
    commit(script.last_index);
    run();
    assert_true(script.update.halted);
    assert_int_equal(script.update.halt.status, status);
    assert_non_null(strstr(script.update.halt.text, text));
    assert_int_equal(script.core->applied, applied_index);
    assert_waiting(tag);
}

static void a_node_halts_before_an_entry_that_it_cannot_apply(void **state)
{
    (void)state;
    static const struct {
        bool is_too_old;
        enum kz_status status;
        const char *text;
    } cases[] = {{false, KZ_NEWER, "entry 5 of the ledger needs a newer version"},
                 {true, KZ_CORRUPT, "entry 5 of the ledger cannot be applied"}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        start("Vvv");
        take_over(2);
        replicate(application(0), 1);
        replicate(application(0), 2);
        /* No node accepts such a record from a leader, but it may find one in its own ledger. */
        uint8_t *record = kz_driver_cached(script.core->driver, 5)->bytes + KZ_ENTRY_PREFIX_SIZE;
        if (cases[i].is_too_old)
            kz_record_set_time(record, 1);
        else
            record[TYPE_OFFSET] = KZ_ENTRY_TYPE_END;
        assert_halts(cases[i].status, 4, cases[i].text);
    }
}

static void a_node_applies_nothing_after_a_checkpoint_that_contradicts_its_state(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    uint64_t barrier = replicate((struct kz_entry){.type = KZ_BARRIER}, 1);
    const struct kz_checkpoint_fields wrong = {.at = barrier, .version = kz_rules_known()};
    replicate((struct kz_entry){.type = KZ_CHECKPOINT, .checkpoint = wrong}, 2);
    assert_halts(KZ_CORRUPT, barrier + 1, "a majority of the voters has");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_command_is_acknowledged_when_a_majority_of_the_voters_has_stored_it),
        SCRIPTED(a_leader_acknowledges_only_the_writes_that_its_disk_has_finished),
        SCRIPTED(a_failed_write_acknowledges_nothing),
        SCRIPTED(a_command_gets_the_result_of_its_own_entry),
        SCRIPTED(the_commands_of_one_frame_are_answered_when_the_last_is_applied),
        SCRIPTED(an_entry_that_turns_out_to_be_a_repeat_is_answered_with_the_original),
        SCRIPTED(a_deposed_leader_acknowledges_exactly_the_commands_that_it_committed),
        SCRIPTED(a_command_or_change_whose_entry_is_replaced_is_not_acknowledged),
        SCRIPTED(a_leadership_that_is_lost_and_won_in_one_step_counts_as_lost),
        SCRIPTED(a_failed_transfer_keeps_the_waiting_commands),
        SCRIPTED(a_follower_acknowledges_and_applies_only_what_it_has_stored),
        SCRIPTED(a_follower_applies_exactly_the_committed_part_of_a_batch),
        SCRIPTED(a_step_applies_more_entries_only_when_the_node_is_far_behind),
        SCRIPTED(a_node_halts_before_an_entry_that_it_cannot_apply),
        SCRIPTED(a_node_applies_nothing_after_a_checkpoint_that_contradicts_its_state),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
