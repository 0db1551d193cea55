/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a state image is due, and starts, collects or kills the process that saves it. */
#include "log/files/image_saver.h"

#include "log/files/image_files.h"
#include "statemachine/base/assert.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define HOUR_MS    ((int64_t)3600 * 1000)
#define DAY_MS     (24 * HOUR_MS)
#define STALLED_MS 30000
/* systemd kills a program that takes 90 seconds to stop. That would leave the ledger unclosed, and
 * the previous version of Kezek could then not open it after a downgrade. */
#define FINISH_MS      60000
#define FINISH_POLL_US 1000

static int64_t now_ms(void)
{
    struct timespec now = {0};

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void note_saved(struct kz_image_saver *saver, uint64_t index, int64_t time_ms)
{
    saver->saved_index = index;
    saver->saved_ms = time_ms;
    saver->due_ms = time_ms + (index == 0 ? HOUR_MS : DAY_MS);
}

void kz_image_saver_init(struct kz_image_saver *saver, const struct kz_image_saver_options *options)
{
    uint64_t index = options->opened_index;
    int64_t age_seconds = index == 0 ? 0 : kz_image_files_age_seconds(options->directory, index);

    *saver = (struct kz_image_saver){.options = *options, .attempt.index = index};
    note_saved(saver, index, now_ms() - 1000 * age_seconds);
    /* Removing an incomplete image can take seconds, so it is left to the next save if one is due,
     * as it is after a crash during a save. */
    if (!kz_image_saver_is_due(saver, options->stored_index, true))
        kz_image_files_remove(options->directory, KZ_IMAGE_NEW, NULL);
}

bool kz_image_saver_is_due(const struct kz_image_saver *saver, uint64_t index, bool is_current)
{
    uint64_t interval = saver->options.interval;

    if (interval == 0 || saver->process != 0 || index <= saver->saved_index) return false;
    return index >= saver->attempt.index + interval || (is_current && now_ms() >= saver->due_ms);
}

uint64_t kz_image_saver_age_seconds(const struct kz_image_saver *saver)
{
    return (uint64_t)(now_ms() - saver->saved_ms) / 1000;
}

/* Kills the process unless it has exited, and ends the communication with it. */
static void release_job(struct kz_image_saver *saver)
{
    struct kz_image_job *job = saver->job;

    if (job == NULL) return;
    if (saver->process != 0) (void)kill(saver->process, SIGKILL);
    saver->attempt.size = job->saved_size;
    if (saver->attempt.size != 0) note_saved(saver, saver->attempt.index, now_ms());
    (void)munmap(job, sizeof *job);
    saver->job = NULL;
}

static void report(struct kz_image_saver *saver)
{
    release_job(saver);
    saver->attempt.duration_ms = (uint64_t)(now_ms() - saver->begun_ms);
    saver->options.on_outcome(saver->options.context, &saver->attempt);
}

static void start(struct kz_image_saver *saver, const struct kz_image_request *request,
                  bool is_final)
{
    KZ_ASSERT(saver->process == 0 && request->index > saver->saved_index);
    saver->attempt = (struct kz_image_outcome){.index = request->index, .is_final = is_final};
    saver->begun_ms = saver->progress_ms = now_ms();
    saver->due_ms = saver->begun_ms + HOUR_MS;
    saver->progress = 0;

    pid_t process = -1;
    struct kz_image_job *job =
        mmap(NULL, sizeof *job, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (job != MAP_FAILED) {
        *job = (struct kz_image_job){.directory = saver->options.directory,
                                     .request = *request,
                                     .previous_index = saver->saved_index,
                                     .is_final = is_final};
        saver->job = job;
        process = kz_image_process_start(job);
    }
    if (process < 0) {
        (void)kz_error_set(&saver->attempt.error, KZ_NO_MEMORY,
                           "cannot start the process that saves it: %s", strerror(errno));
        report(saver);
        return;
    }
    saver->process = process;
    saver->attempt.pause_ms = (uint64_t)(now_ms() - saver->begun_ms);
}

void kz_image_saver_begin(struct kz_image_saver *saver, const struct kz_image_request *request)
{
    start(saver, request, false);
}

/* Reports the outcome of a process that has exited with the wait status CODE. */
static void report_exit(struct kz_image_saver *saver, int code)
{
    struct kz_error *error = &saver->attempt.error;

    if (WIFSIGNALED(code))
        (void)kz_error_set(error, KZ_UNAVAILABLE,
                           "the process that saves it was ended by signal %d", WTERMSIG(code));
    else if (saver->job->saved_size == 0 && saver->job->error.status == KZ_OK)
        (void)kz_error_set(error, KZ_UNAVAILABLE, "the process that saves it exited with code %d",
                           WEXITSTATUS(code));
    else
        *error = saver->job->error;
    report(saver);
}

void kz_image_saver_poll(struct kz_image_saver *saver, uint64_t stored_index)
{
    struct kz_image_job *job = saver->job;
    int code = 0;

    if (saver->process != 0 && waitpid(saver->process, &code, WNOHANG) != 0) saver->process = 0;
    if (job == NULL) return;
    if (stored_index >= saver->attempt.index) job->is_stored = true;
    if (saver->process == 0) {
        report_exit(saver, code);
    } else if (job->progress != saver->progress) {
        saver->progress = job->progress;
        saver->progress_ms = now_ms();
    } else if (now_ms() - saver->progress_ms >= STALLED_MS) {
        (void)kz_error_set(&saver->attempt.error, KZ_IO, "%s for %d s, so the save was ended",
                           job->is_stored ? "the process that saves it made no progress"
                                          : "the ledger did not store its last entry",
                           STALLED_MS / 1000);
        report(saver);
    }
}

/* Returns false if the process still exists at END_MS. */
static bool wait_for_exit(struct kz_image_saver *saver, int64_t end_ms)
{
    while (saver->process != 0 && now_ms() < end_ms) {
        (void)usleep(FINISH_POLL_US);
        kz_image_saver_poll(saver, UINT64_MAX);
    }
    return saver->process == 0;
}

void kz_image_saver_finish(struct kz_image_saver *saver, const struct kz_image_request *last)
{
    int64_t end_ms = now_ms() + FINISH_MS;

    kz_image_saver_poll(saver, 0);
    release_job(saver);
    if (wait_for_exit(saver, end_ms)) {
        if (last == NULL || last->index <= saver->saved_index) return;
        start(saver, last, true);
        if (wait_for_exit(saver, end_ms) || saver->job == NULL) return;
    }
    saver->attempt.is_final = true;
    (void)kz_error_set(&saver->attempt.error, KZ_IO,
                       "the process that saves it did not exit within a minute of the stop");
    report(saver);
}
