/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/base/testing.h"

#include "client/lib/trust/cluster_file.h"

#include <stdlib.h>
#include <unistd.h>

#define ID   "6b657a656b0000000000000000000001"
#define KEY  "0101010101010101010101010101010101010101010101010101010101010101"
#define NODE "{\"id\": 1, \"client\": \"10.0.1.5:7001\", \"key\": \"" KEY "\"}"

#define ONE "\"one.example+c2395db8+BIqI4910CfGV/VLbLTy6XXLKZwm/HZQSG/N0iAG0D29c\""
#define TWO "\"two.example/w+8f176167+BIE5dw6ofRdfVqNUZsNMfszLjYqRtO43ol32D1uPybOU\""
#define PINNING(policy) \
    "{\"cluster\": \"" ID "\", \"nodes\": [\n  " NODE "],\n \"witnesses\": " policy "}\n"

static void a_file_is_read_and_written_alike(void **state)
{
    (void)state;
    static const char text[] =
        "{\"cluster\": \"" ID "\", \"nodes\": [\n  " NODE ",\n"
        "  {\"id\": 2, \"client\": \"n2.kz:7001\", \"key\": \"" KEY "\", \"until\": 48121}]}\n";
    char back[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_trusted_cluster cluster;
    struct kz_error error;

    assert_int_equal(kz_cluster_file_parse(text, strlen(text), "a.kezek", &cluster, &error), KZ_OK);
    assert_int_equal(cluster.count, 2);
    assert_int_equal(cluster.id[0], 0x6b);
    assert_int_equal(cluster.nodes[0].id, 1);
    assert_string_equal(cluster.nodes[0].client, "10.0.1.5:7001");
    assert_int_equal(cluster.nodes[0].key[31], 1);
    assert_int_equal(cluster.nodes[0].until, 0);
    assert_int_equal(cluster.nodes[1].until, 48121);
    assert_int_equal(kz_cluster_file_format(&cluster, back), strlen(text));
    assert_string_equal(back, text);
}

static void a_file_that_windows_saved_is_read(void **state)
{
    (void)state;
    static const char text[] =
        "\xef\xbb\xbf{\"cluster\": \"" ID "\", \"nodes\": [\r\n  " NODE "]}\r\n";
    struct kz_trusted_cluster cluster;

    assert_int_equal(kz_cluster_file_parse(text, strlen(text), "a", &cluster, NULL), KZ_OK);
    assert_int_equal(cluster.count, 1);
}

static void the_largest_file_has_room(void **state)
{
    (void)state;
    static struct kz_trusted_cluster cluster = {.count = KZ_TRUSTED_NODES_MAX};
    char text[KZ_CLUSTER_FILE_SIZE_MAX];

    for (unsigned i = 0; i < KZ_TRUSTED_NODES_MAX; i++) {
        struct kz_trusted_node *node = &cluster.nodes[i];
        node->id = INT64_MAX;
        node->until = INT64_MAX;
        memset(node->client, 'a', KZ_ADDRESS_SIZE_MAX);
        memcpy(node->client + KZ_ADDRESS_SIZE_MAX - 6, ":65535", 7);
        memcpy(node->own, node->client, sizeof node->own);
    }
    size_t size = kz_cluster_file_format(&cluster, text);
    struct kz_trusted_cluster back;
    assert_int_equal(kz_cluster_file_parse(text, size, "a", &back, NULL), KZ_OK);
    assert_memory_equal(&back, &cluster, sizeof back);
}

/* Each mistake → what the sentence must say. */
static void a_mistake_is_named_with_its_place(void **state)
{
    (void)state;
    static const struct {
        const char *text, *says;
    } cases[] = {
        {"", "a.kezek, line 1: "},
        {"{\"cluster\": \"" ID "\",\n \"nodes\" [" NODE "]}", "a.kezek, line 2: "},
        {"[]", "a.kezek: \"cluster file\": [] is not an object"},
        {"{\"nodes\": [" NODE "]}", "a.kezek: \"cluster\" is missing"},
        {"{\"cluster\": \"" ID "\"}", "a.kezek: \"nodes\" is missing"},
        {"{\"cluster\": \"6b\", \"nodes\": [" NODE "]}",
         "\"cluster\": \"6b\" is not 32 hex digits"},
        {"{\"cluster\": \"" ID "\", \"nodes\": []}", "\"nodes\" must be a list of 1 to 64 nodes"},
        {"{\"cluster\": \"" ID "\", \"nodes\": [" NODE "], \"node\": 1}",
         "unknown field \"node\"; the valid fields are: cluster nodes"},
        {"{\"cluster\": \"" ID "\", \"nodes\": [" NODE ", {\"id\": 2, \"cleint\": \"a:1\"}]}",
         "node 2 of the list: unknown field \"cleint\"; the valid fields are: id client key until"},
        {"{\"cluster\": \"" ID "\", \"nodes\": [{\"id\": 2, \"client\": \"a:1\"}]}",
         "node 1 of the list: \"key\" is missing"},
        {"{\"cluster\": \"" ID "\", \"nodes\": [{\"id\": 0, \"client\": \"a:1\", \"key\": \"" KEY
         "\"}]}",
         "node 1 of the list: \"id\": 0 is not a whole number from 1"},
        {"{\"cluster\": \"" ID
         "\", \"nodes\": [{\"id\": 1, \"client\": \"http://a:1\", \"key\": \"" KEY "\"}]}",
         "\"client\": \"http://a:1\" is not HOST:PORT"},
        {"{\"cluster\": \"" ID
         "\", \"nodes\": [{\"id\": 1, \"client\": \"a:1\", \"key\": \"01\"}]}",
         "\"key\": \"01\" is not 64 hex digits"},
    };

    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        struct kz_trusted_cluster cluster;
        struct kz_error error;
        assert_int_equal(kz_cluster_file_parse(cases[i].text, strlen(cases[i].text), "a.kezek",
                                               &cluster, &error),
                         KZ_MALFORMED);
        if (strstr(error.text, cases[i].says) == NULL)
            fail_msg("case %u: \"%s\" lacks \"%s\"", i, error.text, cases[i].says);
    }
}

