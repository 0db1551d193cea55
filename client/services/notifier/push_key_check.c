/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the fingerprint of the Web Push key in the table `counters`. */
#include "client/services/notifier/push_key_check.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/store/database_schema.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>

/* The values of KZ_COUNTER_PUSH_KEY and KZ_COUNTER_PUSH_KEY_END, or 0 for a missing row. */
struct recorded_push_key {
    uint64_t fingerprint;
    uint64_t end;
};

static void read_counter(void *context, const struct kz_sql_value *columns)
{
    struct recorded_push_key *key = context;

    if (columns[0].integer == KZ_COUNTER_PUSH_KEY) key->fingerprint = (uint64_t)columns[1].integer;
    if (columns[0].integer == KZ_COUNTER_PUSH_KEY_END) key->end = (uint64_t)columns[1].integer;
}

static enum kz_status record(struct kz_database *database, const struct recorded_push_key *key,
                             struct kz_error *error)
{
    const struct kz_sql_value fingerprint[] = {KZ_SQL_INTEGER_OF(KZ_COUNTER_PUSH_KEY),
                                               KZ_SQL_INTEGER_OF(key->fingerprint)};
    const struct kz_sql_value end[] = {KZ_SQL_INTEGER_OF(KZ_COUNTER_PUSH_KEY_END),
                                       KZ_SQL_INTEGER_OF(key->end)};
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    if (status == KZ_OK) status = kz_database_put(database, "counters", fingerprint, 2, error);
    if (status == KZ_OK) status = kz_database_put(database, "counters", end, 2, error);
    return kz_database_end(database, status, error);
}

/* Counts the push subscriptions with numbers up to END, or all of them if END is 0. OUT_LAST
 * receives the highest of their numbers. */
static uint64_t count_subscriptions(const struct kz_subscription_store *store, uint64_t end,
                                    uint64_t *out_last)
{
    const struct kz_subscription *subscription = NULL;
    uint64_t count = 0;

    *out_last = 0;
    for (uint32_t cursor = 0;
         (subscription = kz_subscription_store_next(store, &cursor)) != NULL;) {
        if (subscription->channel != KZ_CHANNEL_PUSH || (end != 0 && subscription->number > end))
            continue;
        count++;
        if (subscription->number > *out_last) *out_last = subscription->number;
    }
    return count;
}

uint64_t kz_push_key_check(struct kz_subscription_store *store,
                           const uint8_t public_key[static KZ_POINT_SIZE], bool is_new)
{
    struct kz_database *database = kz_subscription_store_database(store);
    struct recorded_push_key recorded = {0, 0};
    struct recorded_push_key next = {kz_checksum(public_key, KZ_POINT_SIZE), 0};
    struct kz_error error = {.text = ""};
    uint64_t count = 0;
    uint64_t last = 0;
    enum kz_status status = kz_database_select(database, "SELECT * FROM counters", NULL, 0,
                                               read_counter, &recorded, &error);

    /* A migrated store has no fingerprint yet, so only a missing key can be detected. */
    if (recorded.fingerprint == 0 ? is_new : recorded.fingerprint != next.fingerprint)
        count = count_subscriptions(store, recorded.end, &last);
    if (count > 0)
        kz_logger_write(KZ_LEVEL_ERROR,
                        "push_key_changed subscriptions=%" PRIu64 " hint=the file push-key was "
                        "lost or replaced; restore it, or these browsers must subscribe again",
                        count);
    if (count > 0 && recorded.fingerprint != 0)
        next = (struct recorded_push_key){recorded.fingerprint, last};
    if (status == KZ_OK && (next.fingerprint != recorded.fingerprint || next.end != recorded.end))
        status = record(database, &next, &error);
    if (status != KZ_OK) kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
    return count;
}
