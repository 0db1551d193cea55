/* SPDX-License-Identifier: Apache-2.0 */
/* Which copy a node takes for a damaged entry or block of results, and when it gives up. The node
 * finds the damage while it replays its ledger. */
#include "tests/node/core/scripted/script.h"

#define GRACE_MS 1000
#define LOG_MS   10000
#define APPLIED  2 /* The last entry with a stored result. One more entry follows it. */

enum damage { APPLIED_ENTRY, UNAPPLIED_ENTRY, RESULTS };

enum outcome {
    AT_ONCE,     /* The node writes copy `a`. */
    AFTER_GRACE, /* It does so after GRACE_MS. */
    WAITS,
    /* It halts after GRACE_MS, or at once if it is the only member. */
    CONFLICT,
    NEVER_COMMITTED,
    LOST,
};

/* ANSWERS has one letter for each id: `a` and `b` are copies that differ in their last byte, `l` is
 * a longer entry, `t` an entry of another term and `m` a malformed one. With `0` the peer lacks the
 * data, with `x` its copy is damaged too, and with `.` it does not answer. */
struct scenario {
    const char *roles;
    const char *answers;
    enum outcome outcome;
};

static struct kz_peer_fetch fetch;

static void find_damage(const char *roles, enum damage damage)
{
    start_with(&(struct script_options){.roles = roles, .holds_loads = true, .unapplied_count = 1});
    if (damage == UNAPPLIED_ENTRY) complete_load();
    fetch = damage == RESULTS
                ? (struct kz_peer_fetch){.index = 1, .count = APPLIED, .results = true}
                : (struct kz_peer_fetch){
                      .index = APPLIED + (damage == UNAPPLIED_ENTRY), .count = 1, .term = 1};
    deliver((struct kz_event){
        .type = KZ_EVENT_LOADED,
        .ticket = script.load.ticket,
        .status = KZ_CORRUPT,
        .fault = {fetch.results ? KZ_DAMAGE_RESULTS : KZ_DAMAGE_ENTRY, fetch.index, fetch.count}});
}

static size_t make_copy(char letter, uint8_t *out)
{
    if (fetch.results) {
        memset(out, KZ_RESULT_OK, fetch.count);
        out[fetch.count - 1] ^= letter == 'b';
        return fetch.count;
    }
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_entry entry = territory(1);
    if (letter == 'b') entry.territory.name = (struct kz_text){"Shahas", 6};
    if (letter == 'l') entry.territory.name = (struct kz_text){"Shahar and its villages", 23};
    size_t size = kz_record_encode(&entry, record, sizeof(record));
    struct kz_batch *batch = kz_batch_create(fetch.index, 1, KZ_ENTRY_PREFIX_SIZE + size);
    kz_batch_put(batch, fetch.term + (letter == 't'), record, (uint32_t)size);
    size = batch->size - (letter == 'm');
    memcpy(out, batch->bytes, size);
    kz_batch_release(batch);
    return size;
}

/* Delivers all ANSWERS in one step. */
static void answer(const char *answers)
{
    gather();
    for (uint64_t id = 1; answers[id - 1] != '\0'; id++) {
        uint8_t content[KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX];
        uint8_t bytes[KZ_PEER_FETCHED_SIZE_MAX];
        char letter = answers[id - 1];
        if (letter == '.') continue;
        struct kz_peer_fetched fetched = {fetch, KZ_FETCHED_HERE, content,
                                          make_copy(letter, content)};
        if (letter == '0') fetched.state = KZ_FETCHED_ABSENT;
        if (letter == 'x') fetched.state = KZ_FETCHED_DAMAGED;
        struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
        kz_peer_fetched_encode(&writer, &fetched);
        send_frame(id, &writer);
    }
    run();
}

static bool is_decided(void)
{
    return script.repair.ticket != 0 || script.update.halted;
}

static void assert_writes_copy_a(void)
{
    uint8_t content[KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX];
    const struct kz_log_repair *repair = &script.repair.repair;
    size_t size = make_copy('a', content);
    assert_int_equal(repair->index, fetch.index);
    assert_memory_equal(fetch.results ? repair->results : repair->entry->bytes, content, size);
}

