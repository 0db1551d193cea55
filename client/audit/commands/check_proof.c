/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit check`, which verifies a proof. It needs only a cluster file, and no
 * ledger. */
#include "client/audit/audit.h"
#include "client/audit/saved_proof_comparison.h"
#include "client/audit/witness_statement.h"
#include "client/common/json/json_lines.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

/* Prints the proved entry as a JSON line, as `kezek-audit export` would. Whether the rules accepted
 * the entry is omitted, because a proof does not cover that. */
static enum kz_status print_entry(const struct kz_entry_proof *proof, struct kz_error *error)
{
    struct kz_entry entry;
    char line[KZ_LINE_SIZE_MAX];
    enum kz_status status = kz_record_decode(proof->record, proof->record_size, &entry);
    if (status == KZ_NEWER)
        return kz_error_set(
            error, status,
            "the proof is valid, but its entry has a newer format: upgrade kezek-audit to read it");
    if (status != KZ_OK)
        return kz_error_set(error, KZ_CORRUPT, "the proof does not contain a valid ledger entry");
    (void)kz_line_format(proof->index, 0, &entry, KZ_RESULT_NONE, line);
    (void)printf("right: the ledger has this entry\n%s\n", line);
    return KZ_OK;
}

static enum kz_status print_position(const struct kz_position_proof *proof, uint64_t at,
                                     struct kz_error *error)
{
    struct kz_positions_queue queue;
    if (!kz_position_proof_queue(proof, &queue) || queue.kind >= KZ_KIND_END)
        return kz_error_set(error, KZ_CORRUPT, "the proof does not describe a valid queue");
    (void)printf("right: after entry %" PRIu64 ", application %" PRIu64 " was number %" PRIu64
                 " of %" PRIu64 " waiting in territory %" PRIu32 ", birth year %u, %s\n",
                 at, proof->application, proof->position, queue.count, queue.territory,
                 queue.birth_year, kz_enum_name(&kz_kind_names, queue.kind));
    return KZ_OK;
}

static enum kz_status print(const struct kz_proof_text *proof, const struct kz_signers *signers,
                            struct kz_error *error)
{
    const struct kz_checkpoint_fields *checkpoint = &proof->checkpoint.fields;
    char root[2 * KZ_HASH_SIZE + 1];
    char cluster[2 * KZ_ID_SIZE + 1];
    enum kz_status status = KZ_OK;

    kz_hex_write(checkpoint->root, KZ_HASH_SIZE, root);
    if (proof->kind == KZ_PROOF_OF_ENTRY) status = print_entry(&proof->entry, error);
    if (proof->kind == KZ_PROOF_OF_POSITION)
        status = print_position(&proof->position, checkpoint->at, error);
    if (proof->kind == KZ_PROOF_OF_CHECKPOINT)
        (void)printf("right: the ledger's first %" PRIu64 " entries have the Merkle root %s\n",
                     checkpoint->at, root);
    if (status == KZ_OK)
        (void)printf("signed by %u of %u nodes of the cluster %s, at entry %" PRIu64 "\n",
                     signers->signers, signers->nodes,
                     kz_hex_write(proof->checkpoint.cluster, KZ_ID_SIZE, cluster), checkpoint->at);
    return status;
}

/* If an earlier cluster signed PROOF, prints what the cluster file says about the restore. That is
 * an unverified claim: only the ledger can show that the restore changed no entry. */
static void print_restore(const struct kz_proof_text *proof, const struct kz_trusted_cluster *known)
{
    char cluster[2 * KZ_ID_SIZE + 1];
    uint64_t kept = kz_cluster_file_kept(known, proof->checkpoint.cluster);
    if (kept == 0) return;
    (void)printf("restored since: according to the cluster file, the cluster %s kept entries 1 to "
                 "%" PRIu64 "; `kezek-audit verify --checkpoint` confirms this with a ledger\n",
                 kz_hex_write(known->id, KZ_ID_SIZE, cluster), kept);
}

/* Prints what the signed PROOF at PATH shows. If too few of the witnesses that KNOWN pins saw its
 * history, prints only what they saw, and fails. */
static enum kz_status conclude(const char *path, const struct kz_proof_text *proof,
                               const struct kz_trusted_cluster *known,
                               const struct kz_signers *signers, struct kz_error *error)
{
    struct kz_witness_verdict verdict;
    uint64_t at = proof->checkpoint.fields.at;
    bool is_pinned = kz_witness_policy_is_pinned(&known->witnesses);

    if (is_pinned) {
        kz_witness_verdict_evaluate(&known->witnesses, &proof->checkpoint.link.checkpoint,
                                    (struct kz_tree_comparison){.relation = KZ_TREE_CONSISTENT},
                                    time(NULL), &verdict);
        if (kz_witness_verdict_fails(&verdict)) {
            kz_witness_statement_print(&verdict, at);
            return kz_witness_statement_check_proof(&verdict, path, at, error);
        }
    }
    enum kz_status status = print(proof, signers, error);
    if (status != KZ_OK) return status;
    print_restore(proof, known);
    if (!is_pinned) return KZ_OK;

    kz_witness_statement_print(&verdict, at);
    if (proof->kind == KZ_PROOF_OF_POSITION && verdict.counted > 0)
        (void)printf("note        the witnesses saw the history behind this position, not the "
                     "position; `kezek-audit verify --checkpoint` confirms it with a ledger\n");
    return KZ_OK;
}

int kz_audit_check(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *path = NULL;
    const char *cluster_file = NULL;
    struct kz_trusted_cluster known;
    struct kz_proof_text proof;
    struct kz_signers signers;
    struct kz_error error = {.text = ""};
    const struct kz_option options[] = {
        {"FILE", kz_option_text, .out = &path, .flags = KZ_OPTION_REQUIRED | KZ_OPTION_POSITIONAL},
        {"--cluster-file", kz_option_text, .out = &cluster_file, .flags = KZ_OPTION_REQUIRED},
    };
    if (!kz_audit_read_options(self, options, 2, count, arguments, &exit_code)) return exit_code;

    enum kz_status status = kz_saved_proof_read_cluster(cluster_file, &known, &error);
    if (status == KZ_OK) status = kz_saved_proof_read(path, &proof, &error);
    if (status == KZ_OK) status = kz_saved_proof_check(path, &proof, &known, &signers, &error);
    if (status == KZ_OK) status = conclude(path, &proof, &known, &signers, &error);
    return status == KZ_OK ? KZ_EXIT_OK : kz_report_error(&error);
}
