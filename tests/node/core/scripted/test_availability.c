/* SPDX-License-Identifier: Apache-2.0 */
/* The quorums that a leader counts before it accepts a command or a change: enough voters must be
 * able to store what follows.
 *
 * The conditions of the members are spelled with one letter for each id:
 *   .  healthy                     b  lacks a committed entry, and does not advance
 *   d  disconnected                h  connected, but hung
 *   f  disk full                   x  disk full, and its reserve exhausted
 *   t  disk stalled                w  disk slow
 *   m  memory full                 n  lead = never
 */
#include "node/core/clients/membership_checks.h"
#include "tests/node/core/scripted/script.h"

static void lead_members(const char *roles, const char *conditions)
{
    lead(roles);
    for (uint64_t id = 2; id <= strlen(conditions); id++) {
        script.peers[id].holds_writes = conditions[id - 1] == 'b';
        script.peers[id].is_silent = conditions[id - 1] == 'h';
    }
    if (strchr(conditions, 'b') != NULL) submit(territory(0));
    if (strpbrk(conditions, "bh") != NULL) pass(KZ_CLOCK_FRESH_MS);
    for (uint64_t id = 2; id <= strlen(conditions); id++) {
        char condition = conditions[id - 1];
        struct kz_peer_state *state = &script.peers[id].state;
        state->disk_full = condition == 'f' || condition == 'x';
        state->disk_exhausted = condition == 'x';
        state->disk_stalled = condition == 't';
        state->disk_slow = condition == 'w';
        state->memory_full = condition == 'm';
        state->lead = condition == 'n' ? KZ_LEAD_NEVER : KZ_LEAD_ANY;
        send_hello(id);
        if (condition == 'd') disconnect_peer(id);
    }
}

static void assert_case(const char *roles, const char *conditions, uint64_t actual,
                        uint64_t expected)
{
    if (actual != expected)
        fail_msg("%s, %s: %d instead of %d", roles, conditions, (int)actual, (int)expected);
}

/* ---- Commands ---- */

static void commands_are_refused_when_no_majority_of_the_voters_has_disk_space(void **state)
{
    (void)state;
    static const struct {
        const char *roles;
        const char *conditions;
        uint64_t blamed; /* The node that the refusal names, or 0 if there is no refusal. */
    } cases[] = {
        {"Vss", ".xx", 0},     {"Vv", ".f", 2},       {"Vvs", ".f.", 2},     {"Vvv", ".x.", 0},
        {"Vvv", ".ff", 2},     {"Vvv", ".fx", 2},     {"Vvv", ".df", 0},     {"Vvv", ".dx", 3},
        {"Vvvss", "..xxx", 0}, {"Vvvss", ".xd..", 2}, {"Vvvv", "...x", 0},   {"Vvvv", "..ff", 3},
        {"Vvvv", "..dx", 4},   {"Vvvv", ".fdx", 2},   {"Vvvvv", "...xx", 0}, {"Vvvvv", "..fff", 3},
        {"Vvvvv", "..dxx", 4}, {"Vvvvv", "..fdx", 0}, {"Vvvvv", ".fddx", 5},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        lead_members(cases[i].roles, cases[i].conditions);
        const struct scripted_reply *reply = &script.replies[submit(territory(1))];
        assert_case(cases[i].roles, cases[i].conditions,
                    reply->reason == KZ_REASON_DISK_FULL ? reply->index : 0, cases[i].blamed);
    }
}

static void a_follower_names_a_leader_whose_disk_is_full(void **state)
{
    (void)state;
    start("Vvv");
    script.peers[2].state.disk_full = true;
    send_hello(2);
    assert_int_equal(kz_storage_full_node(script.core), 0);
    take_over(2);
    assert_int_equal(kz_storage_full_node(script.core), 2);
}

