/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the marks of the portal's import (register/ledger) and of its move (reorganising). */
#include "client/replay/explain/bulk_operation.h"

#include "statemachine/record/import_request.h"

#include <string.h>

#define MOVE_PREFIX "kezek/moved/"

/* Returns the evidence of ENTRY, or NULL if a move writes no evidence in an entry of its type. */
static const uint8_t *evidence_of(const struct kz_entry *entry)
{
    if (entry->type == KZ_APPLICATION) return entry->application.evidence;
    if (entry->type == KZ_REDATE) return entry->redate.evidence;
    if (entry->type == KZ_RECLASSIFY) return entry->reclassify.evidence;
    return entry->type == KZ_ATTEND ? entry->attend.evidence : NULL;
}

static enum kz_bulk mark_of(const struct kz_entry *entry)
{
    const uint8_t *evidence = evidence_of(entry);

    if (kz_import_request_matches(entry->request)) return KZ_BULK_IMPORT;
    return evidence != NULL && memcmp(evidence, MOVE_PREFIX, sizeof MOVE_PREFIX - 1) == 0
               ? KZ_BULK_MOVE
               : KZ_BULK_NONE;
}

enum kz_bulk kz_bulk_of(const struct kz_machine *machine, const struct kz_entry *entry)
{
    enum kz_bulk mark = mark_of(entry);
    struct kz_actor_fields actor;

    if (mark == KZ_BULK_NONE || !kz_machine_actor(machine, entry->actor, &actor))
        return KZ_BULK_NONE;
    return actor.role == KZ_ADMINISTRATOR ? mark : KZ_BULK_NONE;
}
