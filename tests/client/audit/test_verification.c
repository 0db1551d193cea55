/* SPDX-License-Identifier: Apache-2.0 */
/* The verdict on a whole ledger names its first flaw, and no conclusion rests on an entry that is
 * unsigned or in doubt (G8, G9). The notation is that of scripted_ledger.h. */
#include "client/audit/audit.h"
#include "client/audit/verification/verification.h"
#include "tests/client/audit/memory_log.h"
#include "tests/client/replay/proof/scripted_ledger.h"

#include <errno.h>
#include <pthread.h>

/* Checkpoints sign the entries 3 and 6 of both ledgers, but the second has a flaw in entry 8. */
#define SOUND  "b123 v | s12 t | s12 t"
#define FLAWED "b123 v | s12 t | s12 *t~!1"

static struct memory_log copy, earlier_copy;
static struct kz_verification_inputs inputs;
static struct kz_verdict verdict;
static struct kz_error error;
static const char *name; /* The script of `copy`. */
static uint64_t visited; /* The last entry that the caller's callback received. */
static uint64_t applied; /* The last entry of the state that the caller received, or 0. */

typeof(pthread_create) fake_create __asm__("__wrap_pthread_create");
typeof(kz_audit_access) fake_access __asm__("__wrap_kz_audit_access");
typeof(kz_ledger_access_close) fake_close __asm__("__wrap_kz_ledger_access_close");

/* Without threads, the reads have a fixed order. */
/* NOLINTNEXTLINE(readability-non-const-parameter): the C library declares the parameters. */
int fake_create(pthread_t *out_thread, const pthread_attr_t *attributes, void *(*run)(void *),
                void *argument)
{
    (void)out_thread, (void)attributes, (void)run, (void)argument;
    return EAGAIN;
}

enum kz_status fake_access(const char *path, enum kz_log_mode mode,
                           struct kz_ledger_access *out_source, struct kz_error *out_error)
{
    (void)mode, (void)out_error;
    *out_source = (struct kz_ledger_access){.path = path, .log = as_log(&earlier_copy)};
    return KZ_OK;
}

void fake_close(struct kz_ledger_access *source)
{
    source->log = NULL;
}

static int tear_down(void **state)
{
    memory_log_finish(&copy);
    memory_log_finish(&earlier_copy);
    return end(state);
}

static void store(struct memory_log *log, const char *script)
{
    build(script);
    memory_log_reset(log);
    for (uint64_t index = 1; index <= ledger.last; index++) {
        const struct kz_entry *entry = &ledger.entries[index].entry;
        memory_log_add(log, entry->record, entry->record_size);
        if (entry->type == KZ_MEMBERSHIP) log->memberships[log->membership_count++] = index;
    }
}

/* Prepares to verify SCRIPT with a cluster file of NODES, or without one if NODES is NULL. */
static void prepare(const char *script, const char *nodes)
{
    name = script;
    store(&copy, script);
    memset(&inputs, 0, sizeof inputs);
    if (nodes == NULL) return;
    inputs.cluster_file = "FILE";
    inputs.trusted = *file_of(nodes, "");
}

static enum kz_status visit(void *context, const struct kz_replay_step *step,
                            struct kz_error *out_error)
{
    (void)context, (void)out_error;
    assert_int_equal(step->index, ++visited);
    return KZ_OK;
}

static enum kz_status verify(uint64_t to)
{
    const struct kz_verification request = {.data = "no-such-directory",
                                            .log = as_log(&copy),
                                            .inputs = &inputs,
                                            .to = to,
                                            .on_step = visit};
    struct kz_machine *machine = NULL;
    visited = 0;
    enum kz_status status = kz_verification_run(&request, &verdict, &machine, &error);
    applied = machine == NULL ? 0 : kz_machine_applied(machine);
    kz_machine_destroy(machine);
    return status;
}

