/* SPDX-License-Identifier: Apache-2.0 */
/* Validates incoming entries, and appends them to a new ledger in large batches. */
#include "log/backup/ledger_builder.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BATCH_COUNT 16384
#define BATCH_SIZE  (4u << 20)

struct kz_ledger_builder {
    struct kz_log *log;
    struct kz_batch *batch; /* The entries that have not been written yet. */
    uint64_t last_index;
    uint64_t last_term;
    /* True once an entry without a result has been added. Such an entry was never applied. Entries
     * are applied in order, so no later entry may have a result either. */
    bool is_tail;
    /* The number of entries at the beginning of the batch that have a result. */
    uint32_t result_count;
    uint8_t results[BATCH_COUNT];
};

enum kz_status kz_ledger_builder_create(const char *directory, struct kz_ledger_builder **out_copy,
                                        struct kz_error *error)
{
    struct kz_ledger_builder *copy = calloc(1, sizeof *copy);
    if (copy == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to copy the ledger");

    enum kz_status status = kz_log_open(directory, KZ_LOG_CREATE, 0, &copy->log, error);
    if (status != KZ_OK) {
        free(copy);
        return status;
    }
    copy->batch = kz_batch_create(1, BATCH_COUNT, BATCH_SIZE);
    *out_copy = copy;
    return KZ_OK;
}

void kz_ledger_builder_destroy(struct kz_ledger_builder *copy)
{
    if (copy == NULL) return;
    kz_batch_release(copy->batch);
    kz_log_close(copy->log);
    free(copy);
}

uint64_t kz_ledger_builder_last_index(const struct kz_ledger_builder *copy)
{
    return copy->last_index;
}

struct kz_log *kz_ledger_builder_log(struct kz_ledger_builder *copy)
{
    return copy->log;
}

enum kz_status kz_ledger_builder_finish(struct kz_ledger_builder *copy, struct kz_error *error)
{
    struct kz_batch *batch = copy->batch;
    if (batch->count == 0) return KZ_OK;

    const struct kz_batch *batches[] = {batch};
    const struct kz_log_write write = {.batches = batches,
                                       .batch_count = 1,
                                       .result_first = batch->first_index,
                                       .results = copy->results,
                                       .result_count = copy->result_count};
    struct kz_batch *next = kz_batch_create(copy->last_index + 1, BATCH_COUNT, BATCH_SIZE);
    enum kz_status status = kz_log_append(copy->log, &write, error);
    kz_batch_release(batch);
    copy->batch = next;
    copy->result_count = 0;
    return status;
}

static enum kz_status reject(struct kz_error *error, enum kz_status status, uint64_t index,
                             const char *what)
{
    return kz_error_set(error, status, "entry %" PRIu64 " %s", index, what);
}

static enum kz_status check(const struct kz_ledger_builder *copy,
                            const struct kz_copied_entry *entry, struct kz_error *error)
{
    struct kz_entry decoded;
    if (entry->index != copy->last_index + 1) {
        return kz_error_set(error, KZ_CORRUPT,
                            "entry %" PRIu64 " arrived where entry %" PRIu64 " was expected",
                            entry->index, copy->last_index + 1);
    }
    if (entry->term == 0 || entry->term < copy->last_term) {
        return reject(error, KZ_CORRUPT, entry->index, "has a lower term than the previous entry");
    }
    enum kz_status status = kz_record_decode(entry->record, entry->size, &decoded);
    if (status == KZ_NEWER) {
        return reject(error, status, entry->index, "has a newer format than this program supports");
    }
    if (status != KZ_OK) return reject(error, KZ_CORRUPT, entry->index, "is not a valid record");
    if (entry->index == 1 && decoded.type != KZ_MEMBERSHIP) {
        return reject(error, KZ_CORRUPT, 1, "is not a membership");
    }
    if (entry->result == KZ_RESULT_NONE) return KZ_OK;
    if (entry->result >= KZ_RESULT_END || copy->is_tail)
        return reject(error, KZ_CORRUPT, entry->index, "has an invalid result");
    return KZ_OK;
}

enum kz_status kz_ledger_builder_add(struct kz_ledger_builder *copy,
                                     const struct kz_copied_entry *entry, struct kz_error *error)
{
    enum kz_status status = check(copy, entry, error);
    if (status != KZ_OK) return status;

    uint8_t *buffer = kz_batch_add(copy->batch, entry->term, entry->size);
    if (buffer == NULL) {
        status = kz_ledger_builder_finish(copy, error);
        if (status != KZ_OK) return status;
        buffer = kz_batch_add(copy->batch, entry->term, entry->size);
        KZ_ASSERT(buffer != NULL);
    }
    memcpy(buffer, entry->record, entry->size);
    copy->is_tail = entry->result == KZ_RESULT_NONE;
    if (!copy->is_tail) copy->results[copy->result_count++] = entry->result;
    copy->last_index = entry->index;
    copy->last_term = entry->term;
    return KZ_OK;
}
