/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the file DIR/clock. */
#include "node/shell/disk/clock_file.h"

#include "client/common/process/logger.h"
#include "log/files/directory.h"
#include "statemachine/base/infallible_allocation.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct clock_job {
    struct kz_job job;
    const char *directory;
    struct kz_clock_record record;
    int error;
};

static FILE *open_file(const char *directory, const char *mode)
{
    char path[KZ_PATH_SIZE];
    return kz_path_join(directory, "clock", path, NULL) == KZ_OK ? fopen(path, mode) : NULL;
}

struct kz_clock_record kz_clock_file_read(const char *directory)
{
    int64_t origin_ms;
    int expects;
    FILE *file = open_file(directory, "re");

    if (file == NULL) return (struct kz_clock_record){0};
    bool is_valid = fscanf(file, "%15" SCNd64 " %1d", &origin_ms, &expects) == 2;
    (void)fclose(file);
    return is_valid ? (struct kz_clock_record){origin_ms, expects != 0}
                    : (struct kz_clock_record){0};
}

static void write_record(void *context, struct kz_job *job)
{
    struct clock_job *write = (struct clock_job *)job;
    FILE *file = open_file(write->directory, "we");
    (void)context;

    if (file != NULL) {
        (void)fprintf(file, "%" PRId64 " %d\n", write->record.held_origin_ms,
                      write->record.expects_synchronization);
        if (fclose(file) == 0) return;
    }
    write->error = errno;
}

static void on_written(void *context, struct kz_job *job)
{
    struct clock_job *write = (struct clock_job *)job;
    (void)context;

    if (write->error != 0)
        kz_logger_write(KZ_LEVEL_WARNING, "write_failed reason=\"cannot write %s/clock: %s\"",
                        write->directory, strerror(write->error));
    free(write);
}

void kz_clock_file_update(struct kz_worker *worker, const char *directory,
                          struct kz_clock_record record, struct kz_clock_record *stored)
{
    if (record.held_origin_ms == stored->held_origin_ms &&
        record.expects_synchronization == stored->expects_synchronization)
        return;
    struct clock_job *write = kz_alloc_zeroed(sizeof *write);
    write->directory = directory;
    write->record = *stored = record;
    kz_worker_submit(worker, &write->job, write_record, on_written);
}
