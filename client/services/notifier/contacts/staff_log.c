/* SPDX-License-Identifier: Apache-2.0 */
/* Reads, writes and deletes the rows of the tables `looks` and `reminders`. */
#include "client/services/notifier/contacts/staff_log.h"

/* ---- Looks ---- */

enum { ID, APPLICATION, CODE_HASH, TERRITORY, ACTOR, ROLE, KINDERGARTEN, AT, COLUMNS };

static void on_highest_id(void *context, const struct kz_sql_value *columns)
{
    *(int64_t *)context = columns[0].integer;
}

enum kz_status kz_look_record(struct kz_database *database, const struct kz_look *look,
                              const uint8_t code_hash[static KZ_ID_SIZE], struct kz_error *error)
{
    int64_t highest = 0;
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    if (status == KZ_OK)
        status = kz_database_execute(database, "SELECT max(id) FROM looks", on_highest_id, &highest,
                                     error);
    const struct kz_sql_value columns[COLUMNS] = {
        [ID] = KZ_SQL_INTEGER_OF((uint64_t)highest + 1),
        [APPLICATION] = KZ_SQL_INTEGER_OF(look->application),
        [CODE_HASH] = KZ_SQL_BLOB_OF(code_hash, KZ_ID_SIZE),
        [TERRITORY] = KZ_SQL_INTEGER_OF(look->territory),
        [ACTOR] = KZ_SQL_INTEGER_OF(look->actor),
        [ROLE] = KZ_SQL_INTEGER_OF(look->role),
        [KINDERGARTEN] = KZ_SQL_INTEGER_OF(look->kindergarten),
        [AT] = KZ_SQL_INTEGER_OF(look->at),
    };
    if (status == KZ_OK) status = kz_database_put(database, "looks", columns, COLUMNS, error);
    return kz_database_end(database, status, error);
}

static void on_counted_look(void *context, const struct kz_sql_value *columns)
{
    (void)columns;
    ++*(unsigned *)context;
}

enum kz_status kz_looks_count(struct kz_database *database, uint32_t actor, int64_t since,
                              unsigned *out_count, struct kz_error *error)
{
    const struct kz_sql_value parameters[] = {KZ_SQL_INTEGER_OF(actor), KZ_SQL_INTEGER_OF(since)};

    *out_count = 0;
    return kz_database_select(database, "SELECT * FROM looks WHERE actor = ? AND at >= ?",
                              parameters, 2, on_counted_look, out_count, error);
}

static void on_look(void *context, const struct kz_sql_value *columns)
{
    struct kz_looks *list = context;

    list->has_more = list->count == KZ_LOOKS_LISTED_MAX;
    if (list->has_more) return;
    list->looks[list->count++] = (struct kz_look){
        .id = columns[ID].integer,
        .application = (uint64_t)columns[APPLICATION].integer,
        .territory = (uint32_t)columns[TERRITORY].integer,
        .actor = (uint32_t)columns[ACTOR].integer,
        .role = (uint8_t)columns[ROLE].integer,
        .kindergarten = (uint32_t)columns[KINDERGARTEN].integer,
        .at = columns[AT].integer,
    };
}

enum kz_status kz_looks_of_actor(struct kz_database *database, uint32_t actor, int64_t before,
                                 struct kz_looks *out, struct kz_error *error)
{
    const struct kz_sql_value parameters[] = {KZ_SQL_INTEGER_OF(actor), KZ_SQL_INTEGER_OF(before),
                                              KZ_SQL_INTEGER_OF(KZ_LOOKS_LISTED_MAX + 1)};

    *out = (struct kz_looks){.count = 0};
    return kz_database_select(
        database, "SELECT * FROM looks WHERE actor = ? AND id < ? ORDER BY id DESC LIMIT ?",
        parameters, 3, on_look, out, error);
}

enum kz_status kz_looks_at_application(struct kz_database *database,
                                       const struct kz_application_view *application,
                                       const uint8_t code_hash[static KZ_ID_SIZE],
                                       struct kz_looks *out, struct kz_error *error)
{
    /* A new code must not hide earlier looks. A look that has another code and also precedes the
     * application was at another family's, whose number was reused after a restore. */
    static const char sql[] =
        "SELECT * FROM looks WHERE id IN (SELECT id FROM ("
        "SELECT id, row_number() OVER (PARTITION BY actor, role, kindergarten ORDER BY id DESC) "
        "AS age FROM looks WHERE application = ? AND (code_hash = ? OR at >= ?)"
        ") WHERE age <= 10 ORDER BY age, id DESC LIMIT ?) ORDER BY id DESC";
    const struct kz_sql_value parameters[] = {
        KZ_SQL_INTEGER_OF(application->number), KZ_SQL_BLOB_OF(code_hash, KZ_ID_SIZE),
        KZ_SQL_INTEGER_OF(application->applied_at), KZ_SQL_INTEGER_OF(KZ_LOOKS_LISTED_MAX)};

    *out = (struct kz_looks){.count = 0};
    return kz_database_select(database, sql, parameters, 4, on_look, out, error);
}

/* ---- Reminders ---- */

static void on_reminder(void *context, const struct kz_sql_value *columns)
{
    *(struct kz_reminder *)context = (struct kz_reminder){
        (uint64_t)columns[0].integer, (uint64_t)columns[1].integer, columns[2].integer};
}

enum kz_status kz_reminder_read(struct kz_database *database, uint64_t application,
                                struct kz_reminder *out, struct kz_error *error)
{
    *out = (struct kz_reminder){.at = 0};
    return kz_database_select(database, "SELECT * FROM reminders WHERE application = ?",
                              &KZ_SQL_INTEGER_OF(application), 1, on_reminder, out, error);
}

enum kz_status kz_reminder_record(struct kz_database *database, const struct kz_reminder *reminder,
                                  struct kz_error *error)
{
    const struct kz_sql_value columns[] = {KZ_SQL_INTEGER_OF(reminder->application),
                                           KZ_SQL_INTEGER_OF(reminder->referral),
                                           KZ_SQL_INTEGER_OF(reminder->at)};
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    if (status == KZ_OK) status = kz_database_put(database, "reminders", columns, 3, error);
    return kz_database_end(database, status, error);
}

/* ---- Expiry ---- */

enum kz_status kz_staff_log_expire(struct kz_database *database, int64_t now,
                                   struct kz_error *error)
{
    const struct kz_sql_value oldest = KZ_SQL_INTEGER_OF(now - KZ_STAFF_LOG_KEPT_MS);
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);

    if (status == KZ_OK)
        status = kz_database_delete(database, "DELETE FROM looks WHERE at < ?", &oldest, 1, error);
    if (status == KZ_OK)
        status =
            kz_database_delete(database, "DELETE FROM reminders WHERE at < ?", &oldest, 1, error);
    return kz_database_end(database, status, error);
}
