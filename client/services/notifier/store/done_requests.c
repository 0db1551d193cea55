/* SPDX-License-Identifier: Apache-2.0 */
/* Reads, writes and deletes the rows of the table `done_requests`. */
#include "client/services/notifier/store/done_requests.h"

#include "statemachine/base/bytes.h"

enum { ID, HASH, AT, COLUMNS };

/* Returns the key of the row for HASH, which is a positive integer made of its first bytes. */
static uint64_t id_of(const uint8_t hash[static KZ_SHA256_SIZE])
{
    struct kz_reader reader = kz_reader_init(hash, KZ_SHA256_SIZE);

    return kz_read_u64(&reader) >> 1;
}

static void on_row(void *context, const struct kz_sql_value *columns)
{
    *(int64_t *)context = columns[AT].integer;
}

enum kz_status kz_done_requests_find(struct kz_database *database,
                                     const uint8_t hash[static KZ_SHA256_SIZE], int64_t *out_at,
                                     struct kz_error *error)
{
    const struct kz_sql_value parameters[] = {KZ_SQL_INTEGER_OF(id_of(hash)),
                                              KZ_SQL_BLOB_OF(hash, KZ_SHA256_SIZE)};

    *out_at = 0;
    return kz_database_select(database, "SELECT * FROM done_requests WHERE id = ? AND hash = ?",
                              parameters, 2, on_row, out_at, error);
}

enum kz_status kz_done_requests_add(struct kz_database *database,
                                    const uint8_t hash[static KZ_SHA256_SIZE], int64_t at,
                                    struct kz_error *error)
{
    const struct kz_sql_value columns[COLUMNS] = {
        [ID] = KZ_SQL_INTEGER_OF(id_of(hash)),
        [HASH] = KZ_SQL_BLOB_OF(hash, KZ_SHA256_SIZE),
        [AT] = KZ_SQL_INTEGER_OF(at),
    };
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);

    if (status == KZ_OK)
        status = kz_database_put(database, "done_requests", columns, COLUMNS, error);
    return kz_database_end(database, status, error);
}

enum kz_status kz_done_requests_expire(struct kz_database *database, int64_t now,
                                       struct kz_error *error)
{
    const struct kz_sql_value oldest = KZ_SQL_INTEGER_OF(now - KZ_DONE_REQUEST_KEPT_MS);
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);

    if (status == KZ_OK)
        status = kz_database_delete(database, "DELETE FROM done_requests WHERE at < ?", &oldest, 1,
                                    error);
    return kz_database_end(database, status, error);
}
