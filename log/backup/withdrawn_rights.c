/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the actors at the last restored entry with those at the end of the ledger, and collects
 * the applications whose code was replaced in between. */
#include "log/backup/withdrawn_rights.h"

#include "log/backup/integrity_check.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>

struct compared_actor {
    uint32_t number;
    struct kz_actor_fields kept; /* As of the last restored entry. It is zero for a later actor. */
    struct kz_actor_fields latest; /* After the discarded entries that are not a thief's. */
    bool is_thiefs;                /* True while a thief can write in its name. */
};

struct rights_scan {
    struct kz_withdrawn_rights *rights;
    struct kz_log *log;
    uint64_t last;
    const struct kz_stolen_actors *stolen;
    struct compared_actor *actors; /* By ascending number. */
    uint32_t count;
    uint32_t capacity;
    uint32_t code_capacity;
    uint32_t highest_actor; /* In the restored entries, including refused ones. */
};

/* Returns the rank of the first actor whose number is at least NUMBER. */
static uint32_t rank_of(const struct rights_scan *scan, uint32_t number)
{
    return KZ_PARTITION_POINT(i, scan->count, scan->actors[i].number < number);
}

static struct compared_actor *find_actor(const struct rights_scan *scan, uint32_t number)
{
    uint32_t rank = rank_of(scan, number);
    return rank < scan->count && scan->actors[rank].number == number ? &scan->actors[rank] : NULL;
}

static struct compared_actor *add_actor(struct rights_scan *scan, uint32_t number)
{
    uint32_t rank = rank_of(scan, number);
    scan->actors =
        kz_alloc_reserve(scan->actors, scan->count, &scan->capacity, sizeof *scan->actors);
    struct compared_actor *actor = &scan->actors[rank];
    memmove(actor + 1, actor, (scan->count++ - rank) * sizeof *actor);
    *actor = (struct compared_actor){.number = number};
    return actor;
}

static bool is_stolen(const struct rights_scan *scan, const uint8_t key[static KZ_HASH_SIZE])
{
    for (uint32_t i = 0; i < scan->stolen->count; i++) {
        const struct compared_actor *actor = find_actor(scan, scan->stolen->numbers[i]);
        if (memcmp(actor->kept.key_hash, key, KZ_HASH_SIZE) == 0) return true;
    }
    return false;
}

/* Orders rights. The actor's number is no part of a right. */
static int compare_rights(const void *one, const void *other)
{
    const struct kz_actor_fields *a = one;
    const struct kz_actor_fields *b = other;
    if (a->role != b->role) return a->role < b->role ? -1 : 1;
    if (a->territory != b->territory) return a->territory < b->territory ? -1 : 1;
    if (a->kindergarten != b->kindergarten) return a->kindergarten < b->kindergarten ? -1 : 1;
    return memcmp(a->key_hash, b->key_hash, KZ_HASH_SIZE);
}

/* ---- Reading the ledger ---- */

static void take_actor(struct rights_scan *scan, const struct kz_actor_fields *fields, bool is_kept,
                       bool is_by_thief)
{
    struct compared_actor *actor = find_actor(scan, fields->number);
    if (actor == NULL) actor = add_actor(scan, fields->number);
    if (!is_by_thief) actor->latest = *fields;
    if (is_kept)
        actor->kept = *fields;
    else
        actor->is_thiefs =
            is_stolen(scan, fields->key_hash) || compare_rights(fields, &actor->latest) != 0;
}

static void take_secret(struct rights_scan *scan, uint64_t application, const uint8_t *record,
                        uint32_t size)
{
    struct kz_withdrawn_rights *rights = scan->rights;
    uint8_t hash[KZ_SHA256_SIZE];
    rights->codes = kz_alloc_reserve(rights->codes, rights->code_count, &scan->code_capacity,
                                     sizeof *rights->codes);
    struct kz_voided_code *code = &rights->codes[rights->code_count++];
    kz_sha256(record, size, hash); /* Unlike the record's leaf hash, this one is not public. */
    code->application = application;
    memcpy(code->request, hash, KZ_ID_SIZE);
}

