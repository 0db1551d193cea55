/* SPDX-License-Identifier: Apache-2.0 */
/* Proofs that another implementation made (golden/) hold, and nothing that was changed does. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/proof/proof_text.h"

#include <dirent.h>
#include <stdlib.h>

static struct kz_trusted_cluster cluster;

static size_t read_golden(const char *name, char out[static KZ_PROOF_TEXT_SIZE])
{
    char path[1024];
    (void)snprintf(path, sizeof path, "%s/%s", KZ_GOLDEN_PROOFS, name);
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    size_t size = fread(out, 1, KZ_PROOF_TEXT_SIZE, file);
    assert_int_equal(fclose(file), 0);
    assert_true(size < KZ_PROOF_TEXT_SIZE);
    return size;
}

static int set_up(void **state)
{
    (void)state;
    return kz_cluster_file_read(KZ_GOLDEN_PROOFS "/cluster.kezek", &cluster, NULL) != KZ_OK;
}

/* Parses and checks. */
static enum kz_status check(const char *text, size_t size, struct kz_error *error)
{
    static struct kz_proof_text proof;
    struct kz_signers signers;
    enum kz_status status = kz_proof_text_parse(text, size, &proof, error);
    return status == KZ_OK ? kz_proof_text_check(&proof, &cluster, &signers, error) : status;
}

/* Calls EACH for each golden proof. */
static void with_all(void (*each)(const char *name, char *text, size_t size))
{
    char text[KZ_PROOF_TEXT_SIZE];
    unsigned count = 0;
    DIR *folder = opendir(KZ_GOLDEN_PROOFS);
    assert_non_null(folder);
    for (const struct dirent *file; (file = readdir(folder)) != NULL;) {
        const char *name = file->d_name;
        if (name[0] == '.' || strcmp(name, "generate") == 0 || strcmp(name, "cluster.kezek") == 0)
            continue;
        each(name, text, read_golden(name, text));
        count++;
    }
    assert_int_equal(closedir(folder), 0);
    assert_int_equal(count, 8);
}

static void check_whole(const char *name, char *text, size_t size)
{
    struct kz_error error = {.text = ""};
    if (check(text, size, &error) != KZ_OK) fail_msg("%s: %s", name, error.text);
}

static void proofs_of_another_implementation_hold(void **state)
{
    (void)state;
    with_all(check_whole);
}

static void check_changed(const char *name, char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        for (unsigned bit = 1; bit < 256; bit *= 8) {
            text[i] = (char)(text[i] ^ (char)bit);
            if (check(text, size, NULL) == KZ_OK) fail_msg("%s: byte %zu", name, i);
            text[i] = (char)(text[i] ^ (char)bit);
        }
    }
}

static void no_changed_proof_holds(void **state)
{
    (void)state;
    with_all(check_changed);
}

static void check_cut(const char *name, char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        struct kz_error error = {.text = ""};
        enum kz_status status = check(text, i, &error);
        if (status == KZ_OK) fail_msg("%s: the first %zu bytes", name, i);
        assert_int_not_equal(error.text[0], 0);
    }
}

static void no_proof_that_was_cut_holds(void **state)
{
    (void)state;
    with_all(check_cut);
}

/* What is written again is what was read. */
static void check_written(const char *name, char *text, size_t size)
{
    static struct kz_proof_text proof;
    static char again[KZ_PROOF_TEXT_SIZE];
    size_t written = 0;
    (void)name;

    assert_int_equal(kz_proof_text_parse(text, size, &proof, NULL), KZ_OK);
    const uint8_t *id = proof.checkpoint.cluster;
    const struct kz_checkpoint_fields *fields = &proof.checkpoint.fields;
    if (proof.kind == KZ_PROOF_OF_ENTRY)
        written = kz_proof_text_of_entry(id, fields, &proof.entry, again);
    if (proof.kind == KZ_PROOF_OF_POSITION)
        written = kz_proof_text_of_position(id, fields, &proof.position, again);
    if (written > 0) assert_true(written < size); /* the signatures are missing */
    assert_memory_equal(again, text, written);
}

static void proofs_are_written_as_they_are_read(void **state)
{
    (void)state;
    with_all(check_written);
}

/* Each way to be wrong → what the sentence must say. */
static void expect(const struct kz_trusted_cluster *known, const char *file, enum kz_status status,
                   const char *says)
{
    static struct kz_proof_text proof;
    char text[KZ_PROOF_TEXT_SIZE];
    struct kz_signers signers;
    struct kz_error error = {.text = ""};
    size_t size = read_golden(file, text);
    assert_int_equal(kz_proof_text_parse(text, size, &proof, &error), KZ_OK);
    assert_int_equal(kz_proof_text_check(&proof, known, &signers, &error), status);
    if (strstr(error.text, says) == NULL) fail_msg("\"%s\" does not say \"%s\"", error.text, says);
}

static void it_is_said_why_the_signers_do_not_count(void **state)
{
    struct kz_trusted_cluster known = cluster;
    (void)state;

    known.id[0] ^= 1;
    expect(&known, "entry-8", KZ_MISMATCH, "to cluster 6b657a656b0000000000000000000001, but");
    known = cluster;
    known.nodes[3].until = 20; /* one before the checkpoint's entry */
    expect(&known, "entry-8", KZ_CORRUPT,
           "signed by 1 of 3 nodes, which is not a majority; the key that node 3 signed with was "
           "retired after entry 20");
    known.nodes[3].until = 21;
    expect(&known, "entry-8", KZ_OK, "");
    known.count = 3;
    expect(&known, "entry-8", KZ_CORRUPT, "1 signed with keys that are not in the cluster file");
    expect(&known, "checkpoint", KZ_OK, "");
    known.nodes[0].until = known.nodes[1].until = known.nodes[2].until = 99;
    expect(&known, "checkpoint", KZ_CORRUPT, "2 of 0 nodes");
}

static void what_is_no_proof_is_said(void **state)
{
    static const struct {
        const char *text, *says;
    } cases[] = {
        {"", "this is not a Kezek proof"},
        {"go.sum database tree\n1\n", "this is not a Kezek proof"},
        {"c2sp.org/tlog-proof@v1\nindex 7\n\nexample.com/log\n", "line 2 is not valid in"},
        {"kezek position v1\n17 ", "incomplete: it ends in line 2"},
        {"kezek position v2\n17 1\n", "this is not a Kezek proof"},
        {"kezek position v1\n017 1\n", "line 2 is not valid in"},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct kz_error error = {.text = ""};
        assert_int_equal(check(cases[i].text, strlen(cases[i].text), &error), KZ_MALFORMED);
        if (strstr(error.text, cases[i].says) == NULL)
            fail_msg("\"%s\" does not say \"%s\"", error.text, cases[i].says);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(proofs_of_another_implementation_hold),
        cmocka_unit_test(no_changed_proof_holds),
        cmocka_unit_test(no_proof_that_was_cut_holds),
        cmocka_unit_test(proofs_are_written_as_they_are_read),
        cmocka_unit_test(it_is_said_why_the_signers_do_not_count),
        cmocka_unit_test(what_is_no_proof_is_said),
    };
    return cmocka_run_group_tests_name("proof_text", tests, set_up, NULL);
}
