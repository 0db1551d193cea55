/* SPDX-License-Identifier: Apache-2.0 */
/* Which node is who: by its key, which the ledger names. */
#include "node/core/peers/connection_table.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/peers.h"
#include "node/core/state.h"
#include "tests/node/core/changing.h"
#include "tests/simulation/sim_network.h"

#include <stdio.h>
#include <string.h>

static struct kz_changed add_without_key(uint64_t node)
{
    struct kz_sim_client client;
    struct kz_changed changed;
    char addresses[2][16];
    struct kz_change add = change_of(KZ_CHANGE_ADD, node, addresses);
    memset(add.key, 0, KZ_PUBLIC_KEY_SIZE);
    kz_sim_connect(&sim, &client, kz_sim_leader(&sim));
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &add), 5000, &changed));
    snprintf(sentence, sizeof(sentence), "%.*s", (int)changed.message.size, changed.message.bytes);
    kz_sim_disconnect(&client);
    return changed;
}

static const struct kz_membership_fields *members_at(uint64_t index)
{
    static struct kz_entry entry;
    const struct kz_sim_entry *stored = &sim.nodes[1].disk.entries[index - 1];
    assert_int_equal(kz_record_decode(stored->record, stored->size, &entry), KZ_OK);
    assert_int_equal(entry.type, KZ_MEMBERSHIP);
    return &entry.membership;
}

static void has_the_keys_of_its_members(const struct kz_membership_fields *members, unsigned count)
{
    assert_int_equal(members->count, count);
    assert_memory_equal(members->cluster, sim.nodes[1].disk.identity.cluster, KZ_ID_SIZE);
    for (unsigned i = 0; i < count; i++) {
        const struct kz_member *member = &members->members[i];
        assert_memory_equal(member->key, sim.nodes[member->id].key, KZ_PUBLIC_KEY_SIZE);
    }
}

static void the_first_entry_names_the_cluster_and_all_keys(void **state)
{
    (void)state;
    has_the_keys_of_its_members(members_at(1), 3);
}

/* Every node knows them. */
static void a_new_cluster_begins_with_version_3_though_a_node_is_down(void **state)
{
    (void)state;
    end(NULL);
    found(&(struct kz_sim_options){.seed = 17, .nodes = 3});
    while (sim.nodes[1].disk.last + sim.nodes[2].disk.last + sim.nodes[3].disk.last < 3)
        kz_sim_run(&sim, 1);
    kz_sim_crash(&sim, 3);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    kz_sim_run(&sim, 100);
    assert_int_equal(kz_sim_figures(&sim, kz_sim_leader(&sim)).rules, 3);
}

/* As a restored ledger has none. */
static void keys_that_the_ledger_lacks_come_into_it(void **state)
{
    (void)state;
    end(NULL);
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = 17, .nodes = 3});
    for (unsigned id = 1; id <= 3; id++)
        memset(sim.nodes[id].key, 0, KZ_PUBLIC_KEY_SIZE);
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    assert_true(kz_sim_converge(&sim, 2000));
    assert_int_equal(members_at(1)->members[2].key[0], 0);

    for (unsigned id = 1; id <= 3; id++) {
        kz_sim_crash(&sim, id);
        sim.nodes[id].disk.identity.peer_count = 0;
        memset(sim.nodes[id].key, 0xa0 + (int)id, KZ_PUBLIC_KEY_SIZE);
    }
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    kz_sim_run(&sim, 1000);
    assert_true(kz_sim_converge(&sim, 2000));
    has_the_keys_of_its_members(&sim.nodes[3].core->members.fields, 3);
}