/* Verifies the copy. Its flaw must be in the marked entry, or in none if none is marked. */
static void expect(enum kz_flaw flaw, uint64_t intact_up_to)
{
    enum kz_verdict_level passed =
        inputs.cluster_file == NULL ? KZ_VERDICT_CONSISTENT : KZ_VERDICT_VERIFIED;
    if (verify(0) != KZ_OK) fail_msg("%s: %s", name, error.text);
    if (verdict.flaw != flaw || verdict.flaw_index != ledger.marked ||
        verdict.intact_up_to != intact_up_to)
        fail_msg("%s: flaw \"%s\" in entry %u, intact up to %u: %s", name,
                 kz_verdict_flaw_name(verdict.flaw), (unsigned)verdict.flaw_index,
                 (unsigned)verdict.intact_up_to, verdict.error.text);
    assert_int_equal(verdict.level, flaw == KZ_FLAW_NONE ? passed : KZ_VERDICT_FAILED);
}

static void only_signed_entries_before_the_first_flaw_are_intact(void **state)
{
    static const struct {
        const char *script;
        enum kz_flaw flaw;
        uint64_t intact_up_to;
    } cases[] = {
        {SOUND, KZ_FLAW_NONE, 6},
        {"*v b123 | s12", KZ_FLAW_ENTRY, 0},
        {"b123 v | s12 t | *s1", KZ_FLAW_CHECKPOINT, 3},
        {"b123 v | s12 t | *s12/root", KZ_FLAW_CHECKPOINT, 3},
        {"b123 v t *|~!1 s12", KZ_FLAW_SIGNATURE, 3},
        {"b123 v *t~!1 | s12", KZ_FLAW_SIGNATURE, 2},
        {"b123 v | *t~!1 s12", KZ_FLAW_SIGNATURE, 3},
        {"b123 v | s12 t *t~!1", KZ_FLAW_SIGNATURE, 3},
        {"b123 v | s12 *t~!1 t~!1 | s1", KZ_FLAW_SIGNATURE, 3},
        /* Any key may sign until the author is registered, and then only the author's. */
        {"b123 v t~2 r~2 t~1 | s12", KZ_FLAW_NONE, 6},
        {"b123 v r | s12 *t~2 | s12", KZ_FLAW_SIGNATURE, 4},
        {"b123 v r | s12 *t~!1 | s12", KZ_FLAW_SIGNATURE, 5},
    };
    (void)state;
    for (size_t i = 0; i < 2 * COUNT_OF(cases); i++) {
        prepare(cases[i / 2].script, i % 2 == 0 ? "123" : NULL);
        expect(cases[i / 2].flaw, cases[i / 2].intact_up_to);
    }
}

static void a_cluster_file_requires_its_nodes_signatures_and_a_short_tail(void **state)
{
    static const struct {
        const char *script;
        enum kz_flaw flaw;
        uint64_t intact_up_to;
    } cases[] = {
        {"b123 v |", KZ_FLAW_NODE_KEYS, 0},
        {"b456 v | s45", KZ_FLAW_NODE_KEYS, 0},
        {"b123 v | s12 b456 | s45", KZ_FLAW_NODE_KEYS, 0},
        {"b123 v | s12/late", KZ_FLAW_NONE, 3},
        {"b123 v | *s12 |/late", KZ_FLAW_LONG_TAIL, 3},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        prepare(cases[i].script, "123");
        expect(cases[i].flaw, cases[i].intact_up_to);
    }
}

static void the_table_of_memberships_must_list_exactly_those_entries(void **state)
{
    static const struct {
        const char *script;
        uint64_t table[3];
        uint32_t count; /* The elements after these must not be read. */
    } cases[] = {
        {"b123 v | s12 b123 t", {1, 5, 6}, 2}, {"b123 v | s12 *b123 t", {1, 5}, 1},
        {"b123 v | s12 *b123 t", {1, 6}, 2},   {"b123 v | s12 b123 *t", {1, 5, 6}, 3},
        {"b123 v | s12 *t~1", {1, 5}, 2},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        prepare(cases[i].script, NULL);
        memcpy(copy.memberships, cases[i].table, sizeof cases[i].table);
        copy.membership_count = cases[i].count;
        expect(ledger.marked > 0 ? KZ_FLAW_ENTRY : KZ_FLAW_NONE, 3);
        check_text(name, verdict.error.text, ledger.marked > 0 ? "table of memberships" : "");
    }
}

