/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the database's subscriptions as a version 1 file, and counts what that file cannot hold.
 */
#include "client/notifier/store/downgrade.h"

#include "client/notifier/store/database_file.h"
#include "client/notifier/store/store_v1.h"
#include "client/notifier/store/subscription_rows.h"
#include "log/files/directory.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct store_export {
    FILE *file;
    struct kz_store_downgrade result;
    uint64_t last_number;
};

static void describe_losses(void *context, const struct kz_sql_value *columns)
{
    struct kz_store_downgrade *result = context;

    if (columns[0].integer + columns[1].integer + columns[2].integer == 0) return;
    (void)snprintf(result->losses, sizeof result->losses,
                   "families' contacts (%" PRId64 "), staff's looks at them (%" PRId64
                   ") and reasons for decisions (%" PRId64 ")",
                   columns[0].integer, columns[1].integer, columns[2].integer);
}

static void write_record(FILE *file, const struct kz_subscription *subscription)
{
    uint8_t record[KZ_STORE_V1_RECORD_SIZE_MAX];
    size_t size = kz_store_v1_encode(subscription, record);

    (void)fwrite(record, 1, size, file);
}

static void export_subscription(void *context, const struct kz_subscription *subscription)
{
    static const uint8_t no_code[KZ_ID_SIZE];
    struct store_export *export = context;
    const struct kz_subscription erasure = {.number = subscription->number};
    bool has_ended =
        subscription->ended_at != 0 || memcmp(subscription->code_hash, no_code, KZ_ID_SIZE) == 0;

    write_record(export->file, has_ended ? &erasure : subscription);
    export->result.kept_count += !has_ended;
    export->result.unsent_count += has_ended || subscription->notified.pending != 0;
    if (subscription->number > export->last_number) export->last_number = subscription->number;
}

static enum kz_status export_database(const char *directory, struct store_export *export,
                                      struct kz_error *error)
{
    struct kz_database *database = NULL;
    struct kz_subscription erasure = {0}; /* It prevents the reuse of an erased number. */
    enum kz_status status =
        kz_database_file_open(directory, kz_subscription_rows_import, &database, error);

    (void)fwrite(KZ_STORE_V1_HEADER, 1, KZ_STORE_V1_HEADER_SIZE, export->file);
    if (status == KZ_OK)
        status = kz_database_execute(database,
                                     "SELECT (SELECT count(*) FROM contacts), (SELECT count(*) "
                                     "FROM looks), (SELECT count(*) FROM decisions)",
                                     describe_losses, &export->result, error);
    if (status == KZ_OK)
        status = kz_subscription_rows_read(database, export_subscription, export, &erasure.number,
                                           error);
    if (erasure.number > export->last_number) write_record(export->file, &erasure);
    /* This empties the write-ahead log, so that a crash cannot leave personal data in it. */
    if (status == KZ_OK) status = kz_database_maintain(database, error);
    kz_database_disconnect(database);
    return status;
}

static enum kz_status convert(const char *directory, bool may_erase,
                              struct kz_store_downgrade *out_result, struct kz_error *error)
{
    char *bytes = NULL;
    size_t size = 0;
    struct store_export export = {.file = open_memstream(&bytes, &size), .result.was_needed = true};

    KZ_ASSERT(export.file != NULL);
    enum kz_status status = export_database(directory, &export, error);
    bool is_complete = ferror(export.file) == 0;
    int failed = fclose(export.file);
    KZ_ASSERT(is_complete && failed == 0); /* A memory stream fails only if memory runs out. */
    if (status == KZ_OK && export.result.losses[0] != '\0' && !may_erase)
        status = kz_error_set(
            error, KZ_USAGE,
            "the store in %s was not converted, because the earlier format cannot hold its %s. To "
            "erase them for good, add --erase-contacts to --downgrade-store",
            directory, export.result.losses);
    if (status == KZ_OK) status = kz_database_file_replace(directory, bytes, size, error);
    if (status == KZ_OK) *out_result = export.result;
    free(bytes);
    return status;
}

enum kz_status kz_store_downgrade(const char *directory, bool may_erase,
                                  struct kz_store_downgrade *out_result, struct kz_error *error)
{
    bool exists = false;
    int lock = -1;
    enum kz_status status = kz_database_file_exists(directory, &exists, error);

    if (status == KZ_OK && !exists) *out_result = (struct kz_store_downgrade){0};
    if (status != KZ_OK || !exists) return status;
    status = kz_directory_lock(directory, true, &lock, error);
    if (status == KZ_LOCKED)
        return kz_error_set(error, status,
                            "the store in %s is in use; first run: systemctl stop kezek-messages",
                            directory);
    if (status == KZ_OK) status = convert(directory, may_erase, out_result, error);
    kz_directory_unlock(lock);
    return status;
}
