/* SPDX-License-Identifier: Apache-2.0 */
/* The query functions of a mirror: its status, explanations and proofs. */
#include "client/replay/mirror/mirror_internal.h"

const struct kz_machine *kz_mirror_machine(const struct kz_mirror *mirror)
{
    return mirror->replica.state.machine;
}

uint64_t kz_mirror_applied(const struct kz_mirror *mirror)
{
    return kz_machine_applied(mirror->replica.state.machine);
}

uint64_t kz_mirror_image_age_seconds(const struct kz_mirror *mirror)
{
    return kz_image_saver_age_seconds(&mirror->saver);
}

uint64_t kz_mirror_disk_error_count(const struct kz_mirror *mirror)
{
    return mirror->disk_error_count;
}

bool kz_mirror_is_current(const struct kz_mirror *mirror)
{
    return mirror->receiver.is_current;
}

bool kz_mirror_is_confirmed(const struct kz_mirror *mirror)
{
    return mirror->receiver.is_current && kz_mirror_outdated_ms(mirror) == 0;
}

uint64_t kz_mirror_outdated_ms(const struct kz_mirror *mirror)
{
    return kz_receiver_outdated_ms(&mirror->receiver);
}

const char *kz_mirror_problem(const struct kz_mirror *mirror)
{
    if (mirror->stopped.status != KZ_OK) return mirror->stopped.text;
    if (mirror->cluster_mismatch.status != KZ_OK) return mirror->cluster_mismatch.text;
    if (mirror->health.condition != KZ_MIRROR_HEALTHY) return mirror->health.text;
    if (mirror->receiver.is_current && mirror->receiver.confirmed_ms != 0) return NULL;
    return "the mirror of the ledger is not current yet; see the service's log";
}

enum kz_status kz_mirror_stopped(const struct kz_mirror *mirror, const char **out_text)
{
    if (out_text != NULL) *out_text = mirror->stopped.text;
    return mirror->stopped.status;
}

enum kz_status kz_mirror_cluster_mismatch(const struct kz_mirror *mirror, const char **out_text)
{
    if (out_text != NULL) *out_text = mirror->cluster_mismatch.text;
    return mirror->cluster_mismatch.status;
}

bool kz_mirror_explain(const struct kz_mirror *mirror, uint64_t application,
                       kz_application_history_visit visit, void *context)
{
    return kz_application_history_read(&mirror->directory.changes, application, UINT64_MAX, visit,
                                       context);
}

const struct kz_change_index *kz_mirror_changes(const struct kz_mirror *mirror)
{
    return &mirror->directory.changes;
}

const struct kz_verified_checkpoint *kz_mirror_checkpoint(const struct kz_mirror *mirror)
{
    return kz_checkpoint_verifier_last_trusted(mirror->replica.verifier);
}

enum kz_status kz_mirror_prove_entry(struct kz_mirror *mirror, uint64_t index,
                                     char out_text[static KZ_PROOF_TEXT_SIZE],
                                     struct kz_error *error)
{
    const struct kz_verified_checkpoint *vouched =
        kz_checkpoint_verifier_last_trusted(mirror->replica.verifier);
    if (vouched->checkpoint.at > mirror->writer.stored || vouched->entry == 0)
        return kz_error_set(error, KZ_NOT_FOUND, "no checkpoint is available for a proof yet");
    return kz_prove_entry(mirror->directory.log, mirror->replica.tiles, vouched->cluster,
                          &vouched->checkpoint, index, out_text, error);
}

const struct kz_verified_checkpoint *kz_mirror_positions_checkpoint(const struct kz_mirror *mirror)
{
    return kz_checkpoint_verifier_last_with_positions(mirror->replica.verifier);
}

enum kz_status kz_mirror_prove_position(const struct kz_mirror *mirror, uint64_t application,
                                        char out_text[static KZ_PROOF_TEXT_SIZE],
                                        struct kz_error *error)
{
    const struct kz_prover *prover = &mirror->prover;
    if (prover->positions == NULL)
        return kz_error_set(error, KZ_NOT_FOUND, "no checkpoint with positions has arrived yet");
    return kz_prove_position(prover->positions, application, out_text, error);
}

struct kz_tiles *kz_mirror_tiles(const struct kz_mirror *mirror)
{
    return mirror->replica.tiles;
}

struct kz_log *kz_mirror_log(const struct kz_mirror *mirror)
{
    return mirror->directory.log;
}

enum kz_status kz_mirror_read_entry(const struct kz_mirror *mirror, uint64_t index,
                                    struct kz_batch **out_batch, struct kz_error *error)
{
    *out_batch = kz_mirror_writer_read(&mirror->writer, index);
    if (*out_batch != NULL) return KZ_OK;
    return kz_log_read(mirror->directory.log, index, 1, SIZE_MAX, out_batch, error);
}

uint64_t kz_mirror_stored(const struct kz_mirror *mirror)
{
    return mirror->writer.stored;
}

void kz_mirror_wait(struct kz_mirror *mirror, uint64_t index, void (*callback)(void *data),
                    void *data)
{
    if (index <= kz_mirror_applied(mirror)) {
        callback(data);
        return;
    }
    kz_index_waits_add(&mirror->waits, (struct kz_index_wait){index, callback, data});
}

struct kezek_client *kz_mirror_watcher(struct kz_mirror *mirror)
{
    return mirror->receiver.is_current ? kezek_uv_client(mirror->receiver.handle) : NULL;
}

void kz_mirror_cancel(struct kz_mirror *mirror, const void *data)
{
    kz_index_waits_cancel(&mirror->waits, data);
}