static void a_file_that_is_not_there_is_named(void **state)
{
    (void)state;
    struct kz_trusted_cluster cluster = {.count = 0};
    struct kz_error error;

    assert_int_equal(kz_cluster_file_read("/nowhere/a.kezek", &cluster, &error), KZ_NOT_FOUND);
    assert_string_equal(error.text, "cannot read the cluster file /nowhere/a.kezek: "
                                    "No such file or directory. Correct the path, or ask the "
                                    "cluster's operator for the file");
    assert_int_equal(kz_cluster_file_read("/", &cluster, &error), KZ_IO);
    assert_int_equal(kz_cluster_file_write("/nowhere/a.kezek", &cluster, &error), KZ_IO);
    assert_int_equal(kz_cluster_file_read("/dev/zero", &cluster, &error), KZ_MALFORMED);
}

/* A shell empties the file behind `>` before `kezek cluster describe` reads it. */
static void for_an_empty_file_it_is_said_what_to_type(void **state)
{
    (void)state;
    struct kz_trusted_cluster cluster;
    struct kz_error error;

    assert_int_equal(kz_cluster_file_read("/dev/null", &cluster, &error), KZ_MALFORMED);
    assert_string_equal(error.text,
                        "the cluster file /dev/null is empty. To create it again, run: kezek "
                        "--endpoints HOST:PORT cluster describe > new.cluster && mv new.cluster "
                        "/dev/null");
}

static struct kz_membership_fields voters_of(uint8_t cluster, uint8_t first, uint8_t count)
{
    struct kz_membership_fields members = {.cluster = {cluster}, .count = count};
    for (uint8_t i = 0; i < count; i++)
        members.members[i] =
            (struct kz_member){.id = first + i, .role = KZ_VOTER, .key = {(uint8_t)(first + i)}};
    return members;
}

static unsigned count_voters(const struct kz_voter_history *history, uint64_t at)
{
    unsigned count = 0;
    for (unsigned i = 0; i < history->count; i++)
        count += history->periods[i].from <= at && at <= history->periods[i].until;
    return count;
}

