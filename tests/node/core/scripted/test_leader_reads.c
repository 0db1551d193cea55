/* SPDX-License-Identifier: Apache-2.0 */
/* Linearizable reads on a leader, and the read indexes that it gives to its followers (G2). */
#include "tests/node/core/scripted/script.h"

#define READ_TIMEOUT_MS (4 * ELECTION_MS + 500)

static unsigned rounds_sent_to(uint64_t id)
{
    return script.peers[id].counts[KZ_PEER_CONFIRM];
}

static uint64_t last_round(void)
{
    return script.peers[2].pairs[KZ_PEER_CONFIRM].second;
}

static void confirm_round(uint64_t id, uint64_t round)
{
    send_pair(id, KZ_PEER_CONFIRMED, script.core->term, round);
}

/* ---- The quorum ---- */

static void a_read_needs_a_majority_of_the_voters_and_no_standby(void **state)
{
    (void)state;
    static const struct {
        const char *roles;
        unsigned needed; /* The number of other voters that must confirm. */
    } cases[] = {{"V", 0},     {"Vss", 0},  {"Vv", 1},    {"sVsv", 1},  {"vVv", 1},
                 {"vvVss", 1}, {"Vvvv", 2}, {"svvvV", 2}, {"vvVvv", 2}, {"Vvvvvss", 2}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *roles = cases[i].roles;
        lead(roles);
        uint64_t tag = query();
        for (uint64_t id = 1; roles[id - 1] != '\0'; id++) {
            assert_int_equal(rounds_sent_to(id), roles[id - 1] == 'v');
            if (roles[id - 1] == 's') confirm_round(id, script.core->reads.round);
        }
        unsigned confirmed = 0;
        for (uint64_t id = 1; confirmed < cases[i].needed; id++) {
            if (roles[id - 1] != 'v') continue;
            assert_waiting(tag);
            confirm(id);
            confirm(id); /* A voter counts once. */
            confirmed++;
        }
        assert_reply(tag, KZ_ANSWER_APPLIED);
    }
}

/* Begins three rounds with one read each. Digit N of CHOICE, in base 4, is the number of those
 * rounds that the N-th other voter confirms. */
static void check_three_rounds(unsigned voters, unsigned choice)
{
    uint64_t before = script.core->reads.round;
    const uint64_t tags[] = {query(), query(), query()};
    unsigned supporters[COUNT_OF(tags)] = {1, 1, 1};
    gather();
    for (uint64_t id = 1; id <= voters; id++) {
        if (id == script.id) continue;
        confirm_round(id, before + choice % 4);
        for (unsigned read = 0; read < choice % 4; read++)
            supporters[read]++;
        choice /= 4;
    }
    run();
    for (size_t read = 0; read < COUNT_OF(tags); read++)
        assert_reply(tags[read], 2 * supporters[read] > voters ? KZ_ANSWER_APPLIED : WAITING);

    gather();
    for (uint64_t id = 1; id <= voters; id++)
        if (id != script.id) confirm(id);
    run();
    script.last_tag = 0;
}

static void a_confirmation_covers_its_round_and_the_earlier_ones(void **state)
{
    (void)state;
    static const char *const clusters[] = {"vV", "Vvv", "vvV", "vvvV", "vvVvv"};
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        unsigned voters = (unsigned)strlen(clusters[i]);
        lead(clusters[i]);
        for (unsigned choice = 0; choice < 1u << 2 * (voters - 1); choice++)
            check_three_rounds(voters, choice);
    }
}