static void with_a_cluster_file_conclusions_end_at_the_last_signed_entry(void **state)
{
    static const struct {
        const char *nodes;
        uint64_t end, unsigned_count;
    } cases[] = {{"123", 5, 1}, {NULL, 8, 3}};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        uint64_t last = cases[i].end;
        prepare("b123 v r t | t s12 t", cases[i].nodes);
        for (uint64_t to = 0; to <= ledger.last; to++) {
            assert_int_equal(verify(to), KZ_OK);
            assert_int_equal(verdict.end, last);
            assert_int_equal(verdict.signed_up_to, 5);
            assert_memory_equal(verdict.root, ledger.entries[last].root, KZ_HASH_SIZE);
            assert_int_equal(verdict.staff_unsigned_count, cases[i].unsigned_count);
            assert_int_equal(applied, to == 0 || to > last ? last : to);
            assert_int_equal(visited, applied);
        }
    }
}

static void a_failed_ledger_gives_a_state_only_for_its_intact_entries(void **state)
{
    (void)state;
    prepare(FLAWED, "123");
    for (uint64_t to = 0; to <= ledger.last; to++) {
        assert_int_equal(verify(to), KZ_OK);
        assert_int_equal(kz_verdict_allows(&verdict, to), to >= 1 && to <= 6);
        assert_int_equal(applied, to <= 6 ? to : 0);
        assert_int_equal(visited, applied);
    }
}

static void the_last_checkpoint_alone_is_not_a_tail(void **state)
{
    (void)state;
    prepare("b123 v | s12", "123");
    expect(KZ_FLAW_NONE, 3);
    assert_false(kz_verdict_has_tail(&verdict));
    prepare("b123 v | t s12", "123");
    expect(KZ_FLAW_NONE, 3);
    assert_true(kz_verdict_has_tail(&verdict));
}

static void a_copy_that_changes_while_it_is_read_gets_no_verdict(void **state)
{
    static const char *const scripts[] = {"b123 v | s12 t | s12", "b123 v | s12 t | t"};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(scripts); i++) {
        store(&earlier_copy, scripts[1 - i]);
        prepare(scripts[i], "123");
        copy.next_entries = kz_batch_retain(earlier_copy.entries);
        assert_int_equal(verify(0), KZ_IO);
        check_text(name, error.text, "changed while it was read");
    }
}

static void a_read_that_fails_once_never_lets_a_ledger_pass(void **state)
{
    static const char *const scripts[] = {"b123 v | s12/late |", SOUND};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(scripts); i++) {
        prepare(scripts[i], "123");
        assert_int_equal(verify(0), KZ_OK);
        for (unsigned read = copy.reads; read > 0; read--) {
            copy.reads = 0;
            copy.failing_read = read;
            enum kz_status status = verify(0);
            if (status != KZ_IO && (status != KZ_OK || verdict.flaw != KZ_FLAW_LONG_TAIL))
                fail_msg("%s: read %u: %s", name, read, kz_verdict_level_name(verdict.level));
        }
    }
}

