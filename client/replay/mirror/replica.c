/* SPDX-License-Identifier: Apache-2.0 */
/* Applies and verifies a mirror's entries, and maintains its Merkle tree and its queue change
 * index. */
#include "client/replay/mirror/replica.h"

#include "client/replay/history/feed_rows.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/uninitialized.h"

#include <inttypes.h>
#include <string.h>
#include <sys/random.h>

#define PREFETCH_COUNT 16 /* The number of entries that are decoded and prefetched together. */
/* The queue change index is committed to its file each time that about this many entries have been
 * applied. After a crash, the next start rebuilds the rows that were not committed. */
#define SEAL_EVERY 65536

static uint64_t generate_seed(void)
{
    uint64_t seed = 0;
    ssize_t size = getrandom(&seed, sizeof seed, GRND_NONBLOCK);
    /* A fixed seed is an acceptable fallback. It only weakens the protection against hash
     * flooding. */
    return size == (ssize_t)sizeof seed ? seed : 1;
}

void kz_replica_init(struct kz_replica *replica, const char *data, struct kz_log *log,
                     struct kz_change_index *changes, struct kz_error *warning)
{
    struct kz_history_image image;
    struct kz_error error;
    enum kz_status status = KZ_OK;
    *replica = (struct kz_replica){.state = {.arena = kz_arena_create()}, .changes = changes};
    uint64_t end = kz_log_last_index(log) < changes->end ? kz_log_last_index(log) : changes->end;
    if (kz_history_image_open(data, log, end, replica->state.arena, &image, warning)) {
        replica->seed = image.seed;
        replica->state.machine = image.machine;
        replica->verifier = image.verifier;
        replica->tiles = image.tiles;
    } else {
        replica->seed = generate_seed();
        replica->state.machine = kz_machine_create(&replica->state.arena->allocator, replica->seed);
        replica->verifier = kz_checkpoint_verifier_create(NULL);
        status = kz_tlog_tiles(log, 0, &replica->tiles, &error);
    }
    KZ_ASSERT(status == KZ_OK && replica->verifier != NULL);
}

void kz_replica_finish(struct kz_replica *replica)
{
    kz_waiting_release(&replica->waiting, &kz_allocator_system);
    kz_waiting_cancel(&replica->copier);
    kz_checkpoint_verifier_destroy(replica->verifier);
    kz_tiles_destroy(replica->tiles);
    kz_steps_finish(&replica->steps);
    kz_history_state_close(&replica->state);
    *replica = (struct kz_replica){0};
}

static enum kz_status decode(const struct kz_batch *batch, uint32_t offset,
                             struct kz_entry *out_entry, struct kz_error *error)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, offset, &size);
    enum kz_status status = kz_record_decode(record, size, out_entry);
    if (status == KZ_OK) return KZ_OK;

    uint64_t index = batch->first_index + offset;
    if (status == KZ_NEWER) {
        return kz_error_set(
            error, status,
            "entry %" PRIu64 " has a newer format than this program supports: upgrade it", index);
    }
    return kz_error_set(error, KZ_MISMATCH, "entry %" PRIu64 " is not a record", index);
}

/* Applies ENTRY at INDEX, and compares the outcome with the node's RESULT. */
static enum kz_status apply(struct kz_replica *replica, uint64_t index,
                            const struct kz_entry *entry, uint8_t result, struct kz_error *error)
{
    struct kz_outcome outcome;
    enum kz_status status = kz_machine_apply(replica->state.machine, index, entry, &outcome);
    if (status == KZ_NEWER) {
        return kz_error_set(error, KZ_NEWER,
                            "entry %" PRIu64 " activates version %" PRIu32
                            " of the rules, but this program supports only version %" PRIu32
                            ": upgrade it",
                            index, entry->version.rules, kz_rules_known());
    }
    if (status != KZ_OK) {
        return kz_error_set(
            error, KZ_MISMATCH,
            "entry %" PRIu64 " cannot follow the previous entry: its time is earlier", index);
    }
    replica->result = outcome.result;
    if (result == outcome.result) return KZ_OK;
    return kz_error_set(error, KZ_MISMATCH,
                        "entry %" PRIu64 " came with the result %s, but the rules give %s", index,
                        kz_enum_name(&kz_result_names, result),
                        kz_enum_name(&kz_result_names, outcome.result));
}

