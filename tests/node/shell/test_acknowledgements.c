/* SPDX-License-Identifier: Apache-2.0 */
/* What the disk thread reports to the core about each write. A gate holds the thread while a test
 * queues its jobs, so the groups do not depend on timing. */
#include "tests/log/durable_operation.h"

#include "client/common/process/logger.h"
#include "log/log_internal.h"
#include "log/store/lmdb_errors.h"
#include "node/core/limits.h"
#include "node/shell/disk/ledger_writer.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define GROUP_MAX 1024

static struct {
    uv_loop_t loop;
    struct kz_log *log;
    struct kz_inbox inbox;
    struct kz_disk_metrics metrics;
    struct kz_ledger_writer writer;
    bool is_finished;
    struct kz_job gate, end;
    uv_sem_t is_at_gate, is_open;
    bool has_ended;
    struct kz_batch *batches[GROUP_MAX + 2];
    uint64_t ticket;
    uint64_t last_index;
    /* The disk thread's next syncs fail with these codes, up to the first 0. */
    int failures[8];
    unsigned failure_count;
    unsigned sleep_count;
    unsigned logged_error_count;
} rig;

/* ---- The disk thread's surroundings ---- */

/* Replaces libuv's function, with which the thread waits for free space. */
void uv_sleep(unsigned msec)
{
    (void)msec;
    rig.sleep_count++;
}

void count_line(enum kz_logger_level level, const char *format,
                ...) __asm__("__wrap_kz_logger_write");

void count_line(enum kz_logger_level level, const char *format, ...)
{
    (void)format;
    rig.logged_error_count += level == KZ_LEVEL_ERROR;
}

static int before_call(enum disk_call call)
{
    if (call != DISK_SYNC || rig.failures[rig.failure_count] == 0) return 0;
    return rig.failures[rig.failure_count++];
}

#define FAIL_SYNCS(...) memcpy(rig.failures, (int[8]){__VA_ARGS__}, sizeof rig.failures)

static void wait_at_gate(void *context, struct kz_job *job)
{
    (void)context;
    (void)job;
    uv_sem_post(&rig.is_at_gate);
    uv_sem_wait(&rig.is_open);
}

static void do_nothing(void *context, struct kz_job *job)
{
    (void)context;
    (void)job;
}

static void note_end(void *context, struct kz_job *job)
{
    (void)context;
    (void)job;
    rig.has_ended = true;
}

static void close_gate(void)
{
    kz_worker_submit(&rig.writer.worker, &rig.gate, wait_at_gate, do_nothing);
    uv_sem_wait(&rig.is_at_gate);
}

/* Runs the queued jobs. The inbox then has their events. */
static void run_jobs(void)
{
    kz_inbox_clear(&rig.inbox);
    rig.has_ended = false;
    kz_worker_submit(&rig.writer.worker, &rig.end, do_nothing, note_end);
    uv_sem_post(&rig.is_open);
    while (!rig.has_ended)
        (void)uv_run(&rig.loop, UV_RUN_ONCE);
    close_gate();
}

static bool finish_writer(void)
{
    rig.is_finished = true;
    rig.writer.worker.is_stopping = true;
    uv_sem_post(&rig.is_open);
    return kz_ledger_writer_finish(&rig.writer);
}

static void start_writer(void)
{
    memset(&rig, 0, sizeof rig);
    rig.metrics.election_timeout_ms = UINT64_MAX;
    rig.log = open_log(".");
    assert_int_equal(uv_loop_init(&rig.loop), 0);
    assert_int_equal(uv_sem_init(&rig.is_at_gate, 0) | uv_sem_init(&rig.is_open, 0), 0);
    kz_ledger_writer_start(&rig.writer, &rig.loop, rig.log, &rig.inbox, &rig.metrics);
    close_gate();
}

static void stop_writer(void)
{
    if (!rig.is_finished) (void)finish_writer();
    (void)uv_run(&rig.loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&rig.loop), 0);
    kz_inbox_finish(&rig.inbox);
    kz_log_close(rig.log);
    for (uint64_t i = 0; i < rig.ticket; i++)
        kz_batch_release(rig.batches[i]);
}