/* Finds out whether entry INDEX counts as accepted. */
static enum kz_status read_acceptance(const struct rights_scan *scan, uint64_t index,
                                      bool *out_is_accepted, struct kz_error *error)
{
    uint8_t result = KZ_RESULT_OK;
    enum kz_status status = index <= kz_log_applied_index(scan->log)
                                ? kz_log_read_results(scan->log, index, 1, &result, error)
                                : KZ_OK;
    *out_is_accepted = status != KZ_OK || result == KZ_RESULT_OK;
    return status == KZ_CORRUPT && index > scan->last ? KZ_OK : status;
}

static enum kz_status take(struct rights_scan *scan, uint64_t index, const uint8_t *record,
                           uint32_t size, struct kz_error *error)
{
    struct kz_entry entry;
    bool is_kept = index <= scan->last;
    bool is_accepted = false;
    if (size < KZ_RECORD_HEADER_SIZE) return KZ_OK;
    enum kz_entry_type type = kz_record_type(record);
    const struct compared_actor *author =
        is_kept ? NULL : find_actor(scan, kz_record_actor(record));
    bool is_by_thief = author != NULL && author->is_thiefs;
    scan->rights->has_thief_written |= is_by_thief;
    if (type != KZ_ACTOR && type != (is_kept ? KZ_VERSION_ENTRY : KZ_SECRET)) return KZ_OK;
    if (kz_record_decode(record, size, &entry) != KZ_OK) return KZ_OK;
    if (type == KZ_ACTOR && is_kept && entry.actor_entry.number > scan->highest_actor)
        scan->highest_actor = entry.actor_entry.number;
    enum kz_status status = read_acceptance(scan, index, &is_accepted, error);
    if (status != KZ_OK || !is_accepted) return status;

    if (type == KZ_ACTOR) take_actor(scan, &entry.actor_entry, is_kept, is_by_thief);
    if (type == KZ_VERSION_ENTRY && entry.version.rules > scan->rights->rules)
        scan->rights->rules = entry.version.rules;
    if (type == KZ_SECRET && !is_by_thief && entry.secret.application <= scan->last)
        take_secret(scan, entry.secret.application, record, size);
    return KZ_OK;
}

static enum kz_status scan_range(struct rights_scan *scan, uint64_t next, uint64_t end,
                                 struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    while (status == KZ_OK && next <= end) {
        struct kz_batch *batch = NULL;
        status = kz_integrity_check_read(scan->log, next, end, &batch, error);
        if (status == KZ_CORRUPT && next > scan->last) {
            status = KZ_OK;
            next++;
        }
        for (uint32_t i = 0; batch != NULL && i < batch->count && status == KZ_OK; i++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            status = take(scan, next++, record, size, error);
        }
        kz_batch_release(batch);
    }
    return status;
}

/* ---- At the last restored entry ---- */

static uint32_t find_unused_actor(const struct rights_scan *scan)
{
    if (scan->highest_actor < UINT32_MAX) return scan->highest_actor + 1;
    uint32_t number = 1;
    while (find_actor(scan, number) != NULL)
        number++;
    return number;
}

static enum kz_status mark_stolen(struct rights_scan *scan, struct kz_error *error)
{
    for (uint32_t i = 0; i < scan->stolen->count; i++) {
        if (find_actor(scan, scan->stolen->numbers[i]) != NULL) continue;
        return kz_error_set(error, KZ_USAGE,
                            "--stolen: there is no actor %" PRIu32 " at entry %" PRIu64
                            ". Name the actor whose key was stolen, not one that the thief added",
                            scan->stolen->numbers[i], scan->last);
    }
    for (uint32_t i = 0; i < scan->count; i++)
        scan->actors[i].is_thiefs = is_stolen(scan, scan->actors[i].kept.key_hash);
    return KZ_OK;
}

