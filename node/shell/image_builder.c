/* SPDX-License-Identifier: Apache-2.0 */
/* Starts the image builder, and runs its replay. Its arguments are the data directory and the
 * node's process id. */
#include "node/shell/image_builder.h"

#include "log/files/identity_and_vote_file.h"
#include "log/files/image_files.h"
#include "node/shell/state_images.h"
#include "statemachine/base/assert.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#define PROCESS_NAME "kezekd-image"
#define BATCH_COUNT  4096
/* This is not the lowest priority, so that the builder also makes progress on a busy machine. */
#define NICE_INCREMENT 10

int kz_image_builder_spawn(const char *directory, pid_t *out_process)
{
    char name[] = PROCESS_NAME;
    char data[KZ_PATH_SIZE];
    char parent[24];
    char *const arguments[] = {name, data, parent, NULL};

    (void)snprintf(data, sizeof data, "%s", directory);
    (void)snprintf(parent, sizeof parent, "%ld", (long)getpid());
    /* This path names the running version, even after an upgrade has replaced the file. */
    return posix_spawn(out_process, "/proc/self/exe", NULL, NULL, arguments, environ);
}

bool kz_image_builder_is_invoked(int argc, char **argv)
{
    return argc == 3 && strcmp(argv[0], PROCESS_NAME) == 0;
}

static void lower_priority(void)
{
    (void)!nice(NICE_INCREMENT);
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file < 0) return;
    (void)!write(file, "1000", 4);
    (void)close(file);
}

/* Applies the entries after INDEX whose results were stored when LOG was opened. */
static enum kz_status replay(struct kz_core *core, struct kz_log *log, uint64_t index,
                             struct kz_error *error)
{
    uint8_t results[BATCH_COUNT];
    enum kz_status status = KZ_OK;

    while (status == KZ_OK && index < kz_log_applied_index(log)) {
        uint64_t left = kz_log_applied_index(log) - index;
        struct kz_batch *batch;
        status = kz_log_read(log, index + 1, left < BATCH_COUNT ? (uint32_t)left : BATCH_COUNT,
                             SIZE_MAX, &batch, error);
        if (status != KZ_OK) break;
        status = kz_log_read_results(log, index + 1, batch->count, results, error);
        if (status == KZ_OK) status = kz_core_replay(core, batch, results, error);
        index += batch->count;
        kz_batch_release(batch);
    }
    return status;
}

static enum kz_status build(const char *directory, struct kz_log *log, struct kz_arena *arena,
                            struct kz_error *error)
{
    struct kz_core_options options = {
        .ledger = {.last_index = kz_log_last_index(log), .applied = kz_log_applied_index(log)},
        .allocator = &arena->allocator,
    };
    struct kz_images_opened opened;
    struct kz_core *core;

    if (options.ledger.applied == 0) return KZ_OK;
    enum kz_status status = kz_identity_read(directory, &options.identity, &options.vote, error);
    if (status != KZ_OK) return status;
    options.id = options.identity.id;
    options.ledger.runs = kz_log_term_runs(log, &options.ledger.run_count);
    int failed = getentropy(&options.seed, sizeof options.seed);
    KZ_ASSERT(failed == 0);

    kz_images_open(directory, log, &options, arena, &opened);
    status = kz_core_create(&options, &core, error);
    if (status != KZ_OK) {
        kz_core_image_close(options.image);
        return status;
    }
    status = replay(core, log, opened.index, error);
    if (status == KZ_OK)
        status = kz_images_save(directory, log, core, &opened, KZ_IMAGE_WHILE_RUNNING, error);
    kz_core_destroy(core);
    return status;
}

bool kz_image_builder_run(char **argv)
{
    const char *directory = argv[1];
    struct kz_error error;
    struct kz_log *log;

    (void)prctl(PR_SET_NAME, PROCESS_NAME);
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != strtol(argv[2], NULL, 10)) {
        kz_images_log_failure(0, "the node has exited");
        return false;
    }
    lower_priority();
    kz_image_files_remove_new_gradually(directory);
    if (kz_log_open(directory, KZ_LOG_READ_LMDB_ONLY, 0, &log, &error) != KZ_OK) {
        kz_images_log_failure(0, error.text);
        return false;
    }
    struct kz_arena *arena = kz_arena_create();
    enum kz_status status = build(directory, log, arena, &error);
    if (status != KZ_OK) kz_images_log_failure(kz_log_applied_index(log), error.text);
    kz_arena_destroy(arena);
    kz_log_close(log);
    return status == KZ_OK;
}