static enum outcome await_outcome(void)
{
    bool is_immediate = is_decided();
    if (!is_immediate) {
        pass(GRACE_MS - 1);
        assert_false(is_decided());
        pass(1);
    }
    if (!is_decided()) return WAITS;
    if (!script.update.halted) {
        assert_writes_copy_a();
        return is_immediate ? AT_ONCE : AFTER_GRACE;
    }
    const char *text = script.update.halt.text;
    assert_int_equal(is_immediate, script.dialed.count == 1);
    if (strstr(text, "have different copies") != NULL) return CONFLICT;
    return strstr(text, "the other nodes do not have it") != NULL ? NEVER_COMMITTED : LOST;
}

static void check(enum damage damage, const struct scenario *scenarios, size_t count)
{
    for (const struct scenario *one = scenarios; one < scenarios + count; one++) {
        find_damage(one->roles, damage);
        if (!is_decided()) answer(one->answers);
        enum outcome outcome = await_outcome();
        if (outcome != one->outcome)
            fail_msg("%s, %s: outcome %d, not %d", one->roles, one->answers, outcome, one->outcome);
    }
}

static void check_entry_and_results(const struct scenario *scenarios, size_t count)
{
    check(APPLIED_ENTRY, scenarios, count);
    check(RESULTS, scenarios, count);
}

static void a_majority_of_all_voters_overrules_another_copy(void **state)
{
    static const struct scenario scenarios[] = {
        {"Vvv", ".ba", CONFLICT},        {"Vvvv", ".baa", CONFLICT},   {"Vvvv", ".ba.", WAITS},
        {"Vvvvv", ".baaa", AT_ONCE},     {"Vvvvv", ".aaab", AT_ONCE},  {"Vvvvv", ".baa.", WAITS},
        {"Vvvvv", ".baax", CONFLICT},    {"Vvvvv", ".bbaa", CONFLICT}, {"Vvvss", ".baaa", CONFLICT},
        {"Vvvvvss", ".baaabb", AT_ONCE}, {"Svv", ".ba", CONFLICT},     {"Svvv", ".baa", AT_ONCE},
        {"Svvvv", ".baa.", WAITS},       {"Svvvv", ".baaa", AT_ONCE},
    };
    (void)state;
    check_entry_and_results(scenarios, COUNT_OF(scenarios));
}

static void an_undisputed_copy_needs_a_majority_or_all_answers_or_the_grace_period(void **state)
{
    static const struct scenario scenarios[] = {
        {"Vv", ".a", AT_ONCE},           {"Vv", "..", WAITS},
        {"Vvv", ".a.", AFTER_GRACE},     {"Vvv", ".ax", AT_ONCE},
        {"vVv", "0.a", AT_ONCE},         {"Vvvv", ".aa.", AFTER_GRACE},
        {"Vvvv", ".ax0", AT_ONCE},       {"Vvvvv", ".aa..", AFTER_GRACE},
        {"Vvvvv", ".aaa.", AT_ONCE},     {"Vvvvv", ".ax0.", AFTER_GRACE},
        {"Vs", ".a", AT_ONCE},           {"Vvs", ".a.", AT_ONCE},
        {"Vsv", ".ba", AT_ONCE},         {"Vvs", "..a", AFTER_GRACE},
        {"Vvvss", ".a.aa", AFTER_GRACE}, {"Svvv", ".aa.", AT_ONCE},
    };
    (void)state;
    check_entry_and_results(scenarios, COUNT_OF(scenarios));
}

static void data_is_lost_only_when_every_voter_has_answered_without_a_copy(void **state)
{
    static const struct scenario scenarios[] = {
        {"V", ".", LOST},          {"Vv", ".x", LOST},     {"Vvv", ".x0", LOST},
        {"Vvv", ".x.", WAITS},     {"Vvvv", ".x00", LOST}, {"Vvvvv", ".xx00", LOST},
        {"Vvvvv", ".xxx.", WAITS}, {"Vvs", ".x.", LOST},   {"Vvs", "..x", WAITS},
    };
    /* Voters that lack results compute them later. */
    static const struct scenario lagging[] = {
        {"Vvv", ".00", WAITS}, {"Vvvv", ".000", WAITS}, {"Vvvvv", ".x000", WAITS}};
    (void)state;
    check_entry_and_results(scenarios, COUNT_OF(scenarios));
    check(RESULTS, lagging, COUNT_OF(lagging));
}

