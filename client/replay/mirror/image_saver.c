/* SPDX-License-Identifier: Apache-2.0 */
/* Schedules a mirror's state images, supervises the child that writes them, and removes surplus
 * ones. */
#include "client/replay/mirror/image_saver.h"

#include "client/replay/mirror/forked_memory_dump.h"
#include "log/files/image_files.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define DEFAULT_INTERVAL ((uint64_t)500000)
#define RESERVED_SPACE   ((uint64_t)256 << 20) /* Disk space to leave free for the ledger. */

/* Lists the images, and reports a directory that cannot be read. */
static unsigned list_images(const struct kz_image_saver *saver,
                            uint64_t out_indexes[static KZ_IMAGE_FILES_MAX])
{
    struct kz_error error = {.status = KZ_OK};
    unsigned count = kz_image_files_list(saver->data, out_indexes, &error);
    if (error.status != KZ_OK) saver->on_error(saver->context, &error);
    return count;
}

/* Removes every second image, but never the newest. Returns true if any image was removed. */
static bool thin_out(const struct kz_image_saver *saver)
{
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = list_images(saver, indexes);
    for (unsigned i = 1; i < count; i += 2)
        kz_image_files_remove(saver->data, indexes[i]);
    return count > 1;
}

/* Removes the unfinished image, and reports ERROR. */
static void discard_image(struct kz_image_saver *saver, const struct kz_error *error)
{
    kz_image_files_remove_new(saver->data);
    saver->on_error(saver->context, error);
}

static void on_child_exit(uv_signal_t *signal, int number)
{
    struct kz_image_saver *saver = signal->data;
    int code = 0;
    (void)number;
    if (saver->child == 0 || waitpid(saver->child, &code, WNOHANG) != saver->child) return;
    saver->child = 0;
    saver->is_written = WIFEXITED(code) && WEXITSTATUS(code) == KZ_OK;
    if (!saver->is_written) {
        struct kz_error error;
        const char *reason = WIFEXITED(code) ? kz_status_text((enum kz_status)WEXITSTATUS(code))
                                             : strsignal(WTERMSIG(code));
        (void)kz_error_set(&error, KZ_IO, "cannot save a state image in %s: %s", saver->data,
                           reason);
        discard_image(saver, &error);
    }
    kz_image_saver_note_stored(saver, saver->stored);
    saver->on_child_exit(saver->context);
}

void kz_image_saver_start(struct kz_image_saver *saver, uv_loop_t *loop, const char *data,
                          uint64_t every, uint64_t last)
{
    saver->data = data;
    saver->every = every == 0 ? DEFAULT_INTERVAL : every;
    saver->last = last;
    while (saver->last / saver->every >= KZ_SAVED_IMAGES_MAX)
        saver->every *= 2;
    kz_image_files_remove_new(data);
    (void)uv_signal_init(loop, &saver->child_signal);
    saver->child_signal.data = saver;
    (void)uv_signal_start(&saver->child_signal, on_child_exit, SIGCHLD);
}

bool kz_image_saver_is_due(const struct kz_image_saver *saver, uint64_t index)
{
    return saver->child == 0 && !saver->is_written && index >= saver->last + saver->every;
}

void kz_image_saver_save(struct kz_image_saver *saver, const struct kz_history_image *image)
{
    int file = -1;
    struct kz_error error;
    uint64_t size = kz_machine_bytes(image->machine);
    saver->last = image->index;
    while (!kz_image_files_have_space(saver->data, size, RESERVED_SPACE)) {
        /* Remove older images to make space. If none can be removed, do not save the new image. No
         * error is reported here, because a write to the ledger will report the full disk. */
        if (!thin_out(saver)) return;
    }
    if (kz_image_files_create(saver->data, &file, &error) != KZ_OK) {
        discard_image(saver, &error);
        return;
    }
    pid_t child = kz_memory_dump_begin(file, kz_history_image_save, image);
    if (child > 0) {
        saver->child = child;
    } else {
        (void)kz_error_set(&error, KZ_IO, "cannot fork to save a state image: %s", strerror(errno));
        discard_image(saver, &error);
    }
    (void)close(file);
}

void kz_image_saver_note_stored(struct kz_image_saver *saver, uint64_t stored)
{
    uint64_t bytes = 0;
    struct kz_error error;
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    saver->stored = stored;
    if (!saver->is_written || stored < saver->last) return;
    saver->is_written = false;
    if (kz_image_files_commit(saver->data, saver->last, &bytes, &error) != KZ_OK) {
        discard_image(saver, &error);
    } else if (list_images(saver, indexes) > KZ_SAVED_IMAGES_MAX) {
        (void)thin_out(saver);
        saver->every *= 2;
    }
}

void kz_image_saver_finish(struct kz_image_saver *saver)
{
    if (saver->child != 0) {
        (void)kill(saver->child, SIGKILL);
        (void)waitpid(saver->child, NULL, 0);
        saver->child = 0;
    }
    kz_image_files_remove_new(saver->data);
}
