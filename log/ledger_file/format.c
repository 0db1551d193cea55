/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of the ledger file's format that its reader and its writer share. */
#include "log/ledger_file/format.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

uint32_t kz_ledger_file_count_in(uint64_t block, uint64_t last)
{
    uint64_t earlier = block * KZ_TILE_WIDTH;
    if (last <= earlier) return 0;
    return last - earlier < KZ_TILE_WIDTH ? (uint32_t)(last - earlier) : KZ_TILE_WIDTH;
}

bool kz_ledger_file_split(const uint8_t *bundle, size_t size, uint32_t count,
                          struct kz_bundle_record out_records[static KZ_TILE_WIDTH])
{
    struct kz_reader reader = kz_reader_init(bundle, size);
    KZ_ASSERT(count <= KZ_TILE_WIDTH);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t record_size = (uint32_t)kz_read_u8(&reader) << 8;
        record_size |= kz_read_u8(&reader);
        if (record_size < KZ_RECORD_HEADER_SIZE || record_size > KZ_RECORD_SIZE_MAX) return false;
        out_records[i] =
            (struct kz_bundle_record){kz_read_bytes(&reader, record_size), record_size};
    }
    return kz_reader_done(&reader);
}
