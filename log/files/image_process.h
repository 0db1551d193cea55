/* SPDX-License-Identifier: Apache-2.0 */
/* The forked process that saves one state image from a copy-on-write view of its parent's memory.
 * It performs every file operation of the save, so a stalled disk never blocks the parent:
 *
 * 1. It writes and syncs DIR/state/new.
 * 2. It waits until the parent reports that the ledger durably has the image's last entry.
 * 3. It renames the file, and removes the images that are no longer needed.
 *
 * It keeps no descriptor but the standard streams. It is killed when its parent exits, and is the
 * out-of-memory killer's first victim. It has the parent's CPU priority, because the longer it
 * runs, the more pages the parent must copy, and the more entries a crash leaves to replay.
 */
#ifndef KZ_FILES_IMAGE_PROCESS_H
#define KZ_FILES_IMAGE_PROCESS_H

#include "statemachine/base/status.h"

#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>

/* The most images that are kept for point-in-time queries. */
#define KZ_IMAGE_HISTORY_MAX 40

/* A state to save, and the older images to keep beside it. */
struct kz_image_request {
    uint64_t index;        /* The last entry that the state reflects. */
    uint64_t size;         /* The state's approximate size. */
    uint64_t reserve_size; /* The disk space to leave free for the ledger. */
    /* Serializes STATE by calling WRITE with CONTEXT. It runs after a multithreaded process has
     * forked, so it must not allocate memory or take a lock. It writes 0 bytes to show progress,
     * and returns KZ_CORRUPT if STATE is damaged. */
    enum kz_status (*save)(const void *state, void *context,
                           enum kz_status (*write)(void *context, const void *bytes, size_t size));
    const void *state;
    /* Unless this is 0, the first image at or after each of its multiples is kept. It is doubled
     * until there are at most KZ_IMAGE_HISTORY_MAX multiples. */
    uint64_t history_interval;
    uint64_t needed_index; /* The newest image at or before this entry is kept too. */
};

/* One save. It must be in shared memory, through which the two processes communicate. */
struct kz_image_job {
    const char *directory;
    struct kz_image_request request;
    /* The newest image that is known to be usable, or 0. Later ones are removed. */
    uint64_t previous_index;
    bool is_final; /* True if the ledger is no longer written, so the disk need not be shared. */
    atomic_bool is_stored; /* The parent sets this for step 2. */
    atomic_uint progress;  /* The child increments this whenever the disk has completed a step. */
    _Atomic uint64_t saved_size; /* The file's size once it has its final name, and 0 before. */
    struct kz_error error;       /* The parent may read this after the child has exited. */
};

/* Forks the process for JOB. Returns its id, or -1 with errno set. */
pid_t kz_image_process_start(struct kz_image_job *job);

#endif
