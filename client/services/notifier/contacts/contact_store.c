/* SPDX-License-Identifier: Apache-2.0 */
/* Reads, writes and deletes the rows of the table `contacts`. */
#include "client/services/notifier/contacts/contact_store.h"

#include "client/services/notifier/content/due_notification.h"

#include <stdio.h>

#define DELETIONS_MAX 256 /* The number of contacts that one transaction deletes. */

enum { APPLICATION, CODE_HASH, NAME, PHONE, AT, AUTHOR, COLUMNS };

/* The values of the column `is_by_staff`. Release 0.6.0 stored an import's as AUTHOR_STAFF. */
enum { AUTHOR_FAMILY, AUTHOR_STAFF, AUTHOR_IMPORT };

static bool is_obsolete(const struct kz_view *view, const struct kz_sql_value *columns)
{
    const struct kz_machine *machine = view->machine;
    uint64_t number = (uint64_t)columns[APPLICATION].integer;
    struct kz_application_view application;
    uint8_t code_hash[KZ_ID_SIZE];

    if (!kz_machine_application(machine, number, &application) ||
        kz_application_has_ended(&application) || !kz_machine_secret(machine, number, code_hash) ||
        columns[CODE_HASH].size != sizeof code_hash)
        return true;
    /* The record of an erasure outlives the code, so that an import does not undo the erasure. */
    if (columns[PHONE].size == 0 ||
        memcmp(columns[CODE_HASH].bytes, code_hash, sizeof code_hash) == 0)
        return false;
    /* Staff have to call a family whose code a restore voided. The voiding has the time of the
     * restored entry, so an older contact belongs to the replaced code, and comes from a backup. */
    const struct kz_step *voiding = kz_change_index_voiding(view->changes, machine, number);
    return voiding == NULL || columns[AT].integer < voiding->time;
}

struct contact_query {
    const struct kz_view *view;
    struct kz_family_contact contact;
};

static void copy_text(const struct kz_sql_value *column, char *out, size_t capacity)
{
    if (column->type == KZ_SQL_TEXT)
        (void)snprintf(out, capacity, "%s", (const char *)column->bytes);
}

static void on_contact(void *context, const struct kz_sql_value *columns)
{
    struct contact_query *query = context;
    struct kz_family_contact *contact = &query->contact;

    if (is_obsolete(query->view, columns)) return;
    contact->application = (uint64_t)columns[APPLICATION].integer;
    memcpy(contact->code_hash, columns[CODE_HASH].bytes, KZ_ID_SIZE);
    copy_text(&columns[NAME], contact->name, sizeof contact->name);
    copy_text(&columns[PHONE], contact->phone, sizeof contact->phone);
    contact->at = columns[AT].integer;
    contact->is_by_staff = columns[AUTHOR].integer != AUTHOR_FAMILY;
    contact->is_imported = columns[AUTHOR].integer == AUTHOR_IMPORT;
}

enum kz_status kz_contact_read(struct kz_database *database, const struct kz_view *view,
                               uint64_t application, struct kz_family_contact *out,
                               struct kz_error *error)
{
    struct contact_query query = {.view = view};
    enum kz_status status =
        kz_database_select(database, "SELECT * FROM contacts WHERE application = ?",
                           &KZ_SQL_INTEGER_OF(application), 1, on_contact, &query, error);

    if (status == KZ_OK) *out = query.contact;
    return status;
}

enum kz_status kz_contact_write(struct kz_database *database,
                                const struct kz_family_contact *contacts, size_t count,
                                struct kz_error *error)
{
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    for (size_t i = 0; i < count && status == KZ_OK; i++) {
        const struct kz_family_contact *contact = &contacts[i];
        int author = contact->is_by_staff ? AUTHOR_STAFF : AUTHOR_FAMILY;
        const struct kz_sql_value columns[COLUMNS] = {
            [APPLICATION] = KZ_SQL_INTEGER_OF(contact->application),
            [CODE_HASH] = KZ_SQL_BLOB_OF(contact->code_hash, KZ_ID_SIZE),
            [NAME] = KZ_SQL_TEXT_OF(contact->name),
            [PHONE] = KZ_SQL_TEXT_OF(contact->phone),
            [AT] = KZ_SQL_INTEGER_OF(contact->at),
            [AUTHOR] = KZ_SQL_INTEGER_OF(contact->is_imported ? AUTHOR_IMPORT : author),
        };
        status = kz_database_put(database, "contacts", columns, COLUMNS, error);
    }
    return kz_database_end(database, status, error);
}

/* The obsolete contacts among at most DELETIONS_MAX rows. */
struct obsolete_contacts {
    const struct kz_view *view;
    bool has_kept;
    uint64_t last_read; /* The application of the last row, or 0 if there was no row. */
    size_t count;
    struct kz_sql_value applications[DELETIONS_MAX];
};

static void on_candidate(void *context, const struct kz_sql_value *columns)
{
    struct obsolete_contacts *found = context;
    struct kz_application_view application;

    found->last_read = (uint64_t)columns[APPLICATION].integer;
    if (!is_obsolete(found->view, columns)) return;
    if (kz_machine_application(found->view->machine, found->last_read, &application) &&
        kz_application_may_resume(found->view, &application)) {
        found->has_kept = true;
    } else {
        found->applications[found->count++] = columns[APPLICATION];
    }
}

static enum kz_status delete_all(struct kz_database *database,
                                 const struct obsolete_contacts *found, struct kz_error *error)
{
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);

    for (size_t i = 0; i < found->count && status == KZ_OK; i++)
        status = kz_database_delete(database, "DELETE FROM contacts WHERE application = ?",
                                    &found->applications[i], 1, error);
    return kz_database_end(database, status, error);
}

enum kz_status kz_contact_delete_obsolete(struct kz_database *database, const struct kz_view *view,
                                          uint64_t first, uint64_t last, bool *out_has_kept,
                                          struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    bool has_kept = false;

    while (status == KZ_OK && first <= last) {
        const struct kz_sql_value parameters[] = {KZ_SQL_INTEGER_OF(first), KZ_SQL_INTEGER_OF(last),
                                                  KZ_SQL_INTEGER_OF(DELETIONS_MAX)};
        struct obsolete_contacts found = {.view = view};
        status = kz_database_select(
            database,
            "SELECT * FROM contacts WHERE application BETWEEN ? AND ? ORDER BY application LIMIT ?",
            parameters, 3, on_candidate, &found, error);
        if (status == KZ_OK && found.count > 0) status = delete_all(database, &found, error);
        has_kept |= found.has_kept;
        if (found.last_read == 0) break;
        first = found.last_read + 1;
    }
    if (status == KZ_OK) *out_has_kept = has_kept;
    return status;
}
