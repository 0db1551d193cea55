/* SPDX-License-Identifier: Apache-2.0 */
/* A record of the journal is refused, or is what the encoder gives. The file is in memory, and
 * every input has the right checksum. The same record stands further behind: so a wrong one is
 * damage, and not the end. */
#include "log/files/wal_and_mark_io.h"
#include "log/ledger/wal.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

#define HEAD      7 /* any checksum of a head */
#define FILE_SIZE (2 * KZ_WAL_RECORD_MAX)

static uint8_t content[FILE_SIZE];

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum kz_status kz_wal_file_open(struct kz_append_file *file, const char *directory, bool to_write,
                                struct kz_error *error)
{
    (void)directory;
    (void)to_write;
    (void)error;
    file->size = FILE_SIZE;
    return KZ_OK;
}

void kz_append_file_close(struct kz_append_file *file)
{
    (void)file;
}

enum kz_status kz_wal_file_write(const struct kz_append_file *file, size_t offset,
                                 const void *bytes, size_t size, struct kz_error *error)
{
    (void)file;
    (void)error;
    memcpy(content + offset, bytes, size);
    return KZ_OK;
}

enum kz_status kz_wal_file_sync(const struct kz_append_file *file, struct kz_error *error)
{
    (void)file;
    (void)error;
    return KZ_OK;
}

enum kz_status kz_wal_file_read(const struct kz_append_file *file, size_t offset, size_t size,
                                void *out, struct kz_error *error)
{
    (void)error;
    KZ_ASSERT(offset + size <= file->size);
    memcpy(out, content + offset, size);
    return KZ_OK;
}

/* Appends what RECORD says once more. */
static void append(struct kz_wal *journal, const struct kz_wal_record *record)
{
    const struct kz_batch *batch = record->entries;
    uint8_t results[KZ_WAL_RECORD_MAX];
    memcpy(results, record->results, record->result_count);
    const struct kz_log_write write = {.batches = &batch,
                                       .batch_count = batch != NULL,
                                       .results = results,
                                       .result_count = record->result_count};
    kz_wal_rewind(journal);
    enum kz_status status = kz_wal_append(journal, HEAD, &write, NULL);
    KZ_ASSERT(status == KZ_OK);
}

/* The input is a record from its number on. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static uint8_t before[FILE_SIZE];
    struct kz_wal journal;
    struct kz_wal_record record;
    struct kz_error error;
    if (size < 20 || size + 12 > KZ_WAL_RECORD_MAX) return 0;

    memset(content, 0, sizeof content);
    kz_put_u32(content + 8, (uint32_t)size + 12);
    memcpy(content + 12, data, size);
    kz_put_u64(content, kz_hash64(content + 8, size + 4, HEAD));
    memcpy(content + KZ_WAL_RECORD_MAX, content, size + 12);
    enum kz_status status = kz_wal_open("", false, &journal, &error);
    KZ_ASSERT(status == KZ_OK);
    if (kz_wal_next(&journal, HEAD, &record, &error) == KZ_OK) {
        memcpy(before, content, sizeof content);
        append(&journal, &record);
        KZ_ASSERT(memcmp(before, content, sizeof content) == 0);
        kz_batch_release(record.entries);
        status = kz_wal_next(&journal, HEAD, &record, &error);
        KZ_ASSERT(status == KZ_CORRUPT);
    }
    kz_wal_close(&journal);
    return 0;
}