static void nothing_is_intact_unless_the_ledger_continues_the_earlier_copy(void **state)
{
    static const struct {
        const char *earlier, *script;
        enum kz_flaw flaw;
        uint64_t intact_up_to;
    } cases[] = {
        {"b123 v | s12", SOUND, KZ_FLAW_NONE, 6},
        {"b123 v | s12 t | s12", SOUND, KZ_FLAW_NONE, 6},
        {"b123 v | s12", FLAWED, KZ_FLAW_SIGNATURE, 6},
        {"b123 v t | s12", FLAWED, KZ_FLAW_SIGNATURE, 0},
        {"b123 v | s12 | | s12", "b123 v | s12 *t | s12", KZ_FLAW_EARLIER_COPY, 0},
        {"b123 v | s12 | s12", "b123 v | s12 *t | s12", KZ_FLAW_EARLIER_COPY, 0},
        /* The entries are all there, but the checkpoint that signed them is not. */
        {"b123 v | s12 t | s12", "b123 v | s12 t | t", KZ_FLAW_EARLIER_COPY, 0},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        store(&earlier_copy, cases[i].earlier);
        prepare(cases[i].script, "123");
        inputs.earlier.path = "EARLIER";
        assert_int_equal(kz_earlier_copy_read(&inputs.earlier, &error), KZ_OK);
        expect(cases[i].flaw, cases[i].intact_up_to);
        assert_int_equal(verdict.continued.last,
                         cases[i].flaw == KZ_FLAW_NONE ? inputs.earlier.part.last : 0);
    }
}

static void nothing_is_intact_if_a_saved_proof_has_another_root(void **state)
{
    struct kz_signed_checkpoint *proof = &inputs.proof.checkpoint;
    (void)state;
    prepare(FLAWED, "123");
    inputs.proof_file = "PROOF";
    inputs.proof.kind = KZ_PROOF_OF_POSITION;
    memcpy(proof->cluster, cluster_id('b'), KZ_ID_SIZE);
    proof->fields = ledger.entries[4].entry.checkpoint;
    expect(KZ_FLAW_SIGNATURE, 6);
    proof->fields.root[KZ_HASH_SIZE - 1] ^= 1;
    expect(KZ_FLAW_SIGNATURE, 0);
}

static void nothing_is_intact_unless_the_pinned_witnesses_are_satisfied(void **state)
{
    struct kz_witness_policy *policy = &inputs.trusted.witnesses;
    (void)state;
    prepare(FLAWED, "123");
    policy->witnesses.count = 1;
    expect(KZ_FLAW_SIGNATURE, 6);
    policy->required = 1;
    expect(KZ_FLAW_SIGNATURE, 0);

    /* A note that cannot be compared with the ledger might have contradicted it. The comparison
     * takes the place of the last read, which comes after the replay. */
    policy->required = 0;
    copy.reads = 0;
    expect(KZ_FLAW_SIGNATURE, 6);
    copy.failing_read = copy.reads;
    copy.reads = 0;
    inputs.note = (struct kz_witnessed_note){.path = "NOTE", .checkpoint = {.size = 3}};
    expect(KZ_FLAW_SIGNATURE, 0);
    assert_false(verdict.has_witnesses);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_signed_entries_before_the_first_flaw_are_intact),
        cmocka_unit_test(a_cluster_file_requires_its_nodes_signatures_and_a_short_tail),
        cmocka_unit_test(the_table_of_memberships_must_list_exactly_those_entries),
        cmocka_unit_test(with_a_cluster_file_conclusions_end_at_the_last_signed_entry),
        cmocka_unit_test(a_failed_ledger_gives_a_state_only_for_its_intact_entries),
        cmocka_unit_test(the_last_checkpoint_alone_is_not_a_tail),
        cmocka_unit_test(a_copy_that_changes_while_it_is_read_gets_no_verdict),
        cmocka_unit_test(a_read_that_fails_once_never_lets_a_ledger_pass),
        cmocka_unit_test(nothing_is_intact_unless_the_ledger_continues_the_earlier_copy),
        cmocka_unit_test(nothing_is_intact_if_a_saved_proof_has_another_root),
        cmocka_unit_test(nothing_is_intact_unless_the_pinned_witnesses_are_satisfied),
    };
    return cmocka_run_group_tests(tests, NULL, tear_down);
}
