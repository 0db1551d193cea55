/* SPDX-License-Identifier: Apache-2.0 */
/* The keys that a node expects of its peers, its table of pins, and what it concludes about its own
 * identity when peers refuse it. These tests need no Raft, so they fill in the core themselves. */
#include "node/core/state.h"
#include "node/core/step/peer_admission.h"
#include "tests/statemachine/base/testing.h"

enum { SELF = 1, PEER = 2 };

static struct kz_core core;

static int begin(void **state)
{
    (void)state;
    memset(&core, 0, sizeof core);
    core.options.id = core.identity.id = SELF;
    core.identity.cluster[0] = core.identity.incarnation[KZ_ID_SIZE - 1] = 7;
    core.phase = KZ_REPLAYING;
    core.now_ms = 1;
    return 0;
}

/* Adds node ID to MEMBERS. Its key begins with the byte KEY, so 0 means that it has none. */
static void list(struct kz_membership_fields *members, uint64_t id, uint8_t role, uint8_t key)
{
    members->members[members->count++] = (struct kz_member){.id = id, .role = role, .key = {key}};
}

static bool pin(uint64_t id, uint8_t key)
{
    return kz_pins_add(&core, id, (const uint8_t[KZ_ID_SIZE]){[KZ_ID_SIZE - 1] = key},
                       (const uint8_t[KZ_PUBLIC_KEY_SIZE]){key});
}

static uint8_t expected_key(uint64_t id)
{
    const uint8_t *key = kz_pins_key(&core, id);
    assert_true(key == NULL || key[0] != 0);
    return key == NULL ? 0 : key[0];
}

/* ---- Expected keys ---- */

static void the_ledger_overrules_reports_then_options_then_pins(void **state)
{
    struct kz_membership_fields *const sources[] = {&core.options.initial_members,
                                                    &core.dialed.fields, &core.members.fields};
    (void)state;

    assert_int_equal(expected_key(PEER), 0);
    assert_true(pin(PEER, 9));
    assert_int_equal(expected_key(PEER), 9);
    for (size_t i = 0; i < COUNT_OF(sources); i++) {
        list(sources[i], PEER, KZ_VOTER, 0);
        assert_int_equal(expected_key(PEER), 9); /* The weaker sources may be outdated. */
        sources[i]->members[0].key[0] = (uint8_t)(10 + i);
        assert_int_equal(expected_key(PEER), 10 + i);
    }
    assert_int_equal(expected_key(PEER + 1), 0);
    assert_true(pin(PEER + 1, 0));
    assert_int_equal(expected_key(PEER + 1), 0);
}

static void the_keys_of_another_cluster_are_ignored(void **state)
{
    uint8_t *cluster = core.members.fields.cluster;
    (void)state;

    list(&core.members.fields, PEER, KZ_VOTER, 10);
    list(&core.options.initial_members, PEER, KZ_VOTER, 11);
    memcpy(cluster, core.identity.cluster, KZ_ID_SIZE);
    assert_int_equal(expected_key(PEER), 10);
    for (size_t byte = 0; byte < KZ_ID_SIZE; byte++) {
        cluster[byte] ^= 1;
        assert_int_equal(expected_key(PEER), 11);
        cluster[byte] ^= 1;
    }
}

static void a_node_whose_key_is_to_be_learned_may_have_any(void **state)
{
    char why[KZ_PINS_REASON_SIZE];
    const uint8_t other[KZ_PUBLIC_KEY_SIZE] = {11};
    (void)state;

    list(&core.dialed.fields, PEER, KZ_STANDBY, 10);
    assert_false(kz_pins_match(&core, PEER, other, why));
    core.candidate = PEER;
    assert_true(kz_pins_match(&core, PEER, other, why));
}

/* ---- The table of pins ---- */

static void a_pin_is_stored_once_and_never_changes(void **state)
{
    (void)state;
    assert_true(pin(PEER, 10));
    assert_true(core.identity_changed);
    core.identity_changed = false;
    assert_true(pin(PEER, 11));
    assert_false(core.identity_changed);
    assert_int_equal(core.identity.peer_count, 1);
    assert_int_equal(kz_pins_find(&core, PEER)->key[0], 10);
    assert_int_equal(kz_pins_find(&core, PEER)->incarnation[KZ_ID_SIZE - 1], 10);
}

static void check_full_table(bool is_marked_first)
{
    const uint64_t last = KZ_MEMBERS_MAX, extra = last + 1;

    begin(NULL);
    if (is_marked_first) kz_pins_mark(&core);
    for (uint64_t id = PEER; id <= last; id++) {
        list(&core.members.fields, id, KZ_VOTER, 0);
        assert_true(pin(id, 10));
    }
    assert_false(pin(extra, 10));
    kz_pins_mark(&core);
    assert_false(pin(extra, 10));

    core.members.fields.count--;
    assert_true(pin(extra, 10));
    assert_int_equal(core.identity.peer_count, KZ_MEMBERS_MAX);
    for (uint64_t id = SELF; id <= extra; id++)
        assert_int_equal(kz_pins_find(&core, id) == NULL, id == last);
}

static void a_full_table_evicts_only_former_members_and_has_room_for_the_mark(void **state)
{
    (void)state;
    check_full_table(false);
    check_full_table(true);
}

