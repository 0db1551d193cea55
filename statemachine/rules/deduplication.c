/* SPDX-License-Identifier: Apache-2.0 */
/* The detection of duplicate requests (R29), which makes retries idempotent.
 *
 * Remembered requests are stored in a hash index by request id, and in a linked list from the
 * oldest to the newest. Times never decrease along the list.
 *
 * Each entry removes at most EXPIRED_PER_ENTRY_MAX expired requests, so that no single entry pays
 * for a whole day's requests. An expired request may therefore still be stored, so lookups check
 * its time.
 */
#include "statemachine/base/bytes.h"
#include "statemachine/base/uninitialized.h"
#include "statemachine/rules/internal.h"

#include <string.h>

#define RETENTION_MS          (400 * KZ_MS_PER_DAY)
#define EXPIRED_PER_ENTRY_MAX 2

/* Computes a hash of ENTRY's type and fields. The hash distinguishes a retry from a different
 * command that has the same request id.
 *
 * The encoded fields are the input of the hash function. Its seed contains the entry's type, and a
 * flag that says whether the optional field `applied_at` is present. Without that flag, an omitted
 * `applied_at` would hash like the value 0. The seed is laid out like the first four bytes of a
 * version 1 record.
 */
static void fingerprint(const struct kz_entry *entry, uint8_t out[static KZ_FINGERPRINT_SIZE])
{
    KZ_UNINITIALIZED uint8_t encoded[KZ_RECORD_SIZE_MAX];
    const uint8_t *record = entry->record != NULL ? entry->record : encoded;
    size_t size = entry->record != NULL ? entry->record_size
                                        : kz_record_encode(entry, encoded, sizeof encoded);
    KZ_ASSERT(size > 0);

    size_t fields_size = size - kz_record_signature_size(entry) - KZ_RECORD_HEADER_SIZE;
    bool has_applied_at = entry->type == KZ_APPLICATION && entry->application.has_applied_at;
    uint32_t seed = 1 | (uint32_t)entry->type << 8 | (uint32_t)has_applied_at << 16;
    struct kz_hash128 hash = kz_hash128_seeded(record + KZ_RECORD_HEADER_SIZE, fields_size, seed);
    uint8_t bytes[KZ_ID_SIZE];
    kz_put_u64(bytes, hash.low);
    kz_put_u64(bytes + 8, hash.high);
    memcpy(out, bytes, KZ_FINGERPRINT_SIZE);
}

static bool is_unexpired(const struct kz_request *request, int64_t now)
{
    return now - request->time <= RETENTION_MS;
}

/* Returns the slot of the request with this ID that has not expired at time NOW. If there is none,
 * returns KZ_NO_SLOT. OUT_SEARCH then records where the search of the index ended, so that the ID
 * can be inserted without a second search. */
static uint32_t find(const struct kz_machine *machine, const uint8_t id[static KZ_ID_SIZE],
                     int64_t now, struct kz_index_search *out_search)
{
    *out_search = kz_index_begin_search(&machine->request_index, kz_id_hash(machine, id));
    uint32_t slot = kz_index_next(out_search);
    for (; slot != KZ_NO_SLOT; slot = kz_index_next(out_search)) {
        const struct kz_request *request = kz_request_at(machine, slot);
        if (memcmp(request->id, id, KZ_ID_SIZE) == 0 && is_unexpired(request, now)) break;
    }
    return slot;
}

void kz_dedup_expire(struct kz_machine *machine, int64_t now)
{
    for (int i = 0; i < EXPIRED_PER_ENTRY_MAX && machine->oldest_request != KZ_NO_SLOT; i++) {
        uint32_t slot = machine->oldest_request;
        const struct kz_request *request = kz_request_at(machine, slot);
        if (is_unexpired(request, now)) return;

        kz_digest_subtract(machine, KZ_OBJECT_REQUEST, slot, kz_digest_of_request(request));
        machine->oldest_request = request->newer;
        if (machine->oldest_request == KZ_NO_SLOT) machine->newest_request = KZ_NO_SLOT;
        kz_index_remove(&machine->request_index, kz_id_hash(machine, request->id), slot);
        kz_table_remove(&machine->requests, slot);
    }
}

void kz_dedup_remember(struct kz_machine *machine, const struct kz_index_search *search,
                       uint32_t index, const struct kz_entry *entry, enum kz_result result)
{
    uint32_t slot = kz_table_add(&machine->requests);
    struct kz_request *request = kz_request_at(machine, slot);
    memcpy(request->id, entry->request, KZ_ID_SIZE);
    request->time = entry->time;
    request->index = index;
    request->newer = KZ_NO_SLOT;
    request->result = (uint8_t)result;
    fingerprint(entry, request->fingerprint);
    kz_index_add_at(&machine->request_index, search, slot);
    kz_digest_add(machine, KZ_OBJECT_REQUEST, slot, kz_digest_of_request(request));

    if (machine->newest_request == KZ_NO_SLOT)
        machine->oldest_request = slot;
    else
        kz_request_at(machine, machine->newest_request)->newer = slot;
    machine->newest_request = slot;
}

bool kz_dedup_is_tracked(const struct kz_entry *entry)
{
    return kz_has_request(entry->request) && !kz_type_is_clock(entry->type) &&
           !kz_type_is_cluster(entry->type);
}

bool kz_dedup_is_duplicate(const struct kz_machine *machine, const struct kz_entry *entry,
                           int64_t now, struct kz_index_search *out_search,
                           struct kz_outcome *out_outcome)
{
    if (!kz_dedup_is_tracked(entry)) return false;
    uint32_t slot = find(machine, entry->request, now, out_search);
    if (slot == KZ_NO_SLOT) return false;

    const struct kz_request *request = kz_request_at(machine, slot);
    uint8_t incoming[KZ_FINGERPRINT_SIZE];
    fingerprint(entry, incoming);
    bool same = memcmp(incoming, request->fingerprint, KZ_FINGERPRINT_SIZE) == 0;
    *out_outcome =
        same ? (struct kz_outcome){KZ_RESULT_REPEATED, (enum kz_result)request->result,
                                   .first_index = request->index}
             : (struct kz_outcome){KZ_RESULT_CONFLICT, .first_result = KZ_RESULT_CONFLICT};
    return true;
}

bool kz_machine_is_duplicate(const struct kz_machine *machine, const struct kz_entry *entry,
                             int64_t now, struct kz_outcome *out_outcome)
{
    struct kz_index_search search;
    return kz_dedup_is_duplicate(machine, entry, now, &search, out_outcome);
}

bool kz_machine_request(const struct kz_machine *machine, const uint8_t request[static KZ_ID_SIZE],
                        int64_t now, uint64_t *out_index, enum kz_result *out_result)
{
    struct kz_index_search search;
    uint32_t slot = find(machine, request, now, &search);
    if (slot == KZ_NO_SLOT) return false;

    *out_index = kz_request_at(machine, slot)->index;
    *out_result = (enum kz_result)kz_request_at(machine, slot)->result;
    return true;
}
