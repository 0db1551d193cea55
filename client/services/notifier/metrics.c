/* SPDX-License-Identifier: Apache-2.0 */
/* Formats the notifier's Prometheus metrics. */
#include "client/services/notifier/metrics.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>

static void write_head(FILE *out, const char *name, const char *type, const char *help)
{
    (void)fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void write_gauge(FILE *out, const char *name, const char *help, uint64_t value)
{
    write_head(out, name, "gauge", help);
    (void)fprintf(out, "%s %" PRIu64 "\n", name, value);
}

static void write_attempts(FILE *out, const struct kz_channel_metrics *channels)
{
    static const char *const results[KZ_DELIVERY_END] = {[KZ_DELIVERY_ACCEPTED] = "accepted",
                                                         [KZ_DELIVERY_RETRY] = "refused",
                                                         [KZ_DELIVERY_REJECTED] = "no_recipient"};
    const char *name = "kezek_notifier_attempts_total";

    write_head(out, name, "counter", "Attempts to send a notification. A refused one is retried.");
    for (unsigned i = KZ_CHANNEL_NONE + 1; i < KZ_CHANNEL_END; i++)
        for (unsigned result = 0; result < KZ_DELIVERY_END; result++)
            (void)fprintf(out, "%s{channel=\"%s\",result=\"%s\"} %" PRIu64 "\n", name,
                          kz_channel_name(i), results[result], channels[i].attempts[result]);
}

static void write_channel_gauges(FILE *out, const struct kz_channel_metrics *channels)
{
    static const char *const gauges[][2] = {
        {"kezek_notifier_backlog", "Addresses with a notification that is due and not yet "
                                   "accepted, except those that wait for daytime."},
        {"kezek_notifier_failing",
         "1 if the channel refused a new notification and has accepted none since, otherwise 0."},
        {"kezek_notifier_paused",
         "1 if the channel, or one of its push services, is paused after a failure, otherwise 0."},
        {"kezek_notifier_blocked_seconds",
         "Time for which the provider's daily limit or a Retry-After of over a minute still "
         "forbids any attempt."},
        {"kezek_notifier_daily_limit_reached",
         "1 if the configured daily limit is used up, or holds back less urgent notifications, "
         "otherwise 0."},
        {"kezek_notifier_daily_limit_used",
         "Messages of the last 24 hours that count towards the configured daily limit."},
    };

    for (size_t gauge = 0; gauge < sizeof gauges / sizeof gauges[0]; gauge++) {
        write_head(out, gauges[gauge][0], "gauge", gauges[gauge][1]);
        for (unsigned i = KZ_CHANNEL_NONE + 1; i < KZ_CHANNEL_END; i++) {
            const struct kz_outbox_condition *condition = &channels[i].condition;
            const uint64_t values[sizeof gauges / sizeof gauges[0]] = {
                channels[i].backlog,  channels[i].is_failing, condition->is_paused,
                condition->blocked_s, condition->is_limited,  condition->used_count};
            (void)fprintf(out, "%s{channel=\"%s\"} %" PRIu64 "\n", gauges[gauge][0],
                          kz_channel_name(i), values[gauge]);
        }
    }
}

/* Returns TEXT as one line of printable ASCII, or null if it is NULL or empty. Paths and the words
 * of other programs need not be UTF-8. */
static json_t *line_or_null(const char *text)
{
    char line[640];
    size_t size = 0;

    for (; text != NULL && text[size] != '\0' && size < sizeof line; size++)
        line[size] = (char)(text[size] >= ' ' && text[size] <= '~' ? text[size] : '?');
    return size == 0 ? json_null() : json_stringn(line, size);
}

static const char *problem_of(const struct kz_channel_metrics *channel)
{
    return channel->condition.text[0] != '\0' ? channel->condition.text : channel->refusal;
}

static json_t *channel_results(const struct kz_channel_metrics *channels)
{
    json_t *results = json_object();

    for (unsigned i = KZ_CHANNEL_NONE + 1; i < KZ_CHANNEL_END; i++)
        (void)json_object_set_new(results, kz_channel_name(i),
                                  json_pack("{sI so}", "accepted",
                                            (json_int_t)channels[i].attempts[KZ_DELIVERY_ACCEPTED],
                                            "refusal", line_or_null(problem_of(&channels[i]))));
    return results;
}

void kz_notifier_metrics_write(const struct kz_dispatcher *dispatcher,
                               const struct kz_subscription_store *store,
                               uint64_t image_age_seconds, const char *problem,
                               char out[KZ_IPC_RESPONSE_SIZE])
{
    const struct kz_dispatcher_metrics metrics = kz_dispatcher_metrics(dispatcher);
    char text[8192]; /* Released gateways accept a response of twice this size. */
    FILE *file = fmemopen(text, sizeof text, "w");

    KZ_ASSERT(file != NULL);
    write_gauge(file, "kezek_notifier_sending",
                "1 if the cluster has recently confirmed the notifier's key and mirror, and its "
                "disks can be written. If 0, /readyz?of=notifier gives the reason.",
                problem == NULL);
    write_gauge(file, "kezek_notifier_subscriptions", "Addresses in the notifier's store.",
                kz_subscription_store_count(store));
    write_gauge(file, "kezek_notifier_store_damage",
                "Damaged copies of the store that have not been removed, plus the damaged records "
                "and pages that were read since the start.",
                kz_subscription_store_damage(store));
    write_gauge(file, "kezek_notifier_image_age_seconds",
                "Age of the newest state image, or the time since the start if there is none.",
                image_age_seconds);
    write_attempts(file, metrics.channels);
    write_channel_gauges(file, metrics.channels);
    (void)fclose(file);

    json_t *response = json_pack("{ss so so}", "metrics", text, "obstacle", line_or_null(problem),
                                 "channels", channel_results(metrics.channels));
    size_t size = json_dumpb(response, out, KZ_IPC_RESPONSE_SIZE - 2, JSON_COMPACT);
    KZ_ASSERT(size > 0 && size <= KZ_IPC_RESPONSE_SIZE - 2);
    out[size] = '\0';
    json_decref(response);
}
