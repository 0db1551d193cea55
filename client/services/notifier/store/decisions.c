/* SPDX-License-Identifier: Apache-2.0 */
/* Reads, writes and deletes the rows of the table `decisions`, and finds their entries. */
#include "client/services/notifier/store/decisions.h"

#include "client/replay/history/change_index.h"
#include "client/replay/mirror/mirror.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { ID, APPLICATION, REQUEST, ACTOR, REASON, WANTS_QUIET, STORED_AT, COLUMNS };

/* A child cannot leave during a transfer (R44), so the decline of a transfer can be quiet too. */
static bool may_be_quiet(const struct kz_view *view, const struct kz_decision *decision)
{
    if (decision->type == KZ_WITHDRAW || decision->type == KZ_LEAVE) return true;
    const struct kz_step *step =
        kz_change_index_step(view->changes, decision->index, decision->application);
    return step != NULL && kz_step_attendance_event(step) == KZ_TRANSFER_DECLINED;
}

/* Sets the author of DECISION. It stays zero if the ledger had no such actor at that time. */
static enum kz_status find_author(struct kz_decision *decision, const struct kz_view *view,
                                  struct kz_error *error)
{
    uint8_t key[KZ_KEY_PREFIX_SIZE];
    uint64_t index = UINT64_MAX;

    while ((index = kz_head_rights_definition(view->changes, view->machine, decision->actor, index,
                                              key)) != 0) {
        struct kz_batch *batch = NULL;
        uint32_t size = 0;
        enum kz_status status = kz_mirror_read_entry(view->mirror, index, &batch, error);
        if (status != KZ_OK) return status;
        int64_t defined_at = kz_record_time(kz_batch_record(batch, 0, &size));
        kz_batch_release(batch);
        if (defined_at > decision->stored_at) continue;
        memcpy(decision->author, key, sizeof key);
        break;
    }
    return KZ_OK;
}

static bool is_by_author(const struct kz_decision *decision, const struct kz_view *view,
                         const struct kz_entry *entry, uint64_t index)
{
    uint8_t key[KZ_KEY_PREFIX_SIZE];

    return kz_head_rights_definition(view->changes, view->machine, entry->actor, index, key) != 0 &&
           memcmp(key, decision->author, sizeof key) == 0;
}

enum kz_status kz_decision_resolve(struct kz_decision *decision, const struct kz_view *view,
                                   struct kz_error *error)
{
    enum kz_result result = KZ_RESULT_OK;
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    uint64_t index = 0;
    uint32_t size = 0;
    enum kz_status status = find_author(decision, view, error);

    if (status != KZ_OK ||
        !kz_machine_request(view->machine, decision->request, kz_machine_time(view->machine),
                            &index, &result) ||
        result != KZ_RESULT_OK)
        return status;
    status = kz_mirror_read_entry(view->mirror, index, &batch, error);
    if (status != KZ_OK) return status;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (kz_record_decode(record, size, &entry) != KZ_OK) {
        status =
            kz_error_set(error, KZ_CORRUPT, "the mirror's entry %" PRIu64 " is damaged", index);
    } else if (kz_record_application(&entry) == decision->application &&
               is_by_author(decision, view, &entry, index)) {
        decision->index = index;
        decision->time = entry.time;
        decision->type = entry.type;
    }
    kz_batch_release(batch);
    return status;
}

/* ---- Reading ---- */

static void decode(const struct kz_sql_value *columns, struct kz_decision *out)
{
    *out = (struct kz_decision){
        .id = columns[ID].integer,
        .application = (uint64_t)columns[APPLICATION].integer,
        .actor = (uint32_t)columns[ACTOR].integer,
        .wants_quiet = columns[WANTS_QUIET].integer != 0,
        .stored_at = columns[STORED_AT].integer,
    };
    if (columns[REQUEST].size == KZ_ID_SIZE)
        memcpy(out->request, columns[REQUEST].bytes, KZ_ID_SIZE);
    if (columns[REASON].type == KZ_SQL_TEXT)
        (void)snprintf(out->reason, sizeof out->reason, "%s", (const char *)columns[REASON].bytes);
}