static int set_up_writer(void **state)
{
    assert_int_equal(enter_directory(state), 0);
    start_writer();
    faulty_disk_start(".", before_call);
    return 0;
}

static int tear_down_writer(void **state)
{
    stop_writer();
    return leave_directory(state);
}

/* ---- Requests and events ---- */

static void submit(struct kz_write_request request, struct kz_batch *batch)
{
    rig.batches[rig.ticket] = batch;
    request.ticket = ++rig.ticket;
    request.batch = batch;
    if (batch != NULL) rig.last_index = kz_batch_end(batch) - 1;
    kz_ledger_writer_submit(&rig.writer, &request);
}

static void submit_entry(void)
{
    submit((struct kz_write_request){0}, make_batch(rig.last_index + 1, 1, 1));
}

static void submit_results(uint64_t first, uint32_t count)
{
    uint8_t *results = malloc(count);

    for (uint32_t i = 0; i < count; i++)
        results[i] = (uint8_t)(first + i);
    submit(
        (struct kz_write_request){.result_first = first, .results = results, .result_count = count},
        NULL);
}

static void submit_repair(void)
{
    const struct kz_repair_request request = {77, {.index = 1, .entry = rig.batches[0]}};
    kz_ledger_writer_repair(&rig.writer, &request);
}

struct expected_event {
    enum kz_event_type type;
    uint64_t ticket;
    enum kz_status status;
};

static void assert_events(const struct expected_event *events, size_t count)
{
    assert_int_equal(rig.inbox.count, count);
    for (size_t i = 0; i < count; i++) {
        assert_int_equal(rig.inbox.events[i].type, events[i].type);
        assert_int_equal(rig.inbox.events[i].ticket, events[i].ticket);
        assert_int_equal(rig.inbox.events[i].status, events[i].status);
    }
    assert_int_equal(rig.metrics.waiting, 0);
}

#define STORED(ticket)         {KZ_EVENT_STORED, ticket, KZ_OK}
#define FAILED(ticket, status) {KZ_EVENT_STORE_FAILED, ticket, status}

#define ASSERT_EVENTS(...)                                       \
    do {                                                         \
        const struct expected_event events[] = {__VA_ARGS__};    \
        assert_events(events, sizeof events / sizeof events[0]); \
    } while (0)

/* ---- Groups ---- */

static bool write_group(void)
{
    submit_entry();
    submit_entry();
    run_jobs();
    assert_int_equal(rig.inbox.count, 1);
    assert_int_equal(rig.inbox.events[0].ticket, 2);
    bool is_stored = rig.inbox.events[0].type == KZ_EVENT_STORED;
    assert_int_equal(kz_log_last_index(rig.log), is_stored ? 2 : 0);
    assert_int_equal(rig.logged_error_count, !is_stored);
    return is_stored;
}

static void a_group_is_reported_as_stored_only_if_it_is_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.prepare = start_writer, .run = write_group, .finish = stop_writer,
                   .durable = {"ledger/data.mdb"});
}

static void a_group_has_a_maximum_number_of_writes(void **state)
{
    (void)state;
    for (int i = 0; i <= GROUP_MAX; i++)
        submit_entry();
    run_jobs();
    ASSERT_EVENTS(STORED(GROUP_MAX), STORED(GROUP_MAX + 1));
    assert_entries(rig.log, GROUP_MAX + 1);
}

/* Queues entries of SIZE bytes in all. Their records are not valid, and are never read. */
static void submit_bytes(size_t size)
{
    struct kz_batch *batch = kz_batch_create(rig.last_index + 1, (uint32_t)(size / 256), size);

    for (size_t rest = size; rest > 0; rest = size - batch->size) {
        uint32_t record_size = (uint32_t)(rest < 512 ? rest : 256) - KZ_ENTRY_PREFIX_SIZE;
        memset(kz_batch_add(batch, 1, record_size), 0, record_size);
    }
    submit((struct kz_write_request){0}, batch);
}

