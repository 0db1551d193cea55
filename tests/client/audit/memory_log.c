/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that the linker puts in place of those of log/log.h. */
#include "tests/client/audit/memory_log.h"

#define CAPACITY ((size_t)64 << 10)

void memory_log_finish(struct memory_log *log)
{
    kz_batch_release(log->entries);
    kz_batch_release(log->next_entries);
    *log = (struct memory_log){.read_count_max = UINT32_MAX};
}

void memory_log_reset(struct memory_log *log)
{
    memory_log_finish(log);
    log->entries = kz_batch_create(1, MEMORY_LOG_ENTRIES_MAX, CAPACITY);
}

void memory_log_add(struct memory_log *log, const uint8_t *record, size_t size)
{
    kz_batch_put(log->entries, 1, record, (uint32_t)size);
}

typeof(kz_log_applied_index) fake_applied_index __asm__("__wrap_kz_log_applied_index");
typeof(kz_log_file) fake_file __asm__("__wrap_kz_log_file");
typeof(kz_log_last_index) fake_last_index __asm__("__wrap_kz_log_last_index");
typeof(kz_log_memberships) fake_memberships __asm__("__wrap_kz_log_memberships");
typeof(kz_log_read) fake_read __asm__("__wrap_kz_log_read");
typeof(kz_log_read_leaves) fake_read_leaves __asm__("__wrap_kz_log_read_leaves");

/* The log stores no results. */
uint64_t fake_applied_index(const struct kz_log *log)
{
    (void)log;
    return 0;
}

const struct kz_ledger_file *fake_file(const struct kz_log *log)
{
    (void)log;
    return NULL;
}

uint64_t fake_last_index(const struct kz_log *log)
{
    return ((const struct memory_log *)log)->entries->count;
}

const uint64_t *fake_memberships(const struct kz_log *log, uint32_t *out_count)
{
    const struct memory_log *memory = (const struct memory_log *)log;
    *out_count = memory->membership_count;
    return memory->memberships;
}

enum kz_status fake_read(struct kz_log *log, uint64_t first, uint32_t count_max, size_t size_max,
                         struct kz_batch **out_batch, struct kz_error *error)
{
    struct memory_log *memory = (struct memory_log *)log;
    (void)size_max;
    if (++memory->reads == memory->failing_read) return kz_error_set(error, KZ_IO, "unreadable");
    if (first == 0 || first > memory->entries->count || count_max == 0)
        return kz_error_set(error, KZ_NOT_FOUND, "no such entry");

    if (count_max > memory->read_count_max) count_max = memory->read_count_max;
    *out_batch = kz_batch_slice(memory->entries, first, first + count_max);
    if (memory->next_entries != NULL) {
        kz_batch_release(memory->entries);
        memory->entries = memory->next_entries;
        memory->next_entries = NULL;
    }
    return KZ_OK;
}

enum kz_status fake_read_leaves(struct kz_log *log, uint64_t first, uint32_t count,
                                uint8_t (*out)[KZ_HASH_SIZE], struct kz_error *error)
{
    for (uint32_t i = 0; i < count; i++) {
        struct kz_batch *batch = NULL;
        enum kz_status status = fake_read(log, first + i, 1, 0, &batch, error);
        if (status != KZ_OK) return status;
        kz_batch_hash(batch, &out[i]);
        kz_batch_release(batch);
    }
    return KZ_OK;
}

struct kz_log *as_log(struct memory_log *log)
{
    return (struct kz_log *)log;
}
