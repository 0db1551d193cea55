/* SPDX-License-Identifier: Apache-2.0 */
/* Later rules begin when every member knows them, and not before. Each node is a program of its own
 * here: kz_rules_known() answers for the one whose turn it is, in the place of the product's. */
#include "tests/simulation/sim.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define LIMIT_MS 10000

static struct kz_sim sim;
static struct kz_sim_client client;
static uint32_t known[KZ_SIM_NODES_MAX + 1]; /* by node */
static uint64_t turn;
static uint64_t first; /* the entry with which the first rules begin */

uint32_t kz_rules_known(void)
{
    return known[turn];
}

uint32_t kz_rules_peer_min(void)
{
    return 3;
}

static void before_turn(uint64_t id)
{
    turn = id;
}

static int begin(void **state)
{
    (void)state;
    const struct kz_sim_options options = {.seed = 9, .nodes = 3, .digest_interval = 10};
    for (uint64_t id = 0; id <= 3; id++)
        known[id] = 3;
    kz_sim_init(&sim, &options);
    sim.before_turn = before_turn;
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, LIMIT_MS), 0);
    kz_sim_run(&sim, 100);
    for (first = 1;
         kz_record_type(sim.nodes[1].disk.entries[first - 1].record) != KZ_VERSION_ENTRY;)
        first++;
    return 0;
}

static int end(void **state)
{
    (void)state;
    kz_sim_disconnect(&client);
    kz_sim_finish(&sim);
    return 0;
}

/* Installs another program on node ID. */
static void install(uint64_t id, uint32_t rules)
{
    kz_sim_crash(&sim, id);
    known[id] = rules;
    kz_sim_start(&sim, id);
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
}

/* Appends COUNT entries. */
static void append(unsigned count)
{
    static uint64_t request;
    uint64_t leader = kz_sim_elect(&sim, LIMIT_MS);
    assert_int_not_equal(leader, 0);
    kz_sim_disconnect(&client);
    kz_sim_connect(&sim, &client, leader);
    for (unsigned i = 0; i < count; i++) {
        struct kz_entry entry = kz_sim_territory(++request);
        assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    }
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
    kz_sim_run(&sim, 1000); /* results are stored lazily */
}

/* Returns: the index of the only entry of TYPE after AFTER on node ID; 0: none. */
static uint64_t find(uint64_t id, enum kz_entry_type type, uint64_t after)
{
    uint64_t found = 0;
    const struct kz_sim_disk *disk = &sim.nodes[id].disk;
    for (uint64_t index = after + 1; index <= disk->last; index++) {
        if (kz_record_type(disk->entries[index - 1].record) != type) continue;
        if (type == KZ_VERSION_ENTRY) assert_int_equal(found, 0);
        found = index;
    }
    return found;
}

static struct kz_entry entry_at(uint64_t id, uint64_t index)
{
    struct kz_entry entry;
    const struct kz_sim_entry *stored = &sim.nodes[id].disk.entries[index - 1];
    assert_int_equal(kz_record_decode(stored->record, stored->size, &entry), KZ_OK);
    return entry;
}

static void later_rules_begin_with_the_last_upgrade(void **state)
{
    (void)state;
    append(15);
    assert_int_equal(entry_at(1, first).version.rules, 3);
    install(1, 4);
    append(15);
    install(2, 4);
    append(15);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(find(id, KZ_VERSION_ENTRY, first), 0);
        assert_int_equal(kz_sim_figures(&sim, id).rules, 3);
    }
    uint64_t last = sim.nodes[1].disk.last;
    assert_int_equal(entry_at(1, find(1, KZ_CHECKPOINT, 0)).checkpoint.version, 3);

    install(3, 4);
    append(15);
    kz_sim_run(&sim, 3000);
    uint64_t begun = find(1, KZ_VERSION_ENTRY, first);
    assert_true(begun > last);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(find(id, KZ_VERSION_ENTRY, first), begun);
        assert_int_equal(entry_at(id, begun).version.rules, 4);
        assert_int_equal(kz_sim_figures(&sim, id).rules, 4);
        uint64_t checkpoint = find(id, KZ_CHECKPOINT, begun);
        assert_true(checkpoint > 0 && entry_at(id, checkpoint).checkpoint.at > begun);
        assert_int_equal(entry_at(id, checkpoint).checkpoint.version, 4);
    }
}

/* A node that knows only the present rules could not read them. */
static void what_later_rules_brought_gets_no_entry(void **state)
{
    (void)state;
    static const enum kz_entry_type types[] = {KZ_WISH,   KZ_TWIN,   KZ_EXTEND, KZ_REVOKE,
                                               KZ_REDATE, KZ_POLICY, KZ_POLICY};
    append(1);
    uint64_t last = sim.nodes[1].disk.last;
    for (unsigned i = 0; i < sizeof types / sizeof types[0]; i++) {
        struct kz_entry entry = {.type = types[i]};
        kz_sim_set_request(&entry, 1000 + i);
        if (entry.type == KZ_POLICY)
            entry.policy.by_wishes = i % 2 == 0 ? KZ_SETTING_ON : KZ_SETTING_OFF;
        const struct kz_answer answer = kz_sim_ask(&client, &entry);
        assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
        assert_int_equal(answer.reason, KZ_REASON_RULES);
    }
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
    assert_int_equal(sim.nodes[1].disk.last, last);
}

