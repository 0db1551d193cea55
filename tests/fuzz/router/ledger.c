/* SPDX-License-Identifier: Apache-2.0 */
/* The cluster's ledger, and a stand-in for the receiver that passes its entries to the mirror. */
#include "client/replay/mirror/receiver.h"
#include "log/merkle/sha256.h"
#include "log/merkle/tree.h"
#include "statemachine/positions/waiting_list_copy.h"
#include "tests/fuzz/router/harness.h"

#define ENTRIES_MAX 65536
#define FIRST_TIME  INT64_C(1794805200000) /* 2026-11-16 10:00 +05:00 */

static struct kz_batch *entries;
static uint8_t results[ENTRIES_MAX];
static struct kz_machine *machine;
static int64_t start_time = FIRST_TIME;
static struct kz_receiver *mirror; /* It is NULL unless the mirror is receiving. */
static uint32_t delivered_count;

/* The part of the ledger with which every input starts. */
static struct {
    uint32_t count;
    size_t size;
    int64_t time;
} prepared;

static void deliver(void *task)
{
    uint32_t count = *(uint32_t *)task;

    while (mirror != NULL && delivered_count < count) {
        uint32_t first = delivered_count;
        delivered_count =
            count - first > KZ_RECEIVER_BATCH_MAX ? first + KZ_RECEIVER_BATCH_MAX : count;
        struct kz_batch *batch = kz_batch_slice(entries, first + 1, delivered_count + 1);
        kz_receiver_note(mirror, batch);
        mirror->is_current = true;
        mirror->confirmed_ms = 1;
        mirror->on_batch(mirror->data, batch, results + first);
    }
}

static void schedule_delivery(void)
{
    static const uint64_t lags_ms[] = {0, 10, 400, 11000};
    uint64_t lag_ms = lags_ms[settings[SETTING_MIRROR] % COUNT(lags_ms)];

    if (mirror != NULL)
        *(uint32_t *)schedule(CHANNEL_MIRROR, lag_ms, deliver, sizeof(uint32_t)) = entries->count;
}

static struct kz_outcome apply(uint32_t offset)
{
    struct kz_entry entry;
    struct kz_outcome outcome;
    uint32_t size;
    const uint8_t *record = kz_batch_record(entries, offset, &size);

    KZ_ASSERT(kz_record_decode(record, size, &entry) == KZ_OK);
    KZ_ASSERT(kz_machine_apply(machine, offset + 1, &entry, &outcome) == KZ_OK);
    results[offset] = (uint8_t)outcome.result;
    return outcome;
}

struct kz_outcome ledger_append(struct kz_entry entry)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];

    entry.time = ledger_now();
    kz_batch_put(entries, 1, record, (uint32_t)kz_record_encode(&entry, record, sizeof record));
    schedule_delivery();
    return apply(entries->count - 1);
}

void ledger_advance(int64_t span_ms)
{
    struct kz_entry entry;

    start_time += span_ms;
    while (kz_machine_due(machine, ledger_now(), &entry, 1) > 0)
        KZ_ASSERT(ledger_append(entry).result == KZ_RESULT_OK);
}

static void append_checkpoint(void)
{
    struct kz_entry entry = {.type = KZ_CHECKPOINT};
    struct kz_checkpoint_fields *checkpoint = &entry.checkpoint;
    struct kz_tree tree = {0};
    struct kz_waiting_copy waiting;
    char text[KZ_CHECKPOINT_TEXT_SIZE];

    (void)ledger_append((struct kz_entry){.type = KZ_BARRIER});
    *checkpoint = (struct kz_checkpoint_fields){.at = entries->count,
                                                .version = kz_machine_rules(machine),
                                                .count = 1,
                                                .signatures = {{.node = 1}}};
    uint8_t (*leaves)[KZ_LEAF_HASH_SIZE] = kz_alloc_zeroed(entries->count * sizeof *leaves);
    kz_batch_hash(entries, leaves);
    kz_tree_add_all(&tree, leaves, entries->count);
    free(leaves);
    kz_tree_root(&tree, checkpoint->root);
    kz_machine_digest(machine, checkpoint->state);
    kz_sha256(results, entries->count, checkpoint->results);
    kz_waiting_capture(machine, &kz_allocator_system, &waiting);
    checkpoint->queues = waiting.count;
    kz_positions_root(waiting.queues, waiting.count, checkpoint->positions);
    kz_waiting_release(&waiting, &kz_allocator_system);

    size_t size = kz_checkpoint_text(CLUSTER_ID, checkpoint, text, sizeof text);
    memcpy(checkpoint->signatures[0].key, kz_key_public(credentials_key('o')), KZ_KEY_SIZE);
    KZ_ASSERT(kz_key_sign(credentials_key('o'), text, size, checkpoint->signatures[0].signature));
    (void)ledger_append(entry);
}

void ledger_prepare(void)
{
    entries = kz_batch_create(1, ENTRIES_MAX, (size_t)8 << 20);
    machine = kz_machine_create(&kz_allocator_system, 1);
    town_write();
    append_checkpoint();
    prepared.count = entries->count;
    prepared.size = entries->size;
    prepared.time = start_time;
    ledger_close();
}

void ledger_open(void)
{
    entries->count = prepared.count;
    entries->size = prepared.size;
    start_time = prepared.time;
    delivered_count = 0;
    machine = kz_machine_create(&kz_allocator_system, 1);
    for (uint32_t i = 0; i < entries->count; i++)
        (void)apply(i);
}

void ledger_close(void)
{
    kz_machine_destroy(machine);
}

const struct kz_machine *ledger_machine(void)
{
    return machine;
}

int64_t ledger_now(void)
{
    return start_time + (int64_t)schedule_elapsed_ms();
}

void ledger_report_rollback(void)
{
    if (mirror != NULL) mirror->on_cluster_mismatch(mirror->data, 1, NULL);
}

void ledger_report_divergence(void)
{
    (void)ledger_append((struct kz_entry){.type = KZ_BARRIER});
    results[entries->count - 1] = KZ_RESULT_INVALID;
}

/* ---- client/replay/mirror/receiver.h ---- */

enum kz_status kz_receiver_check(const struct kz_mirror_options *options, struct kz_error *error)
{
    (void)options, (void)error;
    return KZ_OK;
}

void kz_receiver_init(struct kz_receiver *receiver, uv_loop_t *loop,
                      const struct kz_mirror_options *options)
{
    (void)options;
    (void)uv_timer_init(loop, &receiver->timer);
}

void kz_receiver_note(struct kz_receiver *receiver, struct kz_batch *batch)
{
    kz_batch_release(receiver->last);
    receiver->last = kz_batch_retain(batch);
}

void kz_receiver_start(struct kz_receiver *receiver)
{
    mirror = receiver;
    schedule_delivery();
}

void kz_receiver_tick(struct kz_receiver *receiver)
{
    (void)receiver;
}

uint64_t kz_receiver_outdated_ms(const struct kz_receiver *receiver)
{
    (void)receiver;
    return 0;
}

void kz_receiver_stop(struct kz_receiver *receiver)
{
    receiver->is_current = false;
    mirror = NULL;
}

bool kz_receiver_finish(struct kz_receiver *receiver)
{
    kz_receiver_stop(receiver);
    kz_batch_release(receiver->last);
    receiver->last = NULL;
    return false;
}
