/* SPDX-License-Identifier: Apache-2.0 */
/* Scans the mirror's ledger on a worker thread, to collect the activity times of each actor. */
#include "client/gateway/api/operations/actor_last_activity.h"

#include "log/log.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define BATCH_COUNT_MAX 4096 /* The most entries in one read. */
#define BATCH_SIZE_MAX  (1024 * 1024)

struct device {
    uint32_t number;
    int64_t since;
    int64_t last;
};

struct waiter {
    struct kz_call *call;
    void (*respond)(struct kz_call *call);
    struct waiter *next;
};

/* The state of the ledger scan that finds when each actor (a registered key) was last active. While
 * a scan is running, the fields from the last scanned index onwards belong to the worker thread,
 * and no other thread may access them. */
struct kz_actor_activity {
    uv_work_t work;
    struct waiter *waiters;
    bool is_busy; /* True during a scan, and while the waiting requests get their responses. */
    struct kz_log *log;
    uint64_t last_to_scan; /* The index of the last entry to scan. */
    uint64_t last_scanned; /* The index of the last entry that was scanned. */
    struct device *items;  /* The actors, sorted by number. */
    uint32_t count;
    uint32_t capacity;
    struct kz_error error; /* The error that ended the scan early, if there was one. */
};

struct kz_actor_activity *kz_actor_activity_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_actor_activity));
}

void kz_actor_activity_destroy(struct kz_actor_activity *devices)
{
    free(devices->items);
    free(devices);
}

/* ---- On the worker thread ---- */

/* Returns the slot of actor NUMBER in `items`, or the slot at which to insert it. */
static uint32_t slot_of(const struct kz_actor_activity *devices, uint32_t number)
{
    uint32_t low = 0;
    uint32_t high = devices->count;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (devices->items[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static struct device *find_or_add(struct kz_actor_activity *devices, uint32_t number)
{
    uint32_t slot = slot_of(devices, number);

    if (slot < devices->count && devices->items[slot].number == number)
        return &devices->items[slot];
    if (devices->count == devices->capacity) {
        devices->capacity = devices->capacity == 0 ? 64 : 2 * devices->capacity;
        devices->items = realloc(devices->items, devices->capacity * sizeof *devices->items);
        KZ_ASSERT(devices->items != NULL);
    }
    struct device *found = devices->items + slot;
    memmove(found + 1, found, (devices->count - slot) * sizeof *found);
    devices->count++;
    *found = (struct device){.number = number};
    return found;
}

/* Processes RECORD, which is the entry that follows the last one scanned. */
static enum kz_status scan_entry(struct kz_actor_activity *devices, const uint8_t *record,
                                 uint32_t size)
{
    int64_t time = kz_record_time(record);
    uint32_t author = kz_record_actor(record);
    struct kz_entry entry;
    uint8_t result = 0;

    if (kz_record_type(record) == KZ_ACTOR && kz_record_decode(record, size, &entry) == KZ_OK) {
        enum kz_status status = kz_log_read_results(devices->log, devices->last_scanned + 1, 1,
                                                    &result, &devices->error);
        if (status != KZ_OK) return status;
        if (result == KZ_RESULT_OK) find_or_add(devices, entry.actor_entry.number)->since = time;
    }
    if (author != 0) find_or_add(devices, author)->last = time;
    devices->last_scanned++;
    return KZ_OK;
}

static void read_entries(uv_work_t *work)
{
    struct kz_actor_activity *devices = work->data;
    enum kz_status status = KZ_OK;

    while (status == KZ_OK && devices->last_scanned < devices->last_to_scan) {
        struct kz_batch *batch = NULL;
        uint64_t left = devices->last_to_scan - devices->last_scanned;
        status = kz_log_read(devices->log, devices->last_scanned + 1,
                             left < BATCH_COUNT_MAX ? (uint32_t)left : BATCH_COUNT_MAX,
                             BATCH_SIZE_MAX, &batch, &devices->error);
        for (uint32_t i = 0; status == KZ_OK && i < batch->count; i++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            status = scan_entry(devices, record, size);
        }
        kz_batch_release(batch);
    }
}

/* ---- On the event loop ---- */

static void on_read(uv_work_t *work, int status)
{
    struct kz_actor_activity *devices = work->data;

    (void)status;
    while (devices->waiters != NULL) {
        struct waiter *waiter = devices->waiters;
        devices->waiters = waiter->next;
        if (devices->last_scanned < devices->last_to_scan) {
            kz_mirror_note_disk_error(waiter->call->gateway->mirror, &devices->error);
            kz_reply_error(waiter->call, "busy", "cannot read the gateway's mirror of the ledger");
        } else {
            waiter->respond(waiter->call);
        }
        free(waiter);
    }
    devices->is_busy = false;
}

void kz_actor_activity_scan(struct kz_call *call, void (*respond)(struct kz_call *call))
{
    struct kz_gateway *gateway = call->gateway;
    struct kz_actor_activity *devices = gateway->devices;
    struct waiter *waiter = kz_allocator_system.allocate(NULL, sizeof *waiter);

    *waiter = (struct waiter){.call = call, .respond = respond, .next = devices->waiters};
    devices->waiters = waiter;
    if (devices->is_busy) return;
    devices->is_busy = true;
    devices->log = kz_mirror_log(gateway->mirror);
    devices->last_to_scan = kz_mirror_stored(gateway->mirror);
    devices->work.data = devices;
    int queued = uv_queue_work(gateway->loop, &devices->work, read_entries, on_read);
    KZ_ASSERT(queued == 0);
}

void kz_actor_activity_get(const struct kz_actor_activity *devices, uint32_t number,
                           int64_t *out_since, int64_t *out_last)
{
    uint32_t slot = slot_of(devices, number);
    bool is_found = slot < devices->count && devices->items[slot].number == number;

    *out_since = is_found ? devices->items[slot].since : 0;
    *out_last = is_found ? devices->items[slot].last : 0;
}
