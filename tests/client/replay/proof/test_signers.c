/* SPDX-License-Identifier: Apache-2.0 */
/* Which signatures of a checkpoint's text count according to a cluster file (G8, G28). The notation
 * is that of scripted_ledger.h. */
#include "client/replay/proof/checkpoint_verifier_internal.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/bytes.h"
#include "tests/client/replay/proof/scripted_ledger.h"

#include <jansson.h>
#include <sys/mman.h>
#include <unistd.h>

#define GREEN   "green"
#define FORMER  "former keys"
#define REFUSED "refused"

struct proof_case {
    const char *nodes;
    const char *history;
    char cluster;
    uint64_t at;
    const char *signers;
    const char *expected;
};

static struct kz_signed_checkpoint proof;
static char text[KZ_SIGNED_CHECKPOINT_SIZE];

static bool parse(const char *note)
{
    struct kz_proof_reader reader = {note, note + strlen(note), false};
    kz_signed_checkpoint_read(&reader, &proof);
    return !reader.failed;
}

static void make_proof(char cluster, struct kz_checkpoint_fields fields, const char *signers)
{
    sign(cluster_id(cluster), &fields, signers);
    size_t size = kz_signed_checkpoint_format(cluster_id(cluster), &fields, text);
    assert_int_equal(size, strlen(text));
    assert_true(parse(text));
}

/* Checks each proof, and requires its `expected` text in "SIGNERS/NODES VERDICT: ERROR." */
static void check_proofs(const struct proof_case *cases, size_t count)
{
    for (const struct proof_case *one = cases; one < cases + count; one++) {
        char name[256];
        char outcome[1024];
        struct kz_signers signers;
        struct kz_error error = {.text = ""};
        const struct kz_trusted_cluster *file = file_of(one->nodes, one->history);
        make_proof(one->cluster, (struct kz_checkpoint_fields){.at = one->at}, one->signers);
        enum kz_status status = kz_signed_checkpoint_check(&proof, file, &signers, &error);
        const char *verdict = kz_signed_checkpoint_is_present(&proof, file) ? GREEN : FORMER;
        (void)snprintf(outcome, sizeof outcome, "%u/%u %s: %s.", signers.signers, signers.nodes,
                       status == KZ_OK ? verdict : REFUSED, error.text);
        (void)snprintf(name, sizeof name, "nodes %s, history %s, %c%u signed by %s", one->nodes,
                       one->history, one->cluster, (unsigned)one->at, one->signers);
        check_text(name, outcome, one->expected);
    }
}

/* ---- Counting ---- */

static void more_than_half_of_the_voters_must_sign(void **state)
{
    static const char all[] = "123456789ABCDEFG";
    (void)state;
    for (int voters = 1; voters <= KZ_MEMBERS_MAX; voters++) {
        for (int count = 0; count <= voters; count++) {
            char nodes[32], history[32], signers[32], expected[64];
            (void)snprintf(nodes, sizeof nodes, "%.*s", voters, all);
            (void)snprintf(history, sizeof history, "b%.*s:2-60", voters, all);
            (void)snprintf(signers, sizeof signers, "%.*s", count, all + voters - count);
            (void)snprintf(expected, sizeof expected, "%d/%d %s", count, voters,
                           count > voters / 2 ? GREEN : REFUSED);
            const struct proof_case cases[] = {{nodes, "", 'b', 50, signers, expected},
                                               {all, history, 'b', 50, signers, expected}};
            check_proofs(cases, COUNT_OF(cases));
        }
    }
}

static void append_text(char *out, size_t capacity, const char *part, json_t *number)
{
    size_t size = strlen(out);
    (void)snprintf(out + size, capacity - size, "%s%d", part, (int)json_integer_value(number));
}