static void applications_are_refused_when_no_majority_of_the_voters_has_memory(void **state)
{
    (void)state;
    static const struct {
        const char *roles;
        const char *conditions;
        bool is_refused;
    } cases[] = {
        {"Vss", ".mm", false},     {"Vv", ".m", true},       {"Vvv", ".m.", false},
        {"Vvv", ".md", false},     {"Vvv", ".mm", true},     {"Vvvss", "..mmm", false},
        {"Vvvss", ".mm..", true},  {"Vvvv", "...m", false},  {"Vvvv", "..mm", true},
        {"Vvvvv", "...mm", false}, {"Vvvvv", "..mmm", true},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        lead_members(cases[i].roles, cases[i].conditions);
        assert_case(cases[i].roles, cases[i].conditions,
                    script.replies[submit(application(1))].reason,
                    cases[i].is_refused ? KZ_REASON_MEMORY_FULL : KZ_REASON_NONE);
        assert_reply(submit(territory(2)), KZ_ANSWER_APPLIED);
    }
}

/* ---- Changes ---- */

/* Returns the reason for which the leader does not start CHANGE, or KZ_REASON_NONE. */
static enum kz_reason check(struct kz_change change)
{
    struct kz_membership_check_result result;
    kz_membership_check(script.core, &change, &result);
    return result.reason;
}

struct change_case {
    const char *roles;
    const char *conditions;
    enum kz_reason reason;
};

/* Checks CHANGE of node 2 in each of the COUNT cases. */
static void check_cases(struct kz_change change, const struct change_case *cases, size_t count)
{
    change.node = 2;
    for (size_t i = 0; i < count; i++) {
        lead_members(cases[i].roles, cases[i].conditions);
        assert_case(cases[i].roles, cases[i].conditions, check(change), cases[i].reason);
    }
}

static void a_voter_is_removed_only_if_a_majority_of_the_others_can_write(void **state)
{
    (void)state;
    static const struct change_case cases[] = {
        {"Vv", ".d", KZ_REASON_NONE},        {"Vvv", ".d.", KZ_REASON_NONE},
        {"Vvv", "..d", KZ_REASON_BEHIND},    {"Vvv", "..h", KZ_REASON_BEHIND},
        {"Vvv", "..t", KZ_REASON_BEHIND},    {"Vvv", "..b", KZ_REASON_BEHIND},
        {"Vvv", "..f", KZ_REASON_DISK_FULL}, {"Vvvss", "..d..", KZ_REASON_BEHIND},
        {"Vvvss", "...dd", KZ_REASON_NONE},  {"Vsv", "..d", KZ_REASON_NONE},
        {"Vvvv", "...d", KZ_REASON_NONE},    {"Vvvv", "..dd", KZ_REASON_BEHIND},
        {"Vvvv", "..tf", KZ_REASON_BEHIND},  {"Vvvv", "..df", KZ_REASON_DISK_FULL},
        {"Vvvvv", "....d", KZ_REASON_NONE},  {"Vvvvv", "...dd", KZ_REASON_BEHIND},
    };
    check_cases((struct kz_change){.what = KZ_CHANGE_REMOVE}, cases, COUNT_OF(cases));
}

static void the_reply_names_the_voter_that_prevents_a_removal(void **state)
{
    (void)state;
    static const struct {
        const char *conditions;
        const char *text;
    } cases[] = {{"..d", "node 3 is not connected"},
                 {"..h", "node 3 has stopped answering"},
                 {"..t", "node 3's disk does not respond"},
                 {"..f", "node 3's disk is full"},
                 {"..b", "node 3 has 4 of 5 entries"},
                 {".ff", "node 2"}}; /* The cluster accepts no entry at all. */
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        lead_members("Vvv", cases[i].conditions);
        if (script.replies[change(KZ_CHANGE_REMOVE, 2)].code == WAITING) confirm(2);
        if (strstr(script.message, cases[i].text) == NULL)
            fail_msg("%s: %s", cases[i].conditions, script.message);
    }
}