void kz_replica_copy_waiting(struct kz_replica *replica, uint64_t index)
{
    kz_waiting_release(&replica->waiting, &kz_allocator_system);
    kz_waiting_begin(&replica->copier, replica->state.machine);
    (void)kz_waiting_continue(&replica->copier, KZ_WAITING_SLICE, &replica->waiting);
    replica->waiting_at = index;
}

/* Adds the entry's LEAF hash to the Merkle tree, and passes the entry to the checkpoint verifier.
 */
static enum kz_status verify(struct kz_replica *replica, const struct kz_mirror_entry *applied,
                             const uint8_t *leaf, struct kz_error *error)
{
    uint8_t root[KZ_LEAF_HASH_SIZE];
    const struct kz_entry *entry = applied->entry;
    kz_tiles_add(replica->tiles, leaf);
    if (entry->type == KZ_BARRIER) kz_tiles_root(replica->tiles, root);
    const struct kz_verifier_entry examined = {
        .index = applied->index,
        .entry = entry,
        .result = applied->result,
        .machine = replica->state.machine,
        .root = root,
    };
    enum kz_status status = kz_checkpoint_verifier_take(replica->verifier, &examined, error);
    if (status == KZ_CORRUPT)
        status = error->status = KZ_MISMATCH; /* The node is at fault, not the mirror's disk. */
    if (status == KZ_OK && entry->type == KZ_BARRIER && replica->copies_waiting &&
        kz_checkpoint_verifier_wants_positions(replica->verifier, replica->state.machine))
        kz_replica_copy_waiting(replica, applied->index);
    return status;
}

/* Adds the queue changes of the entry that was just applied to the change index, and calls
 * `on_entry`. */
static enum kz_status record_steps(struct kz_replica *replica,
                                   const struct kz_mirror_entry *applied, struct kz_error *error)
{
    struct kz_mirror_entry reported = *applied;
    bool is_new = applied->index > replica->changes->end;
    if (!is_new && replica->on_entry == NULL) return KZ_OK;
    struct kz_steps *rows = &replica->steps;
    if (!kz_index_rows_read(rows, replica->state.machine, applied->entry, &reported.step_count) ||
        (is_new && !kz_feed_add_rows(rows, replica->state.machine, applied->entry)))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for a morning's changes");
    reported.steps = rows->items;
    enum kz_status status = KZ_OK;
    if (is_new) status = kz_change_index_add(replica->changes, rows->items, rows->count, error);
    if (status == KZ_OK && replica->on_entry != NULL) replica->on_entry(replica->data, &reported);
    return status;
}

/* Decodes up to PREFETCH_COUNT entries of BATCH, starting at the offset FROM. OUT_COUNT receives
 * the number of entries that were decoded, even after an error. */
static enum kz_status decode_ahead(const struct kz_batch *batch, uint32_t from,
                                   struct kz_entry out_entries[static PREFETCH_COUNT],
                                   uint32_t *out_count, struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    *out_count = 0;
    while (*out_count < PREFETCH_COUNT && from + *out_count < batch->count) {
        status = decode(batch, from + *out_count, &out_entries[*out_count], error);
        if (status != KZ_OK) return status;
        (*out_count)++;
    }
    return KZ_OK;
}

/* Prefetches what the state machine and the queue change index will access for COUNT ENTRIES. */
static void prefetch(const struct kz_replica *replica, const struct kz_entry *entries,
                     uint32_t count)
{
    struct kz_queue_id queues[PREFETCH_COUNT];
    uint32_t queue_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (entries[i].type != KZ_APPLICATION) continue;
        const struct kz_application_fields *fields = &entries[i].application;
        queues[queue_count++] =
            (struct kz_queue_id){fields->territory, fields->birth_year, fields->kind};
    }
    kz_machine_prefetch(replica->state.machine, entries, count);
    kz_change_rows_prefetch(&replica->changes->lists, queues, queue_count);
}