static void a_node_is_added_with_the_key_that_it_shows(void **state)
{
    (void)state;
    struct kz_changed changed = add_without_key(4);
    assert_int_equal(changed.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(changed.reason, KZ_REASON_BEHIND);
    assert_non_null(strstr(sentence, "start node 4 there with --join, or give its key"));

    kz_sim_start(&sim, 4);
    for (int i = 0; i < 100 && changed.code != KZ_ANSWER_APPLIED; i++) {
        changed = add_without_key(4);
        kz_sim_run(&sim, 20);
    }
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    change(KZ_CHANGE_PROMOTE, 4);
    change(KZ_CHANGE_REMOVE, kz_sim_leader(&sim) % 3 + 1);
    assert_true(kz_sim_converge(&sim, 5000));
    has_the_keys_of_its_members(&sim.nodes[4].core->members.fields, 3);
}

/* Else a stranger with a ledger of his own could found the cluster. */
static void an_empty_node_hears_only_those_whose_keys_it_was_given(void **state)
{
    (void)state;
    static const uint8_t key[KZ_PUBLIC_KEY_SIZE] = {0x99};
    end(NULL);
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = 17, .nodes = 3, .names_keys = true});
    kz_sim_start(&sim, 1);
    kz_sim_run(&sim, 10);
    uint8_t bytes[KZ_PEER_HELLO_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    struct kz_peer_hello hello = {.id = 9,
                                  .to = 1,
                                  .state.rules = (uint8_t)kz_rules_known(),
                                  .incarnation = {9},
                                  .peer = {"p9:1", 4},
                                  .client = {"c9:1", 4}};
    memcpy(hello.cluster, sim.nodes[1].disk.identity.cluster, KZ_ID_SIZE);
    kz_peer_hello_encode(&writer, &hello);
    kz_frame_retag(bytes, 1);
    struct kz_event events[] = {{.type = KZ_EVENT_PEER_ACCEPTED, .link = 99999, .key = key},
                                {.type = KZ_EVENT_FRAME, .link = 99999}};
    size_t size;
    assert_int_equal(
        kz_frame_parse(bytes, kz_writer_size(&writer), sizeof(bytes), &events[1].frame, &size),
        KZ_OK);
    kz_sim_event(&sim.nodes[1], &events[0], NULL);
    kz_sim_event(&sim.nodes[1], &events[1], NULL);
    kz_sim_run(&sim, 10);
    assert_null(kz_links_find(&sim.nodes[1].core->links, 99999));
    kz_sim_start(&sim, 2);
    kz_sim_start(&sim, 3);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
}

