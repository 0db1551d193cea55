/* SPDX-License-Identifier: Apache-2.0 */
/* Selects and opens the newest usable state image, and replaces it with a newer one. */
#include "node/shell/state_images.h"

#include "client/common/process/logger.h"
#include "log/files/directory.h"
#include "log/files/image_files.h"
#include "node/core/limits.h"
#include "node/shell/disk/failure_marker.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>
#include <uv.h>

/* Lists the indexes of the images in DIRECTORY, and returns their number. A failure is logged. */
static unsigned list_images(const char *directory, uint64_t out_indexes[static KZ_IMAGE_FILES_MAX])
{
    struct kz_error error = {.status = KZ_OK};
    unsigned count = kz_image_files_list(directory, out_indexes, &error);

    if (error.status != KZ_OK) {
        kz_logger_write(
            KZ_LEVEL_WARNING,
            "image_failed reason=\"%s\" hint=\"no entry is lost, but the node may replay "
            "more of the ledger: check the disk\"",
            error.text);
        kz_failure_marker_create(directory);
    }
    return count;
}

/* ---- Opening ---- */

static enum kz_status open_image(const char *directory, uint64_t index, struct kz_log *log,
                                 struct kz_core_options *options, struct kz_arena *arena,
                                 struct kz_images_opened *opened, struct kz_error *error)
{
    struct kz_batch *entry;
    struct kz_image_file file;

    if (index > kz_log_applied_index(log))
        return kz_error_set(error, KZ_MISMATCH, "it is ahead of the results in the ledger");
    enum kz_status status = kz_log_read(log, index, 1, KZ_RECORD_SIZE_MAX, &entry, error);
    if (status != KZ_OK) return status;
    status = kz_image_files_read(directory, index, arena, &file, error);
    if (status == KZ_OK)
        status = kz_core_image_open(file.area, file.size, options, entry, &options->image, error);
    kz_batch_release(entry);
    if (status != KZ_OK) {
        kz_arena_reset(arena);
        return status;
    }
    opened->bytes = file.size;
    opened->time_seconds = file.time_seconds;
    return KZ_OK;
}

void kz_images_open(const char *directory, struct kz_log *log, struct kz_core_options *options,
                    struct kz_arena *arena, struct kz_images_opened *out_opened)
{
    uint64_t begin_ns = uv_hrtime();
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = list_images(directory, indexes);

    *out_opened = (struct kz_images_opened){.index = 0};
    for (unsigned i = 0; i < count && options->image == NULL; i++) {
        struct kz_error error;
        enum kz_status status =
            open_image(directory, indexes[i], log, options, arena, out_opened, &error);
        if (status == KZ_OK) continue;
        if (status == KZ_IO) kz_failure_marker_create(directory);
        /* An image is saved only after its entry, so one that does not match is evidence. */
        kz_logger_write(KZ_LEVEL_WARNING,
                        "image_refused index=%" PRIu64 " reason=\"%s\" hint=\"%s\"", indexes[i],
                        error.text,
                        status == KZ_MISMATCH
                            ? "this directory had a longer or different ledger, so entries may be "
                              "lost: compare it with the other nodes and the backup"
                            : "the node replays the ledger instead");
    }
    out_opened->seconds = (double)(uv_hrtime() - begin_ns) / 1e9;
    if (options->image != NULL) out_opened->index = kz_core_image_index(options->image);
}

/* ---- Saving ---- */

/* The time limit for saving at a stop. systemd kills a node that takes too long to stop
 * (TimeoutStopSec). The node closes its ledger only after it has saved the image, so a kill would
 * leave the ledger unclosed. The previous version of Kezek cannot open an unclosed ledger, so a
 * downgrade would then fail. */
#define SAVE_NS ((uint64_t)60 * 1000000000)
/* After this many bytes, the file is synced and the time limit is checked. A running node's own
 * syncs can wait behind these bytes, so there are fewer of them. */
#define STOP_SYNC_SIZE    ((size_t)64 << 20)
#define RUNNING_SYNC_SIZE ((size_t)1 << 20)

struct image_output {
    FILE *file;
    size_t sync_size;
    size_t unsynced;
    uint64_t end_ns;
    struct kz_error *error;
};

static enum kz_status sync_output(struct image_output *output)
{
    output->unsynced = 0;
    if (fflush(output->file) != 0 || fdatasync(fileno(output->file)) != 0)
        return kz_file_fail("write", "state/new", output->error);
    if (uv_hrtime() < output->end_ns) return KZ_OK;
    return kz_error_set(output->error, KZ_IO, "writing the state image takes more than a minute");
}

