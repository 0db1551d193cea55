/* SPDX-License-Identifier: Apache-2.0 */
/* Creates proofs of entries from the ledger's Merkle tiles, and proofs of positions from a hashed
 * copy of the waiting lists. */
#include "client/replay/proof/entry_and_position_proofs.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static enum kz_status no_memory(struct kz_error *error)
{
    return kz_error_set(error, KZ_NO_MEMORY, "out of memory while creating the proof");
}

/* ---- Entries ---- */

static enum kz_status read_record(struct kz_log *log, uint64_t index, struct kz_entry_proof *out,
                                  struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, index, 1, 0, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &out->record_size);
    memcpy(out->record, record, out->record_size);
    out->index = index;
    kz_batch_release(batch);
    return KZ_OK;
}

enum kz_status kz_prove_entry(struct kz_log *log, struct kz_tiles *tiles,
                              const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint, uint64_t index,
                              char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error)
{
    struct kz_subtrees subtrees = kz_tiles_subtrees(tiles);
    struct kz_entry_proof proof;

    if (index == 0 || index > checkpoint->at || checkpoint->at > kz_tiles_size(tiles))
        return kz_error_set(error, KZ_NOT_FOUND,
                            "entry %" PRIu64 " is not in the checkpoint of entry %" PRIu64, index,
                            checkpoint->at);
    enum kz_status status = read_record(log, index, &proof, error);
    if (status != KZ_OK) return status;

    status = kz_proof_include(&subtrees, index - 1, checkpoint->at, &proof.path);
    if (status != KZ_OK)
        return kz_error_set(error, status, "cannot read the ledger's leaf hashes: %s",
                            kz_status_text(status));
    (void)kz_proof_text_of_entry(cluster, checkpoint, &proof, out_text);
    return KZ_OK;
}

/* ---- Positions ---- */

struct kz_proved_positions {
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_waiting_copy state;
    const struct kz_allocator *allocator;
    struct kz_position_tree *kept;
    /* A lookup table for binary search. It holds every index of the array `state.applications`, in
     * the order of the application numbers that are stored there. */
    uint32_t *offsets;
};

void kz_proved_positions_destroy(struct kz_proved_positions *positions)
{
    if (positions == NULL) return;
    kz_waiting_release(&positions->state, positions->allocator);
    kz_position_tree_destroy(positions->kept);
    free(positions->offsets);
    free(positions);
}

static int compare(const void *a, const void *b, void *applications)
{
    const uint64_t *numbers = applications;
    uint64_t x = numbers[*(const uint32_t *)a];
    uint64_t y = numbers[*(const uint32_t *)b];
    return (x > y) - (x < y);
}

/* Returns the offsets of all applications in STATE, sorted by application number, or NULL if memory
 * runs out. */
static uint32_t *sort(const struct kz_waiting_copy *state)
{
    uint32_t *offsets = malloc(state->applications_count * sizeof *offsets);
    if (offsets == NULL) return NULL;
    for (uint32_t i = 0; i < state->applications_count; i++)
        offsets[i] = i;
    qsort_r(offsets, state->applications_count, sizeof *offsets, compare, state->applications);
    return offsets;
}

/* Finds the offset of APPLICATION in state.applications. Returns false if it was not waiting. */
static bool find(const struct kz_proved_positions *positions, uint64_t application,
                 uint64_t *out_offset)
{
    const uint64_t *numbers = positions->state.applications;
    uint64_t first = 0;
    uint64_t end = positions->state.applications_count;

    while (first < end) {
        uint64_t middle = (first + end) / 2;
        uint32_t offset = positions->offsets[middle];
        if (numbers[offset] == application) {
            *out_offset = offset;
            return true;
        }
        if (numbers[offset] < application)
            first = middle + 1;
        else
            end = middle;
    }
    return false;
}

static enum kz_status report_mismatch(const struct kz_checkpoint_fields *checkpoint,
                                      struct kz_error *error)
{
    return kz_error_set(error, KZ_MISMATCH,
                        "the positions after entry %" PRIu64 " do not match its checkpoint",
                        checkpoint->at);
}

enum kz_status kz_proved_positions_create(const uint8_t cluster[static KZ_ID_SIZE],
                                          const struct kz_checkpoint_fields *checkpoint,
                                          struct kz_waiting_copy *waiting,
                                          const struct kz_allocator *allocator,
                                          struct kz_proved_positions **out_positions,
                                          struct kz_error *error)
{
    uint8_t root[KZ_LEAF_HASH_SIZE];

    if (checkpoint->queues == 0)
        return kz_error_set(error, KZ_MISMATCH,
                            "the checkpoint of entry %" PRIu64 " has no positions", checkpoint->at);
    if (checkpoint->queues != waiting->count) return report_mismatch(checkpoint, error);
    struct kz_proved_positions *positions = calloc(1, sizeof *positions);
    if (positions == NULL) return no_memory(error);

    memcpy(positions->cluster, cluster, KZ_ID_SIZE);
    positions->checkpoint = *checkpoint;
    positions->allocator = allocator;
    positions->kept = kz_position_tree_create(waiting->queues, waiting->count);
    positions->offsets = sort(waiting);
    if (positions->offsets == NULL) {
        kz_proved_positions_destroy(positions);
        return no_memory(error);
    }
    kz_position_tree_root(positions->kept, root);
    if (memcmp(root, checkpoint->positions, sizeof root) != 0) {
        kz_proved_positions_destroy(positions);
        return report_mismatch(checkpoint, error);
    }
    positions->state = *waiting;
    *waiting = (struct kz_waiting_copy){0};
    *out_positions = positions;
    return KZ_OK;
}

enum kz_status kz_prove_position(const struct kz_proved_positions *positions, uint64_t application,
                                 char out_text[static KZ_PROOF_TEXT_SIZE], struct kz_error *error)
{
    struct kz_position_proof proof;
    uint64_t offset = 0;
    uint32_t number = 0;

    if (!find(positions, application, &offset))
        return kz_error_set(error, KZ_NOT_FOUND,
                            "application %" PRIu64 " was not waiting after entry %" PRIu64,
                            application, positions->checkpoint.at);
    const uint64_t *found = positions->state.applications + offset;
    const struct kz_positions_queue *queue = positions->state.queues;
    for (; found < queue->applications || found >= queue->applications + queue->count; queue++)
        number++;
    kz_position_tree_prove(positions->kept, number, (uint64_t)(found - queue->applications) + 1,
                           &proof);
    (void)kz_proof_text_of_position(positions->cluster, &positions->checkpoint, &proof, out_text);
    return KZ_OK;
}
