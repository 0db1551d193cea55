/* SPDX-License-Identifier: Apache-2.0 */
/* Allocates and syncs a file that has no name, so that no backup or listing meets it. */
#include "client/notifier/store/disk_probe.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define INTERVAL_MS 5000
#define HUNG_MS     10000
#define PROBE_SIZE  16384 /* About the size of a small transaction in the write-ahead log. */

struct kz_store_probe {
    uv_timer_t timer;
    uv_work_t work;
    const char *directory;
    uint64_t begun_ms;
    struct kz_error last; /* The outcome of the last finished check. */
    struct kz_error hung;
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

static void on_checked(uv_work_t *work, int cancelled)
{
    struct kz_store_probe *probe = work->data;
    (void)cancelled;

    probe->is_busy = false;
    probe->last = probe->outcome;
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_store_probe *probe = timer->data;

    if (probe->is_busy) return;
    probe->is_busy = true;
    probe->begun_ms = uv_now(timer->loop);
    (void)uv_queue_work(timer->loop, &probe->work, check, on_checked);
}

bool kz_store_probe_is_hung(const struct kz_store_probe *probe)
{
    return probe->is_busy && uv_now(probe->timer.loop) - probe->begun_ms >= HUNG_MS;
}

const char *kz_store_probe_problem(const struct kz_store_probe *probe)
{
    if (kz_store_probe_is_hung(probe)) return probe->hung.text;
    return probe->last.status == KZ_OK ? NULL : probe->last.text;
}

struct kz_store_probe *kz_store_probe_open(uv_loop_t *loop, const char *directory)
{
    struct kz_store_probe *probe = kz_allocator_system.allocate(NULL, sizeof *probe);

    probe->directory = directory;
    probe->file = -1;
    (void)kz_error_set(&probe->hung, KZ_IO, "the disk of %s does not answer; check it", directory);
    (void)uv_timer_init(loop, &probe->timer);
    probe->timer.data = probe->work.data = probe;
    check(&probe->work);
    probe->last = probe->outcome;
    (void)uv_timer_start(&probe->timer, on_timer, INTERVAL_MS, INTERVAL_MS);
    return probe;
}

void kz_store_probe_close(struct kz_store_probe *probe)
{
    uv_close((uv_handle_t *)&probe->timer, NULL);
}

void kz_store_probe_destroy(struct kz_store_probe *probe)
{
    if (probe->file >= 0) (void)close(probe->file);
    free(probe);
}