/* Checks the proofs of one element of signers.json, after translating it to the notation. */
static void check_shared_case(json_t *shared)
{
    char nodes[128] = "", history[256] = "";
    const char *key = NULL;
    size_t i = 0, k = 0;
    json_t *row = NULL, *node = NULL;
    json_object_foreach(json_object_get(shared, "nodes"), key, node)
    {
        (void)snprintf(nodes + strlen(nodes), sizeof nodes - strlen(nodes), "%s<%d ", key,
                       (int)json_integer_value(node));
    }
    json_array_foreach(json_object_get(shared, "history"), i, row)
    {
        json_array_foreach(json_array_get(row, 1), k, node)
        {
            append_text(history, sizeof history, json_string_value(json_array_get(row, 0)), node);
            append_text(history, sizeof history, ":", json_array_get(row, 2));
            append_text(history, sizeof history, "-", json_array_get(row, 3));
        }
    }
    if (json_object_get(shared, "outdated") != NULL)
        (void)snprintf(history + strlen(history), sizeof history - strlen(history), " outdated");
    json_array_foreach(json_object_get(shared, "proofs"), i, row)
    {
        char signers[32] = "";
        json_array_foreach(json_array_get(row, 2), k, node)
        {
            append_text(signers, sizeof signers, "", node);
        }
        for (char *minus = signers; (minus = strchr(minus, '-')) != NULL;)
            *minus = '!';
        const struct proof_case one = {nodes,
                                       history,
                                       json_string_value(json_array_get(row, 0))[0],
                                       (uint64_t)json_integer_value(json_array_get(row, 1)),
                                       signers,
                                       json_string_value(json_array_get(row, 3))};
        /* It is the caller that refuses a proof of entries that a restore lost. */
        uint64_t kept = kz_cluster_file_kept(file_of(nodes, history), cluster_id(one.cluster));
        if (kept == 0 || one.at <= kept) check_proofs(&one, 1);
    }
}

static void the_cases_that_the_portal_shares_have_their_verdicts(void **state)
{
    json_t *cases = json_load_file(KZ_SHARED_CASES, 0, NULL);
    (void)state;
    assert_true(json_array_size(cases) > 0);
    for (size_t i = 0; i < json_array_size(cases); i++)
        check_shared_case(json_array_get(cases, i));
    json_decref(cases);
}

static void a_node_counts_once_and_only_up_to_the_retirement_of_its_key(void **state)
{
    static const struct proof_case cases[] = {
        {"1<1 2 3", "", 'b', 1, "12", "2/2 " FORMER},
        {"1<1 2 3", "", 'b', 2, "12", "1/2 " REFUSED},
        {"1<40 2<40", "", 'b', 40, "12", "2/0 " REFUSED ": the checkpoint of entry 40"},
        /* Node 2 has changed its key. */
        {"1 2=7<40 2 3", "", 'b', 40, "2=72", "1/3 " REFUSED},
        {"1 2=7<40 2 3", "", 'b', 40, "12=7", "2/3 " FORMER},
        {"1 2=7<40 2 3", "", 'b', 41, "12=7", "1/3 " REFUSED},
        /* A key that a current node has is not retired, whatever else the file says about it. */
        {"1 4=1<40 2 3", "", 'b', 50, "12", "2/3 " GREEN},
        {"4=1<40 1 2 3", "", 'b', 50, "12", "2/3 " GREEN},
        {"1 2 3", "b1:2-29 b23:2-60", 'b', 70, "12", "2/3 " FORMER},
        /* The list of nodes and the history can each retire a key. */
        {"1<70 2 3 4", "b234:2-60", 'b', 70, "12", "2/3 " FORMER},
        {"1<70 2 3 4", "b234:2-60", 'b', 71, "12", "1/3 " REFUSED},
        {"1<20 2 3 4", "b1:40-50 b234:40-60", 'b', 21, "12", "1/3 " REFUSED},
    };
    (void)state;
    check_proofs(cases, COUNT_OF(cases));
}

static void a_key_is_retired_after_its_last_period_unless_the_history_ends_there(void **state)
{
    static const struct {
        const char *nodes, *history;
        uint64_t until;
    } cases[] = {
        {"2", "", 0},
        {"1<40 2", "", 40},
        {"1<40 2", "b2:2-60", 40},
        {"2", "b1:1-1 b2:1-60", 1},
        {"2", "b1:2-59 b2:2-60", 59},
        {"2", "b12:2-60", 0},
        {"1<80 2", "b12:2-60", 80},
        {"1<80 2", "b1:2-20 b1:30-40 b2:2-60", 40},
        {"1<80 2", "b1:30-40 b1:2-20 b2:2-60", 40},
        {"1 2", "b1:2-20 b2:2-60", 0},
    };
    struct kz_checkpoint_fields fields = {.at = 1};
    (void)state;
    sign(cluster_id('b'), &fields, "1");
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct kz_trusted_cluster *file = file_of(cases[i].nodes, cases[i].history);
        for (uint64_t at = 1; at < 100; at++)
            assert_int_equal(kz_signers_is_retired(file, fields.signatures[0].key, at),
                             cases[i].until > 0 && at > cases[i].until);
    }
}

