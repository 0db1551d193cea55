/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes the records of the write-ahead log, and distinguishes a torn write from
 * corruption. */
#include "log/ledger/wal.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

#define ALIGNMENT     ((size_t)4096)
#define HEADER_SIZE   ((size_t)32)
#define CHECKSUM_SIZE 8

enum kz_status kz_wal_open(const char *directory, bool to_write, struct kz_wal *out_wal,
                           struct kz_error *error)
{
    kz_wal_rewind(out_wal);
    out_wal->file.descriptor = -1;
    return kz_wal_file_open(&out_wal->file, directory, to_write, error);
}

void kz_wal_close(struct kz_wal *wal)
{
    kz_append_file_close(&wal->file);
}

void kz_wal_rewind(struct kz_wal *wal)
{
    wal->end = 0;
    wal->count = 0;
}

static size_t round_up(size_t size)
{
    return (size + ALIGNMENT - 1) & ~(ALIGNMENT - 1);
}

enum kz_status kz_wal_append(struct kz_wal *wal, uint64_t checksum_seed,
                             const struct kz_log_write *write, struct kz_error *error)
{
    uint32_t count = 0;
    size_t size = HEADER_SIZE + write->result_count;
    for (uint32_t i = 0; i < write->batch_count; i++) {
        count += write->batches[i]->count;
        size += write->batches[i]->size;
    }
    size_t padded_size = round_up(size);
    if (size > KZ_WAL_RECORD_MAX || padded_size > wal->file.size - wal->end) return KZ_TOO_LARGE;

    uint8_t *buffer = wal->buffer;
    struct kz_writer writer = kz_writer_init(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE);
    kz_write_u32(&writer, (uint32_t)size);
    kz_write_u32(&writer, wal->count);
    kz_write_u64(&writer, count == 0 ? 0 : write->batches[0]->first_index);
    kz_write_u32(&writer, count);
    kz_write_u32(&writer, write->result_count);
    for (uint32_t i = 0; i < write->batch_count; i++)
        kz_write_bytes(&writer, write->batches[i]->bytes, write->batches[i]->size);
    kz_write_bytes(&writer, write->results, write->result_count);
    KZ_ASSERT(!writer.failed);
    kz_put_u64(buffer, kz_hash64(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE, checksum_seed));
    memset(buffer + size, 0, padded_size - size);
    enum kz_status status = kz_wal_file_write(&wal->file, wal->end, buffer, padded_size, error);
    if (status == KZ_OK) status = kz_wal_file_sync(&wal->file, error);
    if (status != KZ_OK) return status;
    wal->end += padded_size;
    wal->count++;
    return KZ_OK;
}

/* Reads the record at OFFSET into the WAL's buffer, and verifies its checksum with CHECKSUM_SEED.
 * Errors: KZ_NOT_FOUND (the bytes there are not a valid record), KZ_IO. */
static enum kz_status read_at(struct kz_wal *wal, uint64_t checksum_seed, size_t offset,
                              size_t *out_size, struct kz_error *error)
{
    const struct kz_append_file *file = &wal->file;
    uint8_t *buffer = wal->buffer;
    if (offset + ALIGNMENT > file->size) return KZ_NOT_FOUND;
    enum kz_status status = kz_wal_file_read(file, offset, ALIGNMENT, buffer, error);
    if (status != KZ_OK) return status;

    size_t size = kz_get_u32(buffer + CHECKSUM_SIZE);
    if (size < HEADER_SIZE || size > KZ_WAL_RECORD_MAX || size > file->size - offset)
        return KZ_NOT_FOUND;
    if (size > ALIGNMENT)
        status =
            kz_wal_file_read(file, offset + ALIGNMENT, size - ALIGNMENT, buffer + ALIGNMENT, error);
    if (status != KZ_OK) return status;
    if (kz_hash64(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE, checksum_seed) !=
        kz_get_u64(buffer))
        return KZ_NOT_FOUND;
    *out_size = size;
    return KZ_OK;
}

/* Decides whether an invalid record is the normal end of the WAL or corruption. It searches the
 * rest of the file for a valid record. Returns KZ_NOT_FOUND if there is none, which means that the
 * WAL ends here. Returns KZ_CORRUPT if there is one, and KZ_IO if the file cannot be read. */
static enum kz_status check_end(struct kz_wal *wal, uint64_t checksum_seed, struct kz_error *error)
{
    size_t size = 0;
    enum kz_status status = KZ_NOT_FOUND;
    for (size_t at = wal->end + ALIGNMENT; at < wal->file.size && status == KZ_NOT_FOUND;
         at += ALIGNMENT)
        status = read_at(wal, checksum_seed, at, &size, error);
    return status == KZ_OK ? KZ_CORRUPT : status;
}

/* Decodes a RECORD of SIZE bytes whose checksum is correct. NUMBER is the expected sequence
 * number. */
static enum kz_status decode(const uint8_t *record, size_t size, uint32_t number,
                             struct kz_wal_record *out_record)
{
    struct kz_reader reader = kz_reader_init(record + 12, HEADER_SIZE - 12);
    bool is_next = kz_read_u32(&reader) == number;
    uint64_t first = kz_read_u64(&reader);
    uint32_t count = kz_read_u32(&reader);
    uint32_t result_count = kz_read_u32(&reader);
    if (!is_next || result_count > size - HEADER_SIZE || (count == 0) != (first == 0))
        return KZ_CORRUPT;

    *out_record = (struct kz_wal_record){.result_count = result_count,
                                         .results = record + size - result_count};
    if (count == 0) return size == HEADER_SIZE + result_count ? KZ_OK : KZ_CORRUPT;
    return kz_batch_parse(first, count, record + HEADER_SIZE, size - HEADER_SIZE - result_count,
                          &out_record->entries);
}

enum kz_status kz_wal_next(struct kz_wal *wal, uint64_t checksum_seed,
                           struct kz_wal_record *out_record, struct kz_error *error)
{
    size_t size = 0;
    enum kz_status status = read_at(wal, checksum_seed, wal->end, &size, error);
    if (status == KZ_OK)
        status = decode(wal->buffer, size, wal->count, out_record);
    else if (status == KZ_NOT_FOUND)
        status = check_end(wal, checksum_seed, error);
    if (status == KZ_NOT_FOUND || status == KZ_IO) return status;
    if (status == KZ_NEWER)
        return kz_error_set(error, status,
                            "the write-ahead log has entries of a later version of Kezek: start "
                            "that version again");
    if (status != KZ_OK)
        return kz_error_set(error, KZ_CORRUPT,
                            "record %u of the write-ahead log (the file `journal`) is damaged",
                            wal->count);
    wal->end += round_up(size);
    wal->count++;
    return KZ_OK;
}
