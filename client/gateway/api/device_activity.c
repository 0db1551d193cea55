/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/device_activity.h"

#include "log/log.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define PIECE      4096 /* entries */
#define PIECE_SIZE (1024 * 1024)

struct device {
    uint32_t number;
    int64_t since;
    int64_t last;
};

struct waiter {
    struct kz_call *call;
    void (*answer)(struct kz_call *call);
    struct waiter *next;
};

/* While `work` is under way, what stands from `read` on belongs to its thread. */
struct kz_devices {
    uv_work_t work;
    struct waiter *waiters;
    bool is_busy; /* reading, or answering */
    struct kz_log *log;
    uint64_t stored;      /* read up to there */
    uint64_t read;        /* the last entry that was read */
    struct device *items; /* in the order of their numbers */
    uint32_t count;
    uint32_t capacity;
    struct kz_error error; /* the reason, if `read` stayed below `stored` */
};

struct kz_devices *kz_devices_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_devices));
}

void kz_devices_destroy(struct kz_devices *devices)
{
    free(devices->items);
    free(devices);
}

/* ---- On the thread ---- */

/* Returns: where the actor NUMBER stands, or would stand. */
static uint32_t place_of(const struct kz_devices *devices, uint32_t number)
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

static struct device *find_or_add(struct kz_devices *devices, uint32_t number)
{
    uint32_t place = place_of(devices, number);
    struct device *found = devices->items + place;

    if (place < devices->count && found->number == number) return found;
    if (devices->count == devices->capacity) {
        devices->capacity = devices->capacity == 0 ? 64 : 2 * devices->capacity;
        devices->items = realloc(devices->items, devices->capacity * sizeof *devices->items);
        KZ_ASSERT(devices->items != NULL);
        found = devices->items + place;
    }
    memmove(found + 1, found, (devices->count - place) * sizeof *found);
    devices->count++;
    *found = (struct device){.number = number};
    return found;
}

/* Takes the entry after the last one that was read. */
static enum kz_status take(struct kz_devices *devices, const uint8_t *record, uint32_t size)
{
    int64_t time = kz_record_time(record);
    uint32_t author = kz_record_actor(record);
    struct kz_entry entry;
    uint8_t result = 0;

    if (kz_record_type(record) == KZ_ACTOR && kz_record_decode(record, size, &entry) == KZ_OK) {
        enum kz_status status =
            kz_log_read_results(devices->log, devices->read + 1, 1, &result, &devices->error);
        if (status != KZ_OK) return status;
        if (result == KZ_RESULT_OK) find_or_add(devices, entry.actor_entry.number)->since = time;
    }
    if (author != 0) find_or_add(devices, author)->last = time;
    devices->read++;
    return KZ_OK;
}

static void read_entries(uv_work_t *work)
{
    struct kz_devices *devices = work->data;
    enum kz_status status = KZ_OK;

    while (status == KZ_OK && devices->read < devices->stored) {
        struct kz_batch *batch = NULL;
        uint64_t left = devices->stored - devices->read;
        status = kz_log_read(devices->log, devices->read + 1, left < PIECE ? (uint32_t)left : PIECE,
                             PIECE_SIZE, &batch, &devices->error);
        for (uint32_t i = 0; status == KZ_OK && i < batch->count; i++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            status = take(devices, record, size);
        }
        kz_batch_release(batch);
    }
}

/* ---- On the loop ---- */

static void on_read(uv_work_t *work, int status)
{
    struct kz_devices *devices = work->data;

    (void)status;
    while (devices->waiters != NULL) {
        struct waiter *waiter = devices->waiters;
        devices->waiters = waiter->next;
        if (devices->read < devices->stored) {
            kz_mirror_note_disk_error(waiter->call->gateway->follower, &devices->error);
            kz_reply_word(waiter->call, "busy", "the gateway's copy of the ledger cannot be read");
        } else {
            waiter->answer(waiter->call);
        }
        free(waiter);
    }
    devices->is_busy = false;
}

void kz_devices_read(struct kz_call *call, void (*answer)(struct kz_call *call))
{
    struct kz_gateway *gateway = call->gateway;
    struct kz_devices *devices = gateway->devices;
    struct waiter *waiter = kz_allocator_system.allocate(NULL, sizeof *waiter);

    *waiter = (struct waiter){.call = call, .answer = answer, .next = devices->waiters};
    devices->waiters = waiter;
    if (devices->is_busy) return;
    devices->is_busy = true;
    devices->log = kz_mirror_log(gateway->follower);
    devices->stored = kz_mirror_stored(gateway->follower);
    devices->work.data = devices;
    int queued = uv_queue_work(gateway->loop, &devices->work, read_entries, on_read);
    KZ_ASSERT(queued == 0);
}

void kz_devices_tell(const struct kz_devices *devices, uint32_t number, int64_t *out_since,
                     int64_t *out_last)
{
    uint32_t place = place_of(devices, number);
    bool is_there = place < devices->count && devices->items[place].number == number;

    *out_since = is_there ? devices->items[place].since : 0;
    *out_last = is_there ? devices->items[place].last : 0;
}
