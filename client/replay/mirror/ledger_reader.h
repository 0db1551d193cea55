/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a ledger piece by piece on a thread of the loop's pool, while the loop uses the piece
 * before. */
#ifndef KZ_MIRROR_LEDGER_READER_H
#define KZ_MIRROR_LEDGER_READER_H

#include "log/log.h"

#include <uv.h>

/* Consecutive entries, and for each its result and the hash of its leaf. */
struct kz_mirror_chunk {
    struct kz_batch *batch; /* NULL: the end, or ERROR */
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
    struct kz_mirror_chunk piece; /* the thread's, while is_busy */
    bool is_busy;
    bool is_stopped;
    /* Called in the loop for each piece, which lives until it returns, and once more at the end,
     * without a batch. Not called after kz_mirror_reader_stop(). */
    void (*on_piece)(void *data, const struct kz_mirror_chunk *piece);
    void (*on_idle)(void *data); /* after a stop: the thread is done */
    void *data;
};

/* Reads the entries FROM … TO of LOG, whose results are stored. The callbacks of READER are set. */
void kz_mirror_reader_start(struct kz_mirror_reader *reader, uv_loop_t *loop, struct kz_log *log,
                            uint64_t from, uint64_t to);

/* Returns: whether the thread still reads: then on_idle will be called. */
bool kz_mirror_reader_stop(struct kz_mirror_reader *reader);

#endif
