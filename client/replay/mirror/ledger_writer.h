/* SPDX-License-Identifier: Apache-2.0 */
/* Stores a mirror's entries in its ledger, on libuv's thread pool. Entries that arrive during a
 * write are stored together by the next write. Each write also saves the new rows of the queue
 * change index, and an idle writer probes the disk instead.
 *
 * Invariant: entries are stored in order. If a write fails for lack of space, the same entries are
 * retried.
 */
#ifndef KZ_MIRROR_LEDGER_WRITER_H
#define KZ_MIRROR_LEDGER_WRITER_H

#include "client/replay/history/change_index.h"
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
    const char *directory;
    struct kz_log *log;
    struct kz_change_index *changes;
    uv_timer_t timer;
    uv_work_t work;
    struct kz_mirror_write_group waiting;
    /* The group being written. It does not change while `is_busy` is set. */
    struct kz_mirror_write_group writing;
    struct kz_change_index_save save; /* The pool thread owns this meanwhile. */
    /* The pool thread replaces this with a read transaction on its commit, which the loop then
     * exchanges for the one that it has used so far. */
    struct MDB_txn *spare_read;
    bool is_busy;
    uint32_t busy_s; /* The number of ticks that the write or probe in progress has lasted. */
    /* True during shutdown, when writes start without delay and are not retried. */
    bool is_draining;
    uint64_t stored;       /* The index of the last entry on disk. */
    struct kz_error error; /* The outcome of the last completed write. */
    /* The outcome of the write in progress. Only the thread that performs the write may access this
     * field until the write completes. */
    struct kz_error write_outcome;
    /* Whether the disk was full after the last write or probe, and the pool thread's copy. Writes
     * still succeed until the ledger has used up the space that it allocated in advance. */
    bool is_disk_full;
    bool found_disk_full;
    /* The non-fatal I/O errors that occurred during the last completed write. */
    struct kz_log_warnings warnings;
    /* The time of the last check for LMDB readers whose process has died. The pool thread owns this
     * field. */
    uint64_t readers_checked_ns;
    /* Called on the loop after each write, and after a probe that has something to report. */
    void (*on_stored)(void *data);
    void *data;
};

void kz_mirror_writer_start(struct kz_mirror_writer *writer, uv_loop_t *loop, const char *directory,
                            struct kz_log *log, struct kz_change_index *changes,
                            void (*on_stored)(void *data), void *data);

/* Retries a write that lacked space or memory, or probes the disk. Call this once a second. */
void kz_mirror_writer_tick(struct kz_mirror_writer *writer);

/* Returns true if `error` is one that a retry cannot overcome. */
bool kz_mirror_writer_has_failed(const struct kz_mirror_writer *writer);

/* Queues BATCH, which holds the next entries and may be empty. Takes ownership of BATCH, and copies
 * RESULTS, which holds the outcome of applying each entry. */
void kz_mirror_writer_put(struct kz_mirror_writer *writer, struct kz_batch *batch,
                          const uint8_t *results);

/* Returns a new batch with the entry INDEX if that waits to be stored, and NULL otherwise. */
struct kz_batch *kz_mirror_writer_read(const struct kz_mirror_writer *writer, uint64_t index);

/* Returns the number of bytes that are not stored yet. */
size_t kz_mirror_writer_bytes(const struct kz_mirror_writer *writer);

/* Starts to write the remaining entries immediately, for shutdown. Returns true if a write is in
 * progress, in which case `on_stored` is called later. Failed writes are no longer retried. */
bool kz_mirror_writer_drain(struct kz_mirror_writer *writer);

/* Frees the writer's memory. The caller must have closed its timer. */
void kz_mirror_writer_finish(struct kz_mirror_writer *writer);

#endif
