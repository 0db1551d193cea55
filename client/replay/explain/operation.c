/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the marks of the portal's import (register/ledger) and of its move (reorganising). The
 * endings of a move and of a closing have no mark, and are recognized by the state around them. */
#include "client/replay/explain/operation.h"

#include "client/common/json/admission.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/date.h"
#include "statemachine/record/import_request.h"
#include "statemachine/record/schema.h"

#include <string.h>

#define MOVE_PREFIX "kezek/moved/"

bool kz_operation_read_mark(const struct kz_entry *entry, uint64_t *out_original)
{
    const uint8_t *evidence = kz_entry_evidence(entry);

    if (evidence == NULL || memcmp(evidence, MOVE_PREFIX, sizeof MOVE_PREFIX - 1) != 0)
        return false;
    *out_original = 0;
    for (size_t i = sizeof MOVE_PREFIX - 1; i < KZ_ID_SIZE; i++)
        *out_original = *out_original << 8 | evidence[i];
    return true;
}

/* A `twin` of a move has the mark too, but changes no position. */
static bool may_be_arrival(enum kz_entry_type type)
{
    return type == KZ_APPLICATION || type == KZ_REDATE || type == KZ_RECLASSIFY ||
           type == KZ_ATTEND;
}

bool kz_operation_is_by_administrator(const struct kz_machine *machine,
                                      const struct kz_entry *entry)
{
    struct kz_actor_fields actor;

    return kz_machine_actor(machine, entry->actor, &actor) && actor.role == KZ_ADMINISTRATOR;
}

static struct kz_application_view view_of(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view application;
    bool exists = kz_machine_application(machine, number, &application);

    KZ_ASSERT(exists);
    return application;
}

static int32_t today_in(const struct kz_machine *machine, uint32_t number)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    int32_t minutes = 0;
    bool exists = kz_machine_territory(machine, number, &territory, &policy);

    KZ_ASSERT(exists);
    return kz_date_at(kz_machine_time(machine), territory.utc_offset_minutes, &minutes);
}

static struct kz_admission admission_of(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_text text;

    if (kz_machine_details(machine, territory, 0, &text) == 0) return (struct kz_admission){0};
    return kz_admission_parse(text, today_in(machine, territory));
}

bool kz_operation_has_same_code(const struct kz_machine *machine, uint64_t a, uint64_t b)
{
    uint8_t secrets[2][KZ_ID_SIZE];
    bool exist =
        kz_machine_secret(machine, a, secrets[0]) && kz_machine_secret(machine, b, secrets[1]);

    KZ_ASSERT(exist);
    return memcmp(secrets[0], secrets[1], KZ_ID_SIZE) == 0;
}

/* Returns the copy of OLD. Without one, returns the newest application of its child and kind in the
 * territory MERGED_INTO, or 0. */
static uint64_t find_successor(const struct kz_machine *machine,
                               const struct kz_application_view *old, uint32_t merged_into)
{
    uint64_t numbers[KZ_APPLICATIONS_OF_CHILD_MAX];
    uint32_t count = kz_machine_applications_of_child(machine, old->child, numbers,
                                                      KZ_APPLICATIONS_OF_CHILD_MAX);
    uint64_t copy = 0;
    uint64_t own = 0;

    for (uint32_t i = 0; i < count; i++) {
        const struct kz_application_view other = view_of(machine, numbers[i]);
        uint32_t territory = other.queue.territory;

        if (other.queue.kind != old->queue.kind || territory == old->queue.territory) continue;
        if (other.number > old->number && other.number > copy &&
            other.applied_at <= old->applied_at &&
            kz_operation_has_same_code(machine, old->number, other.number))
            copy = other.number;
        if (territory == merged_into && other.number > own) own = other.number;
    }
    return copy != 0 ? copy : own;
}

uint64_t kz_operation_find_copy(const struct kz_machine *machine,
                                const struct kz_application_view *old)
{
    return find_successor(machine, old, 0);
}

uint64_t kz_operation_read_successor(const struct kz_machine *machine, const struct kz_entry *entry)
{
    KZ_ASSERT(kz_type_is_ending(entry->type));
    if (kz_machine_author(machine, entry) != KZ_AUTHOR_DEPARTMENT) return 0;
    const struct kz_application_view old = view_of(machine, kz_record_application(entry));
    bool may_merge = entry->type == KZ_WITHDRAW && kz_operation_is_by_administrator(machine, entry);
    return find_successor(machine, &old,
                          may_merge ? admission_of(machine, old.queue.territory).merged_into : 0);
}

/* Earlier releases gave the file's fingerprint only to the children with a privilege. The others of
 * one day count as one file. */
uint32_t kz_operation_read_file(const struct kz_machine *machine, const struct kz_entry *entry)
{
    static const uint8_t zeros[KZ_ID_SIZE];
    const struct kz_application_fields *fields = &entry->application;

    KZ_ASSERT(entry->type == KZ_APPLICATION);
    bool has_fingerprint = memcmp(fields->evidence, zeros, KZ_ID_SIZE) != 0;
    uint64_t day = has_fingerprint ? 0 : (uint64_t)today_in(machine, fields->territory);
    return (uint32_t)kz_hash64(fields->evidence, KZ_ID_SIZE, day << 32 | fields->territory) | 1;
}

enum kz_operation kz_operation_read(const struct kz_machine *machine, const struct kz_entry *entry)
{
    uint64_t original = 0;
    bool is_import = kz_import_request_matches(entry->request);
    bool is_arrival = may_be_arrival(entry->type) && kz_operation_read_mark(entry, &original);

    if (!is_import && !is_arrival && !kz_type_is_ending(entry->type)) return KZ_OPERATION_ORDINARY;
    bool is_administrator = kz_operation_is_by_administrator(machine, entry);
    /* Until the first actor is registered, every author has an administrator's rights (R30). */
    if (is_import && (is_administrator || !kz_machine_has_actors(machine)))
        return KZ_OPERATION_IMPORT;
    if (!is_administrator) return KZ_OPERATION_ORDINARY;
    if (is_arrival || kz_operation_read_successor(machine, entry) != 0) return KZ_OPERATION_MOVE;

    const struct kz_queue_id queue = view_of(machine, kz_record_application(entry)).queue;
    return queue.birth_year <= admission_of(machine, queue.territory).closed_until
               ? KZ_OPERATION_CLOSING
               : KZ_OPERATION_ORDINARY;
}
