/* SPDX-License-Identifier: Apache-2.0 */
/* Reading of saved proofs, and their comparison with a ledger. */
#include "client/audit/saved_proof_comparison.h"

#include "client/common/json/encoding_detection.h"
#include "client/replay/proof/ledger_voters.h"
#include "log/files/directory.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static bool is_space(char letter)
{
    return letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n';
}

/* Undoes the changes that an editor or a mail program may have made to TEXT. It removes a byte
 * order mark and the white space at the end of each line and of the text, including the final
 * newline. Returns the new size. */
static size_t normalize(char *text, size_t size)
{
    size_t length = 0;
    for (size_t i = kz_text_encoding_bom_size(text, size); i < size; i++) {
        if (text[i] != '\n') {
            text[length++] = text[i];
            continue;
        }
        while (length > 0 && text[length - 1] != '\n' && is_space(text[length - 1]))
            length--;
        text[length++] = '\n';
    }
    while (length > 0 && is_space(text[length - 1]))
        length--;
    return length;
}

enum kz_status kz_saved_proof_read(const char *path, struct kz_proof_text *out_proof,
                                   struct kz_error *error)
{
    char text[KZ_PROOF_TEXT_SIZE + 1];
    struct kz_error reason = {.text = ""};
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return kz_error_set(error, kz_file_classify(errno), "cannot open %s: %s", path,
                            strerror(errno));

    size_t size = fread(text, 1, KZ_PROOF_TEXT_SIZE, file);
    bool failed = ferror(file) != 0;
    int code = errno;
    (void)fclose(file);
    if (failed)
        return kz_error_set(error, kz_file_classify(code), "cannot read %s: %s", path,
                            strerror(code));
    const char *fault = kz_text_encoding_fault(text, size);
    if (fault != NULL) return kz_error_set(error, KZ_USAGE, "%s: %s", path, fault);
    size = normalize(text, size);
    if (size == 0) return kz_error_set(error, KZ_CORRUPT, "%s is empty", path);
    text[size] = '\n';
    if (kz_proof_text_parse(text, size + 1, out_proof, &reason) == KZ_OK) return KZ_OK;
    /* Parse again without the newline added above, so that the error describes the file's own
     * text. */
    (void)kz_proof_text_parse(text, size, out_proof, &reason);
    return kz_error_set(error, KZ_CORRUPT, "%s: %s", path, reason.text);
}

enum kz_status kz_saved_proof_read_cluster(const char *path, struct kz_trusted_cluster *out_cluster,
                                           struct kz_error *error)
{
    enum kz_status status = kz_cluster_file_read(path, out_cluster, error);
    if (status != KZ_OK) error->status = status == KZ_IO ? kz_file_classify(errno) : KZ_USAGE;
    return status;
}

/* Fails because the signed PROOF covers entries after KEPT, the last one that a restore kept. */
static enum kz_status fail_lost(const char *path, const struct kz_proof_text *proof, uint64_t kept,
                                struct kz_error *error)
{
    bool is_entry_kept = proof->kind == KZ_PROOF_OF_ENTRY && proof->entry.index <= kept;
    return kz_error_set(error, KZ_CORRUPT,
                        "%s is correctly signed, but the cluster was later restored from a backup, "
                        "and entries %" PRIu64 " to %" PRIu64 " were lost in the restore. %s",
                        path, kept + 1, proof->checkpoint.fields.at,
                        is_entry_kept
                            ? "The proved entry itself comes before them: create a new proof of it"
                            : "Keep the file as evidence, and show it to the department");
}

enum kz_status kz_saved_proof_check(const char *path, const struct kz_proof_text *proof,
                                    const struct kz_trusted_cluster *cluster_file,
                                    struct kz_signers *out_signers, struct kz_error *error)
{
    struct kz_error reason = {.text = ""};
    uint64_t kept = kz_cluster_file_kept(cluster_file, proof->checkpoint.cluster);
    bool is_lost = kept > 0 && kept < proof->checkpoint.fields.at;