static void the_rest_may_sign_only_if_the_next_change_removes_one_voter(void **state)
{
    static const struct proof_case cases[] = {
        {"123", "b123:2-60 b4:2-45", 'b', 2, "12", "2/3 " GREEN},
        {"123", "b4:2-45 b123:2-60", 'b', 45, "12", "2/3 " GREEN},
        {"123", "b123:2-60 b4:2-45", 'b', 45, "123", "3/4 " GREEN},
        {"123", "b123:2-60 b4:2-45", 'b', 45, "14", "2/4 " REFUSED},
        {"123", "b123:2-60 b4:2-45", 'b', 46, "14", "1/3 " REFUSED},
        {"123", "b123:2-60 b45:2-45", 'b', 40, "12", "2/5 " REFUSED},
        {"1235", "b123:2-60 b4:2-45 b5:46-60", 'b', 40, "125", "2/4 " REFUSED},
        {"1235", "b123:2-60 b4:2-45 b5:47-60", 'b', 40, "12", "2/3 " FORMER},
        /* The next change adds a voter, and only a later one leaves three. */
        {"125", "b12:2-60 b34:2-45 b5:41-60", 'b', 40, "12", "2/4 " REFUSED},
        {"125", "b5:41-60 b12:2-60 b34:2-45", 'b', 40, "125", "2/4 " REFUSED},
    };
    (void)state;
    check_proofs(cases, COUNT_OF(cases));
}

static void each_cluster_of_a_restored_ledger_has_its_own_voters(void **state)
{
    static const struct proof_case cases[] = {
        {"456", "a123:2-40 b456:42-60", 'a', 50, "12", "2/3 " FORMER},
        {"456", "a123:1-1 b456:3-60", 'a', 50, "12", "2/3 " FORMER},
        {"456", "a12:2-40 a3:30-40 b456:42-60", 'a', 29, "13", "1/2 " REFUSED},
        {"456", "a123:20-40 b456:42-60", 'a', 19, "456", "0/0 " REFUSED},
        {"456", "a123:2-40 b456:42-60", 'b', 41, "456", "0/3 " REFUSED},
        {"4", "a123:2-40 b4:42-60", 'b', 41, "4", "0/1 " REFUSED},
        {"456", "a123:2-40 b456:42-60", 'b', 42, "45", "2/3 " GREEN},
        /* The history ends before the restore. */
        {"456", "a123:2-40", 'b', 40, "45", "2/3 " GREEN},
    };
    (void)state;
    check_proofs(cases, COUNT_OF(cases));
}

static void a_majority_of_the_nodes_is_needed_too_only_if_the_voters_have_changed(void **state)
{
    static const struct {
        const char *nodes, *history;
        uint64_t at;
        const char *signers;
        bool is_present;
    } cases[] = {
        {"12345", "b123:2-60", 60, "12", true},
        {"12345", "b123:2-60", 61, "12", true},
        {"12345", "b123:2-60 outdated", 60, "12", false},
        {"12345", "b123:2-60 outdated", 61, "124", true},
        {"12345", "b123:2-60", 60, "145", false},
        /* Once one of the last voters is retired, only the nodes count. */
        {"1<70 2345", "b123:2-60", 60, "23", false},
        {"1<70 2345", "b123:2-60", 60, "345", true},
        {"12 3<1 45", "b123:1-60", 60, "12", false},
        {"12345 6<70", "b6:2-59 b123:2-60", 60, "12", true},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct kz_checkpoint_fields fields = {.at = cases[i].at};
        sign(cluster_id('b'), &fields, cases[i].signers);
        const struct kz_trusted_cluster *file = file_of(cases[i].nodes, cases[i].history);
        if (kz_signers_are_present(file, cluster_id('b'), &fields) != cases[i].is_present)
            fail_msg("case %zu", i);
    }
}

