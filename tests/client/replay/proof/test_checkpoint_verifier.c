/* SPDX-License-Identifier: Apache-2.0 */
/* Which checkpoints of a ledger are valid, which signatures may be skipped, and which valid
 * checkpoints a cluster file makes trusted (G8, G28). The notation is that of scripted_ledger.h. */
#include "tests/client/replay/proof/scripted_ledger.h"
#include "tests/statemachine/image/support.h"

#include <stdlib.h>

struct ledger_case {
    const char *script;
    const char *error; /* A part of the message for the marked entry, or "" if there is none. */
};

static struct kz_checkpoint_verifier *verifier;
static struct kz_error error;
static uint64_t previewed_bad_index; /* The entry that the last failed preview named. */

static int tear_down(void **state)
{
    kz_checkpoint_verifier_destroy(verifier);
    verifier = NULL;
    return end(state);
}

static void begin(const char *script, const struct kz_trusted_cluster *file)
{
    kz_checkpoint_verifier_destroy(verifier);
    verifier = kz_checkpoint_verifier_create(file);
    error = (struct kz_error){.text = ""};
    previewed_bad_index = 0;
    build(script);
}

static void root_at(const void *first, uint32_t offset, uint8_t out_root[static KZ_HASH_SIZE])
{
    memcpy(out_root, ((const struct scripted_entry *)first)[offset].root, KZ_HASH_SIZE);
}

static void preview(uint64_t first)
{
    struct kz_batch *entries = kz_batch_create(first, SCRIPT_ENTRIES_MAX, sizeof ledger.entries);
    for (uint64_t i = first; i <= ledger.last && (i == first || !ledger.entries[i].begins_batch);
         i++)
        kz_batch_put(entries, 1, ledger.entries[i].record, ledger.entries[i].entry.record_size);
    const struct kz_verifier_batch batch = {entries, root_at, &ledger.entries[first]};
    enum kz_status status =
        kz_checkpoint_verifier_preview(verifier, &batch, &previewed_bad_index, &error);
    assert_int_equal(status, previewed_bad_index == 0 ? KZ_OK : KZ_CORRUPT);
    kz_batch_release(entries);
}

/* Replays the entries up to LAST, even after a failed preview. Returns the bad entry, or 0. */
static uint64_t replay(uint64_t last, bool previews)
{
    struct kz_verifier_entry entry;
    while (kz_machine_applied(ledger.machine) < last && replay_next(&entry)) {
        if (previews && ledger.entries[entry.index].begins_batch) preview(entry.index);
        if (kz_checkpoint_verifier_take(verifier, &entry, &error) != KZ_OK) return entry.index;
    }
    return 0;
}

static void check_index(const char *script, uint64_t index, uint64_t expected)
{
    if (index != expected)
        fail_msg("%s: expected entry %u, but got %u (%s)", script, (unsigned)expected,
                 (unsigned)index, error.text);
}

/* Checks that a replay gives the same error with previews and without them. */
static void check_ledgers(const struct ledger_case *cases, size_t count)
{
    for (size_t i = 0; i < 2 * count; i++) {
        const struct ledger_case *one = &cases[i / 2];
        begin(one->script, NULL);
        check_index(one->script, replay(ledger.last, i % 2 == 1), ledger.marked);
        check_text(one->script, error.text, one->error);
        assert_true(ledger.marked == 0 ||
                    kz_checkpoint_verifier_last_trusted(verifier)->entry < ledger.marked);
    }
}

/* ---- Valid checkpoints ---- */

static void a_checkpoint_needs_more_than_half_of_the_voters_whatever_the_standbys(void **state)
{
    (void)state;
    for (int kind = 0; kind < 10; kind++) {
        int voters = 1 + kind / 2;
        for (int count = 0; count <= voters; count++) {
            char script[64], message[64] = "";
            bool is_enough = count > voters / 2;
            (void)snprintf(script, sizeof script, "b%.*s%s v | %ss%.*s", voters, "12345",
                           kind % 2 == 0 ? "" : "+67", is_enough ? "" : "*", count,
                           &"12345"[voters - count]);
            if (!is_enough)
                (void)snprintf(message, sizeof message, "%d of %d voters signed", count, voters);
            check_ledgers(&(struct ledger_case){script, message}, 1);
            const struct kz_signers signers =
                kz_checkpoint_verifier_last_trusted(verifier)->signers;
            assert_int_equal(signers.signers, is_enough ? count : 0);
            assert_int_equal(signers.nodes, is_enough ? voters : 0);
        }
    }
}