static enum kz_status write_bytes(void *context, const void *bytes, size_t size)
{
    struct image_output *output = context;
    enum kz_status status = KZ_OK;

    for (size_t done = 0, chunk_size; done < size && status == KZ_OK; done += chunk_size) {
        chunk_size = size - done < output->sync_size ? size - done : output->sync_size;
        if (fwrite((const uint8_t *)bytes + done, 1, chunk_size, output->file) != chunk_size)
            return kz_file_fail("write", "state/new", output->error);
        output->unsynced += chunk_size;
        if (output->unsynced >= output->sync_size) status = sync_output(output);
    }
    return status;
}

/* Writes DIR/state/new. */
static enum kz_status write_new(const char *directory, const struct kz_core *core,
                                const struct kz_batch *entry, enum kz_image_occasion occasion,
                                struct kz_error *error)
{
    int file;
    enum kz_status status = kz_image_files_create(directory, &file, error);

    if (status != KZ_OK) return status;
    struct image_output output = {
        .file = fdopen(file, "w"),
        .sync_size = occasion == KZ_IMAGE_AT_STOP ? STOP_SYNC_SIZE : RUNNING_SYNC_SIZE,
        .end_ns = occasion == KZ_IMAGE_AT_STOP ? uv_hrtime() + SAVE_NS : UINT64_MAX,
        .error = error,
    };
    if (output.file == NULL) {
        status = kz_file_fail("write", "state/new", error);
        (void)close(file);
        return status;
    }
    status = kz_core_save(core, entry, &output, write_bytes);
    if (status == KZ_OK) status = sync_output(&output);
    if (fclose(output.file) != 0 && status == KZ_OK)
        return kz_file_fail("close", "state/new", error);
    return status;
}

static enum kz_status save(const char *directory, struct kz_log *log, const struct kz_core *core,
                           const struct kz_core_metrics *metrics, enum kz_image_occasion occasion,
                           uint64_t *out_bytes, struct kz_error *error)
{
    uint64_t index = metrics->applied_index;
    struct kz_batch *entry;

    if (!kz_image_files_have_space(directory, metrics->machine.bytes, KZ_DISK_RESERVE_SIZE))
        return kz_error_set(error, KZ_NO_SPACE,
                            "the free disk space is less than twice the state's %" PRIu64 " bytes",
                            metrics->machine.bytes);
    enum kz_status status = kz_log_read(log, index, 1, KZ_RECORD_SIZE_MAX, &entry, error);
    if (status != KZ_OK) return status;
    status = write_new(directory, core, entry, occasion, error);
    kz_batch_release(entry);
    return status == KZ_OK ? kz_image_files_commit(directory, index, out_bytes, error) : status;
}

enum kz_status kz_images_save(const char *directory, struct kz_log *log, const struct kz_core *core,
                              const struct kz_images_opened *opened,
                              enum kz_image_occasion occasion, struct kz_error *error)
{
    uint64_t begin_ns = uv_hrtime();
    uint64_t index = kz_log_applied_index(log);
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    uint64_t bytes = 0;
    struct kz_core_metrics metrics;

    kz_core_metrics(core, &metrics);
    if (index == opened->index || index != metrics.applied_index || index < metrics.replay_target)
        return KZ_OK;
    enum kz_status status = save(directory, log, core, &metrics, occasion, &bytes, error);
    if (status != KZ_OK) {
        kz_image_files_remove_new(directory);
        /* A running node reports the failure in its own metrics. */
        if (status != KZ_NO_SPACE && occasion == KZ_IMAGE_AT_STOP)
            kz_failure_marker_create(directory);
        return status;
    }
    unsigned count = list_images(directory, indexes);
    for (unsigned i = 0; i < count; i++) {
        if (indexes[i] == index) continue;
        if (occasion == KZ_IMAGE_AT_STOP)
            kz_image_files_remove(directory, indexes[i]);
        else
            kz_image_files_remove_gradually(directory, indexes[i]);
    }
    kz_logger_write(KZ_LEVEL_INFO, "image_saved index=%" PRIu64 " bytes=%" PRIu64 " ms=%" PRIu64,
                    index, bytes, (uv_hrtime() - begin_ns) / 1000000);
    return KZ_OK;
}

void kz_images_log_failure(uint64_t index, const char *reason)
{
    kz_logger_write(KZ_LEVEL_WARNING,
                    "image_failed index=%" PRIu64
                    " reason=\"%s\" hint=\"the next start replays more of the ledger\"",
                    index, reason);
}