/* The checkpoint is full, and ends where an inaccessible page begins. */
static void the_search_for_a_voters_signature_stays_within_the_checkpoint(void **state)
{
    const struct kz_signing_members members = {.count = 1, .items = {{.id = 17, .votes = true}}};
    size_t page_size = (size_t)sysconf(_SC_PAGESIZE);
    (void)state;
    uint8_t *pages = mmap(NULL, 2 * page_size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert_int_equal(mprotect(pages, page_size, PROT_READ | PROT_WRITE), 0);
    struct kz_checkpoint_fields *fields = (void *)(pages + page_size - sizeof *fields);
    sign(cluster_id('b'), fields, "123456789ABCDEFG");
    assert_int_equal(kz_verifier_count_signers(&members, fields).signers, 0);
    assert_int_equal(munmap(pages, 2 * page_size), 0);
}

/* ---- Verifying ---- */

static void one_wrong_signature_of_a_known_key_invalidates_a_proof(void **state)
{
    static const struct proof_case cases[] = {
        {"123", "", 'b', 50, "!123", REFUSED ": the signature of node 1 does not match"},
        {"123", "b123:2-60", 'b', 50, "12!3", REFUSED ": the signature of node 3 does not match"},
        {"123", "", 'b', 50, "12!2", REFUSED ": the signature of node 2 does not match"},
        {"123", "b4:2-9 b123:2-60", 'b', 50, "123!4", REFUSED ": the signature of node 4"},
        {"123", "b123:2-60 b4:2-9", 'b', 50, "123!4", REFUSED ": the signature of node 4"},
        {"123", "b123:2-60", 'b', 50, "!412", "2/3 " GREEN},
    };
    struct kz_signers signers;
    (void)state;
    check_proofs(cases, COUNT_OF(cases));

    const struct kz_trusted_cluster *file = file_of("123", "b123:2-60");
    make_proof('b', (struct kz_checkpoint_fields){.at = 50}, "12!3");
    assert_false(kz_signed_checkpoint_is_present(&proof, file));
    make_proof('b', (struct kz_checkpoint_fields){.at = 50}, "123");
    verified_count = 0;
    assert_int_equal(kz_signed_checkpoint_check(&proof, file, &signers, NULL), KZ_OK);
    assert_int_equal(verified_count, 3);
}

/* A weak Ed25519 key accepts signatures that it did not make, and key ids have only 32 bits. */
static void keys_that_share_a_signature_do_not_overflow_the_list_of_signers(void **state)
{
    static const uint32_t colliding[] = {91325, 154495}; /* The first bytes of keys with one id. */
    struct kz_trusted_cluster file = *file_of("123456789ABCDEFG 0=G", "");
    struct kz_checkpoint_fields fields = {.at = 50};
    struct kz_signers signers;
    (void)state;
    sign(file.id, &fields, "123456789ABCDEFG");
    kz_put_u32(fields.signatures[15].key, colliding[0]);
    kz_put_u32(file.nodes[15].key, colliding[0]);
    kz_put_u32(file.nodes[16].key, colliding[1]);
    (void)kz_signed_checkpoint_format(file.id, &fields, text);
    assert_true(parse(text));
    verified_count = 0;
    assert_int_equal(kz_signed_checkpoint_check(&proof, &file, &signers, NULL), KZ_OK);
    assert_int_equal(verified_count, KZ_MEMBERS_MAX + 1);
    assert_int_equal(signers.signers, KZ_MEMBERS_MAX);
}

static void a_refusal_says_whether_a_newer_file_can_help(void **state)
{
    static const struct proof_case cases[] = {
        {"123", "", 'b', 50, "1", "entry 50 is signed by 1 of 3 nodes, which is not a majority."},
        {"123", "", 'b', 50, "189", "majority; 2 signed with keys that are not in the cluster"},
        {"123", "", 'b', 50, "11", "majority; 1 signed with keys"},
        {"123", "b123:2-60", 'b', 60, "1", "not a majority."},
        {"123", "b1:2-60", 'b', 61, "2", "majority; the voter history ends earlier"},
        {"1<40 2345", "", 'b', 40, "21", "not a majority."},
        {"1<40 2345", "", 'b', 41, "219", "node 1 signed with was retired after entry 40."},
        {"234", "b1:2-9 b5=1:2-9 b234:2-60", 'b', 41, "1", "node 1 signed with was retired"},
        {"456", "a123:2-40 b456:42-60", 'a', 30, "19", "not a majority."},
        {"456", "a123:1-1 b456:3-60", 'a', 1, "19", "not a majority."},
        {"123", "", 'c', 50, "123", "belongs to cluster 0000000000000000000000000000000c, but"},
    };
    (void)state;
    check_proofs(cases, COUNT_OF(cases));
}

/* ---- Parsing ---- */

/* Parses `text` with its first OLD replaced by NEW. */
static bool parse_changed(const char *old, const char *new)
{
    char changed[2 * KZ_SIGNED_CHECKPOINT_SIZE];
    const char *at = strstr(text, old);
    assert_non_null(at);
    (void)snprintf(changed, sizeof changed, "%.*s%s%s", (int)(at - text), text, new,
                   at + strlen(old));
    return parse(changed);
}

static void a_number_outside_its_range_is_malformed(void **state)
{
    (void)state;
    make_proof('b', (struct kz_checkpoint_fields){.at = 1, .version = 3, .queues = 1}, "1");
    assert_int_equal(proof.fields.queues, 1);
    assert_false(parse_changed("\n1\n", "\n0\n"));
    assert_false(parse_changed("positions 1 ", "positions 0 "));
    assert_true(parse_changed("positions 1 ", "positions 4294967295 "));
    assert_false(parse_changed("positions 1 ", "positions 4294967296 "));
    assert_true(parse_changed("state 3 ", "state 4294967295 "));
    assert_false(parse_changed("state 3 ", "state 4294967296 "));
}

static void signature_lines_for_others_are_ignored_and_damaged_ones_are_malformed(void **state)
{
    enum { IGNORED, READ, MALFORMED, SIZE = KZ_KEY_ID_SIZE + KZ_SIGNATURE_SIZE };
    static const uint8_t bytes[SIZE + 3];
    static const struct {
        const char *name_end;
        size_t size;
        int outcome;
    } cases[] = {{"b ", SIZE, READ},          {"c ", SIZE, IGNORED},
                 {"b ", SIZE + 3, IGNORED},   {"b ", SIZE - 3, IGNORED},
                 {"b ", SIZE - 1, MALFORMED}, {"b ", SIZE + 1, MALFORMED},
                 {"b:", SIZE, MALFORMED}};
    char encoded[KZ_BASE64_SIZE(sizeof bytes) + 1];
    char line[256];
    (void)state;
    make_proof('b', (struct kz_checkpoint_fields){.at = 1}, "1");
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        (void)kz_base64_write(bytes, cases[i].size, encoded);
        (void)snprintf(line, sizeof line, "\n\n" KZ_SIGNATURE_LINE "kezek/%031d%s%s\n", 0,
                       cases[i].name_end, encoded);
        assert_int_equal(parse_changed("\n\n", line), cases[i].outcome != MALFORMED);
        if (cases[i].outcome != MALFORMED)
            assert_int_equal(proof.count, cases[i].outcome == READ ? 2 : 1);
    }

    make_proof('b', (struct kz_checkpoint_fields){.at = 1}, "123456789ABCDEFG");
    (void)kz_base64_write(bytes, SIZE, encoded);
    (void)snprintf(line, sizeof line, "\n\n" KZ_SIGNATURE_LINE "kezek/%031db %s\n", 0, encoded);
    assert_false(parse_changed("\n\n", line));
    text[strlen(text) - 1] = '\0';
    assert_false(parse(text));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(more_than_half_of_the_voters_must_sign),
        cmocka_unit_test(the_cases_that_the_portal_shares_have_their_verdicts),
        cmocka_unit_test(a_node_counts_once_and_only_up_to_the_retirement_of_its_key),
        cmocka_unit_test(a_key_is_retired_after_its_last_period_unless_the_history_ends_there),
        cmocka_unit_test(the_rest_may_sign_only_if_the_next_change_removes_one_voter),
        cmocka_unit_test(each_cluster_of_a_restored_ledger_has_its_own_voters),
        cmocka_unit_test(a_majority_of_the_nodes_is_needed_too_only_if_the_voters_have_changed),
        cmocka_unit_test(the_search_for_a_voters_signature_stays_within_the_checkpoint),
        cmocka_unit_test(one_wrong_signature_of_a_known_key_invalidates_a_proof),
        cmocka_unit_test(keys_that_share_a_signature_do_not_overflow_the_list_of_signers),
        cmocka_unit_test(a_refusal_says_whether_a_newer_file_can_help),
        cmocka_unit_test(a_number_outside_its_range_is_malformed),
        cmocka_unit_test(signature_lines_for_others_are_ignored_and_damaged_ones_are_malformed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