static void a_voter_gets_an_unconfirmed_address_only_if_the_others_are_a_majority(void **state)
{
    (void)state;
    static const struct change_case cases[] = {
        {"Vs", "..", KZ_REASON_NONE},       {"Vv", "..", KZ_REASON_MEMBERS},
        {"Vvs", "...", KZ_REASON_MEMBERS},  {"Vsv", "..d", KZ_REASON_NONE},
        {"Vvv", ".d.", KZ_REASON_NONE},     {"Vvv", "..d", KZ_REASON_MEMBERS},
        {"Vvvv", "....", KZ_REASON_NONE},   {"Vvvv", "...d", KZ_REASON_MEMBERS},
        {"Vvvvv", "....d", KZ_REASON_NONE}, {"Vvvvv", "...dd", KZ_REASON_MEMBERS},
    };
    check_cases((struct kz_change){.what = KZ_CHANGE_UPDATE,
                                   .peer = address_of('p', 9),
                                   .client = address_of('c', 9)},
                cases, COUNT_OF(cases));
}

static enum kz_reason check_move(uint64_t id, uint64_t peer_address, uint64_t client_address)
{
    return check((struct kz_change){.what = KZ_CHANGE_UPDATE,
                                    .node = id,
                                    .peer = address_of('p', peer_address),
                                    .client = address_of('c', client_address)});
}

static void a_voter_that_is_needed_gets_only_the_address_that_it_has_or_reports(void **state)
{
    (void)state;
    lead("V");
    assert_int_equal(check_move(1, 9, 9), KZ_REASON_NONE);

    lead("Vv");
    script.core->options.self.peer = address_of('p', 7);
    kz_peers_find(script.core, 2)->peer = address_of('p', 8);
    for (uint64_t id = 1; id <= 2; id++) {
        assert_int_equal(check_move(id, id, 9), KZ_REASON_NONE);
        assert_int_equal(check_move(id, 6 + id, 9), KZ_REASON_NONE);
        assert_int_equal(check_move(id, 9 - id, 9), KZ_REASON_MEMBERS);
    }
}

static void a_standby_is_promoted_only_if_it_can_write_at_once(void **state)
{
    (void)state;
    static const struct change_case cases[] = {
        {"Vs", "..", KZ_REASON_NONE},   {"Vs", ".d", KZ_REASON_BEHIND},
        {"Vs", ".h", KZ_REASON_BEHIND}, {"Vs", ".t", KZ_REASON_BEHIND},
        {"Vs", ".b", KZ_REASON_BEHIND}, {"Vs", ".f", KZ_REASON_DISK_FULL},
        {"Vvv", ".d.", KZ_REASON_NONE}, /* It is a voter already. */
    };
    check_cases((struct kz_change){.what = KZ_CHANGE_PROMOTE}, cases, COUNT_OF(cases));
}

static void a_standby_is_promoted_only_when_it_has_the_last_membership(void **state)
{
    (void)state;
    lead("Vs");
    hold_peers(true);
    change(KZ_CHANGE_ADD, 3);
    assert_reason(change(KZ_CHANGE_PROMOTE, 2), KZ_ANSWER_UNAVAILABLE, KZ_REASON_BEHIND);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reason(change(KZ_CHANGE_PROMOTE, 2), KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);
}

static void the_leadership_moves_only_to_a_voter_that_can_keep_it(void **state)
{
    (void)state;
    static const struct change_case cases[] = {
        {"Vvv", "...", KZ_REASON_NONE},      {"Vsv", "...", KZ_REASON_MEMBERS},
        {"Vvv", ".d.", KZ_REASON_BEHIND},    {"Vvv", ".h.", KZ_REASON_BEHIND},
        {"Vvv", ".t.", KZ_REASON_BEHIND},    {"Vvv", ".b.", KZ_REASON_BEHIND},
        {"Vvv", ".f.", KZ_REASON_DISK_FULL}, {"Vvv", ".m.", KZ_REASON_MEMORY_FULL},
        {"Vvv", ".n.", KZ_REASON_MEMBERS},   {"Vvv", ".w.", KZ_REASON_MEMBERS},
    };
    check_cases((struct kz_change){.what = KZ_CHANGE_LEADER}, cases, COUNT_OF(cases));
}