/* A node that is to be added is dialed before anybody knows who is there. */
static void who_was_told_nothing_can_not_end_a_node(void **state)
{
    (void)state;
    uint64_t leads = kz_sim_leader(&sim);
    uint8_t bytes[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    struct kz_frame frame;
    size_t size;
    kz_peer_refused_encode(&writer, KZ_REFUSED_ROLLED_BACK, "go away");
    assert_int_equal(kz_frame_parse(bytes, kz_writer_size(&writer), sizeof(bytes), &frame, &size),
                     KZ_OK);
    kz_sim_start(&sim, 4);
    add_without_key(4);
    kz_sim_run(&sim, 50);
    const struct kz_peer *candidate = kz_peers_find(sim.nodes[leads].core, 4);
    assert_non_null(candidate);
    assert_non_null(candidate->dialed);
    const struct kz_event event = {
        .type = KZ_EVENT_FRAME, .link = candidate->dialed->number, .frame = frame};
    kz_sim_event(&sim.nodes[leads], &event, NULL);
    kz_sim_run(&sim, 50);
    assert_false(sim.nodes[leads].halted);
}

/* Node 3 comes without its ledger, and with KEY. Returns: what node 1 says of it. */
static const char *come_as_node_3(uint64_t key)
{
    static char said[512];
    kz_sim_crash(&sim, 3);
    kz_sim_wipe(&sim, 3);
    memset(sim.nodes[3].key, (int)key, KZ_PUBLIC_KEY_SIZE);
    memset(sim.nodes[1].last_error, 0, sizeof(sim.nodes[1].last_error));
    kz_sim_start(&sim, 3);
    kz_sim_run(&sim, 200);
    snprintf(said, sizeof(said), "%s", sim.nodes[1].last_error);
    return said;
}

static void who_has_another_key_than_its_id_is_not_heard(void **state)
{
    (void)state;
    const char *said = come_as_node_3(0x99);
    assert_non_null(strstr(said, "node 1 knows node 3 by the key a3a3a3a3a3a3a3a3"));
    assert_non_null(strstr(said, "the node that claims to be node 3 has the key 9999999999999999"));
    said = come_as_node_3(0xa2);
    assert_non_null(strstr(said, "which is node 2's"));
    assert_false(kz_sim_figures(&sim, 3).serves);
}

static void a_node_does_not_start_with_another_key_than_the_ledger_s(void **state)
{
    (void)state;
    kz_sim_crash(&sim, 3);
    sim.nodes[3].key[0] = 1;
    kz_sim_start(&sim, 3);
    assert_true(sim.nodes[3].halted);
    assert_non_null(strstr(sim.nodes[3].halt.text, "the cluster knows node 3 by the key a3a3"));
    assert_non_null(strstr(sim.nodes[3].halt.text, "has the key 01a3"));
}

/* Node 1 is offline while OTHERS founders are replaced, and comes back. */
static void replace_founders_without_node_1(unsigned others)
{
    kz_sim_crash(&sim, 1);
    join(4);
    for (unsigned i = 0; i < others; i++) {
        join(5 + i);
        change(KZ_CHANGE_LEADER, 4);
        change(KZ_CHANGE_REMOVE, 2 + i);
        kz_sim_crash(&sim, 2 + i);
    }
    change(KZ_CHANGE_LEADER, 4);
    kz_sim_start(&sim, 1);
}

static void who_was_offline_hears_new_members_by_the_word_of_one_it_knows(void **state)
{
    (void)state;
    replace_founders_without_node_1(1);
    assert_true(kz_sim_converge(&sim, 5000));
    assert_int_equal(kz_sim_leader(&sim), 4);
}

static void strangers_are_heard_by_an_operator_s_word_alone(void **state)
{
    (void)state;
    replace_founders_without_node_1(2);
    assert_false(kz_sim_converge(&sim, 5000));
    kz_sim_crash(&sim, 1);
    sim.options.names_keys = true;
    kz_sim_start(&sim, 1);
    assert_true(kz_sim_converge(&sim, 5000));
}

/* Its key was retired with it, so its word about newer members counts for nothing. */
static void a_removed_node_that_names_newer_members_is_not_heard(void **state)
{
    (void)state;
    uint64_t removed = follower();
    kz_sim_isolate(&sim, removed);
    change(KZ_CHANGE_REMOVE, removed);
    sim.nodes[removed].damaged = true;
    sim.nodes[removed].core->members_index = 1000000;
    kz_sim_heal(&sim);
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 3; id++) {
        if (id == removed) continue;
        const struct kz_core *core = sim.nodes[id].core;
        for (uint32_t i = 0; i < core->peer_count; i++)
            assert_true(core->peers[i].id != removed || core->peers[i].accepted == NULL);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(the_first_entry_names_the_cluster_and_all_keys),
        STORY(an_empty_node_hears_only_those_whose_keys_it_was_given),
        STORY(who_was_told_nothing_can_not_end_a_node),
        STORY(a_new_cluster_begins_with_version_3_though_a_node_is_down),
        STORY(keys_that_the_ledger_lacks_come_into_it),
        STORY(a_node_is_added_with_the_key_that_it_shows),
        STORY(who_has_another_key_than_its_id_is_not_heard),
        STORY(a_node_does_not_start_with_another_key_than_the_ledger_s),
        STORY(who_was_offline_hears_new_members_by_the_word_of_one_it_knows),
        STORY(a_removed_node_that_names_newer_members_is_not_heard),
        STORY(strangers_are_heard_by_an_operator_s_word_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
