/* SPDX-License-Identifier: Apache-2.0 */
/* Saves an image of the state now and then (client/replay/history/state_images.h), by a forked copy
 * of the process: the loop stands still for the fork alone, some milliseconds.
 *
 * Invariants:
 * 1. One image at a time. It counts once the copy ended well and its entry is stored.
 * 2. There are never more than KZ_SAVED_MAX. Of more, every second one goes, and the distance
 *    between two doubles. So it does where the disk has no room. */
#ifndef KZ_MIRROR_IMAGE_SAVER_H
#define KZ_MIRROR_IMAGE_SAVER_H

#include "client/replay/history/state_images.h"

#include <sys/types.h>
#include <uv.h>

#define KZ_SAVED_MAX 40

struct kz_state_saver {
    uv_signal_t ended; /* a child */
    const char *data;
    uint64_t every;  /* entries from one image to the next */
    uint64_t last;   /* the entry of the newest, or of the one under way */
    uint64_t stored; /* the last entry of the ledger, as it was told */
    pid_t child;     /* 0: none */
    bool is_written;
    void (*on_free)(void *context); /* called when an image is done: the next one may be due */
    /* Called when an image could not be saved, or the images could not be listed. */
    void (*on_error)(void *context, const struct kz_error *error);
    void *context;
};

/* DATA outlives the saver. EVERY: entries from one image to the next; 0: 500,000. LAST: the entry
 * of the image that was opened, 0 for none. Later ones are of no use, and are written again. The
 * callbacks of SAVER are set. */
void kz_state_saver_start(struct kz_state_saver *saver, uv_loop_t *loop, const char *data,
                          uint64_t every, uint64_t last);

/* Returns: whether an image of entry INDEX is due, and none is under way. */
bool kz_state_saver_is_due(const struct kz_state_saver *saver, uint64_t index);

/* Saves IMAGE. If that is not possible, the next one will be. */
void kz_state_saver_save(struct kz_state_saver *saver, const struct kz_history_image *image);

/* Notes that the ledger has STORED entries: a written image up to there counts. */
void kz_state_saver_settle(struct kz_state_saver *saver, uint64_t stored);

/* Ends the copy, if there is one. The caller closes the handle `ended`. */
void kz_state_saver_finish(struct kz_state_saver *saver);

#endif
