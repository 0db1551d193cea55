/* SPDX-License-Identifier: Apache-2.0 */
/* What a node knows about its peers: their links, whether they are alive, and which of them are
 * members. */
#include "tests/node/core/scripted/script.h"

/* ---- Links ---- */

static void close_link(kz_link link)
{
    deliver((struct kz_event){.type = KZ_EVENT_CLOSED, .link = link});
}

static void a_peer_is_alive_for_a_limited_time_after_its_last_answer(void **state)
{
    (void)state;
    start("Vvv");
    script.peers[2].is_silent = true;
    pass(KZ_CLOCK_FRESH_MS - 1);
    assert_true(kz_peers_is_alive(script.core, 2));
    pass(1);
    assert_false(kz_peers_is_alive(script.core, 2));
    assert_null(kz_peers_state(script.core, 2));
    assert_true(kz_peers_is_connected(script.core, 2));
    assert_true(kz_peers_is_alive(script.core, 1) && kz_peers_is_connected(script.core, 1));
    assert_false(kz_peers_is_alive(script.core, 9));
}

static void a_peer_is_connected_only_with_both_links(void **state)
{
    (void)state;
    start("Vvv");
    close_link(script.peers[2].dialed);
    close_link(script.peers[3].accepted);
    for (uint64_t id = 2; id <= 3; id++)
        assert_false(kz_peers_is_connected(script.core, id) || kz_peers_is_alive(script.core, id));
    assert_non_null(kz_peers_find(script.core, 2)->accepted);
    assert_non_null(kz_peers_find(script.core, 3)->dialed);
}

static void only_the_newest_link_of_a_peer_is_heard(void **state)
{
    (void)state;
    start("Vvv");
    const struct scripted_peer old = script.peers[2];
    connect_peer(2);
    const struct scripted_peer new = script.peers[2];
    script.peers[2] = old;
    request_vote(2, 2);
    script.peers[2] = new;
    assert_int_equal(metrics().term, 1);
    close_link(old.dialed);
    assert_true(kz_peers_is_connected(script.core, 2));
}

static void a_repeated_or_skipped_message_closes_its_link_unheard(void **state)
{
    (void)state;
    for (int offset = -1; offset <= 1; offset++) {
        start("Vvv");
        script.peers[2].sequence += (uint64_t)offset;
        request_vote(2, 2);
        assert_int_equal(metrics().term, offset == 0 ? 2 : 1);
        assert_int_equal(kz_peers_is_connected(script.core, 2), offset == 0);
    }
}

static void a_link_is_not_heard_before_its_hello(void **state)
{
    (void)state;
    start("Vvv");
    struct scripted_peer *peer = &script.peers[2];
    peer->accepted = ++script.next_link;
    peer->sequence = 0;
    deliver((struct kz_event){
        .type = KZ_EVENT_PEER_ACCEPTED, .link = peer->accepted, .key = peer->key});
    request_vote(2, 2);
    assert_int_equal(metrics().term, 1);
    assert_int_equal(peer->counts[KZ_PEER_REFUSED], 1);
}

static void nothing_is_sent_on_a_link_before_the_hello(void **state)
{
    (void)state;
    start("Vvv");
    struct scripted_peer *peer = &script.peers[2];
    close_link(peer->dialed);
    peer->dialed = ++script.next_link;
    gather();
    deliver((struct kz_event){
        .type = KZ_EVENT_PEER_DIALED, .link = peer->dialed, .peer = 2, .key = peer->key});
    send_pair(2, KZ_PEER_CONFIRM, 1, 77);
    run();
    assert_int_equal(peer->counts[KZ_PEER_CONFIRMED], 0);
    send_pair(2, KZ_PEER_CONFIRM, 1, 77);
    assert_int_equal(peer->counts[KZ_PEER_CONFIRMED], 1);
}

