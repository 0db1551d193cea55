/* SPDX-License-Identifier: Apache-2.0 */
/* Executes the core's requests to read or hash ledger entries on worker threads, and reports each
 * outcome as an event. */
#include "node/shell/disk/ledger_reader_threads.h"

#include "client/common/process/logger.h"
#include "node/core/ledger/checkpoint_merkle_roots.h"
#include "statemachine/base/infallible_allocation.h"

#include <sys/resource.h>

#define HASH_NICE 10

/* ---- Entries ---- */

struct load_job {
    struct kz_job job;
    struct kz_load_request request;
    enum kz_status status;
    struct kz_fault fault; /* The location of the corruption, if `status` is KZ_CORRUPT. */
    struct kz_error error;
    struct kz_batch *batch;
    uint32_t result_capacity;
    /* One byte for each entry that is read: the stored outcome of applying that entry. The array is
     * empty unless the request asks for these results. */
    uint8_t results[] __attribute__((counted_by(result_capacity)));
};

/* Finds the corruption that made the ledger read LOAD fail, and stores its location in LOAD->fault.
 * The search is limited to the entries that the read could have returned within its size limit. */
static void locate_corruption(struct kz_log *log, struct load_job *load)
{
    const struct kz_load_request *request = &load->request;
    uint64_t fits = request->size_max / (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_HEADER_SIZE) + 1;
    uint32_t count = request->count_max < fits ? request->count_max : (uint32_t)fits;
    struct kz_error error = {.text = ""};

    enum kz_status status =
        kz_log_examine(log, request->first, count, request->with_results, &load->fault, &error);
    load->status = status == KZ_OK ? KZ_CORRUPT : status;
    if (status != KZ_OK) load->error = error;
}

static void read_entries(void *context, struct kz_job *job)
{
    struct kz_ledger_reader *loader = context;
    struct load_job *load = (struct load_job *)job;
    const struct kz_load_request *request = &load->request;

    kz_operation_begin(&loader->read_timer);
    load->status = kz_log_read(loader->log, request->first, request->count_max, request->size_max,
                               &load->batch, &load->error);
    if (load->status == KZ_OK && request->with_results)
        load->status = kz_log_read_results(loader->log, request->first, load->batch->count,
                                           load->results, &load->error);
    if (load->status != KZ_OK) {
        kz_batch_release(load->batch);
        load->batch = NULL;
    }
    if (load->status == KZ_CORRUPT || load->status == KZ_MALFORMED || load->status == KZ_NEWER)
        locate_corruption(loader->log, load);
    kz_operation_end(&loader->read_timer);
}

static void on_loaded(void *context, struct kz_job *job)
{
    struct kz_ledger_reader *loader = context;
    struct load_job *load = (struct load_job *)job;

    if (load->status != KZ_OK && load->status != KZ_NOT_FOUND) {
        loader->failures++;
        if (!load->request.is_quiet)
            kz_logger_write(KZ_LEVEL_WARNING, "read_failed first=%llu reason=\"%s\"",
                            (unsigned long long)load->request.first, load->error.text);
    }
    kz_inbox_add(loader->inbox,
                 &(struct kz_event){.type = KZ_EVENT_LOADED,
                                    .ticket = load->request.ticket,
                                    .status = load->status,
                                    .fault = load->fault,
                                    .batch = load->batch,
                                    .results = load->request.with_results ? load->results : NULL});
    kz_inbox_keep(loader->inbox, load);
}

void kz_ledger_reader_submit(struct kz_ledger_reader *loader, const struct kz_load_request *request)
{
    uint32_t capacity = request->with_results ? request->count_max : 0;
    struct load_job *load = kz_alloc_zeroed(sizeof *load + capacity);

    load->request = *request;
    load->result_capacity = capacity;
    kz_worker_submit(&loader->worker, &load->job, read_entries, on_loaded);
}

/* ---- Hashes ---- */

struct hashing {
    struct kz_job job;
    struct kz_hash_request request;
    struct kz_hashes hashes;
    enum kz_status status;
    struct kz_error error;
};

static void hash(void *context, struct kz_job *job)
{
    struct kz_ledger_reader *loader = context;
    struct hashing *hashing = (struct hashing *)job;

    /* No client waits for a checkpoint. On Linux, this affects only the calling thread. */
    (void)setpriority(PRIO_PROCESS, 0, HASH_NICE);
    /* The first checkpoint can take a minute, so each chunk is an operation of its own. */
    uint64_t at = hashing->request.at;
    while (loader->tree.size < at && hashing->status == KZ_OK && !loader->hasher.is_stopping) {
        kz_operation_begin(&loader->hash_timer);
        hashing->status =
            kz_checkpoint_tree_extend(&loader->tree, loader->log, at, &hashing->error);
        kz_operation_end(&loader->hash_timer);
    }
    kz_checkpoint_roots_compute(&hashing->request, &loader->tree, &hashing->hashes);
}

static void on_hashed(void *context, struct kz_job *job)
{
    struct kz_ledger_reader *loader = context;
    struct hashing *hashing = (struct hashing *)job;

    if (hashing->status != KZ_OK)
        kz_logger_write(KZ_LEVEL_WARNING, "hash_failed at=%llu reason=\"%s\"",
                        (unsigned long long)hashing->request.at, hashing->error.text);
    kz_inbox_add(loader->inbox,
                 &(struct kz_event){.type = KZ_EVENT_HASHED, .hashes = &hashing->hashes});
    kz_inbox_keep(loader->inbox, hashing);
}

void kz_ledger_reader_hash(struct kz_ledger_reader *loader, const struct kz_hash_request *request)
{
    struct hashing *hashing = kz_alloc_zeroed(sizeof *hashing);

    hashing->request = *request;
    kz_worker_submit(&loader->hasher, &hashing->job, hash, on_hashed);
}

void kz_ledger_reader_start(struct kz_ledger_reader *loader, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox)
{
    *loader = (struct kz_ledger_reader){.log = log, .inbox = inbox};
    kz_worker_start(&loader->worker, loop, "kezekd-read", loader);
    kz_worker_start(&loader->hasher, loop, "kezekd-hash", loader);
}
