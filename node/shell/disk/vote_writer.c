/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the identity file on a worker thread, and reports the outcome as an event. */
#include "node/shell/disk/vote_writer.h"

#include "statemachine/base/infallible_allocation.h"

struct vote_job {
    struct kz_job job;
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status;
    struct kz_error error;
    uint64_t took_ns;
};

static void write_vote(void *context, struct kz_job *job)
{
    struct kz_vote_writer *writer = context;
    struct vote_job *write = (struct vote_job *)job;

    kz_operation_begin(&writer->timer);
    write->status =
        kz_identity_write(writer->directory, &write->identity, &write->vote, &write->error);
    write->took_ns = kz_operation_end(&writer->timer);
}

static void on_vote_written(void *context, struct kz_job *job)
{
    struct kz_vote_writer *writer = context;
    struct vote_job *write = (struct vote_job *)job;
    enum kz_event_type type = write->status == KZ_OK ? KZ_EVENT_VOTE_STORED : KZ_EVENT_DISK_FAILED;

    kz_histogram_add(&writer->metrics->votes, write->took_ns);
    kz_disk_metrics_note_sync(writer->metrics, "vote", write->took_ns);
    kz_inbox_add(writer->inbox, &(struct kz_event){.type = type, .error = &write->error});
    kz_inbox_keep(writer->inbox, write);
}

void kz_vote_writer_submit(struct kz_vote_writer *writer, const struct kz_identity *identity,
                           const struct kz_vote *vote)
{
    struct vote_job *write = kz_alloc_zeroed(sizeof *write);

    write->identity = *identity;
    write->vote = *vote;
    kz_worker_submit(&writer->worker, &write->job, write_vote, on_vote_written);
}

void kz_vote_writer_start(struct kz_vote_writer *writer, uv_loop_t *loop, const char *directory,
                          struct kz_inbox *inbox, struct kz_disk_metrics *metrics)
{
    *writer = (struct kz_vote_writer){.directory = directory, .inbox = inbox, .metrics = metrics};
    kz_worker_start(&writer->worker, loop, "kezekd-vote", writer);
}