static void nothing_is_sent_to_a_member_that_presents_another_key(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3});
    script.peers[3].dialed = ++script.next_link;
    deliver((struct kz_event){.type = KZ_EVENT_PEER_DIALED,
                              .link = script.peers[3].dialed,
                              .peer = 3,
                              .key = script.peers[9].key});
    assert_int_equal(script.update.close_count, 1);
    assert_int_equal(script.peers[3].counts[KZ_PEER_HELLO], 0);
    assert_true(kz_peers_find(script.core, 3)->has_other_key);
    connect_peer(3);
    assert_false(kz_peers_find(script.core, 3)->has_other_key);
}

static void a_starting_node_ignores_raft(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .holds_loads = true});
    grant_vote(2, 5, false);
    complete_load();
    assert_int_equal(metrics().term, 1);
    assert_true(kz_peers_is_connected(script.core, 2));
}

static void messages_are_dropped_only_behind_a_vote_on_a_stalled_disk(void **state)
{
    (void)state;
    for (int is_stalled = 0; is_stalled <= 1; is_stalled++) {
        for (int holds_vote = 0; holds_vote <= 1; holds_vote++) {
            const struct kz_disk_timing timing = {.waited_ms = is_stalled * KZ_DISK_STALL_MS_MAX};
            start("Vvv");
            script.holds_vote = holds_vote;
            request_vote(2, 2);
            deliver((struct kz_event){.type = KZ_EVENT_DISK_TIMING, .timing = &timing});
            send_pair(3, KZ_PEER_CLOCK, 77, 0);
            if (holds_vote) store_vote();
            assert_int_equal(script.peers[3].counts[KZ_PEER_CLOCK_ANSWER],
                             !(is_stalled && holds_vote));
        }
    }
}

/* A member's slot holds what it has confirmed and reported as durable. */
static void a_full_table_of_peers_reuses_only_the_slot_of_an_idle_stranger(void **state)
{
    (void)state;
    struct kz_link_state link = {0};
    start("Vvv");
    struct kz_core *core = script.core;
    disconnect_peer(2);
    for (uint64_t id = 100; id < 100 + KZ_PEERS_MAX - 2; id++) {
        struct kz_peer *peer = kz_peers_find_or_add(core, id);
        assert_non_null(peer);
        peer->confirmed = 1;
        *(id % 2 == 0 ? &peer->dialed : &peer->accepted) = &link;
    }
    assert_null(kz_peers_find_or_add(core, 200));

    struct kz_peer *idle = kz_peers_find(core, 110);
    idle->dialed = NULL;
    kz_peers_find(core, 112)->dialed = NULL;
    assert_ptr_equal(kz_peers_find_or_add(core, 200), idle);
    assert_int_equal(idle->confirmed, 0);
    assert_null(kz_peers_find(core, 110));
}

/* ---- Members ---- */

static void assert_ids(const struct kz_membership_fields *members, const char *roles)
{
    const struct kz_membership_fields expected = membership_of(roles).membership;
    assert_int_equal(members->count, expected.count);
    for (unsigned i = 0; i < expected.count; i++)
        assert_non_null(kz_member_find(members, expected.members[i].id));
}

static void assert_dials(const char *roles)
{
    assert_ids(&script.dialed, roles);
}

static void an_uncommitted_membership_counts_and_its_predecessor_stays_connected(void **state)
{
    (void)state;
    start("Vvvv");
    take_over(2);
    uint64_t index = replicate(membership_of("vvv"), 1);
    pass(ELECTION_MS);
    assert_ids(kz_core_members(script.core), "vvv");
    assert_dials("vvvv");
    assert_true(kz_peers_is_connected(script.core, 4));
    commit(index);
    assert_dials("vvv");
    assert_int_equal(script.core->members_index, index);
}

static void a_membership_that_is_replaced_no_longer_counts(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    replicate(membership_of("vvvs"), 1);
    assert_dials("vvvs");
    take_over(3);
    replicate(territory(1), 1);
    assert_ids(kz_core_members(script.core), "vvv");
    assert_dials("vvv");
}

