/* SPDX-License-Identifier: Apache-2.0 */
#include "log/ledger/journal.h"

#include "log/files/progress.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/checksum.h"

#include <string.h>

#define STEP          ((size_t)4096)
#define HEADER_SIZE   ((size_t)32)
#define CHECKSUM_SIZE 8

enum kz_status kz_journal_open(const char *directory, bool to_write, struct kz_journal *out_journal,
                               struct kz_error *error)
{
    kz_journal_begin(out_journal);
    return kz_journal_file_open(directory, to_write, &out_journal->file, &out_journal->size, error);
}

void kz_journal_close(struct kz_journal *journal)
{
    kz_progress_close(journal->file);
    journal->file = -1;
}

void kz_journal_begin(struct kz_journal *journal)
{
    journal->end = 0;
    journal->count = 0;
}

static size_t round_up(size_t size)
{
    return (size + STEP - 1) & ~(STEP - 1);
}

bool kz_journal_append(struct kz_journal *journal, uint64_t head, const struct kz_log_write *write)
{
    uint32_t count = 0;
    size_t size = HEADER_SIZE + write->result_count;
    for (uint32_t i = 0; i < write->batch_count; i++) {
        count += write->batches[i]->count;
        size += write->batches[i]->size;
    }
    size_t room = round_up(size);
    if (size > KZ_JOURNAL_RECORD_MAX || room > journal->size - journal->end) return false;

    uint8_t *buffer = journal->buffer;
    struct kz_writer writer = kz_writer_init(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE);
    kz_write_u32(&writer, (uint32_t)size);
    kz_write_u32(&writer, journal->count);
    kz_write_u64(&writer, count == 0 ? 0 : write->batches[0]->first_index);
    kz_write_u32(&writer, count);
    kz_write_u32(&writer, write->result_count);
    for (uint32_t i = 0; i < write->batch_count; i++)
        kz_write_bytes(&writer, write->batches[i]->bytes, write->batches[i]->size);
    kz_write_bytes(&writer, write->results, write->result_count);
    KZ_ASSERT(!writer.failed);
    kz_put_u64(buffer, kz_hash64(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE, head));
    memset(buffer + size, 0, room - size);
    if (!kz_journal_file_write(journal->file, buffer, room, journal->end)) return false;
    journal->end += room;
    journal->count++;
    return true;
}

/* Reads the record at OFFSET into the buffer. Returns: its size; 0 when there is none behind HEAD.
 */
static size_t read_at(struct kz_journal *journal, uint64_t head, size_t offset)
{
    uint8_t *buffer = journal->buffer;
    if (offset + STEP > journal->size) return 0;
    if (!kz_journal_file_read(journal->file, buffer, STEP, offset)) return 0;
    size_t size = kz_get_u32(buffer + CHECKSUM_SIZE);
    if (size < HEADER_SIZE || size > KZ_JOURNAL_RECORD_MAX || size > journal->size - offset)
        return 0;
    if (size > STEP &&
        !kz_journal_file_read(journal->file, buffer + STEP, size - STEP, offset + STEP))
        return 0;
    uint64_t sum = kz_hash64(buffer + CHECKSUM_SIZE, size - CHECKSUM_SIZE, head);
    return sum == kz_get_u64(buffer) ? size : 0;
}

/* Returns: whether a record behind HEAD stands after the end. */
static bool has_more(struct kz_journal *journal, uint64_t head)
{
    for (size_t at = journal->end + STEP; at < journal->size; at += STEP) {
        if (read_at(journal, head, at) != 0) return true;
    }
    return false;
}

/* Reads the SIZE bytes of a whole record. */
static enum kz_status decode(const uint8_t *record, size_t size, uint32_t number,
                             struct kz_journal_record *out_record)
{
    struct kz_reader reader = kz_reader_init(record + 12, HEADER_SIZE - 12);
    bool is_next = kz_read_u32(&reader) == number;
    uint64_t first = kz_read_u64(&reader);
    uint32_t count = kz_read_u32(&reader);
    uint32_t result_count = kz_read_u32(&reader);
    if (!is_next || result_count > size - HEADER_SIZE || (count == 0) != (first == 0))
        return KZ_CORRUPT;

    *out_record = (struct kz_journal_record){.result_count = result_count,
                                             .results = record + size - result_count};
    if (count == 0) return size == HEADER_SIZE + result_count ? KZ_OK : KZ_CORRUPT;
    return kz_batch_parse(first, count, record + HEADER_SIZE, size - HEADER_SIZE - result_count,
                          &out_record->entries);
}

enum kz_status kz_journal_next(struct kz_journal *journal, uint64_t head,
                               struct kz_journal_record *out_record, struct kz_error *error)
{
    size_t size = read_at(journal, head, journal->end);
    if (size == 0 && !has_more(journal, head)) return KZ_NOT_FOUND;
    enum kz_status status =
        size == 0 ? KZ_CORRUPT : decode(journal->buffer, size, journal->count, out_record);
    if (status == KZ_NEWER)
        return kz_error_set(error, status,
                            "the journal has entries of a later version: start that one again");
    if (status != KZ_OK)
        return kz_error_set(error, KZ_CORRUPT, "record %u of the journal is damaged",
                            journal->count);
    journal->end += round_up(size);
    journal->count++;
    return KZ_OK;
}
