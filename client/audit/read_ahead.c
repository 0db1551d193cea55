/* SPDX-License-Identifier: Apache-2.0 */
/* The read-ahead thread. It passes chunks of entries to the consumer through a small bounded
 * queue. */
#include "client/audit/read_ahead.h"

#include "log/merkle/tree.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_COUNT_MAX 4096
#define CHUNK_SIZE_MAX  ((size_t)1 << 20)
#define QUEUE_SIZE      4

struct kz_read_ahead {
    struct kz_log *log;
    struct kz_tree tree;             /* The Merkle tree of all entries read so far. */
    uint8_t (*leaves)[KZ_HASH_SIZE]; /* A buffer for leaf hashes, or NULL if nothing is hashed. */
    uint64_t next_index;             /* The index of the next entry to read. */
    uint64_t to;
    /* The last entry that has a stored result, or 0 if results are not read. */
    uint64_t applied;
    _Atomic(struct kz_arena *) arena; /* The arena to pre-fault, or NULL. */
    struct kz_arena_touched touched;
    pthread_t thread;
    bool has_thread; /* Without a thread, as in a browser, the consumer reads each chunk. */

    pthread_mutex_t mutex; /* Protects the members below. */
    pthread_cond_t changed;
    struct kz_read_ahead_chunk queue[QUEUE_SIZE];
    /* `taken` counts all chunks ever removed from the queue, and `put` all chunks ever added. */
    uint32_t taken;
    uint32_t put;
    bool stopped; /* True if the consumer has asked the thread to stop. */
    bool ended;   /* True if the thread has finished; `error` holds the reason. */
    struct kz_error error;
};

void kz_read_ahead_chunk_finish(struct kz_read_ahead_chunk *chunk)
{
    kz_batch_release(chunk->batch);
    free(chunk->results);
    free(chunk->roots);
    *chunk = (struct kz_read_ahead_chunk){0};
}

/* ---- The reader thread ---- */

/* Returns true if the ledger's Merkle root is needed at entry I of BATCH. It is needed at the last
 * entry to be read, and at each `barrier` (a marker entry that a later checkpoint may sign). No
 * other roots are computed, because each one costs several hashes. */
static bool needs_root(const struct kz_read_ahead *reader, const struct kz_batch *batch, uint32_t i)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    bool is_barrier = size >= KZ_RECORD_HEADER_SIZE && kz_record_type(record) == KZ_BARRIER;
    return is_barrier || batch->first_index + i == reader->to;
}

/* Adds the entries of CHUNK to the Merkle tree, and stores the roots that are needed. */
static enum kz_status add_leaves(struct kz_read_ahead *reader, struct kz_read_ahead_chunk *chunk,
                                 struct kz_error *error)
{
    const struct kz_batch *batch = chunk->batch;
    uint32_t added = 0;
    kz_batch_hash(batch, reader->leaves);
    for (uint32_t i = 0; i < batch->count; i++) {
        if (!needs_root(reader, batch, i)) continue;
        kz_tree_add_all(&reader->tree, reader->leaves + added, i + 1 - added);
        added = i + 1;
        if (chunk->roots == NULL) chunk->roots = malloc(batch->count * sizeof *chunk->roots);
        if (chunk->roots == NULL)
            return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to read the ledger");
        kz_tree_root(&reader->tree, chunk->roots[i]);
    }
    kz_tree_add_all(&reader->tree, reader->leaves + added, batch->count - added);
    return KZ_OK;
}

