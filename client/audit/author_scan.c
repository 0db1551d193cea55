/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the ledger forwards, and decodes only the few entries that concern roles or codes. */
#include "client/audit/author_scan.h"

#include "client/audit/read_ahead.h"
#include "client/audit/replay.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>

#define BATCH_COUNT_MAX 1024
#define BATCH_SIZE_MAX  (1 << 20)

/* Returns true if entries of TYPE can decide whether an `actor` entry is accepted. */
static bool decides_roles(enum kz_entry_type type)
{
    return type == KZ_ACTOR || type == KZ_TERRITORY || type == KZ_KINDERGARTEN ||
           type == KZ_MEMBERSHIP || type == KZ_VERSION_ENTRY;
}

static struct kz_action summarize(const struct kz_author_scan *scan, uint64_t index,
                                  const struct kz_entry *entry)
{
    struct kz_actor_fields writer;
    bool has_writer = kz_machine_actor(scan->actors, entry->actor, &writer);
    struct kz_action action = {
        .index = index,
        .time = entry->time,
        .type = (uint8_t)entry->type,
        .application = kz_record_application(entry),
    };
    kz_action_attribute(&action, entry, has_writer ? &writer : NULL,
                        kz_machine_has_actors(scan->actors), scan->has_signatures);
    return action;
}

static void take_code(struct kz_author_scan *scan, uint64_t index, const struct kz_entry *entry)
{
    uint64_t application = entry->secret.application;
    if (application == 0 || kz_change_index_step(scan->changes, index, application) == NULL) return;
    scan->codes =
        kz_alloc_reserve(scan->codes, scan->code_count, &scan->code_capacity, sizeof *scan->codes);
    scan->codes[scan->code_count++] = summarize(scan, index, entry);
    kz_application_map_set(&scan->latest_codes, (uint32_t)application, scan->code_count);
}

static enum kz_status take_role(struct kz_author_scan *scan, uint64_t index,
                                const struct kz_entry *entry, struct kz_error *error)
{
    struct kz_outcome outcome;
    bool is_refused = false;
    enum kz_status status =
        kz_type_is_cluster(entry->type)
            ? KZ_OK
            : kz_result_finder_find(&scan->results, scan->log, index, &is_refused, error);
    if (status != KZ_OK || is_refused) return status;

    status = kz_machine_apply(scan->actors, kz_machine_applied(scan->actors) + 1, entry, &outcome);
    if (status == KZ_OK) return KZ_OK;
    return kz_error_set(
        error, status,
        "entry %" PRIu64 " cannot be applied; for the reason, run: kezek-audit verify", index);
}

static enum kz_status take_record(struct kz_author_scan *scan, const struct kz_batch *batch,
                                  uint32_t offset, struct kz_error *error)
{
    struct kz_entry entry;
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, offset, &size);
    uint64_t index = ++scan->scanned;
    scan->has_signatures |= size >= KZ_RECORD_HEADER_SIZE && kz_record_is_signed(record);
    if (size >= KZ_RECORD_HEADER_SIZE && kz_record_type(record) != KZ_SECRET &&
        !decides_roles(kz_record_type(record)))
        return KZ_OK;

    enum kz_status status = kz_read_ahead_decode(batch, offset, &entry, error);
    if (status != KZ_OK) return status;
    if (entry.type != KZ_SECRET) return take_role(scan, index, &entry, error);
    take_code(scan, index, &entry);
    return KZ_OK;
}

static enum kz_status scan_to(struct kz_author_scan *scan, uint64_t last, struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    KZ_ASSERT(scan->scanned <= last);
    while (status == KZ_OK && scan->scanned < last) {
        struct kz_batch *batch = NULL;
        uint64_t left = last - scan->scanned;
        uint32_t count = left < BATCH_COUNT_MAX ? (uint32_t)left : BATCH_COUNT_MAX;
        status = kz_log_read(scan->log, scan->scanned + 1, count, BATCH_SIZE_MAX, &batch, error);
        if (status != KZ_OK) return status;
        for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++)
            status = take_record(scan, batch, i, error);
        kz_batch_release(batch);
    }
    return status;
}

enum kz_status kz_author_scan_find(struct kz_author_scan *scan, uint64_t index,
                                   struct kz_authorship *out_authorship, struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    if (scan->actors == NULL) scan->actors = kz_replay_machine();
    enum kz_status status = kz_log_read(scan->log, index, 1, KZ_RECORD_SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status;

    status = kz_read_ahead_decode(batch, 0, &entry, error);
    if (status == KZ_OK && entry.actor != 0) status = scan_to(scan, index - 1, error);
    if (status == KZ_OK) {
        *out_authorship = (struct kz_authorship){.entry = summarize(scan, index, &entry)};
        const struct kz_action *action = &out_authorship->entry;
        uint32_t code = kz_application_map_get(&scan->latest_codes, (uint32_t)action->application);
        if (code != 0 && kz_action_follows_new_code(action, &scan->codes[code - 1]))
            out_authorship->new_code = scan->codes[code - 1];
    }
    kz_batch_release(batch);
    return status;
}

void kz_author_scan_finish(struct kz_author_scan *scan)
{
    kz_machine_destroy(scan->actors);
    kz_result_finder_finish(&scan->results);
    free(scan->codes);
    kz_application_map_finish(&scan->latest_codes);
    *scan = (struct kz_author_scan){0};
}
