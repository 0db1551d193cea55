/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a ledger in chunks on libuv's thread pool. The next chunk is read while the event loop
 * processes the current one. */
#ifndef KZ_MIRROR_LEDGER_READER_H
#define KZ_MIRROR_LEDGER_READER_H

#include "log/log.h"

#include <uv.h>

/* A run of consecutive entries, with the result and the Merkle leaf hash of each. */
struct kz_mirror_chunk {
    /* The entries of the chunk. It is NULL when reading has ended, either because all requested
     * entries were read or because of the failure in `error`. */
    struct kz_batch *batch;
    uint8_t *results;
    uint8_t (*leaves)[KZ_HASH_SIZE];
    struct kz_error error;
};

struct kz_mirror_reader {
    uv_loop_t *loop;
    struct kz_log *log;
    uv_work_t work;
    uint64_t next;
    uint64_t to;
    /* The chunk being read. The pool thread owns it while `is_busy` is set. */
    struct kz_mirror_chunk chunk;
    bool is_busy;
    bool is_stopped;
    /* Called on the loop for each chunk, which is valid only during the call. At the end, it is
     * called once more with a chunk that has no batch. It is not called after
     * kz_mirror_reader_stop(). */
    void (*on_chunk)(void *data, const struct kz_mirror_chunk *chunk);
    /* Called when a read that was in progress at kz_mirror_reader_stop() has completed. */
    void (*on_idle)(void *data);
    void *data;
};

/* Starts to read the entries FROM to TO of LOG, inclusive. LOG must already hold the result of
 * applying each of them, and the callbacks of READER must already be set. */
void kz_mirror_reader_start(struct kz_mirror_reader *reader, uv_loop_t *loop, struct kz_log *log,
                            uint64_t from, uint64_t to);

/* Stops READER. Returns true if a read is still in progress, in which case `on_idle` is called
 * later. */
bool kz_mirror_reader_stop(struct kz_mirror_reader *reader);

#endif