/* The ledger's tree before a batch, and the leaves that the batch will add. */
struct pending_leaves {
    const struct kz_tiles *tiles;
    const uint8_t (*leaves)[KZ_LEAF_HASH_SIZE];
};

static void compute_root(const void *context, uint32_t offset,
                         uint8_t out_root[static KZ_HASH_SIZE])
{
    const struct pending_leaves *pending = context;
    struct kz_tree tree = kz_tiles_tree(pending->tiles);
    for (uint32_t i = 0; i <= offset; i++)
        kz_tree_add(&tree, pending->leaves[i]);
    kz_tree_root(&tree, out_root);
}

enum kz_status kz_replica_take(struct kz_replica *replica, const struct kz_batch *batch,
                               const uint8_t *results, const uint8_t (*leaves)[KZ_LEAF_HASH_SIZE],
                               uint32_t *out_taken, struct kz_error *error)
{
    KZ_UNINITIALIZED struct kz_entry entries[PREFETCH_COUNT];
    enum kz_status decoded = KZ_OK;
    enum kz_status status = KZ_OK;
    const struct pending_leaves pending = {replica->tiles, leaves};
    const struct kz_verifier_batch ahead = {batch, compute_root, &pending};
    *out_taken = 0;
    if (kz_checkpoint_verifier_preview(replica->verifier, &ahead, &replica->forged_index, error) !=
        KZ_OK)
        return error->status = KZ_MISMATCH;
    while (*out_taken < batch->count && decoded == KZ_OK) {
        uint32_t from = *out_taken;
        uint32_t count = 0;
        decoded = decode_ahead(batch, from, entries, &count, error);
        prefetch(replica, entries, count);
        for (uint32_t i = from; i < from + count; i++) {
            const struct kz_mirror_entry applied = {.index = batch->first_index + i,
                                                    .term = kz_batch_term(batch, i),
                                                    .entry = &entries[i - from],
                                                    .result = results[i]};
            status = apply(replica, applied.index, applied.entry, results[i], error);
            if (status == KZ_OK) status = verify(replica, &applied, leaves[i], error);
            if (status == KZ_OK) status = record_steps(replica, &applied, error);
            if (status != KZ_OK) return status;
            (*out_taken)++;
        }
    }
    kz_machine_index_applications(replica->state.machine);
    if (decoded != KZ_OK || kz_batch_end(batch) <= replica->changes->end + SEAL_EVERY)
        return decoded;
    return kz_change_index_seal(replica->changes, batch, error);
}

struct kz_divergence_side kz_replica_own_version(const struct kz_replica *replica, uint64_t index,
                                                 const struct kz_divergence_side *sent,
                                                 uint8_t buffer[static KZ_RECORD_SIZE_MAX])
{
    struct kz_entry entry;
    struct kz_divergence_side own = {.term = sent->term, .result = replica->result};
    const struct kz_checkpoint_fields *values = kz_checkpoint_verifier_expected(replica->verifier);
    bool is_applied = kz_machine_applied(replica->state.machine) == index;
    if (!is_applied || kz_record_decode(sent->record, sent->size, &entry) != KZ_OK) return own;
    if (entry.type == KZ_CHECKPOINT) entry.checkpoint = *values;
    if (entry.type == KZ_DIGEST) {
        entry.digest = (struct kz_digest_fields){.at = values->at, .version = values->version};
        memcpy(entry.digest.state, values->state, KZ_ID_SIZE);
        memcpy(entry.digest.results, values->results, KZ_HASH_SIZE);
    }
    own.size = (uint32_t)kz_record_encode(&entry, buffer, KZ_RECORD_SIZE_MAX);
    own.record = own.size > 0 ? buffer : NULL;
    return own;
}

struct kz_history_image kz_replica_image(const struct kz_replica *replica,
                                         const struct kz_batch *batch)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, batch->count - 1, &size);
    return (struct kz_history_image){
        .ledger = replica->changes->ledger,
        .index = kz_batch_end(batch) - 1,
        .term = kz_batch_term(batch, batch->count - 1),
        .record = kz_hash128(record, size),
        .seed = replica->seed,
        .machine = replica->state.machine,
        .verifier = replica->verifier,
        .tiles = replica->tiles,
    };
}