static void a_group_has_a_maximum_size(void **state)
{
    (void)state;
    for (size_t excess = 0; excess < 2; excess++) {
        submit_bytes(KZ_WRITE_GROUP_SIZE - 1024);
        submit_bytes(512);
        submit_bytes(512 + excess);
    }
    run_jobs();
    ASSERT_EVENTS(STORED(3), STORED(5), STORED(6));
}

static void a_truncation_or_another_job_ends_a_group(void **state)
{
    (void)state;
    submit_entry();
    submit_entry();
    submit((struct kz_write_request){.drop_from = 2}, make_batch(2, 1, 1));
    submit_entry();
    submit_repair();
    submit_entry();
    run_jobs();
    ASSERT_EVENTS(STORED(2), STORED(4), {KZ_EVENT_REPAIRED, 77, KZ_OK}, STORED(5));
    assert_entries(rig.log, 4);
    assert_int_equal(rig.metrics.failures, 0);
}

static void a_group_joins_the_results_of_its_writes(void **state)
{
    uint8_t results[3];

    (void)state;
    submit_entry();
    submit_results(1, 1);
    submit_entry();
    submit_entry();
    submit_results(2, 2);
    run_jobs();
    ASSERT_EVENTS(STORED(5));
    assert_int_equal(rig.writer.result_index, 3);
    assert_int_equal(kz_log_read_results(rig.log, 1, 3, results, NULL), KZ_OK);
    assert_memory_equal(results, "\1\2\3", 3);
}

/* ---- Failures ---- */

/* The log itself remains usable after this failure, but the next write would leave a gap. */
static void nothing_is_written_after_a_failed_write(void **state)
{
    (void)state;
    FAIL_SYNCS(ENOMEM);
    submit_entry();
    submit_repair();
    submit_entry();
    run_jobs();
    ASSERT_EVENTS(FAILED(1, KZ_NO_MEMORY), {KZ_EVENT_REPAIRED, 77, KZ_NO_MEMORY},
                  FAILED(2, KZ_NO_MEMORY));
    assert_int_equal(kz_log_last_index(rig.log), 0);
    assert_int_equal(rig.metrics.failures, 2);
    assert_int_equal(rig.metrics.entries, 0);
    assert_int_equal(rig.logged_error_count, 1);
}

/* A probe follows each attempt. */
static void a_full_disk_is_reported_once_and_the_group_is_retried(void **state)
{
    (void)state;
    FAIL_SYNCS(ENOSPC, ENOSPC, ENOSPC);
    submit_entry();
    submit_entry();
    run_jobs();
    ASSERT_EVENTS(FAILED(1, KZ_NO_SPACE), STORED(2));
    assert_int_equal(rig.sleep_count, 2);
    assert_int_equal(rig.logged_error_count, 1);
    assert_entries(rig.log, 2);
}

static void a_disk_that_fails_while_it_is_full_fails_the_write(void **state)
{
    (void)state;
    FAIL_SYNCS(ENOSPC, EIO, EIO);
    submit_entry();
    run_jobs();
    ASSERT_EVENTS(FAILED(1, KZ_NO_SPACE), FAILED(1, KZ_IO));
}

static void a_stopping_writer_does_not_wait_for_space(void **state)
{
    (void)state;
    FAIL_SYNCS(ENOSPC);
    submit_entry();
    assert_true(finish_writer());
    ASSERT_EVENTS(FAILED(1, KZ_NO_SPACE));
}

static void a_write_that_uses_the_reserve_is_stored_and_says_so(void **state)
{
    (void)state;
    kz_log_store(rig.log)->reserve = kz_log_store(rig.log)->map_size;
    submit_entry();
    run_jobs();
    ASSERT_EVENTS({KZ_EVENT_STORED, 1, KZ_NO_SPACE});
}

