/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `replay`, which measures the offline verification of a ledger. It reads each entry,
 * hashes and decodes its record, applies it, and compares the result with the stored one. */
#include "log/log.h"
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/execute.h"
#include "ops/bench/report.h"
#include "statemachine/base/arena.h"
#include "statemachine/base/hex.h"
#include "statemachine/rules/machine.h"

#include <pthread.h>
#include <stdlib.h>

#define READ_COUNT 4096
#define READ_SIZE  (1024u * 1024)
#define QUEUE_MAX  16 /* The maximum number of batches that are read but not yet applied. */

/* A bounded queue of batches from the reader thread to the thread that applies them. It is not used
 * with --threads 1. */
struct batch_queue {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    struct kz_batch *batches[QUEUE_MAX];
    uint64_t put, taken;
    bool closed;
};

struct replay {
    struct kz_log *log;
    uint64_t last; /* The index of the last entry that has a stored result. */
    struct batch_queue queue;
    struct kz_error error; /* The error from reading the ledger, if any. */
    uint64_t reader_cpu_ns;
    struct kz_machine *machine;
    uint64_t differing, first_differing;
};

/* ---- Reading and hashing ---- */

/* Reads and hashes a batch of entries that starts at index FIRST. On failure, sets `replay->error`
 * and returns NULL. */
static struct kz_batch *read_batch(struct replay *replay, uint64_t first)
{
    uint64_t left = replay->last - first + 1;
    uint32_t count = left < READ_COUNT ? (uint32_t)left : READ_COUNT;
    struct kz_batch *batch = NULL;
    static uint8_t leaves[READ_COUNT][KZ_HASH_SIZE];

    if (kz_log_read(replay->log, first, count, READ_SIZE, &batch, &replay->error) != KZ_OK)
        return NULL;
    kz_batch_hash(batch, leaves);
    return batch;
}

/* ---- Applying and comparing ---- */

static void compare(struct replay *replay, const uint8_t *results, const uint8_t *stored,
                    uint64_t first, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (results[i] != stored[i] && replay->differing++ == 0)
            replay->first_differing = first + i;
    }
}

static bool execute(struct replay *replay, const struct kz_batch *batch)
{
    static uint8_t stored[READ_COUNT];
    uint8_t results[EXECUTE_MAX];
    struct kz_error error;

    if (kz_log_read_results(replay->log, batch->first_index, batch->count, stored, &error) != KZ_OK)
        return bench_fail("%s", error.text) == 0;
    for (uint32_t i = 0; i < batch->count; i += EXECUTE_MAX) {
        const uint8_t *records[EXECUTE_MAX];
        uint32_t sizes[EXECUTE_MAX];
        uint32_t count = batch->count - i < EXECUTE_MAX ? batch->count - i : EXECUTE_MAX;
        for (uint32_t j = 0; j < count; j++)
            records[j] = kz_batch_record(batch, i + j, &sizes[j]);
        if (!execute_group(replay->machine, records, sizes, count, results)) {
            return bench_fail("cannot apply the entry after index %llu",
                              (unsigned long long)kz_machine_applied(replay->machine)) == 0;
        }
        compare(replay, results, stored + i, batch->first_index + i, count);
    }
    return true;
}

/* ---- Running on one or two threads ---- */

static void queue_put(struct batch_queue *queue, struct kz_batch *batch)
{
    (void)pthread_mutex_lock(&queue->lock);
    while (queue->put - queue->taken == QUEUE_MAX && !queue->closed)
        (void)pthread_cond_wait(&queue->changed, &queue->lock);
    queue->batches[queue->put++ % QUEUE_MAX] = batch;
    (void)pthread_cond_broadcast(&queue->changed);
    (void)pthread_mutex_unlock(&queue->lock);
}

/* Waits for the next batch and returns it. Returns NULL once the queue is closed and empty. */
static struct kz_batch *queue_take(struct batch_queue *queue)
{
    struct kz_batch *batch = NULL;
    (void)pthread_mutex_lock(&queue->lock);
    while (queue->put == queue->taken && !queue->closed)
        (void)pthread_cond_wait(&queue->changed, &queue->lock);
    if (queue->put != queue->taken) batch = queue->batches[queue->taken++ % QUEUE_MAX];
    (void)pthread_cond_broadcast(&queue->changed);
    (void)pthread_mutex_unlock(&queue->lock);
    return batch;
}