static void each_signature_must_be_a_present_voters_own(void **state)
{
    static const struct ledger_case cases[] = {
        {"b123 v | *s11", "1 of 3 voters signed"},
        {"b123 v | *s!123", "the signature of node 1 does not match"},
        {"b123 v | *s12!3", "the signature of node 3 does not match"},
        {"b123+4 v | *s124", "node 4 with a key that the ledger does not list for a voter"},
        {"b123 v | *s12=7", "node 2 with a key that the ledger does not list"},
        {"b123 v | *s12=1", "node 2 with a key that the ledger does not list"},
        {"b123 v | b12 *s123", "node 3 with a key that the ledger does not list"},
        {"b123+4 v | b1234 *s12", "2 of 4 voters signed"},
        {"b1234 v | b123 s12", ""},
        {"a123 v | s12 b456 | s45", ""},
        {"b123 v z123 | s12", ""}, /* A membership without a cluster id keeps the previous one. */
    };
    (void)state;
    check_ledgers(cases, COUNT_OF(cases));
    assert_memory_equal(kz_checkpoint_verifier_cluster(verifier), cluster_id('b'), KZ_ID_SIZE);
}

static void a_checkpoint_must_have_the_root_of_a_recent_barrier(void **state)
{
    static const struct ledger_case cases[] = {
        {"b1 v3 | s1", ""},
        {"b1 v | | | | s1@3 s1@4 s1@6", ""},
        {"b1 v | | | | | s1@4", ""},
        {"b1 v | | | | | *s1@3", "an entry from 1 to 3 is bad"},
        {"b1 v | *s1/root", "an entry from 1 to 3 is bad"},
        {"b1 v | *s1/root/state", "an entry from 1 to 3 is bad"},
        {"b1 v | s1 | *s1/root", "an entry from 4 to 5 is bad"},
        {"b1 v | | s1@3 *s1/root", "an entry from 4 to 4 is bad"},
        {"b1 v | t *s1@4", "an entry from 1 to 4 is bad"},
        {"b1 v | *s1@9", "an entry from 1 to 4 is bad"},
        {"b1 v | *s1@0/root", "an entry from 1 to 0 is bad"},
        {"b1 v | s1 *s1/root", "the checkpoints in entries 4 and 5 disagree"},
        {"b1 v | | s1 *s1@3/root", "the checkpoints in entries 5 and 6 disagree"},
        {"b1 v2 | *s1", "an entry from 1 to 3 is bad"},
    };
    (void)state;
    check_ledgers(cases, COUNT_OF(cases));
}

static void a_checkpoint_or_digest_must_agree_with_the_replay(void **state)
{
    static const struct ledger_case cases[] = {
        {"b1 v | *s1/state", "disagrees on the state for entry 3"},
        {"b1 v | *s1/results", "disagrees on the results up to entry 3"},
        {"b1 v | *s1/older/state", "disagrees on the version of the rules for entry 3"},
        {"b1 v | *s1/newer", "this program supports up to version"},
        {"b1 v | s1 *s1", "a digest of entry 3, which cannot have a digest"},
        {"b1 v | | s1 *s1@3", "a digest of entry 3, which cannot have a digest"},
        {"b1 v | *s1@0", "a digest of entry 0, which cannot have a digest"},
        {"b1 v2 t m d", ""},
        {"b1 v2 t m *d/state", "disagrees on the state for entry 4"},
        {"b1 v2 t m *d@1", "a digest of entry 1, which cannot have a digest"},
    };
    (void)state;
    check_ledgers(cases, COUNT_OF(cases));
}

static void the_expected_hashes_are_those_of_the_replay_at_the_last_checkpoint(void **state)
{
    static const uint8_t zeros[sizeof(struct kz_checkpoint_fields)];
    const size_t size = offsetof(struct kz_checkpoint_fields, count);
    (void)state;
    begin("b1 v t w | s1 w | s1/root/state", NULL);
    const struct kz_checkpoint_fields *expected = kz_checkpoint_verifier_expected(verifier);
    assert_int_equal(replay(8, false), 0);
    assert_memory_equal(expected, &ledger.entries[6].entry.checkpoint, size);
    assert_int_equal(replay(9, false), 9);
    assert_int_equal(expected->at, 8);
    assert_int_equal(expected->queues, 0);
    assert_memory_equal(expected->root, ledger.entries[8].root, KZ_HASH_SIZE);

    begin("b1 v t w | s1 d@1", NULL);
    assert_int_equal(replay(7, false), 7);
    assert_memory_equal(kz_checkpoint_verifier_expected(verifier), zeros, size);
}

