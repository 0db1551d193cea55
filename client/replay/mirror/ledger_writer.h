/* SPDX-License-Identifier: Apache-2.0 */
/* Stores entries in the ledger on a thread of the loop's pool. What comes while it writes is stored
 * with the next write.
 *
 * Invariant: entries are stored in their order. If a write failed for want of space, the same
 * entries are tried again. */
#ifndef KZ_MIRROR_LEDGER_WRITER_H
#define KZ_MIRROR_LEDGER_WRITER_H

#include "log/log.h"

#include <uv.h>

/* Entries that are stored in one write. */
struct kz_pile {
    const struct kz_batch **batches;
    uint32_t count;
    uint32_t capacity;
    uint8_t *results;
    uint32_t result_count;
    uint32_t result_capacity;
    size_t bytes;
};

struct kz_mirror_writer {
    struct kz_log *log;
    uv_timer_t timer;
    uv_work_t work;
    struct kz_pile waiting;
    struct kz_pile writing; /* the thread's, while is_busy */
    bool is_busy;
    bool is_hurried;                 /* all is written at once, and nothing is tried again */
    uint64_t stored;                 /* the last entry on the disk */
    struct kz_error error;           /* of the last write that ended */
    struct kz_error written;         /* of the one under way: the thread's */
    struct kz_log_warnings warnings; /* of the last write that ended */
    uint64_t looked_ns;              /* when it looked at other readers: the thread's */
    /* Called in the loop after each write, with KZ_OK, or with what failed. After KZ_NO_SPACE and
     * KZ_NO_MEMORY the keeper tries again by itself. */
    void (*on_stored)(void *data, const struct kz_error *error);
    void *data;
};

void kz_mirror_writer_start(struct kz_mirror_writer *keeper, uv_loop_t *loop, struct kz_log *log,
                            void (*on_stored)(void *data, const struct kz_error *error),
                            void *data);

/* Takes over BATCH, the next entries (none is fine), and copies its RESULTS. */
void kz_mirror_writer_put(struct kz_mirror_writer *keeper, struct kz_batch *batch,
                          const uint8_t *results);

/* Returns: how many bytes are not stored yet. */
size_t kz_mirror_writer_bytes(const struct kz_mirror_writer *keeper);

/* Writes what is left now. Returns: whether there is something left, or a write under way: then
 * on_stored will be called. After a failure nothing is tried any more. */
bool kz_mirror_writer_hurry(struct kz_mirror_writer *keeper);

/* Frees what it holds; its timer was closed. */
void kz_mirror_writer_finish(struct kz_mirror_writer *keeper);

#endif