static void an_uncommitted_membership_without_members_leaves_the_applied_one_in_view(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    uint64_t index = replicate(membership_of(""), 1);
    assert_int_equal(script.peers[2].acknowledged, index);
    assert_ids(kz_core_members(script.core), "vvv");
}

static void report_members(uint64_t index, const char *roles)
{
    script.peers[2].members_index = index;
    script.peers[2].members = membership_of(roles).membership;
    send_hello(2);
}

static void a_reported_membership_is_dialed_until_the_node_has_applied_it(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    report_members(1, "vv-v");
    assert_int_equal(script.core->reported_members_index, 0);
    report_members(FIRST_INDEX + 1, "vv--v");
    assert_dials("vvv-v");
    assert_ids(kz_core_members(script.core), "vvv");
    report_members(FIRST_INDEX + 1, "vv---v");
    assert_dials("vvv-v");

    commit(replicate(membership_of("vvvs"), 1));
    assert_dials("vvvvv");
    commit(replicate(membership_of("vv-s"), 1));
    assert_dials("vv-v");
}

static void the_nodes_to_dial_are_announced_only_when_they_change(void **state)
{
    (void)state;
    struct kz_entry moved;
    start("Vvv");
    take_over(2);
    assert_null(script.update.dial);
    moved = membership_of("vvv");
    moved.membership.members[2].peer = address_of('p', 9);
    replicate(moved, 1);
    assert_true(kz_member_equals(&script.dialed.members[2], &moved.membership.members[2]));
}

static void a_node_that_is_to_be_added_is_dialed_for_ten_seconds(void **state)
{
    (void)state;
    lead("V");
    assert_reason(change(KZ_CHANGE_FIND, 2), KZ_ANSWER_UNAVAILABLE, KZ_REASON_BEHIND);
    pass(9999);
    assert_dials("vs");
    pass(1);
    assert_dials("v");
}

static void the_next_id_is_above_all_that_the_node_has_seen(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vv-v", .absent_id = 4});
    take_over(2);
    commit(replicate(membership_of("vv"), 1));
    assert_int_equal(kz_members_next_id(script.core), 5);
    replicate(membership_of("vv--s"), 1);
    assert_int_equal(kz_members_next_id(script.core), 6);
    connect_peer(5);
    take_over(2);
    replicate(territory(1), 1); /* Only the record of its identity remains. */
    assert_int_equal(kz_members_next_id(script.core), 6);
    script.core->options.id = 9;
    assert_int_equal(kz_members_next_id(script.core), 10);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_peer_is_alive_for_a_limited_time_after_its_last_answer),
        SCRIPTED(a_peer_is_connected_only_with_both_links),
        SCRIPTED(only_the_newest_link_of_a_peer_is_heard),
        SCRIPTED(a_repeated_or_skipped_message_closes_its_link_unheard),
        SCRIPTED(a_link_is_not_heard_before_its_hello),
        SCRIPTED(nothing_is_sent_on_a_link_before_the_hello),
        SCRIPTED(nothing_is_sent_to_a_member_that_presents_another_key),
        SCRIPTED(a_starting_node_ignores_raft),
        SCRIPTED(messages_are_dropped_only_behind_a_vote_on_a_stalled_disk),
        SCRIPTED(a_full_table_of_peers_reuses_only_the_slot_of_an_idle_stranger),
        SCRIPTED(an_uncommitted_membership_counts_and_its_predecessor_stays_connected),
        SCRIPTED(a_membership_that_is_replaced_no_longer_counts),
        SCRIPTED(an_uncommitted_membership_without_members_leaves_the_applied_one_in_view),
        SCRIPTED(a_reported_membership_is_dialed_until_the_node_has_applied_it),
        SCRIPTED(the_nodes_to_dial_are_announced_only_when_they_change),
        SCRIPTED(a_node_that_is_to_be_added_is_dialed_for_ten_seconds),
        SCRIPTED(the_next_id_is_above_all_that_the_node_has_seen),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
