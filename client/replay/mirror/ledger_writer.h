/* SPDX-License-Identifier: Apache-2.0 */
/* Stores a mirror's entries in its ledger, on libuv's thread pool. Entries that arrive during a
 * write are stored together by the next write.
 *
 * Invariant: entries are stored in order. If a write fails for lack of space, the same entries are
 * retried.
 */
#ifndef KZ_MIRROR_LEDGER_WRITER_H
#define KZ_MIRROR_LEDGER_WRITER_H

#include "log/log.h"

#include <uv.h>

/* A group of entries that are stored in one write. */
struct kz_mirror_write_group {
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
    struct kz_mirror_write_group waiting;
    /* The group being written. The pool thread owns it while `is_busy` is set. */
    struct kz_mirror_write_group writing;
    bool is_busy;
    /* True during shutdown, when writes start without delay and are not retried. */
    bool is_draining;
    uint64_t stored;       /* The index of the last entry on disk. */
    struct kz_error error; /* The outcome of the last completed write. */
    /* The outcome of the write in progress. Only the thread that performs the write may access this
     * field until the write completes. */
    struct kz_error write_outcome;
    /* The non-fatal I/O errors that occurred during the last completed write. */
    struct kz_log_warnings warnings;
    /* The time of the last check for LMDB readers whose process has died. The pool thread owns this
     * field. */
    uint64_t readers_checked_ns;
    /* Called on the loop after each write, with its outcome. After KZ_NO_SPACE or KZ_NO_MEMORY, the
     * writer retries automatically. */
    void (*on_stored)(void *data, const struct kz_error *error);
    void *data;
};

void kz_mirror_writer_start(struct kz_mirror_writer *writer, uv_loop_t *loop, struct kz_log *log,
                            void (*on_stored)(void *data, const struct kz_error *error),
                            void *data);

/* Queues BATCH, which holds the next entries and may be empty. Takes ownership of BATCH, and copies
 * RESULTS, which holds the outcome of applying each entry. */
void kz_mirror_writer_put(struct kz_mirror_writer *writer, struct kz_batch *batch,
                          const uint8_t *results);

/* Returns the number of bytes that are not stored yet. */
size_t kz_mirror_writer_bytes(const struct kz_mirror_writer *writer);

/* Starts to write the remaining entries immediately, for shutdown. Returns true if a write is in
 * progress, in which case `on_stored` is called later. Failed writes are no longer retried. */
bool kz_mirror_writer_drain(struct kz_mirror_writer *writer);

/* Frees the writer's memory. The caller must have closed its timer. */
void kz_mirror_writer_finish(struct kz_mirror_writer *writer);

#endif
