/* SPDX-License-Identifier: Apache-2.0 */
/* Allocates and syncs a file that has no name, so that no backup or listing meets it. */
#include "client/services/notifier/store/disk_probe.h"

#include "client/common/process/logger.h"
#include "client/services/shared/ipc/server.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define INTERVAL_MS    5000
#define HUNG_INTERVALS 2
#define PROBE_SIZE     16384 /* About the size of a small transaction in the write-ahead log. */

struct kz_store_probe {
    const char *directory;
    struct kz_error hung;
    struct kz_error reported; /* The copy of `last` that belongs to the notifier's thread. */
    atomic_bool is_hung;
    uv_mutex_t mutex;     /* It guards `last`. */
    struct kz_error last; /* The outcome of the last finished check. */
    uv_async_t stop;
    uv_thread_t thread; /* It owns the members below. */
    uv_loop_t loop;
    uv_timer_t timer;
    uv_work_t work;
    struct kz_ipc_server *server;
    unsigned busy_intervals;
    bool is_busy; /* While it is true, a pool thread owns the members below. */
    int file;
    struct kz_error outcome;
};

static enum kz_status create_file(struct kz_store_probe *probe, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(probe->directory, "probe", path, error);

    if (status != KZ_OK) return status;
    probe->file = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    return probe->file >= 0 && unlink(path) == 0 ? KZ_OK : kz_file_fail("create", path, error);
}

/* The file is emptied afterwards, so that each check needs new space. */
static enum kz_status write_file(const struct kz_store_probe *probe, struct kz_error *error)
{
    static const uint8_t zeros[PROBE_SIZE];
    enum kz_status status =
        kz_file_write_at(probe->file, probe->directory, 0, zeros, sizeof zeros, error);

    if (status == KZ_OK && fdatasync(probe->file) != 0)
        status = kz_file_fail("sync", probe->directory, error);
    if (ftruncate(probe->file, 0) != 0 && status == KZ_OK)
        status = kz_file_fail("write", probe->directory, error);
    return status;
}

static void check(uv_work_t *work)
{
    struct kz_store_probe *probe = work->data;
    enum kz_status status = probe->file < 0 ? create_file(probe, &probe->outcome) : KZ_OK;

    probe->outcome.status = status == KZ_OK ? write_file(probe, &probe->outcome) : status;
}

/* ---- The probe's thread ---- */

static void on_checked(uv_work_t *work, int cancelled)
{
    struct kz_store_probe *probe = work->data;
    (void)cancelled;

    probe->is_busy = false;
    uv_mutex_lock(&probe->mutex);
    probe->last = probe->outcome;
    uv_mutex_unlock(&probe->mutex);
    if (probe->is_hung) kz_logger_write(KZ_LEVEL_INFO, "disk_recovered");
    probe->is_hung = false;
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_store_probe *probe = timer->data;

    if (!probe->is_busy) {
        probe->is_busy = true;
        probe->busy_intervals = 0;
        (void)uv_queue_work(timer->loop, &probe->work, check, on_checked);
    } else if (++probe->busy_intervals == HUNG_INTERVALS) {
        kz_logger_write(KZ_LEVEL_ERROR, "disk_stalled hint=\"%s\"", probe->hung.text);
        probe->is_hung = true;
    }
}

static void on_request(void *context, const char *line, char out[KZ_IPC_RESPONSE_SIZE])
{
    const struct kz_store_probe *probe = context;
    (void)line;

    (void)snprintf(out, KZ_IPC_RESPONSE_SIZE, "%s", probe->is_hung ? probe->hung.text : "");
}

static void on_stop(uv_async_t *stop)
{
    struct kz_store_probe *probe = stop->data;

    if (probe->server != NULL) kz_ipc_server_close(probe->server);
    uv_close((uv_handle_t *)&probe->timer, NULL);
    uv_close((uv_handle_t *)stop, NULL);
}

static void run(void *loop)
{
    (void)uv_run(loop, UV_RUN_DEFAULT);
}

/* ---- The notifier's thread ---- */

bool kz_store_probe_is_hung(const struct kz_store_probe *probe)
{
    return probe->is_hung;
}

const char *kz_store_probe_problem(struct kz_store_probe *probe)
{
    if (probe->is_hung) return probe->hung.text;
    uv_mutex_lock(&probe->mutex);
    probe->reported = probe->last;
    uv_mutex_unlock(&probe->mutex);
    return probe->reported.status == KZ_OK ? NULL : probe->reported.text;
}

/* The notifier also works without this socket, whose path may be too long. */
static void listen_beside(struct kz_store_probe *probe, const char *socket_path)
{
    char path[KZ_PATH_SIZE];
    struct kz_error error;

    (void)snprintf(path, sizeof path, "%s" KZ_NOTIFIER_DISK_SUFFIX, socket_path);
    enum kz_status status = kz_ipc_server_open(&probe->loop, "--messages", path, 0, on_request,
                                               probe, &probe->server, &error);
    if (status != KZ_OK)
        kz_logger_write(KZ_LEVEL_WARNING, "disk_socket_failed reason=%s", error.text);
}

static void finish(struct kz_store_probe *probe)
{
    (void)uv_loop_close(&probe->loop);
    uv_mutex_destroy(&probe->mutex);
    if (probe->file >= 0) (void)close(probe->file);
}

enum kz_status kz_store_probe_open(const char *directory, const char *socket_path,
                                   struct kz_store_probe **out_probe, struct kz_error *error)
{
    struct kz_store_probe *probe = kz_allocator_system.allocate(NULL, sizeof *probe);
    int failed = uv_loop_init(&probe->loop);

    if (failed != 0) goto free_probe;
    probe->directory = directory;
    probe->file = -1;
    (void)kz_error_set(&probe->hung, KZ_IO, "the disk of %s does not answer; check it", directory);
    (void)uv_mutex_init(&probe->mutex);
    (void)uv_async_init(&probe->loop, &probe->stop, on_stop);
    (void)uv_timer_init(&probe->loop, &probe->timer);
    probe->stop.data = probe->timer.data = probe->work.data = probe;
    check(&probe->work);
    probe->last = probe->outcome;
    (void)uv_timer_start(&probe->timer, on_timer, INTERVAL_MS, INTERVAL_MS);
    listen_beside(probe, socket_path);
    failed = uv_thread_create(&probe->thread, run, &probe->loop);
    if (failed == 0) {
        *out_probe = probe;
        return KZ_OK;
    }
    on_stop(&probe->stop);
    run(&probe->loop);
    finish(probe);
free_probe:
    free(probe);
    return kz_error_set(error, KZ_IO, "cannot start the disk probe: %s", uv_strerror(failed));
}

void kz_store_probe_close(struct kz_store_probe *probe)
{
    (void)uv_async_send(&probe->stop);
    (void)uv_thread_join(&probe->thread);
    finish(probe);
    free(probe);
}