static void the_history_says_how_far_an_earlier_cluster_was_kept(void **state)
{
    (void)state;
    static struct kz_trusted_cluster file = {
        .id = {2}, .count = 1, .nodes = {{.id = 1, .client = "a:1"}}};
    struct kz_trusted_cluster back;
    struct kz_membership_fields old = voters_of(1, 1, 3);
    struct kz_membership_fields restored = voters_of(2, 1, 3);
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_error error;

    kz_voter_history_take(&file.history, 1, &old);
    restored.members[1].key[0] = restored.members[2].key[0] = 0;
    kz_voter_history_take(&file.history, 41, &restored);
    restored = voters_of(2, 1, 3);
    kz_voter_history_take(&file.history, 43, &restored);
    kz_voter_history_take(&file.history, 1, &old); /* A mirror may deliver an entry again. */
    kz_voter_history_extend(&file.history, 50);

    size_t size = kz_cluster_file_format(&file, text);
    assert_int_equal(kz_cluster_file_parse(text, size, "a", &back, &error), KZ_OK);
    assert_int_equal(kz_cluster_file_kept(&back, old.cluster), 40);
    assert_int_equal(kz_cluster_file_kept(&back, restored.cluster), 0);
    assert_int_equal(count_voters(&back.history, 40), 3);
    assert_int_equal(count_voters(&back.history, 41), 0);
    assert_int_equal(count_voters(&back.history, 50), 3);
    assert_int_equal(count_voters(&back.history, 51), 0);
}

static void a_history_that_does_not_fit_keeps_all_or_none_of_the_voters_of_an_entry(void **state)
{
    (void)state;
    static struct kz_trusted_cluster file;
    struct kz_trusted_cluster back;
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_error error;
    const uint64_t base = INT64_MAX - 200; /* The longest numbers give the longest lines. */

    for (uint8_t i = 1; i <= 200; i++) {
        struct kz_membership_fields members = voters_of(1, i, 3);
        for (unsigned j = 0; j < 3; j++)
            members.members[j].id += base - 3;
        kz_voter_history_take(&file.history, base + i, &members);
    }
    for (file.count = 1; file.count <= KZ_TRUSTED_NODES_MAX; file.count++) {
        file.nodes[file.count - 1] = (struct kz_trusted_node){.id = file.count, .client = "a:1"};
        size_t size = kz_cluster_file_format(&file, text);
        assert_true(size < KZ_CLUSTER_FILE_SIZE_MAX);
        assert_int_equal(kz_cluster_file_parse(text, size, "a", &back, &error), KZ_OK);
        assert_int_equal(count_voters(&back.history, base + 200), 3);
        for (uint64_t i = 1; i <= 200; i++)
            assert_int_equal(count_voters(&back.history, base + i) % 3, 0);
    }
}

static void a_mistake_in_the_history_is_named(void **state)
{
    (void)state;
    static const char text[] =
        "{\"cluster\": \"" ID "\", \"nodes\": [" NODE "], \"cluster nodes\": ["
        "{\"cluster\": \"" ID "\", \"id\": 1, \"key\": \"" KEY "\", \"from\": 9, \"until\": 8}]}";
    struct kz_trusted_cluster cluster;
    struct kz_error error;

    assert_int_equal(kz_cluster_file_parse(text, strlen(text), "a", &cluster, &error),
                     KZ_MALFORMED);
    assert_non_null(strstr(error.text, "node 1 of \"cluster nodes\""));
    assert_non_null(strstr(error.text, "until"));
}

static void pinned_witnesses_are_read_and_written_alike(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        unsigned required, max_age_hours;
    } cases[] = {
        {PINNING("{\"origin\": \"a.kz\", \"keys\": [\n  " ONE ",\n  " TWO "]}"), 2, 0},
        {PINNING(
             "{\"origin\": \"a.kz\", \"required\": 0, \"max_age_hours\": 48, \"keys\": [\n  " ONE
             "]}"),
         0, 48},
    };

    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        const char *text = cases[i].text;
        char back[KZ_CLUSTER_FILE_SIZE_MAX];
        struct kz_trusted_cluster cluster;
        assert_int_equal(kz_cluster_file_parse(text, strlen(text), "a", &cluster, NULL), KZ_OK);
        assert_int_equal(cluster.witnesses.required, cases[i].required);
        assert_int_equal(cluster.witnesses.max_age_hours, cases[i].max_age_hours);
        assert_int_equal(kz_cluster_file_format(&cluster, back), strlen(text));
        assert_string_equal(back, text);
    }
}

