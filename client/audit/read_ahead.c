/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/read_ahead.h"

#include "log/merkle/tree.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define PIECE_COUNT_MAX 4096
#define PIECE_SIZE_MAX  ((size_t)1 << 20)
#define QUEUE_SIZE      4

struct kz_read_ahead {
    struct kz_log *log;
    struct kz_tree tree;             /* of all entries that were read */
    uint8_t (*leaves)[KZ_HASH_SIZE]; /* NULL: nothing is hashed */
    uint64_t next_index;             /* the reader's */
    uint64_t to;
    uint64_t applied;                 /* up to where there are results; 0: they are not wanted */
    _Atomic(struct kz_arena *) arena; /* NULL: none */
    struct kz_arena_touched touched;
    pthread_t thread;

    pthread_mutex_t mutex; /* guards what follows */
    pthread_cond_t changed;
    struct kz_read_ahead_chunk queue[QUEUE_SIZE];
    uint32_t taken; /* pieces ever taken, and put */
    uint32_t put;
    bool stopped; /* by the taker */
    bool ended;   /* by the reader, for the reason in ERROR */
    struct kz_error error;
};

void kz_read_ahead_chunk_finish(struct kz_read_ahead_chunk *piece)
{
    kz_batch_release(piece->batch);
    free(piece->results);
    free(piece->roots);
    *piece = (struct kz_read_ahead_chunk){0};
}

/* ---- The reader's thread ---- */

/* Returns: whether somebody needs the root up to entry I of BATCH. It costs some joins. */
static bool needs_root(const struct kz_read_ahead *feed, const struct kz_batch *batch, uint32_t i)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    bool is_barrier = size >= KZ_RECORD_HEADER_SIZE && kz_record_type(record) == KZ_BARRIER;
    return is_barrier || batch->first_index + i == feed->to;
}

/* Adds the leaves of a piece to the tree. */
static enum kz_status add_leaves(struct kz_read_ahead *feed, struct kz_read_ahead_chunk *piece,
                                 struct kz_error *error)
{
    const struct kz_batch *batch = piece->batch;
    kz_batch_hash(batch, feed->leaves);
    for (uint32_t i = 0; i < batch->count; i++) {
        kz_tree_add(&feed->tree, feed->leaves[i]);
        if (!needs_root(feed, batch, i)) continue;
        if (piece->roots == NULL) piece->roots = malloc(batch->count * sizeof *piece->roots);
        if (piece->roots == NULL) return kz_error_set(error, KZ_NO_MEMORY, "no memory to read");
        kz_tree_root(&feed->tree, piece->roots[i]);
    }
    return KZ_OK;
}

static enum kz_status read_results(struct kz_read_ahead *feed, struct kz_read_ahead_chunk *piece,
                                   struct kz_error *error)
{
    const struct kz_batch *batch = piece->batch;
    piece->results = malloc(batch->count);
    if (piece->results == NULL) return kz_error_set(error, KZ_NO_MEMORY, "no memory to read");
    memset(piece->results, KZ_RESULT_NONE, batch->count);
    if (batch->first_index > feed->applied) return KZ_OK;

    uint64_t stored = feed->applied - batch->first_index + 1;
    uint32_t count = stored < batch->count ? (uint32_t)stored : batch->count;
    return kz_log_read_results(feed->log, batch->first_index, count, piece->results, error);
}

/* Reads at most COUNT_MAX entries. */
static enum kz_status read_piece(struct kz_read_ahead *feed, uint32_t count_max,
                                 struct kz_read_ahead_chunk *out_piece, struct kz_error *error)
{
    struct kz_read_ahead_chunk piece = {0};
    enum kz_status status =
        kz_log_read(feed->log, feed->next_index, count_max, PIECE_SIZE_MAX, &piece.batch, error);
    if (status == KZ_OK) status = read_results(feed, &piece, error);
    if (status == KZ_OK && feed->leaves != NULL) status = add_leaves(feed, &piece, error);
    if (status != KZ_OK) {
        kz_read_ahead_chunk_finish(&piece);
        return status;
    }
    *out_piece = piece;
    return KZ_OK;
}

/* Reads the next piece. If something in it is bad, halves it until the part before that is good, so
 * all good entries come, and the bad one in the end alone. */
static enum kz_status read_next(struct kz_read_ahead *feed, struct kz_read_ahead_chunk *out_piece,
                                struct kz_error *error)
{
    if (feed->next_index > feed->to) {
        return kz_error_set(error, KZ_NOT_FOUND, "the ledger's end");
    }
    uint64_t left = feed->to - feed->next_index + 1;
    uint32_t count_max = left < PIECE_COUNT_MAX ? (uint32_t)left : PIECE_COUNT_MAX;
    enum kz_status status = read_piece(feed, count_max, out_piece, error);
    while (status == KZ_CORRUPT && count_max > 1) {
        count_max /= 2;
        status = read_piece(feed, count_max, out_piece, error);
    }
    if (status == KZ_OK) feed->next_index = kz_batch_end(out_piece->batch);
    return status;
}

