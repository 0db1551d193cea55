/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes, decodes and validates the ledger's head, the row that summarizes what its tables
 * contain. */
#include "log/ledger/summary_row.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#define HEAD_KEY      0
#define MAGIC_SIZE    8
#define FIELDS_SIZE   64
#define CHECKSUM_SIZE 8
#define ROW_SIZE_MAX  (FIELDS_SIZE + KZ_RESULTS_PER_BLOCK + CHECKSUM_SIZE)

[[gnu::nonstring]] static const uint8_t magic[MAGIC_SIZE] = "KZLEDGER";

/* Returns the number of entries whose results are stored in HEAD rather than in the table
 * `results`. */
static size_t result_count(const struct kz_summary_row *head)
{
    return head->applied_index % KZ_RESULTS_PER_BLOCK;
}

/* Decodes ROW, whose magic number and version have been checked. Returns false if the row is
 * corrupted or was not written by the transaction with the number TRANSACTION. */
static bool decode(const struct kz_row *row, uint64_t transaction, struct kz_summary_row *out_head)
{
    if (row->size < FIELDS_SIZE + CHECKSUM_SIZE || row->size > ROW_SIZE_MAX) return false;
    size_t summed = row->size - CHECKSUM_SIZE;
    out_head->checksum = kz_get_u64(row->bytes + summed);
    if (out_head->checksum != kz_checksum(row->bytes, summed)) return false;

    struct kz_reader reader = kz_reader_init(row->bytes + MAGIC_SIZE + 4, summed - MAGIC_SIZE - 4);
    if (kz_read_u32(&reader) != 0) return false;
    out_head->last_index = kz_read_u64(&reader);
    out_head->last_term = kz_read_u64(&reader);
    out_head->applied_index = kz_read_u64(&reader);
    out_head->run_count = kz_read_u64(&reader);
    out_head->membership_count = kz_read_u64(&reader);
    if (kz_read_u64(&reader) != transaction) return false;
    const uint8_t *results = kz_read_bytes(&reader, result_count(out_head));
    if (!kz_reader_done(&reader) || out_head->applied_index > out_head->last_index) return false;
    memcpy(out_head->results, results, result_count(out_head));
    return true;
}

enum kz_status kz_summary_row_read(struct kz_transaction *transaction,
                                   struct kz_summary_row *out_head)
{
    struct kz_row row;
    struct kz_error *error = transaction->error;
    enum kz_status status = kz_store_table_find(transaction, KZ_STORE_TABLE_HEAD, HEAD_KEY, &row);
    if (status == KZ_NOT_FOUND || (status == KZ_OK && row.size < MAGIC_SIZE + 4)) {
        return kz_error_set(error, KZ_MALFORMED, "the ledger has no head");
    }
    if (status != KZ_OK) return status;
    if (memcmp(row.bytes, magic, MAGIC_SIZE) != 0) {
        return kz_error_set(error, KZ_MALFORMED, "the ledger's head has the wrong magic number");
    }
    uint32_t version = kz_get_u32(row.bytes + MAGIC_SIZE);
    if (version > KZ_LEDGER_VERSION_WITH_WAL) {
        return kz_error_set(
            error, KZ_NEWER,
            "the ledger has format version %u; this program supports versions up to %u", version,
            KZ_LEDGER_VERSION_WITH_WAL);
    }
    if (version < KZ_LEDGER_VERSION ||
        !decode(&row, kz_transaction_number(transaction), out_head)) {
        return kz_error_set(error, KZ_CORRUPT, "the ledger's head is damaged");
    }
    out_head->has_wal = version == KZ_LEDGER_VERSION_WITH_WAL;
    return KZ_OK;
}

enum kz_status kz_summary_row_write(struct kz_transaction *transaction, struct kz_summary_row *head)
{
    KZ_ASSERT(head->applied_index <= head->last_index);
    KZ_ASSERT(head->run_count <= head->last_index && head->membership_count <= head->last_index);
    uint8_t *row = NULL;
    size_t summed = FIELDS_SIZE + result_count(head);
    enum kz_status status = kz_store_table_replace(transaction, KZ_STORE_TABLE_HEAD, HEAD_KEY,
                                                   summed + CHECKSUM_SIZE, &row);
    if (status != KZ_OK) return status;

    struct kz_writer writer = kz_writer_init(row, summed);
    kz_write_bytes(&writer, magic, MAGIC_SIZE);
    kz_write_u32(&writer, head->has_wal ? KZ_LEDGER_VERSION_WITH_WAL : KZ_LEDGER_VERSION);
    kz_write_u32(&writer, 0);
    kz_write_u64(&writer, head->last_index);
    kz_write_u64(&writer, head->last_term);
    kz_write_u64(&writer, head->applied_index);
    kz_write_u64(&writer, head->run_count);
    kz_write_u64(&writer, head->membership_count);
    kz_write_u64(&writer, kz_transaction_number(transaction));
    kz_write_bytes(&writer, head->results, result_count(head));
    KZ_ASSERT(!writer.failed && kz_writer_size(&writer) == summed);
    head->checksum = kz_checksum(row, summed);
    kz_put_u64(row + summed, head->checksum);
    return KZ_OK;
}