static void a_repair_that_finds_the_log_broken_stops_the_writes(void **state)
{
    static const enum kz_status statuses[] = {KZ_IO, KZ_POISONED};

    for (size_t i = 0; i < 2; i++) {
        submit_entry();
        run_jobs();
        assert_int_equal(unlink("ledger/lock.mdb"), 0);
        rig.log->poisoned = statuses[i] == KZ_POISONED;
        submit_repair();
        submit_entry();
        run_jobs();
        ASSERT_EVENTS({KZ_EVENT_REPAIRED, 77, statuses[i]}, FAILED(2, statuses[i]));
        assert_int_equal(rig.writer.broken, statuses[i]);
        assert_int_equal(rig.metrics.failures, 1 + (statuses[i] == KZ_IO));
        assert_int_equal(tear_down_writer(state) | set_up_writer(state), 0);
    }
}

/* ---- Maintenance ---- */

/* Leaves the second entry only in the WAL. */
static void fill_wal(void)
{
    struct kz_error error;

    assert_int_equal(kz_log_enable_wal(rig.log, ".", &error), KZ_OK);
    for (int i = 0; i < 2; i++) {
        submit_entry();
        run_jobs();
    }
    assert_int_equal(rig.log->wal.count, 1);
}

static void maintenance_reports_a_failed_disk_but_not_a_full_one(void **state)
{
    (void)state;
    fill_wal();
    FAIL_SYNCS(ENOSPC);
    kz_ledger_writer_maintain(&rig.writer);
    kz_ledger_writer_maintain(&rig.writer);
    run_jobs();
    assert_int_equal(rig.log->wal.count, 1);
    assert_int_equal(rig.inbox.count + rig.metrics.failures, 0);

    FAIL_SYNCS(ENOSPC, EIO);
    for (int i = 0; i < 2; i++) {
        kz_ledger_writer_maintain(&rig.writer);
        run_jobs();
        ASSERT_EVENTS({KZ_EVENT_DISK_FAILED, 0, KZ_OK});
        assert_int_equal(rig.metrics.failures, 1);
    }
}

static void maintenance_moves_the_wal_to_lmdb(void **state)
{
    (void)state;
    fill_wal();
    kz_ledger_writer_maintain(&rig.writer);
    run_jobs();
    assert_int_equal(rig.log->wal.count, 0);
    assert_int_equal(rig.inbox.count + rig.metrics.failures, 0);
}

/* The last write falls back from the WAL to LMDB, or the final commit fails. */
static void a_stop_reports_io_errors_but_not_a_full_disk(void **state)
{
    static const struct {
        bool has_last_write;
        int code;
        bool is_clean;
    } cases[] = {{false, 0, true}, {false, ENOSPC, true}, {false, EIO, false}, {true, EIO, false}};

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        fill_wal();
        FAIL_SYNCS(cases[i].code);
        if (cases[i].has_last_write) submit_entry();
        assert_int_equal(finish_writer(), cases[i].is_clean);
        assert_int_equal(tear_down_writer(state) | set_up_writer(state), 0);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up_writer, tear_down_writer)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_group_is_reported_as_stored_only_if_it_is_durable),
        TEST(a_group_has_a_maximum_number_of_writes),
        TEST(a_group_has_a_maximum_size),
        TEST(a_truncation_or_another_job_ends_a_group),
        TEST(a_group_joins_the_results_of_its_writes),
        TEST(nothing_is_written_after_a_failed_write),
        TEST(a_full_disk_is_reported_once_and_the_group_is_retried),
        TEST(a_disk_that_fails_while_it_is_full_fails_the_write),
        TEST(a_stopping_writer_does_not_wait_for_space),
        TEST(a_write_that_uses_the_reserve_is_stored_and_says_so),
        TEST(a_repair_that_finds_the_log_broken_stops_the_writes),
        TEST(maintenance_reports_a_failed_disk_but_not_a_full_one),
        TEST(maintenance_moves_the_wal_to_lmdb),
        TEST(a_stop_reports_io_errors_but_not_a_full_disk),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
