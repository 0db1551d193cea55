/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the mirror's ledger on a worker thread, for the calls that wait for it. */
#include "client/services/gateway/api/operations/ledger_scan.h"

#include "client/services/gateway/api/state/actor_last_activity.h"
#include "client/services/gateway/views/staff/irregular_applications.h"
#include "log/log.h"
#include "statemachine/base/infallible_allocation.h"

#define BATCH_COUNT_MAX 4096 /* The most entries in one read. */
#define BATCH_SIZE_MAX  (1024 * 1024)

struct scan_waiter {
    struct kz_call *call;
    void (*respond)(struct kz_call *call);
    struct scan_waiter *next;
};

struct kz_ledger_scan {
    struct kz_gateway *gateway;
    uv_work_t work;
    struct scan_waiter *waiters;
    bool is_busy; /* True during a scan, and while the waiting requests get their responses. */
    /* During a scan, the remaining members belong to the worker thread. */
    struct kz_log *log;
    uint64_t last_to_scan;
    uint64_t last_scanned;
    struct kz_error error; /* The error that ended the scan early, if there was one. */
};

struct kz_ledger_scan *kz_ledger_scan_create(struct kz_gateway *gateway)
{
    struct kz_ledger_scan *scan = kz_alloc_zeroed(sizeof *scan);

    scan->gateway = gateway;
    scan->work.data = scan;
    return scan;
}

void kz_ledger_scan_destroy(struct kz_ledger_scan *scan)
{
    free(scan);
}

/* ---- On the worker thread ---- */

static void scan_batch(struct kz_ledger_scan *scan, const struct kz_batch *batch,
                       const uint8_t *results)
{
    for (uint32_t i = 0; i < batch->count; i++) {
        struct kz_entry entry;
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(batch, i, &size);

        scan->last_scanned++;
        if (kz_type_is_cluster(kz_record_type(record))) continue;
        kz_actor_activity_note_author(scan->gateway->devices, kz_record_actor(record),
                                      kz_record_time(record));
        if (results[i] != KZ_RESULT_OK || kz_record_decode(record, size, &entry) != KZ_OK) continue;
        if (entry.type == KZ_ACTOR)
            kz_actor_activity_note_change(scan->gateway->devices, entry.actor_entry.number,
                                          entry.time);
        kz_irregular_add_entry(scan->gateway->irregular, scan->last_scanned, &entry);
    }
}

static void read_entries(uv_work_t *work)
{
    struct kz_ledger_scan *scan = work->data;
    uint8_t results[BATCH_COUNT_MAX];
    enum kz_status status = KZ_OK;

    while (status == KZ_OK && scan->last_scanned < scan->last_to_scan) {
        struct kz_batch *batch = NULL;
        uint64_t first = scan->last_scanned + 1;
        uint64_t left = scan->last_to_scan - scan->last_scanned;
        status =
            kz_log_read(scan->log, first, left < BATCH_COUNT_MAX ? (uint32_t)left : BATCH_COUNT_MAX,
                        BATCH_SIZE_MAX, &batch, &scan->error);
        if (status == KZ_OK)
            status = kz_log_read_results(scan->log, first, batch->count, results, &scan->error);
        if (status == KZ_OK) scan_batch(scan, batch, results);
        kz_batch_release(batch);
    }
}

/* ---- On the event loop ---- */

static void on_read(uv_work_t *work, int status)
{
    struct kz_ledger_scan *scan = work->data;

    (void)status;
    while (scan->waiters != NULL) {
        struct scan_waiter *waiter = scan->waiters;
        scan->waiters = waiter->next;
        if (scan->last_scanned < scan->last_to_scan) {
            kz_mirror_note_disk_error(scan->gateway->mirror, &scan->error);
            kz_reply_error(waiter->call, "busy", "cannot read the gateway's mirror of the ledger");
        } else {
            waiter->respond(waiter->call);
        }
        free(waiter);
    }
    scan->is_busy = false;
}

void kz_ledger_scan_run(struct kz_call *call, void (*respond)(struct kz_call *call))
{
    struct kz_gateway *gateway = call->gateway;
    struct kz_ledger_scan *scan = gateway->ledger_scan;
    struct scan_waiter *waiter = kz_alloc_zeroed(sizeof *waiter);

    *waiter = (struct scan_waiter){.call = call, .respond = respond, .next = scan->waiters};
    scan->waiters = waiter;
    if (scan->is_busy) return;
    scan->is_busy = true;
    scan->log = kz_mirror_log(gateway->mirror);
    scan->last_to_scan = kz_mirror_stored(gateway->mirror);
    int queued = uv_queue_work(gateway->loop, &scan->work, read_entries, on_read);
    KZ_ASSERT(queued == 0);
}