static void a_mark_names_the_directory_until_it_is_invalidated(void **state)
{
    (void)state;
    assert_true(pin(PEER, 10));
    assert_false(kz_pins_is_marked(&core));
    for (unsigned i = 0; i < 2; i++) {
        core.identity_changed = false;
        kz_pins_mark(&core);
        assert_int_equal(core.identity_changed, i == 0);
    }
    assert_int_equal(core.identity.peer_count, 2);
    assert_memory_equal(kz_pins_find(&core, SELF)->incarnation, core.identity.incarnation,
                        KZ_ID_SIZE);
    kz_pins_invalidate_mark(&core);
    assert_true(core.identity_changed);
    assert_false(kz_has_request(kz_pins_find(&core, SELF)->incarnation));
    assert_true(kz_has_request(kz_pins_find(&core, PEER)->incarnation));
}

/* ---- Refusals by peers ---- */

static void refuse_on(const struct kz_link_state *link, enum kz_refusal why)
{
    uint8_t bytes[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_frame frame;
    size_t size;

    kz_peer_refused_encode(&writer, why, "refused");
    assert_int_equal(kz_frame_parse(bytes, kz_writer_size(&writer), sizeof bytes, &frame, &size),
                     KZ_OK);
    kz_peer_admission_on_refused(&core, link, &frame);
}

static void refuse(uint64_t peer, enum kz_refusal why)
{
    assert_non_null(kz_peers_find_or_add(&core, peer));
    refuse_on(&(struct kz_link_state){.peer = peer, .has_hello = true}, why);
}

static bool is_invalidated(void)
{
    return kz_pins_is_marked(&core) && !kz_has_request(kz_pins_find(&core, SELF)->incarnation);
}

static void only_a_majority_of_the_voters_invalidates_a_directory(void **state)
{
    enum { STANDBY = 8, STRANGER = 9 };
    for (unsigned voters = 1; voters <= 5; voters++) {
        for (unsigned has_standby = 0; has_standby < 2; has_standby++) {
            begin(state);
            for (uint64_t id = SELF; id <= voters; id++) {
                list(&core.members.fields, id, KZ_VOTER, 0);
                if (id != SELF) kz_peers_find_or_add(&core, id);
            }
            if (has_standby) list(&core.members.fields, STANDBY, KZ_STANDBY, 0);
            for (unsigned reports = 1; reports < voters; reports++) {
                refuse(STANDBY, KZ_REFUSED_ROLLED_BACK);
                refuse(STRANGER, KZ_REFUSED_ROLLED_BACK);
                refuse(SELF + reports, KZ_REFUSED_ROLLED_BACK);
                refuse(SELF + reports, KZ_REFUSED_ROLLED_BACK);
                assert_int_equal(is_invalidated(), 2 * reports > voters);
                assert_int_equal(core.rollback_report.status, KZ_MISMATCH);
            }
            assert_false(core.halted); /* A starting node first waits for the other peers. */
        }
    }
}

static void only_a_rollback_or_a_lost_directory_halts_a_node_at_once(void **state)
{
    for (enum kz_refusal why = KZ_REFUSED_MISMATCH; why < KZ_REFUSAL_END; why++) {
        for (unsigned has_ledger = 0; has_ledger < 2; has_ledger++) {
            begin(state);
            core.phase = KZ_STORING;
            if (has_ledger) kz_pins_mark(&core);
            refuse_on(&(struct kz_link_state){.peer = PEER, .has_hello = true}, why);
            kz_peers_find_or_add(&core, PEER);
            refuse_on(&(struct kz_link_state){.peer = PEER, .has_hello = false}, why);
            assert_false(core.halted);
            refuse(PEER, why);
            core.now_ms += 999;
            refuse(PEER, why);
            bool halts = why == KZ_REFUSED_ROLLED_BACK || (why == KZ_REFUSED_LOST && !has_ledger);
            assert_int_equal(core.halted, halts);
            core.now_ms++;
            refuse(PEER, why);
            assert_int_equal(core.halted, halts || why == KZ_REFUSED_REMOVED);
        }
    }
}

static void a_peer_that_accepted_this_process_cannot_report_a_rollback(void **state)
{
    (void)state;
    core.phase = KZ_STORING;
    kz_peers_find_or_add(&core, PEER)->has_accepted_hello = true;
    refuse(PEER, KZ_REFUSED_ROLLED_BACK);
    assert_false(core.halted);
    assert_int_equal(core.rollback_report.status, KZ_OK);
}

static void a_node_with_a_leader_forgets_reports_of_its_removal(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 4; i++, core.now_ms += 1000) {
        core.leader = i == 1 ? PEER : 0;
        refuse(PEER, KZ_REFUSED_REMOVED);
        assert_int_equal(core.halted, i == 3);
    }
}

#define TEST(name) cmocka_unit_test_setup(name, begin)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_ledger_overrules_reports_then_options_then_pins),
        TEST(the_keys_of_another_cluster_are_ignored),
        TEST(a_node_whose_key_is_to_be_learned_may_have_any),
        TEST(a_pin_is_stored_once_and_never_changes),
        TEST(a_full_table_evicts_only_former_members_and_has_room_for_the_mark),
        TEST(a_mark_names_the_directory_until_it_is_invalidated),
        TEST(only_a_majority_of_the_voters_invalidates_a_directory),
        TEST(only_a_rollback_or_a_lost_directory_halts_a_node_at_once),
        TEST(a_peer_that_accepted_this_process_cannot_report_a_rollback),
        TEST(a_node_with_a_leader_forgets_reports_of_its_removal),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