    if (kz_proof_text_check(proof, cluster_file, out_signers, &reason) == KZ_OK)
        return is_lost ? fail_lost(path, proof, kept, error) : KZ_OK;
    return kz_error_set(error, KZ_CORRUPT, "%s: %s%s", path, reason.text,
                        is_lost ? ". It refers to entries that were lost in a restore, so only a "
                                  "cluster file from before the restore may have its signers"
                                : "");
}

enum kz_status kz_saved_proof_check_kept(const struct kz_saved_proof *saved, struct kz_log *log,
                                         struct kz_error *error)
{
    struct kz_voter_history ledger;
    if (saved->path == NULL) return KZ_OK;
    enum kz_status status = kz_ledger_voters_read(log, &ledger, error);
    if (status != KZ_OK) return status;

    const struct kz_signed_checkpoint *checkpoint = &saved->proof->checkpoint;
    uint64_t kept = kz_voter_history_kept(&ledger, checkpoint->cluster, ledger.cluster);
    if (kept == 0 || checkpoint->fields.at <= kept) return KZ_OK;
    return fail_lost(saved->path, saved->proof, kept, error);
}

enum kz_status kz_saved_proof_compare(const struct kz_saved_proof *saved, struct kz_log *log,
                                      struct kz_error *error)
{
    if (saved->path == NULL || saved->proof->kind != KZ_PROOF_OF_ENTRY) return KZ_OK;
    const struct kz_entry_proof *proved = &saved->proof->entry;
    /* If the ledger is too short to contain the entry, kz_saved_proof_evaluate() reports that. */
    if (proved->index > kz_log_last_index(log)) return KZ_OK;

    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, proved->index, 1, 0, &batch, error);
    if (status != KZ_OK) return status;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (size != proved->record_size || memcmp(record, proved->record, size) != 0)
        status = kz_error_set(error, KZ_CORRUPT,
                              "entry %" PRIu64
                              " is bad: %s proves that the nodes signed a different entry",
                              proved->index, saved->path);
    kz_batch_release(batch);
    return status;
}

void kz_saved_proof_take(struct kz_saved_proof *saved, const struct kz_replay_step *step,
                         const struct kz_verified_checkpoint *last_trusted)
{
    if (saved->path == NULL || step->index != saved->proof->checkpoint.fields.at) return;
    saved->confirmed_count = last_trusted->entry == 0 ? 0 : last_trusted->checkpoint.at;
    saved->differs = step->root == NULL ||
                     memcmp(step->root, saved->proof->checkpoint.fields.root, KZ_HASH_SIZE) != 0;
}

enum kz_status kz_saved_proof_evaluate(const struct kz_saved_proof *saved, uint64_t last_index,
                                       const struct kz_verified_checkpoint *last_trusted,
                                       struct kz_error *error)
{
    if (saved->path == NULL) return KZ_OK;
    uint64_t at = saved->proof->checkpoint.fields.at;
    if (last_index < at)
        return kz_error_set(error, KZ_CORRUPT,
                            "the ledger ends with entry %" PRIu64 ", but the nodes signed %" PRIu64
                            " entries (%s): the last entries are missing",
                            last_index, at, saved->path);
    if (!saved->differs) return KZ_OK;
    if (last_trusted->entry > 0 && last_trusted->checkpoint.at >= at)
        return kz_error_set(error, KZ_CORRUPT,
                            "two checkpoints disagree about the first %" PRIu64
                            " entries: %s, and the one in entry %" PRIu64
                            ". The nodes signed two histories. Keep both checkpoints as evidence",
                            at, saved->path, last_trusted->entry);
    return kz_error_set(error, KZ_CORRUPT,
                        "an entry from %" PRIu64 " to %" PRIu64
                        " is bad: one was changed, added or removed after the nodes signed %s",
                        saved->confirmed_count + 1, at, saved->path);
}