static void the_leadership_may_move_to_a_voter_that_is_no_worse_than_the_leader(void **state)
{
    (void)state;
    lead_members("Vvvv", ".fmn");
    script.core->own.disk_full = true;
    script.core->own.memory_full = true;
    script.core->options.lead = KZ_LEAD_NEVER;
    for (uint64_t id = 1; id <= 4; id++)
        assert_int_equal(check((struct kz_change){.what = KZ_CHANGE_LEADER, .node = id}),
                         KZ_REASON_NONE);
}

static enum kz_reason check_addition(uint64_t id)
{
    return check((struct kz_change){.what = KZ_CHANGE_ADD,
                                    .node = id,
                                    .peer = address_of('p', ID_MAX),
                                    .client = address_of('c', ID_MAX),
                                    .key = {ID_MAX}});
}

static void a_new_member_needs_one_of_the_next_ids_and_a_free_place(void **state)
{
    (void)state;
    lead("V-s");
    assert_reply(change(KZ_CHANGE_REMOVE, 3), KZ_ANSWER_APPLIED);
    assert_int_equal(check_addition(3), KZ_REASON_MEMBERS);
    assert_int_equal(check_addition(4), KZ_REASON_NONE);
    assert_int_equal(check_addition(3 + KZ_IDS_AHEAD_MAX), KZ_REASON_NONE);
    assert_int_equal(check_addition(4 + KZ_IDS_AHEAD_MAX), KZ_REASON_MEMBERS);

    lead("Vsssssssssssssss");
    assert_int_equal(check_addition(ID_MAX), KZ_REASON_MEMBERS);
    assert_reply(change(KZ_CHANGE_REMOVE, 2), KZ_ANSWER_APPLIED);
    assert_int_equal(check_addition(ID_MAX), KZ_REASON_NONE);
}

/* libraft finds a follower's progress by its position in the list. */
static void a_change_affects_one_member_and_keeps_the_order(void **state)
{
    (void)state;
    static const struct {
        enum kz_change_what what;
        uint64_t id;
        const char *next;
    } cases[] = {{KZ_CHANGE_ADD, 6, "vvsvss"},
                 {KZ_CHANGE_PROMOTE, 3, "vvvvs"},
                 {KZ_CHANGE_REMOVE, 2, "v-svs"},
                 {KZ_CHANGE_REMOVE, 5, "vvsv"}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        lead("Vvsvs");
        assert_reply(change(cases[i].what, cases[i].id), KZ_ANSWER_APPLIED);
        const struct kz_membership_fields *actual = kz_core_members(script.core);
        const struct kz_membership_fields expected = membership_of(cases[i].next).membership;
        assert_int_equal(actual->count, expected.count);
        for (unsigned j = 0; j < expected.count; j++)
            assert_true(kz_member_equals(&actual->members[j], &expected.members[j]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(commands_are_refused_when_no_majority_of_the_voters_has_disk_space),
        SCRIPTED(a_follower_names_a_leader_whose_disk_is_full),
        SCRIPTED(applications_are_refused_when_no_majority_of_the_voters_has_memory),
        SCRIPTED(a_voter_is_removed_only_if_a_majority_of_the_others_can_write),
        SCRIPTED(the_reply_names_the_voter_that_prevents_a_removal),
        SCRIPTED(a_voter_gets_an_unconfirmed_address_only_if_the_others_are_a_majority),
        SCRIPTED(a_voter_that_is_needed_gets_only_the_address_that_it_has_or_reports),
        SCRIPTED(a_standby_is_promoted_only_if_it_can_write_at_once),
        SCRIPTED(a_standby_is_promoted_only_when_it_has_the_last_membership),
        SCRIPTED(the_leadership_moves_only_to_a_voter_that_can_keep_it),
        SCRIPTED(the_leadership_may_move_to_a_voter_that_is_no_worse_than_the_leader),
        SCRIPTED(a_new_member_needs_one_of_the_next_ids_and_a_free_place),
        SCRIPTED(a_change_affects_one_member_and_keeps_the_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