/* ---- At the end ---- */

static void collect_actors(const struct rights_scan *scan)
{
    struct kz_withdrawn_rights *rights = scan->rights;
    if (scan->count == 0) return;
    struct kz_actor_fields *latest = kz_alloc_resize(NULL, scan->count * sizeof *latest);
    for (uint32_t i = 0; i < scan->count; i++)
        latest[i] = scan->actors[i].latest;
    qsort(latest, scan->count, sizeof *latest, compare_rights);

    rights->actors = kz_alloc_resize(NULL, scan->count * sizeof *rights->actors);
    rights->lacks_administrator = true;
    for (uint32_t i = 0; i < scan->count; i++) {
        const struct kz_actor_fields *kept = &scan->actors[i].kept;
        if (kept->number == 0 || kept->role == KZ_ROLE_NONE) continue;
        if (is_stolen(scan, kept->key_hash) ||
            bsearch(kept, latest, scan->count, sizeof *latest, compare_rights) == NULL)
            rights->actors[rights->actor_count++] = *kept;
        else if (kept->role == KZ_ADMINISTRATOR && kept->territory == 0)
            rights->lacks_administrator = false;
    }
    free(latest);
}

static int compare_codes(const void *one, const void *other)
{
    const struct kz_voided_code *a = one;
    const struct kz_voided_code *b = other;
    if (a->application != b->application) return a->application < b->application ? -1 : 1;
    return memcmp(a->request, b->request, KZ_ID_SIZE);
}

/* Sorts the codes, and keeps one for each application. An unapplied `secret` may also name an
 * application that does not exist. */
static enum kz_status settle_codes(const struct rights_scan *scan, struct kz_error *error)
{
    struct kz_withdrawn_rights *rights = scan->rights;
    enum kz_status status = KZ_OK;
    uint64_t previous = 0;
    uint32_t count = rights->code_count;
    if (count > 0) qsort(rights->codes, count, sizeof *rights->codes, compare_codes);
    rights->code_count = 0;
    for (uint32_t i = 0; i < count && status == KZ_OK; i++) {
        uint64_t number = rights->codes[i].application;
        bool is_accepted = false;
        uint32_t size = 0;
        struct kz_batch *batch = NULL;
        if (number == previous) continue;
        previous = number;
        status = kz_log_read(scan->log, number, 1, SIZE_MAX, &batch, error);
        if (status == KZ_OK) status = read_acceptance(scan, number, &is_accepted, error);
        if (status == KZ_OK && is_accepted &&
            kz_record_type(kz_batch_record(batch, 0, &size)) == KZ_APPLICATION)
            rights->codes[rights->code_count++] = rights->codes[i];
        kz_batch_release(batch);
    }
    return status;
}

enum kz_status kz_withdrawn_rights_find(struct kz_log *log, uint64_t last, uint64_t end,
                                        const struct kz_stolen_actors *stolen,
                                        struct kz_withdrawn_rights *out_rights,
                                        struct kz_error *error)
{
    struct rights_scan scan = {.rights = out_rights, .log = log, .last = last, .stolen = stolen};
    *out_rights = (struct kz_withdrawn_rights){};
    enum kz_status status = scan_range(&scan, 1, last, error);
    out_rights->unused_actor = find_unused_actor(&scan);
    if (status == KZ_OK) status = mark_stolen(&scan, error);
    if (status == KZ_OK) status = scan_range(&scan, last + 1, end, error);
    if (status == KZ_OK) status = settle_codes(&scan, error);
    if (status == KZ_OK) collect_actors(&scan);
    free(scan.actors);
    return status;
}

void kz_withdrawn_rights_finish(struct kz_withdrawn_rights *rights)
{
    free(rights->actors);
    free(rights->codes);
    *rights = (struct kz_withdrawn_rights){};
}