static void queue_close(struct batch_queue *queue)
{
    (void)pthread_mutex_lock(&queue->lock);
    queue->closed = true;
    (void)pthread_cond_broadcast(&queue->changed);
    (void)pthread_mutex_unlock(&queue->lock);
}

static void *read_all(void *data)
{
    struct replay *replay = data;
    uint64_t next = 1;

    while (next <= replay->last) {
        struct kz_batch *batch = read_batch(replay, next);
        if (batch == NULL) break;
        next = kz_batch_end(batch);
        queue_put(&replay->queue, batch);
    }
    replay->reader_cpu_ns = clock_thread_ns();
    queue_close(&replay->queue);
    return NULL;
}

static bool run_two_threads(struct replay *replay)
{
    pthread_t reader;
    struct kz_batch *batch;
    bool done = true;

    if (pthread_create(&reader, NULL, read_all, replay) != 0)
        return bench_fail("cannot start the reader thread") == 0;
    while ((batch = queue_take(&replay->queue)) != NULL) {
        done = done && execute(replay, batch);
        kz_batch_release(batch);
    }
    (void)pthread_join(reader, NULL);
    return done;
}

static bool run_one_thread(struct replay *replay)
{
    bool done = true;
    uint64_t next = 1;

    while (done && next <= replay->last) {
        struct kz_batch *batch = read_batch(replay, next);
        if (batch == NULL) break;
        next = kz_batch_end(batch);
        done = execute(replay, batch);
        kz_batch_release(batch);
    }
    return done;
}

static int print(const struct replay *replay, uint64_t threads, uint64_t wall_ns, uint64_t cpu_ns)
{
    uint8_t digest[KZ_ID_SIZE];
    char hex[2 * KZ_ID_SIZE + 1];
    json_t *report = report_create("replay");

    kz_machine_digest(replay->machine, digest);
    (void)kz_hex_write(digest, KZ_ID_SIZE, hex);
    double entries = (double)replay->last;
    report_number(report, "entries_per_second", entries * 1e9 / (double)wall_ns);
    report_number(report, "cpu_us_per_entry", (double)cpu_ns / 1e3 / entries);
    if (threads == 2) {
        report_number(report, "reader_cpu_us_per_entry",
                      (double)replay->reader_cpu_ns / 1e3 / entries);
    }
    report_count(report, "threads", threads);
    report_count(report, "entries", replay->last);
    report_count(report, "differing_results", replay->differing);
    report_count(report, "ledger_bytes", kz_log_used_bytes(replay->log));
    (void)json_object_set_new(report, "digest", json_string(hex));
    return report_print(report);
}

static int run(struct replay *replay, uint64_t threads)
{
    uint64_t cpu = clock_process_ns();
    uint64_t begun = clock_now_ns();
    bool done = threads == 2 ? run_two_threads(replay) : run_one_thread(replay);
    uint64_t wall_ns = clock_now_ns() - begun;

    if (replay->error.status != KZ_OK) return bench_fail("%s", replay->error.text);
    if (!done) return 1;
    int code = print(replay, threads, wall_ns, clock_process_ns() - cpu);
    if (replay->differing == 0) return code;
    return bench_fail("%llu results differ from the stored ones, the first at entry %llu",
                      (unsigned long long)replay->differing,
                      (unsigned long long)replay->first_differing);
}

int bench_replay(const struct bench_options *options)
{
    struct replay *replay = calloc(1, sizeof *replay);
    struct kz_arena *arena = kz_arena_create();
    if (replay == NULL) return bench_fail("out of memory");

    int code = 1;
    if (kz_log_open(options->data, KZ_LOG_READ_ONLY, 0, &replay->log, &replay->error) != KZ_OK) {
        (void)bench_fail("%s", replay->error.text);
    } else {
        replay->last = kz_log_applied_index(replay->log);
        replay->machine = kz_machine_create(&arena->allocator, 1);
        (void)pthread_mutex_init(&replay->queue.lock, NULL);
        (void)pthread_cond_init(&replay->queue.changed, NULL);
        code = replay->last == 0
                   ? bench_fail("%s: the ledger has no applied entries", options->data)
                   : run(replay, options->threads);
        kz_machine_destroy(replay->machine);
        kz_log_close(replay->log);
    }
    kz_arena_destroy(arena);
    free(replay);
    return code;
}