static void proofs_of_positions_use_the_last_trusted_checkpoint_that_has_them(void **state)
{
    (void)state;
    begin("b1 v t w | s1 | s1/bare b2 | s2", file_of("1", ""));
    assert_int_equal(replay(ledger.last, false), 0);
    assert_int_equal(kz_checkpoint_verifier_last_with_positions(verifier)->entry, 6);
    assert_int_equal(kz_checkpoint_verifier_last_trusted(verifier)->entry, 8);
    assert_int_equal(kz_checkpoint_verifier_untrusted_index(verifier), 11);
}

/* ---- Skipping covered signatures ---- */

static void a_signature_is_skipped_only_if_a_later_valid_one_of_its_key_covers_it(void **state)
{
    static const struct ledger_case cases[] = {
        {"b123 v | s12 | *s1!2 | s13", "node 2 does not match"},
        {"b123 v | s12 | *s!13 | s23", "node 1 does not match"},
        {"b123 v | s12 | *s1!2 | s1!2", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 | s2", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 | s12/root", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 | ,s12/root", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 t s12@7", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 | s12/newer", "node 2 does not match"},
        /* The wrong signature follows the barrier of the later checkpoint, or is in another batch.
         */
        {"b123 v | s12 | | *s1!2@5 s12", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 ,| s12", "node 2 does not match"},
        {"b123 v | s12 | s12 ,| *s1!2", "node 2 does not match"},
        /* No checkpoint before it covers the newest membership. */
        {"b123 v | *s1!2 | s12", "node 2 does not match"},
        {"b123 v | s12 b123+4 ,| *s1!2 | s12", "node 2 does not match"},
        {"b123 v | b123+4 s12 | *s1!2 | s12", "node 2 does not match"},
        {"b123 v | s12 | *s1!2 b123+4 | s12", "node 2 does not match"},
        /* A mirror would put it into proofs of positions. */
        {"b123 v t w | s12 | *s1!2 | s12/bare", "node 2 does not match"},
        /* All other checks apply to a covered checkpoint too. */
        {"b123 v | s12 | *s1 | s12", "1 of 3 voters signed"},
        {"b123 v | s12 | *s14=2 | s12", "node 4 with a key that the ledger does not list"},
        {"b123 v | s12 | *s12/state | s12", "disagrees on the state"},
    };
    (void)state;
    check_ledgers(cases, COUNT_OF(cases));
}

static void covered_signatures_are_not_verified(void **state)
{
    static const struct {
        const char *script;
        unsigned verified_count;
    } cases[] = {
        {"b123 v | s12", 2},
        {"b123 v | s12 | s!1!2!3 | s!3!2 | s123", 2 + 3},
        {"b123 v | s12 | s!13 | s12", 2 + 1 + 2},
        {"b123 v t w | s12 ,| s!1!2 | s12", 2 + 2},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        begin(cases[i].script, NULL);
        check_index(cases[i].script, replay(ledger.last, true), 0);
        assert_int_equal(verified_count, cases[i].verified_count);
    }
}

static void a_preview_names_the_first_forged_checkpoint_of_a_batch(void **state)
{
    static const struct ledger_case cases[] = {
        {"b1 v | *s!1 | s!1", "does not match"},
        {"b1 v | s1 | *s1/root | s!1", "an entry from 4 to 5 is bad"},
        {"b1 v ,| *s1/root", "an entry from 1 to 3 is bad"},
        {"b1 v | ,*s1/root", "an entry from 1 to 3 is bad"},
        {"b1 v t ,*s1@3", "an entry from 1 to 3 is bad"},
        {"b1 v t *s1@3", "an entry from 1 to 3 is bad"},
        {"b1 v *s1@4 |", "an entry from 1 to 3 is bad"},
        {"b1 v | s1 b2 | *s1", "does not list for a voter"},
        {"b1 v | ,s1 b2 ,| s2", ""},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        uint64_t first = 1;
        begin(cases[i].script, NULL);
        for (uint64_t index = 1; index <= ledger.last; index++)
            if (ledger.entries[index].begins_batch) first = index;
        assert_int_equal(replay(first - 1, true), 0);
        preview(first);
        check_index(cases[i].script, previewed_bad_index, ledger.marked);
        check_text(cases[i].script, error.text, cases[i].error);
    }
}

static void a_preview_ends_at_a_record_that_cannot_be_read(void **state)
{
    (void)state;
    begin("b1 v | s1 | s1 | s!1", NULL);
    ledger.entries[6].entry.record_size--;
    preview(1);
    assert_int_equal(previewed_bad_index, 0);
}

static void a_preview_reads_no_type_from_a_record_that_is_shorter_than_a_header(void **state)
{
    (void)state;
    begin("b1 v | s1 | s1 | *s!1", NULL);
    ledger.entries[6].entry.record_size = KZ_RECORD_HEADER_SIZE - 1;
    preview(1);
    assert_int_equal(previewed_bad_index, ledger.marked);
}

static void after_a_restart_nothing_is_skipped_until_a_checkpoint_covers_the_image(void **state)
{
    static const char *const scripts[] = {"b123 v | s12 | ,s12 | s1!2 | s12",
                                          "b123 v | s12 t ,| *s1!2 | s12"};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(scripts); i++) {
        uint64_t seed = 0;
        struct memory image = memory_empty();
        struct kz_image_writer writer;
        struct kz_image_reader reader;
        begin(scripts[i], NULL);
        assert_int_equal(replay(5, true), 0);
        kz_image_writer_init(&writer, &image, memory_write, 0);
        kz_checkpoint_verifier_save(verifier, &writer);
        kz_checkpoint_verifier_destroy(verifier);

        verifier = kz_checkpoint_verifier_create(NULL);
        assert_int_equal(kz_image_reader_init(&reader, image.bytes, image.size, &seed), KZ_OK);
        assert_true(kz_checkpoint_verifier_restore(verifier, &reader));
        free(image.bytes);
        check_index(scripts[i], replay(ledger.last, true), ledger.marked);
    }
}

/* ---- Trusted checkpoints ---- */

/* Each ledger is valid. The marked entry is its last trusted checkpoint. */
static void a_checkpoint_is_trusted_only_through_the_file_or_a_chain_of_single_changes(void **state)
{
    static const struct {
        const char *nodes, *history, *script;
        bool has_former_keys;
    } cases[] = {
        {"123", "", "b123 v | *s12", false},
        {"123", "", "b145 v | s145", false},
        {"123", "", "c123 v | s123", false},
        /* A majority of the voters that the last trusted checkpoint covers signs the next one. */
        {"123", "", "b123 v | s12 b12456 | s124 | *s456", true},
        {"123", "", "b124 v | s12 | *s14", true},
        {"123", "", "b123 v | *s12 b145 | s145", false},
        {"123", "", "b123 v | b12456 *s124 | s456", false},
        {"123", "", "b123+4 v | s12 b456 | s456 b124 | *s12", false},
        /* One standby was promoted, or one voter removed. */
        {"12", "", "b12+3 v | s12 b123 | *s13", true},
        {"12", "", "b12 v | *s12 b123 | s13", false},
        {"12", "", "b12+34 v | *s12 b1234 | s134", false},
        {"1234", "", "b1234 v | s123 b123 | *s12", true},
        {"1234", "", "b1234 v | *s123 b12 | s12", false},
        {"1", "", "b1 v | s1 b12 | s12 b1 | *s1", false},
        {"1", "", "b1 v | s1 b12 | *s12 b2 | s2", false},
        /* The file's nodes cannot sign once the ledger has replaced them, nor can a retired key. */
        {"123", "", "b123 v | s12 b12456 | s124 b456 | *s456 b123 | s123", true},
        {"123", "", "b123 v | s12 b12456 | *s124 b1237 | s123", false},
        {"1<4 234", "", "b123 v | s12 b234 | *s34", false},
        {"1<4 234", "", "b123 v | *s12 | s12", true},
        {"1<4 2<4 345", "", "b12345 v | s123 b345+1 | *s34", false},
        /* As far as the history reaches, it alone decides. */
        {"123", "b123:1-30", "b123 v | s12 | *s23", false},
        {"1234", "b1234:1-30", "b1234 v | *s123 b123 | s12", false},
        {"123", "b1:1-30 b23:5-30", "b1 v | s1 b123 | *s23", false},
        {"123", "b1:1-30 b23:5-30", "b1 v | *s1 | s1", true},
        {"456", "a123:1-4 b456:5-30", "a123 v | s12 b456 | *s45", false},
        {"456", "a123:1-3 b456:5-30", "a123 v | *s12 | s12", true},
        /* Former voters do not choose who signs after the history, but its last voters continue. */
        {"123", "b1:1-6 b23:5-6", "b1+9 v | *s1 b19 t | s19", true},
        {"1234", "b123:1-4", "b123 v | s123 | *s12", false},
        {"1234", "b123:1-4", "b123 v | s12 | *s12", false},
        {"1234567", "b123:1-4", "b123+4 v | s12 b1234 | *s124", false},
        {"1234567", "b1234:1-4", "b1234 v | s1234 b12345 | *s125", true},
        /* A file can list more nodes than a membership has room for. */
        {"123456789ABCDEFGHIJKLMNOPQRSTUV", "b123456789ABCDEFG:1-4",
         "b123456789ABCDEFG v | s123456789ABCDEFG | *s123456789", false},
        /* A checkpoint in the history vouches for a standby only after the history's last change.
         */
        {"12", "b1:1-4 b2:3-4", "b12+9 v | s12 b129 | *s19", true},
        {"12", "b1:1-4 b2:4-4", "b12+9 v | *s12 b129 | s19", false},
        {"12", "b12:1-4 b3:1-2", "b12+9 v | s12 b129 | *s19", true},
        {"12", "b12:1-4 b3:1-3", "b12+9 v | *s12 b129 | s19", false},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *script = cases[i].script;
        begin(script, file_of(cases[i].nodes, cases[i].history));
        check_index(script, replay(ledger.last, true), 0);
        check_index(script, kz_checkpoint_verifier_last_trusted(verifier)->entry, ledger.marked);
        check_index(script, kz_checkpoint_verifier_untrusted_index(verifier),
                    ledger.marked == ledger.last ? 0 : ledger.last);
        if (kz_checkpoint_verifier_has_former_keys(verifier) != cases[i].has_former_keys)
            fail_msg("%s: the verdict on former keys is wrong", script);
    }
}

static void the_signers_are_counted_among_the_files_nodes_unless_they_were_learned(void **state)
{
    (void)state;
    begin("b123 v | s123 | s12", file_of("12345", ""));
    const struct kz_verified_checkpoint *trusted = kz_checkpoint_verifier_last_trusted(verifier);
    assert_int_equal(replay(4, false), 0);
    assert_false(trusted->is_learned);
    assert_int_equal(trusted->signers.nodes, 5);
    assert_int_equal(replay(6, false), 0);
    assert_true(trusted->is_learned);
    assert_int_equal(trusted->signers.nodes, 3);
}

static void a_file_refutes_a_checkpoint_only_if_no_newer_file_can_make_it_trusted(void **state)
{
    static const struct {
        const char *nodes, *history, *script;
        const char *reason; /* A part of the reason, or "" if the checkpoint is not refuted. */
    } cases[] = {
        {"123", "b123:1-30", "b123 v | s12", ""},
        {"123", "b123:1-30", "b145 v | s145", "signed by 1 of 3 nodes"},
        {"123", "b123:1-2", "b145 v | s145", ""},
        {"1<2 234", "", "b123 v | s12", "node 1 signed with was retired after entry 2"},
        /* The file knows nothing about the voters of another cluster. */
        {"123", "b123:1-30", "c145 v | s145", ""},
        {"1<2 234", "", "c123 v | s12", ""},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        char reason[KZ_SIGNERS_TEXT_SIZE];
        begin(cases[i].script, file_of(cases[i].nodes, cases[i].history));
        check_index(cases[i].script, replay(ledger.last, true), 0);
        bool is_refuted = kz_checkpoint_verifier_is_refuted(verifier, reason);
        check_text(cases[i].script, is_refuted ? reason : "", cases[i].reason);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_checkpoint_needs_more_than_half_of_the_voters_whatever_the_standbys),
        cmocka_unit_test(each_signature_must_be_a_present_voters_own),
        cmocka_unit_test(a_checkpoint_must_have_the_root_of_a_recent_barrier),
        cmocka_unit_test(a_checkpoint_or_digest_must_agree_with_the_replay),
        cmocka_unit_test(the_expected_hashes_are_those_of_the_replay_at_the_last_checkpoint),
        cmocka_unit_test(proofs_of_positions_use_the_last_trusted_checkpoint_that_has_them),
        cmocka_unit_test(a_signature_is_skipped_only_if_a_later_valid_one_of_its_key_covers_it),
        cmocka_unit_test(covered_signatures_are_not_verified),
        cmocka_unit_test(a_preview_names_the_first_forged_checkpoint_of_a_batch),
        cmocka_unit_test(a_preview_ends_at_a_record_that_cannot_be_read),
        cmocka_unit_test(a_preview_reads_no_type_from_a_record_that_is_shorter_than_a_header),
        cmocka_unit_test(after_a_restart_nothing_is_skipped_until_a_checkpoint_covers_the_image),
        cmocka_unit_test(
            a_checkpoint_is_trusted_only_through_the_file_or_a_chain_of_single_changes),
        cmocka_unit_test(the_signers_are_counted_among_the_files_nodes_unless_they_were_learned),
        cmocka_unit_test(a_file_refutes_a_checkpoint_only_if_no_newer_file_can_make_it_trusted),
    };
    return cmocka_run_group_tests(tests, NULL, tear_down);
}
