/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the Merkle leaf hashes of stored entries. It uses only the interface in log.h. */
#include "log/log.h"

/* The number of bytes that are read at once for hashing, small enough to stay in the CPU cache. */
#define HASHED_SIZE ((size_t)256 << 10)

enum kz_status kz_log_read_leaves(struct kz_log *log, uint64_t first, uint32_t count,
                                  uint8_t (*out)[KZ_HASH_SIZE], struct kz_error *error)
{
    while (count > 0) {
        struct kz_batch *batch = NULL;
        enum kz_status status = kz_log_read(log, first, count, HASHED_SIZE, &batch, error);
        if (status != KZ_OK) return status;
        kz_batch_hash(batch, out);
        out += batch->count;
        first += batch->count;
        count -= batch->count;
        kz_batch_release(batch);
    }
    return KZ_OK;
}