static void on_decision(void *context, const struct kz_sql_value *columns)
{
    struct kz_decisions *list = context;

    if (list->count < KZ_DECISIONS_MAX) decode(columns, &list->items[list->count++]);
}

static int compare_newest_first(const void *a, const void *b)
{
    const struct kz_decision *one = a;
    const struct kz_decision *other = b;

    return (one->index < other->index) - (one->index > other->index);
}

enum kz_status kz_decisions_read(struct kz_database *database, const struct kz_view *view,
                                 uint64_t application, struct kz_decisions *out,
                                 struct kz_error *error)
{
    out->count = 0;
    enum kz_status status =
        kz_database_select(database, "SELECT * FROM decisions WHERE application = ?",
                           &KZ_SQL_INTEGER_OF(application), 1, on_decision, out, error);

    for (size_t i = 0; i < out->count && status == KZ_OK; i++) {
        struct kz_decision *decision = &out->items[i];
        status = kz_decision_resolve(decision, view, error);
        decision->is_quiet =
            decision->index != 0 && decision->wants_quiet && may_be_quiet(view, decision);
    }
    qsort(out->items, out->count, sizeof out->items[0], compare_newest_first);
    return status;
}

/* ---- Writing ---- */

static void on_highest_id(void *context, const struct kz_sql_value *columns)
{
    *(uint64_t *)context = (uint64_t)columns[0].integer + 1;
}

enum kz_status kz_decision_write(struct kz_database *database, const struct kz_decision *decision,
                                 struct kz_error *error)
{
    uint64_t id = (uint64_t)decision->id;
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    if (status == KZ_OK && id == 0)
        status = kz_database_execute(database, "SELECT max(id) FROM decisions", on_highest_id, &id,
                                     error);
    const struct kz_sql_value columns[COLUMNS] = {
        [ID] = KZ_SQL_INTEGER_OF(id),
        [APPLICATION] = KZ_SQL_INTEGER_OF(decision->application),
        [REQUEST] = KZ_SQL_BLOB_OF(decision->request, KZ_ID_SIZE),
        [ACTOR] = KZ_SQL_INTEGER_OF(decision->actor),
        [REASON] = KZ_SQL_TEXT_OF(decision->reason),
        [WANTS_QUIET] = KZ_SQL_INTEGER_OF(decision->wants_quiet),
        [STORED_AT] = KZ_SQL_INTEGER_OF(decision->stored_at),
    };
    if (status == KZ_OK) status = kz_database_put(database, "decisions", columns, COLUMNS, error);
    return kz_database_end(database, status, error);
}

/* ---- Expiry ---- */

struct expired_decisions {
    const struct kz_view *view;
    int64_t *ids;
    size_t count;
};

static void on_candidate(void *context, const struct kz_sql_value *columns)
{
    struct expired_decisions *found = context;
    struct kz_decision decision;
    struct kz_error error;

    decode(columns, &decision);
    /* If the entry cannot be read, the reason stays until its request id has expired. */
    if (kz_decision_resolve(&decision, found->view, &error) != KZ_OK || decision.index != 0) return;
    found->ids = kz_alloc_resize(found->ids, (found->count + 1) * sizeof *found->ids);
    found->ids[found->count++] = decision.id;
}

enum kz_status kz_decisions_expire(struct kz_database *database, const struct kz_view *view,
                                   struct kz_error *error)
{
    struct expired_decisions found = {.view = view};
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);

    if (status == KZ_OK)
        status = kz_database_select(database, "SELECT * FROM decisions WHERE stored_at <= ?",
                                    &KZ_SQL_INTEGER_OF(view->now - KZ_DECISION_WAIT_MS), 1,
                                    on_candidate, &found, error);
    for (size_t i = 0; i < found.count && status == KZ_OK; i++)
        status = kz_database_delete(database, "DELETE FROM decisions WHERE id = ?",
                                    &KZ_SQL_INTEGER_OF(found.ids[i]), 1, error);
    free(found.ids);
    return kz_database_end(database, status, error);
}