/* One huge page is more than the entries of a piece fill. The taker never waits long for the next
 * piece. */
static void touch(struct kz_read_ahead *feed)
{
    struct kz_arena *arena = atomic_load(&feed->arena);
    if (arena != NULL) (void)kz_arena_touch(arena, &feed->touched);
}

static void *read_all(void *argument)
{
    struct kz_read_ahead *feed = argument;
    struct kz_read_ahead_chunk piece = {0};
    struct kz_error error = {.text = ""};
    enum kz_status status = KZ_OK;
    bool stopped = false;
    while (status == KZ_OK && !stopped) {
        touch(feed);
        status = read_next(feed, &piece, &error);
        (void)pthread_mutex_lock(&feed->mutex);
        while (feed->put - feed->taken == QUEUE_SIZE && !feed->stopped) {
            (void)pthread_cond_wait(&feed->changed, &feed->mutex);
        }
        if (status == KZ_OK) {
            stopped = feed->stopped;
            if (!stopped) feed->queue[feed->put++ % QUEUE_SIZE] = piece;
        } else {
            feed->ended = true;
            feed->error = error;
        }
        (void)pthread_cond_broadcast(&feed->changed);
        (void)pthread_mutex_unlock(&feed->mutex);
    }
    if (stopped) kz_read_ahead_chunk_finish(&piece);
    return NULL;
}

/* ---- The taker's side ---- */

static void destroy(struct kz_read_ahead *feed)
{
    (void)pthread_cond_destroy(&feed->changed);
    (void)pthread_mutex_destroy(&feed->mutex);
    free(feed->leaves);
    free(feed);
}

enum kz_status kz_read_ahead_start(struct kz_log *log, uint64_t from, uint64_t to,
                                   enum kz_read_ahead_kind kind, struct kz_read_ahead **out_feed,
                                   struct kz_error *error)
{
    struct kz_read_ahead *feed = calloc(1, sizeof *feed);
    if (feed == NULL) return kz_error_set(error, KZ_NO_MEMORY, "no memory to read");
    feed->log = log;
    feed->next_index = from;
    feed->to = to;
    feed->applied = kind == KZ_FEED_RECORDS ? 0 : kz_log_applied_index(log);
    (void)pthread_mutex_init(&feed->mutex, NULL);
    (void)pthread_cond_init(&feed->changed, NULL);
    bool complete = true;
    if (kind == KZ_FEED_HASHED) {
        KZ_ASSERT(from == 1);
        feed->leaves = calloc(PIECE_COUNT_MAX, sizeof *feed->leaves);
        complete = feed->leaves != NULL;
    }
    if (!complete || pthread_create(&feed->thread, NULL, read_all, feed) != 0) {
        destroy(feed);
        return kz_error_set(error, KZ_NO_MEMORY, "no memory to read");
    }
    *out_feed = feed;
    return KZ_OK;
}

void kz_read_ahead_touch(struct kz_read_ahead *feed, struct kz_arena *arena)
{
    atomic_store(&feed->arena, arena);
}

enum kz_status kz_read_ahead_next(struct kz_read_ahead *feed, struct kz_read_ahead_chunk *out_piece,
                                  struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    (void)pthread_mutex_lock(&feed->mutex);
    while (feed->put == feed->taken && !feed->ended) {
        (void)pthread_cond_wait(&feed->changed, &feed->mutex);
    }
    if (feed->put != feed->taken) {
        *out_piece = feed->queue[feed->taken++ % QUEUE_SIZE];
    } else {
        *error = feed->error;
        status = feed->error.status;
    }
    (void)pthread_cond_broadcast(&feed->changed);
    (void)pthread_mutex_unlock(&feed->mutex);
    return status;
}

void kz_read_ahead_stop(struct kz_read_ahead *feed)
{
    (void)pthread_mutex_lock(&feed->mutex);
    feed->stopped = true;
    (void)pthread_cond_broadcast(&feed->changed);
    (void)pthread_mutex_unlock(&feed->mutex);
    (void)pthread_join(feed->thread, NULL);
    while (feed->taken != feed->put) {
        kz_read_ahead_chunk_finish(&feed->queue[feed->taken++ % QUEUE_SIZE]);
    }
    destroy(feed);
}

enum kz_status kz_feed_entry(const struct kz_batch *batch, uint32_t place,
                             struct kz_entry *out_entry, struct kz_error *error)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, place, &size);
    enum kz_status status = kz_record_decode(record, size, out_entry);
    if (status == KZ_OK) return KZ_OK;

    uint64_t index = batch->first_index + place;
    if (status == KZ_NEWER)
        return kz_error_set(error, status, "entry %" PRIu64 " is of a later version", index);
    return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad: not a record", index);
}
