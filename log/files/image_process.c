/* SPDX-License-Identifier: Apache-2.0 */
/* The child process that saves a state image. It runs after a multithreaded process has forked, so
 * it must not allocate memory, log, or access the ledger. */
#include "log/files/image_process.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "log/files/image_files.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#define BUFFER_SIZE ((size_t)256 << 10)
/* The file is synced after this many bytes. The ledger's own syncs can wait behind them. */
#define SYNC_SIZE       ((uint64_t)4 << 20)
#define FINAL_SYNC_SIZE ((uint64_t)32 << 20)
#define STORED_POLL_US  10000

struct image_output {
    struct kz_image_job *job;
    int file;
    uint64_t size; /* This includes the bytes in the buffer. */
    uint8_t buffer[BUFFER_SIZE];
};

/* ---- Writing ---- */

/* Writes the SIZE bytes in the buffer. Only the last call has fewer than BUFFER_SIZE. */
static enum kz_status flush(struct image_output *output, size_t size)
{
    struct kz_image_job *job = output->job;
    uint64_t sync_size = job->is_final ? FINAL_SYNC_SIZE : SYNC_SIZE;
    enum kz_status status = kz_file_write_at(output->file, "state/new", output->size - size,
                                             output->buffer, size, &job->error);

    job->progress++;
    if (status != KZ_OK || (size == BUFFER_SIZE && output->size % sync_size != 0)) return status;
    return fdatasync(output->file) == 0 ? KZ_OK : kz_file_fail("sync", "state/new", &job->error);
}

static enum kz_status write_buffered(void *context, const void *bytes, size_t size)
{
    struct image_output *output = context;
    enum kz_status status = KZ_OK;

    if (size == 0) output->job->progress++;
    for (size_t done = 0, part_size; done < size && status == KZ_OK; done += part_size) {
        size_t used = output->size % BUFFER_SIZE;
        part_size = size - done < BUFFER_SIZE - used ? size - done : BUFFER_SIZE - used;
        memcpy(output->buffer + used, (const uint8_t *)bytes + done, part_size);
        output->size += part_size;
        if (used + part_size == BUFFER_SIZE) status = flush(output, BUFFER_SIZE);
    }
    return status;
}

static enum kz_status write_new(struct kz_image_job *job)
{
    struct image_output output = {.job = job};
    enum kz_status status = kz_image_files_create(job->directory, &output.file, &job->error);

    if (status != KZ_OK) return status;
    status = job->request.save(job->request.state, &output, write_buffered);
    if (status == KZ_CORRUPT) (void)kz_error_set(&job->error, status, "the state is damaged");
    if (status == KZ_OK) status = flush(&output, output.size % BUFFER_SIZE);
    if (close(output.file) != 0 && status == KZ_OK)
        return kz_file_fail("close", "state/new", &job->error);
    return status;
}

/* ---- Removing other images ---- */

static void remove_image(struct kz_image_job *job, uint64_t index)
{
    kz_image_files_remove(job->directory, index, job->is_final ? NULL : &job->progress);
    job->progress++;
}

/* Removes every second image until the new one fits, but never the newest usable one. */
static enum kz_status make_space(struct kz_image_job *job)
{
    const struct kz_image_request *request = &job->request;
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = kz_image_files_list(job->directory, indexes, NULL);

    for (unsigned step = 1;; step *= 2) {
        if (kz_image_files_have_space(job->directory, request->size, request->reserve_size))
            return KZ_OK;
        if (step >= count) break;
        for (unsigned i = step; i < count; i += 2 * step)
            if (indexes[i] != job->previous_index) remove_image(job, indexes[i]);
    }
    return kz_error_set(&job->error, KZ_NO_SPACE,
                        "the free disk space is less than twice the state's %" PRIu64
                        " bytes, plus %" PRIu64 " for the ledger",
                        request->size, request->reserve_size);
}

static void remove_surplus(struct kz_image_job *job)
{
    const struct kz_image_request *request = &job->request;
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = kz_image_files_list(job->directory, indexes, &job->error);
    uint64_t interval = request->history_interval == 0 ? UINT64_MAX : request->history_interval;
    uint64_t newer = request->index;

    while (request->index / interval > KZ_IMAGE_HISTORY_MAX)
        interval *= 2;
    for (unsigned i = 0; i < count; i++) {
        uint64_t index = indexes[i];
        if (index > job->previous_index) {
            if (index != request->index) remove_image(job, index);
            continue;
        }
        uint64_t older = i + 1 < count ? indexes[i + 1] : 0;
        bool is_needed = index <= request->needed_index && request->needed_index < newer;
        if (!is_needed && index / interval == older / interval) remove_image(job, index);
        newer = index;
    }
}

/* ---- The process ---- */

static void detach(pid_t parent)
{
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) _exit(1);
    closefrom(STDERR_FILENO + 1);
    (void)prctl(PR_SET_NAME, "kezek-image");
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file < 0) return;
    (void)!write(file, "1000", 4);
    (void)close(file);
}

[[noreturn]] static void run(struct kz_image_job *job, pid_t parent)
{
    uint64_t size = 0;

    detach(parent);
    remove_image(job, KZ_IMAGE_NEW);
    enum kz_status status = make_space(job);
    if (status == KZ_OK) status = write_new(job);
    while (status == KZ_OK && !job->is_stored)
        (void)usleep(STORED_POLL_US);
    if (status == KZ_OK)
        status = kz_image_files_commit(job->directory, job->request.index, &size, &job->error);
    job->saved_size = size;
    if (status == KZ_OK)
        remove_surplus(job);
    else
        remove_image(job, KZ_IMAGE_NEW);
    _exit((int)status);
}

/* All signals stay blocked in the child, because the inherited handlers would write to the parent's
 * pipes. */
pid_t kz_image_process_start(struct kz_image_job *job)
{
    sigset_t all;
    sigset_t before;
    pid_t parent = getpid();

    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_BLOCK, &all, &before);
    pid_t child = fork();
    if (child == 0) run(job, parent);
    int code = errno;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    errno = code;
    return child;
}