static void an_entry_was_never_committed_if_half_of_the_voters_lack_it(void **state)
{
    static const struct scenario unapplied[] = {
        {"V", ".", LOST},
        {"Vv", ".0", NEVER_COMMITTED},
        {"Vvv", ".0.", WAITS},
        {"Vvv", ".0x", LOST},
        {"Vvv", ".00", NEVER_COMMITTED},
        {"Vvvv", ".0x.", WAITS},
        {"Vvvv", ".00.", NEVER_COMMITTED},
        {"Vvvvv", ".00x.", WAITS},
        {"Vvvvv", ".000.", NEVER_COMMITTED},
        {"Vvvss", ".0.00", WAITS},
        {"Vvvss", ".00..", NEVER_COMMITTED},
        {"Vvvv", ".00a", AT_ONCE},
    };
    static const struct scenario applied[] = {
        {"Vv", ".0", LOST}, {"Vvvv", ".00.", WAITS}, {"Vvvvv", ".000.", WAITS}};
    (void)state;
    check(UNAPPLIED_ENTRY, unapplied, COUNT_OF(unapplied));
    check_entry_and_results(applied, COUNT_OF(applied));
}

static void an_entry_of_another_term_or_a_malformed_one_counts_as_damaged(void **state)
{
    static const struct scenario scenarios[] = {
        {"Vvv", ".tt", LOST},    {"Vvv", ".mm", LOST},     {"Vvv", ".ta", AT_ONCE},
        {"Vvv", ".ma", AT_ONCE}, {"Vvv", ".al", CONFLICT}, {"Vvv", ".la", CONFLICT},
    };
    (void)state;
    check(UNAPPLIED_ENTRY, scenarios, COUNT_OF(scenarios));
}

static void a_voter_counts_once_and_with_its_first_copy(void **state)
{
    (void)state;
    find_damage("Vvvvv", APPLIED_ENTRY);
    answer(".0b..");
    for (unsigned i = 0; i < 3; i++)
        answer(".aaa.");
    assert_int_equal(await_outcome(), WAITS);
    answer("....a");
    assert_int_equal(await_outcome(), AT_ONCE);
}

static void a_voter_without_a_slot_for_its_answer_counts_as_silent(void **state)
{
    (void)state;
    find_damage("Vvv", APPLIED_ENTRY);
    for (unsigned i = 1; i < KZ_MEMBERS_MAX; i++) /* Former members have taken these slots. */
        script.core->repairing.repair.responses[i].peer = ID_MAX + i;
    answer(".ab");
    assert_int_equal(await_outcome(), AFTER_GRACE);
}

static void a_waiting_repair_logs_the_answers_of_the_voters(void **state)
{
    (void)state;
    find_damage("Vvvvvs", APPLIED_ENTRY);
    answer(".0x0.x");
    pass(LOG_MS - 1);
    script.now_ms++;
    step();
    assert_int_equal(script.update.log_event_count, 1);
    assert_non_null(strstr(script.update.log_events[0].text, "silent=1 absent=2 damaged=1"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_majority_of_all_voters_overrules_another_copy),
        SCRIPTED(an_undisputed_copy_needs_a_majority_or_all_answers_or_the_grace_period),
        SCRIPTED(data_is_lost_only_when_every_voter_has_answered_without_a_copy),
        SCRIPTED(an_entry_was_never_committed_if_half_of_the_voters_lack_it),
        SCRIPTED(an_entry_of_another_term_or_a_malformed_one_counts_as_damaged),
        SCRIPTED(a_voter_counts_once_and_with_its_first_copy),
        SCRIPTED(a_voter_without_a_slot_for_its_answer_counts_as_silent),
        SCRIPTED(a_waiting_repair_logs_the_answers_of_the_voters),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
