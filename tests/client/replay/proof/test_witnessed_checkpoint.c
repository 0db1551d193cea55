/* SPDX-License-Identifier: Apache-2.0 */
/* Verifier keys, witnessed notes, and witness links in proofs. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/proof/proof_text.h"

#include <string.h>

#define WITNESS "witness.example.kz+2faca169+BFDnIeScAT8Axiz1nyFjVCqdjfAkZO/rYV0xBRsP3cMm"
#define LOG     "kezek.example.kz+1a8c7c59+AayshsDmCcqQb2MrDi2szLK3fSKwYh8g6+zhpINbk/bw"

static void expect_refused_key(struct kz_witness_keys *keys, const char *text, const char *reason)
{
    struct kz_error error = {.text = ""};
    unsigned count = keys->count;

    assert_int_equal(kz_witness_keys_add(keys, text, strlen(text), &error), KZ_MALFORMED);
    if (strstr(error.text, reason) == NULL) fail_msg("%s: %s", text, error.text);
    assert_int_equal(keys->count, count);
}

static void a_wrong_or_repeated_witness_key_is_refused(void **state)
{
    struct kz_witness_keys keys = {.count = 0};
    struct kz_verifier_key other;
    char text[KZ_VERIFIER_KEY_TEXT_SIZE];
    (void)state;

    expect_refused_key(&keys, "", "NAME+ID+KEY");
    expect_refused_key(&keys, "a \"b\"+2faca169+BFDn", "NAME+ID+KEY");
    expect_refused_key(&keys, "witness.example.kz+2faca169+BFDn", "incomplete");
    expect_refused_key(&keys, WITNESS " https://witness.example.kz", "followed by other text");
    expect_refused_key(&keys, LOG, "not the log's");
    expect_refused_key(&keys, "x" WITNESS, "does not match its ID");
    assert_int_equal(kz_witness_keys_add(&keys, WITNESS, strlen(WITNESS), NULL), KZ_OK);
    expect_refused_key(&keys, WITNESS, "listed twice");
    kz_verifier_key_init(&other, "alias", KZ_KEY_TYPE_COSIGNATURE, keys.keys[0].key);
    expect_refused_key(&keys, kz_verifier_key_format(&other, text), "the same public key");

    for (uint8_t i = 1; i <= KZ_WITNESSES_MAX; i++) {
        kz_verifier_key_init(&other, (char[]){(char)('a' + i), 0}, KZ_KEY_TYPE_COSIGNATURE,
                             (uint8_t[KZ_KEY_SIZE]){i});
        (void)kz_verifier_key_format(&other, text);
        if (i < KZ_WITNESSES_MAX)
            assert_int_equal(kz_witness_keys_add(&keys, text, strlen(text), NULL), KZ_OK);
    }
    expect_refused_key(&keys, text, "at most 8");
}

static struct kz_witness_link make_link(uint64_t size, unsigned hash_count, unsigned witness_count)
{
    struct kz_witness_link link = {.checkpoint = {.origin = "kezek.ekibastuz.example.kz",
                                                  .size = size,
                                                  .count = witness_count},
                                   .consistency.count = hash_count};

    for (unsigned i = 0; i < witness_count; i++)
        link.checkpoint.cosignatures[i] =
            (struct kz_cosignature){.name = "witness.newspaper.example.kz", .time_s = 1 + i};
    return link;
}

/* Writes the proof of a position in a queue of 2^17 applications, among 2^12 queues. */
static size_t write_large_proof(char text[static KZ_PROOF_TEXT_SIZE])
{
    const struct kz_checkpoint_fields checkpoint = {.at = 100000000, .queues = 4096, .count = 3};
    const struct kz_position_proof proof = {.application = 99999999,
                                            .position = 131072,
                                            .queue = 4095,
                                            .in_list.count = 17,
                                            .in_queues.count = 12};

    return kz_proof_text_of_position((uint8_t[KZ_ID_SIZE]){0}, &checkpoint, &proof, text);
}

static void a_country_has_position_proofs_under_4_kb_with_three_witnesses(void **state)
{
    char text[KZ_PROOF_TEXT_SIZE];
    /* A consistency proof in a tree of up to 2^27 entries has at most 28 hashes. */
    const struct kz_witness_link link = make_link(134217728, 28, 3);
    (void)state;

    size_t size = write_large_proof(text);
    assert_in_range(size + kz_witness_link_format(&link, text + size), size + 1, 3999);
}

