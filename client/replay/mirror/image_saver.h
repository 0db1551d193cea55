/* SPDX-License-Identifier: Apache-2.0 */
/* Saves a mirror's state images (client/replay/history/state_images.h) at regular intervals. A
 * forked child writes each image, so the event loop is blocked only for the fork, which takes a few
 * milliseconds.
 *
 * Invariants:
 * 1. Only one image is written at a time. It gets its final file name only after the child has
 *    succeeded and the ledger has stored all the entries that the image reflects.
 * 2. At most KZ_SAVED_IMAGES_MAX images are kept. When there are more, every second image is
 *    removed and the interval between images doubles. Every second image is also removed when the
 *    disk is short of space.
 */
#ifndef KZ_MIRROR_IMAGE_SAVER_H
#define KZ_MIRROR_IMAGE_SAVER_H

#include "client/replay/history/state_images.h"

#include <sys/types.h>
#include <uv.h>

#define KZ_SAVED_IMAGES_MAX 40

struct kz_image_saver {
    uv_signal_t child_signal; /* The handle for SIGCHLD. */
    const char *data;
    uint64_t every;  /* The number of entries between two images. */
    uint64_t last;   /* The entry index of the newest image, or of the image being written. */
    uint64_t stored; /* The last stored entry of the ledger, as reported by the caller. */
    pid_t child;     /* The process id of the child, or 0 if none is running. */
    bool is_written;
    /* Called when the child process has exited, so that the owner can start the next image if it is
     * already due. */
    void (*on_child_exit)(void *context);
    /* Called when an image could not be saved, or the images could not be listed. */
    void (*on_error)(void *context, const struct kz_error *error);
    void *context;
};

/* Starts SAVER, whose callbacks must already be set. DATA is the mirror's data directory, and the
 * string must outlive SAVER. EVERY is the number of entries between two images, or 0 for the
 * default of 500,000. LAST is the entry index of the image that the mirror started from, or 0 if it
 * used none.
 *
 * The mirror started from its newest usable image, so any existing image with an index above LAST
 * is unusable. The saver writes such images again.
 */
void kz_image_saver_start(struct kz_image_saver *saver, uv_loop_t *loop, const char *data,
                          uint64_t every, uint64_t last);

/* Returns true if an image is due at the entry INDEX and no other image is in progress. */
bool kz_image_saver_is_due(const struct kz_image_saver *saver, uint64_t index);

/* Starts to save IMAGE. If that fails, the image is skipped until the next one is due. */
void kz_image_saver_save(struct kz_image_saver *saver, const struct kz_history_image *image);

/* Records that the ledger has stored the entries up to the index STORED on disk. A finished image
 * keeps a temporary name until its last entry is stored, so this may rename one to its final
 * name. */
void kz_image_saver_note_stored(struct kz_image_saver *saver, uint64_t stored);

/* Kills the child process that writes an image, if one is running, and removes the unfinished
 * image. The caller must still close the saver's libuv handle for SIGCHLD. */
void kz_image_saver_finish(struct kz_image_saver *saver);

#endif