static void the_longest_witnesses_fit_beside_any_nodes_and_history(void **state)
{
    (void)state;
    static struct kz_trusted_cluster file = {
        .witnesses = {.required = 7, .max_age_hours = 1000000}};
    struct kz_witness_keys *keys = &file.witnesses.witnesses;
    struct kz_trusted_cluster back;
    char text[KZ_CLUSTER_FILE_SIZE_MAX];

    memset(file.witnesses.origin, 'o', KZ_KEY_NAME_SIZE_MAX);
    for (; keys->count < KZ_WITNESSES_MAX; keys->count++) {
        char name[KZ_KEY_NAME_SIZE_MAX + 1] = "";
        const uint8_t key[KZ_KEY_SIZE] = {9, (uint8_t)keys->count};
        memset(name, 'a' + (int)keys->count, KZ_KEY_NAME_SIZE_MAX);
        kz_verifier_key_init(&keys->keys[keys->count], name, KZ_KEY_TYPE_COSIGNATURE, key);
    }
    for (uint8_t i = 1; i <= 100; i++) {
        struct kz_membership_fields members = voters_of(1, i, 3);
        kz_voter_history_take(&file.history, (uint64_t)INT64_MAX - 100 + i, &members);
    }
    for (file.count = 1; file.count <= KZ_TRUSTED_NODES_MAX; file.count++) {
        struct kz_trusted_node *node = &file.nodes[file.count - 1];
        *node = (struct kz_trusted_node){.id = INT64_MAX, .until = INT64_MAX};
        memset(node->client, 'a', KZ_ADDRESS_SIZE_MAX);
        memcpy(node->client + KZ_ADDRESS_SIZE_MAX - 6, ":65535", 7);
        size_t size = kz_cluster_file_format(&file, text);
        assert_true(size < KZ_CLUSTER_FILE_SIZE_MAX);
        assert_int_equal(kz_cluster_file_parse(text, size, "a", &back, NULL), KZ_OK);
        assert_int_equal(back.witnesses.witnesses.count, KZ_WITNESSES_MAX);
        assert_true(back.history.count >= 3);
    }
}

static void a_mistake_in_the_witnesses_is_named(void **state)
{
    (void)state;
    static const struct {
        const char *text, *says;
    } cases[] = {
        {PINNING("[" ONE "]"), "a: \"witnesses\": it must be an object"},
        {PINNING("null"), "it must be an object"},
        {PINNING("{\"keys\": [" ONE "]}"), "\"origin\" is missing"},
        {PINNING("{\"origin\": \"a b\", \"keys\": [" ONE "]}"), "\"a b\" is not an origin"},
        {PINNING("{\"origin\": \"a\"}"), "\"keys\" is missing"},
        {PINNING("{\"origin\": \"a\", \"keys\": []}"), "a list of 1 to 8 verifier keys"},
        {PINNING("{\"origin\": \"a\", \"keys\": [" ONE ", 7]}"), "key 2 of the list: "},
        {PINNING("{\"origin\": \"a\", \"keys\": [\"a+b\"]}"), "key 1 of the list: "},
        {PINNING("{\"origin\": \"a\", \"keys\": [" ONE ", " ONE "]}"), "key 2 of the list: "},
        {PINNING("{\"origin\": \"a\", \"keys\": [" ONE "], \"required\": 2}"),
         "\"required\": 2 is not a whole number from 0 to 1"},
        {PINNING("{\"origin\": \"a\", \"keys\": [" ONE "], \"max_age_hours\": 0}"),
         "\"max_age_hours\": 0 is not"},
        {PINNING("{\"origin\": \"a\", \"keys\": [" ONE "], \"max_age\": 4}"),
         "unknown field \"max_age\""},
    };

    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        const char *text = cases[i].text;
        struct kz_trusted_cluster cluster;
        struct kz_error error;
        assert_int_equal(kz_cluster_file_parse(text, strlen(text), "a", &cluster, &error),
                         KZ_MALFORMED);
        if (strstr(error.text, cases[i].says) == NULL)
            fail_msg("case %u: \"%s\" lacks \"%s\"", i, error.text, cases[i].says);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_file_is_read_and_written_alike),
        cmocka_unit_test(a_file_that_windows_saved_is_read),
        cmocka_unit_test(the_largest_file_has_room),
        cmocka_unit_test(a_mistake_is_named_with_its_place),
        cmocka_unit_test(a_file_that_is_not_there_is_named),
        cmocka_unit_test(for_an_empty_file_it_is_said_what_to_type),
        cmocka_unit_test(the_history_says_how_far_an_earlier_cluster_was_kept),
        cmocka_unit_test(a_history_that_does_not_fit_keeps_all_or_none_of_the_voters_of_an_entry),
        cmocka_unit_test(a_mistake_in_the_history_is_named),
        cmocka_unit_test(pinned_witnesses_are_read_and_written_alike),
        cmocka_unit_test(the_longest_witnesses_fit_beside_any_nodes_and_history),
        cmocka_unit_test(a_mistake_in_the_witnesses_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