static void nothing_begins_while_a_member_is_away(void **state)
{
    (void)state;
    install(1, 5);
    install(3, 5);
    install(2, 4);
    append(1);
    uint64_t begun = find(1, KZ_VERSION_ENTRY, first);
    assert_true(begun > 0);
    assert_int_equal(entry_at(1, begun).version.rules, 4);

    kz_sim_crash(&sim, 3);
    install(2, 5);
    append(15);
    assert_int_equal(find(1, KZ_VERSION_ENTRY, begun), 0);
    kz_sim_start(&sim, 3);
    append(15);
    uint64_t next = find(1, KZ_VERSION_ENTRY, begun);
    assert_true(next > begun);
    assert_int_equal(entry_at(1, next).version.rules, 5);
}

/* Submits each kind of record that has format 4. Returns how many of them were appended. */
static unsigned submit_format_4(uint64_t request)
{
    static const struct kz_entry entries[] = {
        {.type = KZ_ATTEND},
        {.type = KZ_LEAVE},
        {.type = KZ_POSTPONE},
        {.type = KZ_IDENTIFY},
        {.type = KZ_LOCAL_CALENDAR},
        {.type = KZ_DETAILS},
        {.type = KZ_POLICY, .policy.transfers = KZ_SETTING_ON},
        {.type = KZ_POLICY, .policy.transfers = KZ_SETTING_OFF},
        {.type = KZ_TRANSFER},
    };
    unsigned appended = 0;

    for (unsigned i = 0; i < sizeof entries / sizeof entries[0]; i++) {
        struct kz_entry entry = entries[i];
        kz_sim_set_request(&entry, request + i);
        const struct kz_answer answer = kz_sim_ask(&client, &entry);
        if (answer.code == KZ_ANSWER_APPLIED) appended++;
        if (entry.type == KZ_TRANSFER)
            assert_int_equal(answer.reason, KZ_REASON_TYPE);
        else if (answer.code != KZ_ANSWER_APPLIED)
            assert_int_equal(answer.reason, KZ_REASON_RULES);
    }
    return appended;
}

static void format_4_is_appended_only_when_all_members_know_version_5(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        install(id, 4);
    for (uint64_t id = 1; id <= 2; id++) {
        install(id, 5);
        append(1);
        uint64_t last = sim.nodes[1].disk.last;
        assert_int_equal(submit_format_4(1000 * id), 0);
        assert_int_equal(sim.nodes[1].disk.last, last);
        assert_int_equal(kz_sim_figures(&sim, id).rules, 4);
    }
    install(3, 5);
    append(1);
    assert_int_equal(kz_sim_figures(&sim, 1).rules, 5);
    assert_int_equal(submit_format_4(3000), 8);
}

static void await_refusal(uint64_t id)
{
    for (unsigned i = 0; i < LIMIT_MS && !sim.nodes[id].halted; i++)
        kz_sim_run(&sim, 1);
    assert_true(sim.nodes[id].halted);
    assert_int_equal(sim.nodes[id].halt.status, KZ_NEWER);
    assert_non_null(strstr(sim.nodes[id].halt.text, "supports rules 3: install"));
}

static void who_does_not_know_the_rules_does_not_start(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        install(id, 4);
    append(5);
    uint64_t begun = find(1, KZ_VERSION_ENTRY, first);
    assert_true(begun > 0);

    kz_sim_crash(&sim, 2);
    known[2] = 3;
    kz_sim_start(&sim, 2);
    await_refusal(2);
    install(2, 4);
    append(5);
}

/* An older program is started on a ledger that ends before the entry, which the others then bring.
 */
static void who_meets_later_rules_stops_before_them(void **state)
{
    (void)state;
    install(1, 4);
    install(2, 4);
    kz_sim_crash(&sim, 3);
    known[3] = 4;
    kz_sim_start(&sim, 3);
    uint64_t begun = 0;
    for (unsigned i = 0; i < LIMIT_MS && begun == 0; i++) {
        kz_sim_run(&sim, 1);
        begun = find(1, KZ_VERSION_ENTRY, first) + find(2, KZ_VERSION_ENTRY, first);
    }
    assert_true(begun > 0);
    kz_sim_crash(&sim, 3);
    assert_true(sim.nodes[3].disk.applied < begun);
    known[3] = 3;
    kz_sim_start(&sim, 3);
    await_refusal(3);
    assert_true(sim.nodes[3].disk.applied < begun);
    append(15);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(later_rules_begin_with_the_last_upgrade, begin, end),
        cmocka_unit_test_setup_teardown(what_later_rules_brought_gets_no_entry, begin, end),
        cmocka_unit_test_setup_teardown(nothing_begins_while_a_member_is_away, begin, end),
        cmocka_unit_test_setup_teardown(format_4_is_appended_only_when_all_members_know_version_5,
                                        begin, end),
        cmocka_unit_test_setup_teardown(who_does_not_know_the_rules_does_not_start, begin, end),
        cmocka_unit_test_setup_teardown(who_meets_later_rules_stops_before_them, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