static void a_voter_that_never_connected_confirms_nothing(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3});
    elect();
    uint64_t tag = query();
    assert_waiting(tag);
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_promoted_voter_counts_before_its_promotion_is_committed(void **state)
{
    (void)state;
    lead("Vvvs");
    hold_peers(true);
    assert_waiting(change(KZ_CHANGE_PROMOTE, 4));
    uint64_t tag = query();
    confirm(2);
    assert_waiting(tag);
    confirm(4);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void only_a_confirmation_of_this_term_and_round_counts(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t tag = query();
    send_pair(2, KZ_PEER_CONFIRMED, script.core->term - 1, last_round());
    send_pair(2, KZ_PEER_CONFIRMED, script.core->term + 1, last_round());
    confirm_round(2, last_round() - 1);
    confirm_round(2, last_round() + 1);
    assert_waiting(tag);
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_waiting(query());
}

static void a_late_confirmation_does_not_undo_a_newer_one(void **state)
{
    (void)state;
    lead("Vvvvv");
    query();
    uint64_t tag = query();
    confirm(2);
    confirm_round(2, last_round() - 1);
    confirm(3);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_round_is_repeated_at_each_heartbeat_until_it_is_confirmed(void **state)
{
    (void)state;
    lead("Vvv");
    pass(HEARTBEAT_MS);
    assert_int_equal(rounds_sent_to(2), 0);
    gather();
    query();
    uint64_t tag = query();
    run();
    uint64_t round = last_round();
    for (unsigned count = 1; count <= 2; count++) {
        pass(HEARTBEAT_MS - 1);
        assert_int_equal(rounds_sent_to(2), count);
        pass(1);
        assert_int_equal(rounds_sent_to(2), count + 1);
    }
    confirm_round(2, round);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    pass(2 * HEARTBEAT_MS);
    assert_int_equal(rounds_sent_to(2), 3);
}

static void an_unconfirmed_read_fails_at_its_deadline(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t tag = query();
    pass(READ_TIMEOUT_MS - 1);
    assert_waiting(tag);
    pass(1);
    assert_reason(tag, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
}

/* ---- The read index ---- */

/* The followers may already have shown the entry to their clients. */
static void a_read_waits_for_a_committed_entry_that_the_leader_has_not_stored(void **state)
{
    (void)state;
    lead("Vvv");
    script.holds_writes = true;
    submit(territory(1));
    assert_int_equal(metrics().commit_index, FIRST_INDEX + 1);
    uint64_t tag = query();
    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    confirm(2);
    assert_int_equal(script.peers[3].pairs[KZ_PEER_READ_INDEX_ANSWER].second, FIRST_INDEX + 1);
    assert_waiting(tag);
    store(1);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_int_equal(script.replies[tag].index, FIRST_INDEX + 1);
}

static void a_read_neither_waits_for_an_uncommitted_entry_nor_sees_it(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    submit(territory(1));
    uint64_t tag = query();
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_int_equal(script.replies[tag].index, FIRST_INDEX);
}

/* The old leader may have committed and acknowledged its last entry. */
static void a_new_leader_serves_no_read_before_it_commits_an_entry_of_its_term(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    uint64_t inherited = replicate(territory(1), 1);
    hold_peers(true);
    elect();
    uint64_t expired = query();
    pass(1);
    uint64_t tag = query();
    pass(READ_TIMEOUT_MS - 1);
    assert_reply(expired, KZ_ANSWER_UNAVAILABLE);

    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    acknowledge(2, inherited);
    assert_int_equal(rounds_sent_to(2), 0);
    acknowledge(2, inherited + 1);
    assert_waiting(tag);
    confirm(2);
    assert_int_equal(script.replies[tag].index, inherited + 1);
    assert_int_equal(script.peers[3].pairs[KZ_PEER_READ_INDEX_ANSWER].second, inherited + 1);
}

/* ---- Losing the leadership ---- */

static void a_deposed_leader_fails_its_unconfirmed_reads(void **state)
{
    (void)state;
    for (int knows_leader = 0; knows_leader <= 1; knows_leader++) {
        lead("Vvv");
        const uint64_t tags[] = {query(), query()};
        if (knows_leader)
            take_over(2);
        else
            request_vote(2, script.core->term + 1);
        assert_reason(tags[0], KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
        assert_reason(tags[1], KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    }
}

static void nothing_from_an_earlier_term_counts_after_a_reelection(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t old_term = script.core->term;
    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    take_over(2);
    elect();
    pass(2 * HEARTBEAT_MS);
    assert_int_equal(rounds_sent_to(2), 1);

    uint64_t old_round = last_round();
    uint64_t tag = query();
    send_pair(2, KZ_PEER_CONFIRMED, old_term, last_round());
    confirm_round(2, old_round);
    assert_waiting(tag);
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_int_equal(script.peers[3].counts[KZ_PEER_READ_INDEX_ANSWER], 0);
}

static void no_round_begins_during_a_transfer_and_earlier_rounds_are_void(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t before = query();
    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    unsigned sent = rounds_sent_to(2);
    change(KZ_CHANGE_LEADER, 2);
    assert_reply(before, KZ_ANSWER_UNAVAILABLE);
    uint64_t during = query();
    confirm(2);
    assert_int_equal(rounds_sent_to(2), sent);
    assert_waiting(during);

    pass(ELECTION_MS + HEARTBEAT_MS); /* The successor does not take over. */
    assert_waiting(during);
    confirm(2);
    assert_reply(during, KZ_ANSWER_APPLIED);
    assert_int_equal(script.peers[3].counts[KZ_PEER_READ_INDEX_ANSWER], 0);
}

/* ---- Requests from followers ---- */

static void assert_index_answers(uint64_t id, unsigned count, uint64_t nonce, uint64_t index)
{
    const struct scripted_peer *peer = &script.peers[id];
    assert_int_equal(peer->counts[KZ_PEER_READ_INDEX_ANSWER], count);
    assert_int_equal(peer->pairs[KZ_PEER_READ_INDEX_ANSWER].first, nonce);
    assert_int_equal(peer->pairs[KZ_PEER_READ_INDEX_ANSWER].second, index);
}

static void each_request_for_the_read_index_waits_for_a_round_that_began_after_it(void **state)
{
    (void)state;
    lead("Vvvs");
    send_pair(4, KZ_PEER_READ_INDEX, 77, 0);
    uint64_t first_round = last_round();
    submit(territory(1));
    send_pair(4, KZ_PEER_READ_INDEX, 78, 0);
    assert_index_answers(4, 0, 0, 0);
    confirm_round(2, first_round);
    assert_index_answers(4, 1, 77, FIRST_INDEX);
    confirm(2);
    assert_index_answers(4, 2, 78, FIRST_INDEX + 1);
    pass(HEARTBEAT_MS);
    assert_index_answers(4, 2, 78, FIRST_INDEX + 1);
}

static void one_round_answers_the_latest_request_of_each_follower(void **state)
{
    (void)state;
    lead("Vvv");
    gather();
    send_pair(2, KZ_PEER_READ_INDEX, 77, 0);
    send_pair(3, KZ_PEER_READ_INDEX, 55, 0);
    send_pair(2, KZ_PEER_READ_INDEX, 78, 0);
    run();
    assert_int_equal(rounds_sent_to(2), 1);
    confirm(2);
    assert_index_answers(2, 1, 78, FIRST_INDEX);
    assert_index_answers(3, 1, 55, FIRST_INDEX);

    send_pair(2, KZ_PEER_READ_INDEX, 79, 0);
    confirm(2);
    assert_index_answers(2, 2, 79, FIRST_INDEX);
    assert_index_answers(3, 1, 55, FIRST_INDEX);
}

static void requests_beyond_the_limit_are_dropped(void **state)
{
    (void)state;
    lead("Vvv");
    for (uint64_t nonce = 1; nonce <= KZ_READ_INDEXES_MAX + 1; nonce++)
        send_pair(3, KZ_PEER_READ_INDEX, nonce, 0);
    confirm(2);
    assert_index_answers(3, KZ_READ_INDEXES_MAX, KZ_READ_INDEXES_MAX, FIRST_INDEX);
}

/* ---- Queues and limits ---- */

/* Sends a query that costs LOOKUPS. */
static uint64_t query_of_cost(uint32_t lookups, bool is_local)
{
    static const uint8_t numbers[KZ_NUMBERS_MAX * 8];
    return send_query((struct kz_query){
        .what = KZ_QUERY_POSITIONS, .local = is_local, .count = lookups - 1, .numbers = numbers});
}

static void a_local_read_needs_no_round_and_delays_none(void **state)
{
    (void)state;
    lead("Vvv");
    assert_reply(query_of_cost(2, true), KZ_ANSWER_APPLIED);
    assert_int_equal(rounds_sent_to(2), 0);
    gather();
    query_of_cost(2, true);
    uint64_t tag = query();
    run();
    assert_waiting(tag);
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_step_stops_answering_when_its_lookups_are_used_up(void **state)
{
    (void)state;
    for (uint32_t cost = KZ_STEP_LOOKUPS_MAX - 1; cost <= KZ_STEP_LOOKUPS_MAX; cost++) {
        lead("V");
        gather();
        query_of_cost(cost, false);
        uint64_t tag = query();
        step();
        assert_reply(tag, cost < KZ_STEP_LOOKUPS_MAX ? KZ_ANSWER_APPLIED : WAITING);
        assert_int_equal(script.update.wake_ms, script.now_ms);
    }
}

static void a_confirmed_read_does_not_expire_while_it_waits_for_its_turn(void **state)
{
    (void)state;
    lead("Vvv");
    query_of_cost(KZ_STEP_LOOKUPS_MAX, false);
    uint64_t tag = query();
    pass(READ_TIMEOUT_MS - 1);
    script.now_ms++;
    confirm(2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_connection_has_a_limit_of_pending_lookups(void **state)
{
    (void)state;
    lead("Vvv");
    for (int repeat = 0; repeat < 2; repeat++) {
        query_of_cost(KZ_PENDING_PER_LINK_MAX / 2, false);
        query_of_cost(KZ_PENDING_PER_LINK_MAX / 2 - 1, false);
        assert_waiting(query());
        assert_reason(query(), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
        confirm(2);
    }
}

/* A stranger may use a quarter of the limit. */
static void waiting_reads_have_a_limit_in_bytes(void **state)
{
    (void)state;
    const size_t share = KZ_PENDING_READS_SIZE / 4;
    lead("Vvv");
    connect_client(false);
    query();
    size_t size = script.core->reads.bytes;
    assert_true(size > 0);
    script.core->reads.bytes = share - size;
    assert_waiting(query());
    assert_reason(query(), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
    confirm(2);
    assert_int_equal(script.core->reads.bytes, share - 2 * size);
}

static void a_malformed_query_closes_its_connection(void **state)
{
    (void)state;
    lead("V");
    deliver((struct kz_event){
        .type = KZ_EVENT_FRAME, .link = script.client, .frame.type = KZ_MESSAGE_QUERY});
    assert_int_equal(script.update.close_count, 1);
    assert_int_equal(script.update.closes[0], script.client);
}

static void the_read_of_a_client_that_has_left_does_not_block_the_next(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t abandoned = query();
    deliver((struct kz_event){.type = KZ_EVENT_CLOSED, .link = script.client});
    connect_client(true);
    uint64_t tag = query();
    confirm(2);
    assert_waiting(abandoned);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_read_needs_a_majority_of_the_voters_and_no_standby),
        SCRIPTED(a_confirmation_covers_its_round_and_the_earlier_ones),
        SCRIPTED(a_voter_that_never_connected_confirms_nothing),
        SCRIPTED(a_promoted_voter_counts_before_its_promotion_is_committed),
        SCRIPTED(only_a_confirmation_of_this_term_and_round_counts),
        SCRIPTED(a_late_confirmation_does_not_undo_a_newer_one),
        SCRIPTED(a_round_is_repeated_at_each_heartbeat_until_it_is_confirmed),
        SCRIPTED(an_unconfirmed_read_fails_at_its_deadline),
        SCRIPTED(a_read_waits_for_a_committed_entry_that_the_leader_has_not_stored),
        SCRIPTED(a_read_neither_waits_for_an_uncommitted_entry_nor_sees_it),
        SCRIPTED(a_new_leader_serves_no_read_before_it_commits_an_entry_of_its_term),
        SCRIPTED(a_deposed_leader_fails_its_unconfirmed_reads),
        SCRIPTED(nothing_from_an_earlier_term_counts_after_a_reelection),
        SCRIPTED(no_round_begins_during_a_transfer_and_earlier_rounds_are_void),
        SCRIPTED(each_request_for_the_read_index_waits_for_a_round_that_began_after_it),
        SCRIPTED(one_round_answers_the_latest_request_of_each_follower),
        SCRIPTED(requests_beyond_the_limit_are_dropped),
        SCRIPTED(a_local_read_needs_no_round_and_delays_none),
        SCRIPTED(a_step_stops_answering_when_its_lookups_are_used_up),
        SCRIPTED(a_confirmed_read_does_not_expire_while_it_waits_for_its_turn),
        SCRIPTED(a_connection_has_a_limit_of_pending_lookups),
        SCRIPTED(waiting_reads_have_a_limit_in_bytes),
        SCRIPTED(a_malformed_query_closes_its_connection),
        SCRIPTED(the_read_of_a_client_that_has_left_does_not_block_the_next),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