static enum kz_status read_results(struct kz_read_ahead *reader, struct kz_read_ahead_chunk *chunk,
                                   struct kz_error *error)
{
    const struct kz_batch *batch = chunk->batch;
    chunk->results = malloc(batch->count);
    if (chunk->results == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to read the ledger");
    memset(chunk->results, KZ_RESULT_NONE, batch->count);
    if (batch->first_index > reader->applied) return KZ_OK;

    uint64_t stored = reader->applied - batch->first_index + 1;
    uint32_t count = stored < batch->count ? (uint32_t)stored : batch->count;
    return kz_log_read_results(reader->log, batch->first_index, count, chunk->results, error);
}

/* Reads a chunk of at most COUNT_MAX entries. */
static enum kz_status read_chunk(struct kz_read_ahead *reader, uint32_t count_max,
                                 struct kz_read_ahead_chunk *out_chunk, struct kz_error *error)
{
    struct kz_read_ahead_chunk chunk = {0};
    enum kz_status status = kz_log_read(reader->log, reader->next_index, count_max, CHUNK_SIZE_MAX,
                                        &chunk.batch, error);
    if (status == KZ_OK) status = read_results(reader, &chunk, error);
    if (status == KZ_OK && reader->leaves != NULL) status = add_leaves(reader, &chunk, error);
    if (status != KZ_OK) {
        kz_read_ahead_chunk_finish(&chunk);
        return status;
    }
    *out_chunk = chunk;
    return KZ_OK;
}

/* Reads the next chunk. If it contains a corrupted entry, the read is repeated with half as many
 * entries. All the valid entries before the corrupted one are therefore delivered before the
 * error. */
static enum kz_status read_next(struct kz_read_ahead *reader, struct kz_read_ahead_chunk *out_chunk,
                                struct kz_error *error)
{
    if (reader->next_index > reader->to) {
        return kz_error_set(error, KZ_NOT_FOUND, "end of the ledger");
    }
    uint64_t left = reader->to - reader->next_index + 1;
    uint32_t count_max = left < CHUNK_COUNT_MAX ? (uint32_t)left : CHUNK_COUNT_MAX;
    enum kz_status status = read_chunk(reader, count_max, out_chunk, error);
    while (status == KZ_CORRUPT && count_max > 1) {
        count_max /= 2;
        status = read_chunk(reader, count_max, out_chunk, error);
    }
    if (status == KZ_OK) reader->next_index = kz_batch_end(out_chunk->batch);
    return status;
}

/* Touches the next huge page of the consumer's memory arena, so that this thread takes the page
 * fault instead of the consumer. This is done once for each chunk. One page is enough, because
 * applying a chunk allocates less than a page. Touching more pages would delay the next read. */
static void touch(struct kz_read_ahead *reader)
{
    struct kz_arena *arena = atomic_load(&reader->arena);
    if (arena != NULL) (void)kz_arena_touch(arena, &reader->touched);
}

static void *read_all(void *argument)
{
    struct kz_read_ahead *reader = argument;
    struct kz_read_ahead_chunk chunk = {0};
    struct kz_error error = {.text = ""};
    enum kz_status status = KZ_OK;
    bool stopped = false;
    while (status == KZ_OK && !stopped) {
        touch(reader);
        status = read_next(reader, &chunk, &error);
        (void)pthread_mutex_lock(&reader->mutex);
        while (reader->put - reader->taken == QUEUE_SIZE && !reader->stopped) {
            (void)pthread_cond_wait(&reader->changed, &reader->mutex);
        }
        if (status == KZ_OK) {
            stopped = reader->stopped;
            if (!stopped) reader->queue[reader->put++ % QUEUE_SIZE] = chunk;
        } else {
            reader->ended = true;
            reader->error = error;
        }
        (void)pthread_cond_broadcast(&reader->changed);
        (void)pthread_mutex_unlock(&reader->mutex);
    }
    if (stopped) kz_read_ahead_chunk_finish(&chunk);
    return NULL;
}

/* ---- The consumer's side ---- */

static void destroy(struct kz_read_ahead *reader)
{
    (void)pthread_cond_destroy(&reader->changed);
    (void)pthread_mutex_destroy(&reader->mutex);
    free(reader->leaves);
    free(reader);
}

enum kz_status kz_read_ahead_start(struct kz_log *log, uint64_t from, uint64_t to,
                                   enum kz_read_ahead_kind kind, struct kz_read_ahead **out_reader,
                                   struct kz_error *error)
{
    struct kz_read_ahead *reader = calloc(1, sizeof *reader);
    if (reader == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to read the ledger");
    reader->log = log;
    reader->next_index = from;
    reader->to = to;
    reader->applied = kind == KZ_READ_AHEAD_RECORDS ? 0 : kz_log_applied_index(log);
    (void)pthread_mutex_init(&reader->mutex, NULL);
    (void)pthread_cond_init(&reader->changed, NULL);
    bool complete = true;
    if (kind == KZ_READ_AHEAD_HASHED) {
        KZ_ASSERT(from == 1);
        reader->leaves = calloc(CHUNK_COUNT_MAX, sizeof *reader->leaves);
        complete = reader->leaves != NULL;
    }
    if (!complete) {
        destroy(reader);
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to read the ledger");
    }
    reader->has_thread = pthread_create(&reader->thread, NULL, read_all, reader) == 0;
    *out_reader = reader;
    return KZ_OK;
}

void kz_read_ahead_touch(struct kz_read_ahead *reader, struct kz_arena *arena)
{
    atomic_store(&reader->arena, arena);
}

enum kz_status kz_read_ahead_next(struct kz_read_ahead *reader,
                                  struct kz_read_ahead_chunk *out_chunk, struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    if (!reader->has_thread) return read_next(reader, out_chunk, error);

    (void)pthread_mutex_lock(&reader->mutex);
    while (reader->put == reader->taken && !reader->ended) {
        (void)pthread_cond_wait(&reader->changed, &reader->mutex);
    }
    if (reader->put != reader->taken) {
        *out_chunk = reader->queue[reader->taken++ % QUEUE_SIZE];
    } else {
        *error = reader->error;
        status = reader->error.status;
    }
    (void)pthread_cond_broadcast(&reader->changed);
    (void)pthread_mutex_unlock(&reader->mutex);
    return status;
}

void kz_read_ahead_stop(struct kz_read_ahead *reader)
{
    (void)pthread_mutex_lock(&reader->mutex);
    reader->stopped = true;
    (void)pthread_cond_broadcast(&reader->changed);
    (void)pthread_mutex_unlock(&reader->mutex);
    if (reader->has_thread) (void)pthread_join(reader->thread, NULL);
    while (reader->taken != reader->put) {
        kz_read_ahead_chunk_finish(&reader->queue[reader->taken++ % QUEUE_SIZE]);
    }
    destroy(reader);
}

enum kz_status kz_read_ahead_decode(const struct kz_batch *batch, uint32_t offset,
                                    struct kz_entry *out_entry, struct kz_error *error)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, offset, &size);
    enum kz_status status = kz_record_decode(record, size, out_entry);
    if (status == KZ_OK) return KZ_OK;

    uint64_t index = batch->first_index + offset;
    if (status == KZ_NEWER)
        return kz_error_set(error, status,
                            "entry %" PRIu64 " has a newer format than this program supports",
                            index);
    return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad: not a valid record", index);
}