static void the_last_link_of_a_proof_counts(void **state)
{
    static struct kz_proof_text proof;
    char text[KZ_PROOF_TEXT_SIZE];
    const struct kz_witness_link first = make_link(100000005, 9, 2);
    const struct kz_witness_link second = make_link(100000900, 11, 1);
    struct kz_error error;
    (void)state;

    size_t size = write_large_proof(text);
    assert_int_equal(kz_proof_text_parse(text, size, &proof, NULL), KZ_OK);
    assert_int_equal(proof.checkpoint.link.checkpoint.size, 0);

    size += kz_witness_link_format(&first, text + size);
    text[size++] = '\n';
    size += kz_witness_link_format(&second, text + size);
    assert_int_equal(kz_proof_text_parse(text, size, &proof, NULL), KZ_OK);
    assert_int_equal(proof.checkpoint.link.checkpoint.size, 100000900);
    assert_int_equal(proof.checkpoint.link.checkpoint.count, 1);
    assert_int_equal(proof.checkpoint.link.consistency.count, 11);

    text[size - 5] = '!';
    assert_int_equal(kz_proof_text_parse(text, size, &proof, &error), KZ_MALFORMED);
    assert_string_equal(error.text, "line 49 is not valid in a Kezek proof");
}

static void notes_and_links_may_have_16_cosignatures(void **state)
{
    static struct kz_proof_text proof;
    char text[KZ_PROOF_TEXT_SIZE];
    const struct kz_witness_link link = make_link(100000005, 9, 16);
    struct kz_witnessed_checkpoint checkpoint;
    struct kz_error error;
    (void)state;

    size_t size = write_large_proof(text);
    size += kz_witness_link_format(&link, text + size);
    assert_int_equal(kz_proof_text_parse(text, size, &proof, NULL), KZ_OK);
    assert_int_equal(proof.checkpoint.link.checkpoint.count, 16);

    size = (size_t)sprintf(text, "log\n5\n%042dA=\n\n", 0);
    for (int i = 0; i < 16; i++)
        size += (size_t)sprintf(text + size, KZ_SIGNATURE_LINE "w%d AAAAAAAA%093dA==\n", i, 0);
    assert_int_equal(kz_witnessed_note_parse(text, size, &checkpoint, NULL), KZ_OK);
    assert_int_equal(checkpoint.count, 16);
    size += (size_t)sprintf(text + size, KZ_SIGNATURE_LINE "last AAAAAAAA%093dA==\n", 0);
    assert_int_equal(kz_witnessed_note_parse(text, size, &checkpoint, &error), KZ_MALFORMED);
    assert_non_null(strstr(error.text, "line 21 exceeds the limit of 16"));
}

static void a_note_with_extension_lines_is_refused(void **state)
{
    static const char text[] = "log\n5\nAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\nstate 1\n\n";
    struct kz_witnessed_checkpoint checkpoint;
    (void)state;

    assert_int_equal(kz_witnessed_note_parse(text, strlen(text), &checkpoint, NULL), KZ_MALFORMED);
}

static void an_origin_names_its_last_restart(void **state)
{
    (void)state;
    assert_int_equal(kz_origin_last_kept("town.kz"), 0);
    assert_int_equal(kz_origin_last_kept("town.kz/restart-"), 0);
    assert_int_equal(kz_origin_last_kept("town.kz/restart-12x"), 0);
    assert_int_equal(kz_origin_last_kept("town.kz/restart-12"), 12);
    assert_int_equal(kz_origin_last_kept("town.kz/restart-12/restart-90"), 90);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_wrong_or_repeated_witness_key_is_refused),
        cmocka_unit_test(a_country_has_position_proofs_under_4_kb_with_three_witnesses),
        cmocka_unit_test(the_last_link_of_a_proof_counts),
        cmocka_unit_test(notes_and_links_may_have_16_cosignatures),
        cmocka_unit_test(a_note_with_extension_lines_is_refused),
        cmocka_unit_test(an_origin_names_its_last_restart),
    };
    return cmocka_run_group_tests_name("witnessed checkpoint", tests, NULL, NULL);
}
