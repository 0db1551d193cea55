/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the tables `subscriptions` and `counters` (see database_schema.c). */
#include "client/services/notifier/store/subscription_rows.h"

#include "client/services/notifier/store/database_schema.h"
#include "client/services/notifier/store/store_v1.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <sys/random.h>

enum kz_status kz_subscription_rows_put(struct kz_database *database,
                                        const struct kz_subscription *subscription,
                                        struct kz_error *error)
{
    const struct kz_notified_state *notified = &subscription->notified;
    bool is_push = subscription->channel == KZ_CHANNEL_PUSH;
    const struct kz_sql_value columns[] = {
        KZ_SQL_INTEGER_OF(subscription->number),
        KZ_SQL_INTEGER_OF(subscription->application),
        KZ_SQL_BLOB_OF(subscription->code_hash, KZ_ID_SIZE),
        KZ_SQL_BLOB_OF(subscription->token, KZ_ID_SIZE),
        KZ_SQL_INTEGER_OF(subscription->channel),
        KZ_SQL_INTEGER_OF(subscription->language),
        KZ_SQL_INTEGER_OF(subscription->is_confirmed),
        KZ_SQL_INTEGER_OF(subscription->outcome),
        KZ_SQL_INTEGER_OF(subscription->notification),
        KZ_SQL_INTEGER_OF(notified->index),
        KZ_SQL_INTEGER_OF(notified->time),
        KZ_SQL_INTEGER_OF(notified->pending),
        KZ_SQL_INTEGER_OF(notified->turn),
        KZ_SQL_INTEGER_OF(notified->deadline),
        KZ_SQL_INTEGER_OF(notified->last_day),
        KZ_SQL_INTEGER_OF(notified->years),
        KZ_SQL_INTEGER_OF(notified->list),
        KZ_SQL_INTEGER_OF(notified->conditions),
        KZ_SQL_INTEGER_OF(subscription->sent_at),
        KZ_SQL_INTEGER_OF(subscription->requested_at),
        KZ_SQL_INTEGER_OF(subscription->ended_at),
        KZ_SQL_BLOB_OF(subscription->push_key, is_push ? KZ_POINT_SIZE : 0),
        KZ_SQL_BLOB_OF(subscription->push_secret, is_push ? KZ_PUSH_SECRET_SIZE : 0),
        KZ_SQL_TEXT_OF(subscription->address),
    };

    return kz_database_put(database, "subscriptions", columns, sizeof columns / sizeof columns[0],
                           error);
}

enum kz_status kz_subscription_rows_delete(struct kz_database *database, uint64_t number,
                                           uint64_t last_number, struct kz_error *error)
{
    const struct kz_sql_value counter[] = {KZ_SQL_INTEGER_OF(KZ_COUNTER_LAST_NUMBER),
                                           KZ_SQL_INTEGER_OF(last_number)};

    KZ_ASSERT(number <= last_number);
    enum kz_status status =
        kz_database_delete(database, "DELETE FROM subscriptions WHERE number = ?",
                           &KZ_SQL_INTEGER_OF(number), 1, error);
    return status == KZ_OK ? kz_database_put(database, "counters", counter, 2, error) : status;
}

/* ---- Reading ---- */

/* Copies COLUMN to OUT if it has exactly SIZE bytes. */
static bool copy_blob(const struct kz_sql_value *column, void *out, size_t size)
{
    if (column->size != size) return false;
    if (size > 0) memcpy(out, column->bytes, size);
    return true;
}

/* Reads the columns in the order of kz_subscription_rows_put(). The `address` of SUBSCRIPTION must
 * point to room for the longest address. */
