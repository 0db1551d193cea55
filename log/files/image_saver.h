/* SPDX-License-Identifier: Apache-2.0 */
/* Schedules the state images of a node or a mirror, and supervises the process that saves each one
 * (image_process.h). An image is due after a number of entries, a day after the previous image, and
 * an hour after a failure or after a start without an image.
 *
 * Invariants:
 * 1. At most one process exists, even if a stalled disk keeps a killed one from exiting.
 * 2. A process that makes no progress for 30 seconds is killed and reported.
 * 3. Only kz_image_saver_init() accesses the disk, and only kz_image_saver_finish() waits.
 */
#ifndef KZ_FILES_IMAGE_SAVER_H
#define KZ_FILES_IMAGE_SAVER_H

#include "log/files/image_process.h"

struct kz_image_outcome {
    uint64_t index;
    uint64_t size;
    uint64_t duration_ms; /* The time until a poll found that the save had ended. */
    uint64_t pause_ms;    /* The time for which the fork blocked the caller. */
    bool is_final;        /* True for the save of kz_image_saver_finish(). */
    struct kz_error error;
};

typedef void kz_image_callback(void *context, const struct kz_image_outcome *outcome);

struct kz_image_saver_options {
    const char *directory; /* The data directory. The string must outlive the saver. */
    uint64_t interval;     /* The entries between two images. With 0, no image is ever due. */
    uint64_t opened_index; /* The image from which the program started, or 0. */
    uint64_t stored_index; /* The last entry that the start will replay. */
    /* Called once for each save, unless kz_image_saver_finish() cancels it. */
    kz_image_callback *on_outcome;
    void *context;
};

/* All times are those of the monotonic clock. */
struct kz_image_saver {
    struct kz_image_saver_options options;
    uint64_t saved_index; /* The newest usable image, or 0. */
    int64_t saved_ms;
    int64_t due_ms;
    struct kz_image_outcome attempt; /* The running or the last save. */
    int64_t begun_ms;
    pid_t process;            /* 0 if there is none. */
    struct kz_image_job *job; /* NULL if there is no process, or if it was killed. */
    unsigned progress;        /* The job's progress, and the time at which it last changed. */
    int64_t progress_ms;
};

void kz_image_saver_init(struct kz_image_saver *saver,
                         const struct kz_image_saver_options *options);

/* Returns true if the state after entry INDEX should be saved now. Time alone makes an image due
 * only if that state IS_CURRENT, rather than one on the way through old entries. */
bool kz_image_saver_is_due(const struct kz_image_saver *saver, uint64_t index, bool is_current);

/* Starts a save that is due. The caller may modify the state as soon as this returns. The cost is
 * that of copying the page tables. */
void kz_image_saver_begin(struct kz_image_saver *saver, const struct kz_image_request *request);

/* Supervises the running save, if there is one. The ledger durably has the entries and results up
 * to STORED_INDEX. Call this at least once a second. */
void kz_image_saver_poll(struct kz_image_saver *saver, uint64_t stored_index);

/* Returns the age of the newest usable image, or the time since the start if there is none. */
uint64_t kz_image_saver_age_seconds(const struct kz_image_saver *saver);

/* Cancels the running save. Then saves LAST, which the ledger must durably have, unless it is NULL
 * or already saved. It returns within a minute. SAVER may be all zeros if LAST is NULL. */
void kz_image_saver_finish(struct kz_image_saver *saver, const struct kz_image_request *last);

#endif