static bool decode(const struct kz_sql_value *next, struct kz_subscription *subscription)
{
    struct kz_notified_state *notified = &subscription->notified;

    subscription->number = (uint64_t)next++->integer;
    subscription->application = (uint64_t)next++->integer;
    if (!copy_blob(next++, subscription->code_hash, KZ_ID_SIZE)) return false;
    if (!copy_blob(next++, subscription->token, KZ_ID_SIZE)) return false;
    subscription->channel = (uint8_t)next++->integer;
    subscription->language = (uint8_t)next++->integer;
    subscription->is_confirmed = next++->integer != 0;
    subscription->outcome = (uint8_t)next++->integer;
    subscription->notification = (uint8_t)next++->integer;
    notified->index = (uint64_t)next++->integer;
    notified->time = next++->integer;
    notified->pending = (uint64_t)next++->integer;
    notified->turn = (uint64_t)next++->integer;
    notified->deadline = (int32_t)next++->integer;
    notified->last_day = (int32_t)next++->integer;
    notified->years = (uint16_t)next++->integer;
    notified->list = (uint64_t)next++->integer;
    notified->conditions = (uint32_t)next++->integer;
    subscription->sent_at = next++->integer;
    subscription->requested_at = next++->integer;
    subscription->ended_at = next++->integer;
    bool is_push = subscription->channel == KZ_CHANNEL_PUSH;
    if (!copy_blob(next++, subscription->push_key, is_push ? KZ_POINT_SIZE : 0)) return false;
    if (!copy_blob(next++, subscription->push_secret, is_push ? KZ_PUSH_SECRET_SIZE : 0))
        return false;
    if (next->type != KZ_SQL_TEXT || next->size > KZ_SUBSCRIPTION_TEXT_MAX) return false;
    memcpy(subscription->address, next->bytes, next->size + 1);
    return subscription->application != 0 && subscription->channel != KZ_CHANNEL_NONE &&
           subscription->channel < KZ_CHANNEL_END &&
           subscription->language < KZ_SUBSCRIPTION_LANGUAGES &&
           subscription->outcome < KZ_OUTCOME_END &&
           subscription->notification < KZ_NOTIFICATION_END;
}

struct row_reading {
    kz_subscription_row_fn *on_subscription;
    void *context;
    uint64_t last_number;
    uint64_t unknown_count;
};

static void read_subscription(void *context, const struct kz_sql_value *columns)
{
    struct row_reading *reading = context;
    char address[KZ_SUBSCRIPTION_TEXT_MAX + 1];
    struct kz_subscription subscription = {.address = address};

    if (decode(columns, &subscription)) {
        reading->on_subscription(reading->context, &subscription);
    } else {
        reading->unknown_count++;
    }
}

static void read_counter(void *context, const struct kz_sql_value *columns)
{
    struct row_reading *reading = context;
    if (columns[0].integer == KZ_COUNTER_LAST_NUMBER)
        reading->last_number = (uint64_t)columns[1].integer;
}

enum kz_status kz_subscription_rows_read(struct kz_database *database,
                                         kz_subscription_row_fn *on_subscription, void *context,
                                         uint64_t *out_last_number, struct kz_error *error)
{
    struct row_reading reading = {.on_subscription = on_subscription, .context = context};
    enum kz_status status = kz_database_select(database, "SELECT * FROM subscriptions", NULL, 0,
                                               read_subscription, &reading, error);

    if (status == KZ_OK)
        status = kz_database_select(database, "SELECT * FROM counters", NULL, 0, read_counter,
                                    &reading, error);
    if (status == KZ_OK && reading.unknown_count > 0)
        return kz_error_set(error, KZ_NEWER,
                            "the subscription store has %" PRIu64 " subscriptions that were "
                            "written by a newer version; install that version",
                            reading.unknown_count);
    if (status == KZ_OK) *out_last_number = reading.last_number;
    return status;
}

/* ---- Migration ---- */

struct row_import {
    struct kz_database *database;
    uint64_t last_number;
    enum kz_status status;
    struct kz_error *error;
};

static void import_record(void *context, const struct kz_subscription *record)
{
    static const uint8_t no_token[KZ_ID_SIZE];
    struct row_import *import = context;
    struct kz_subscription subscription = *record;

    if (import->status != KZ_OK) return;
    if (record->number > import->last_number) import->last_number = record->number;
    if (record->channel == KZ_CHANNEL_NONE) {
        import->status = kz_subscription_rows_delete(import->database, record->number,
                                                     import->last_number, import->error);
        return;
    }
    /* Version 1 gave push subscriptions no token, but a token now authorizes changes. */
    if (memcmp(record->token, no_token, KZ_ID_SIZE) == 0) {
        ssize_t size = getrandom(subscription.token, KZ_ID_SIZE, 0);
        KZ_ASSERT(size == KZ_ID_SIZE);
    }
    import->status = kz_subscription_rows_put(import->database, &subscription, import->error);
}

enum kz_status kz_subscription_rows_import(struct kz_database *database, const uint8_t *bytes,
                                           size_t size, uint32_t *out_damaged,
                                           struct kz_error *error)
{
    struct row_import import = {.database = database, .error = error};
    uint32_t damaged = kz_store_v1_read(bytes, size, import_record, &import);

    if (import.status == KZ_OK) *out_damaged = damaged;
    return import.status;
}
