/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for subscription requests. It authenticates the family, validates the request and
 * updates the subscription store. */
#include "client/gateway/notify/subscription_requests.h"

#include "client/gateway/api/rate_limit.h"
#include "client/gateway/notify/web_push.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <kezek/kezek.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

static const char *const channels[KZ_CHANNEL_END] = {NULL, "program", "mail", "push"};
static const char *const languages[] = {"kk", "ru", "en"};
static const char *const outcomes[KZ_OUTCOME_END] = {NULL, "told", "trying", "failed"};
static const char *const notifications[KZ_NOTIFICATION_END] = {NULL,   "turn", "place",  "last_day",
                                                               "owed", "year", "confirm"};

/* The request that is being handled. */
struct subscription_request {
    struct kz_subscription_requests *handler;
    const json_t *json;
    const struct kz_machine *machine;
    uint64_t application;
    /* The truncated hash of the family code, which is the secret that authorizes this request. */
    uint8_t code_hash[KZ_ID_SIZE];
    int64_t now;
};

static json_t *problem(const char *error_code, const char *detail)
{
    return json_pack("{ss ss}", "problem", error_code, "detail", detail);
}

static const char *text_of(const struct subscription_request *request, const char *name)
{
    const char *text = json_string_value(json_object_get(request->json, name));
    return text == NULL ? "" : text;
}

/* Returns the index of TEXT among the COUNT NAMES, or COUNT if it is not one of them. */
static unsigned find_name(const char *const *names, unsigned count, const char *text)
{
    unsigned index = 0;
    while (index < count && (names[index] == NULL || strcmp(names[index], text) != 0))
        index++;
    return index;
}

/* ---- Listing subscriptions ---- */

static json_t *describe(const struct subscription_request *request,
                        const struct kz_subscription *subscription)
{
    const struct kz_view view = {.machine = request->machine, .now = request->now};
    struct kz_application_view application;
    struct kz_local local;
    json_t *told_at = NULL;

    if (subscription->sent_at != 0 &&
        kz_machine_application(view.machine, subscription->application, &application) &&
        kz_local_read(&view, application.queue.territory, &local))
        told_at = kz_json_instant(&local, subscription->sent_at);
    return json_pack("{sI ss ss ss sb ss? ss? so}", "number", (json_int_t)subscription->number,
                     "way", channels[subscription->channel], "address", subscription->address,
                     "language", languages[subscription->language], "confirmed",
                     subscription->is_confirmed, "news", notifications[subscription->notification],
                     "outcome", outcomes[subscription->outcome], "told_at",
                     told_at == NULL ? json_null() : told_at);
}

/* Writes the server's Web Push public key to OUT, in base64. A browser needs this key in order to
 * subscribe. Returns OUT, or NULL if Web Push is disabled. */
static const char *push_key(const struct kz_push *push,
                            char out[static KZ_BASE64_SIZE(KZ_POINT_SIZE) + 1])
{
    if (push == NULL) return NULL;
    (void)kz_base64_write(kz_push_public(push), KZ_POINT_SIZE, out);
    return out;
}

static json_t *list(const struct subscription_request *request)
{
    char key[KZ_BASE64_SIZE(KZ_POINT_SIZE) + 1];
    const struct kz_subscription_requests *handler = request->handler;
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count =
        kz_subscription_store_list(handler->store, request->application, subscriptions);
    json_t *listed = json_array();
    json_t *enabled = json_array();

    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(listed, describe(request, subscriptions[i]));
    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        if (handler->has_channel[channel])
            (void)json_array_append_new(enabled, json_string(channels[channel]));
    return json_pack("{so ss? so}", "ways", enabled, "push_key", push_key(handler->push, key),
                     "addresses", listed);
}

/* ---- Adding a subscription ---- */

/* Returns true if the rate limits allow another confirmation message to the address TEXT and for
 * this application. In that case the message is counted against both limits. */
static bool may_send_confirmation(const struct subscription_request *request, const char *text)
{
    struct kz_rate_limit *limits = request->handler->limits;
    uint64_t now_ms = uv_now(request->handler->loop);
    const uint64_t *application = &request->application;

    if (kz_rate_limit_wait_ms(limits, KZ_LIMIT_CONFIRMATIONS, text, strlen(text), now_ms) > 0 ||
        kz_rate_limit_wait_ms(limits, KZ_LIMIT_CONFIRMATIONS, application, sizeof *application,
                              now_ms) > 0)
        return false;
    kz_rate_limit_count(limits, KZ_LIMIT_CONFIRMATIONS, text, strlen(text), now_ms);
    kz_rate_limit_count(limits, KZ_LIMIT_CONFIRMATIONS, application, sizeof *application, now_ms);
    return true;
}

/* Returns the application's subscription with this CHANNEL and the address TEXT, or NULL if there
 * is none. */
static struct kz_subscription *find(const struct subscription_request *request,
                                    enum kz_channel channel, const char *text)
{
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count =
        kz_subscription_store_list(request->handler->store, request->application, subscriptions);

    for (unsigned i = 0; i < count; i++)
        if (subscriptions[i]->channel == channel && strcmp(subscriptions[i]->address, text) == 0)
            return subscriptions[i];
    return NULL;
}

/* Returns a new subscription, or NULL if the application already has the maximum number of
 * subscriptions. */
static struct kz_subscription *make(const struct subscription_request *request,
                                    enum kz_channel channel, const char *text)
{
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_subscription_store *store = request->handler->store;

    if (kz_subscription_store_list(store, request->application, subscriptions) ==
        KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX)
        return NULL;
    struct kz_subscription *subscription = kz_subscription_store_add(store, request->application);
    subscription->channel = (uint8_t)channel;
    subscription->address = kz_allocator_system.allocate(NULL, strlen(text) + 1);
    memcpy(subscription->address, text, strlen(text));
    memcpy(subscription->code_hash, request->code_hash, sizeof subscription->code_hash);
    return subscription;
}

/* Decodes the key NAME of a browser's push subscription, which must have exactly SIZE bytes. */
static bool read_key(const struct subscription_request *request, const char *name, uint8_t *out,
                     size_t size)
{
    const json_t *keys = json_object_get(request->json, "keys");
    const char *text = json_string_value(json_object_get(keys, name));
    size_t read = 0;

    return text != NULL && kz_base64_read(text, strlen(text), out, size, &read) && read == size;
}

/* Validates a request to add a subscription. Returns an error response, or NULL if the request is
 * valid and within the rate limits. */
static json_t *validate(const struct subscription_request *request, enum kz_channel channel)
{
    const struct kz_subscription_requests *handler = request->handler;
    const char *text = text_of(request, "address");
    uint8_t key[KZ_POINT_SIZE];

    if (channel == KZ_CHANNEL_END || !handler->has_channel[channel])
        return problem("invalid", "way: must be one of the `ways` in the list of addresses");
    if (find_name(languages, 3, text_of(request, "language")) == 3)
        return problem("invalid", "language: must be kk, ru or en");
    if (channel == KZ_CHANNEL_PUSH) {
        if (!kz_push_allows(handler->push, text))
            return problem("invalid", "address: this push service is not on the operator's list");
        return read_key(request, "p256dh", key, KZ_POINT_SIZE) &&
                       read_key(request, "auth", key, KZ_PUSH_SECRET_SIZE)
                   ? NULL
                   : problem("invalid", "keys: must contain p256dh and auth, in base64");
    }
    if (!kz_subscription_address_is_valid(channel, text))
        return problem(
            "invalid",
            channel == KZ_CHANNEL_MAIL
                ? "address: must have the form name@example.kz, without spaces"
                : "address: must have 3 to 64 characters from letters, digits and +@_.-");
    return may_send_confirmation(request, text)
               ? NULL
               : problem("too_many", "at most 3 confirmation messages a day are sent per address "
                                     "and per application");
}

/* Prepares SUBSCRIPTION so that the dispatcher sends a confirmation message. A push subscription is
 * confirmed immediately, because the browser has already asked its user for permission. */
static void begin_confirmation(const struct subscription_request *request,
                               struct kz_subscription *subscription)
{
    if (subscription->channel == KZ_CHANNEL_PUSH) {
        (void)read_key(request, "p256dh", subscription->push_key, KZ_POINT_SIZE);
        (void)read_key(request, "auth", subscription->push_secret, KZ_PUSH_SECRET_SIZE);
        subscription->is_confirmed = true;
    } else if (!subscription->is_confirmed) {
        ssize_t size = getrandom(subscription->token, sizeof subscription->token, 0);
        /* getrandom(2) never returns a partial result for such a small request. */
        KZ_ASSERT(size == sizeof subscription->token);
        subscription->outcome = KZ_OUTCOME_NONE;
        subscription->sent_at = 0;
    }
}

static json_t *add(const struct subscription_request *request)
{
    struct kz_subscription_requests *handler = request->handler;
    enum kz_channel channel = find_name(channels, KZ_CHANNEL_END, text_of(request, "way"));
    json_t *failure = validate(request, channel);
    struct kz_error error;

    if (failure != NULL) return failure;
    struct kz_subscription *existing = find(request, channel, text_of(request, "address"));
    struct kz_subscription *subscription =
        existing != NULL ? existing : make(request, channel, text_of(request, "address"));
    if (subscription == NULL) return problem("invalid", "an application has at most 5 addresses");
    subscription->language = (uint8_t)find_name(languages, 3, text_of(request, "language"));
    begin_confirmation(request, subscription);
    kz_dispatcher_mark_notified(handler->dispatcher, subscription);
    if (kz_subscription_store_put(handler->store, subscription, &error) == KZ_OK) {
        kz_dispatcher_check(handler->dispatcher, subscription);
        return list(request);
    }
    failure = problem("busy", error.text);
    if (existing == NULL) (void)kz_subscription_store_erase(handler->store, subscription, &error);
    return failure;
}

/* ---- Erasing, confirming and routing ---- */

static json_t *erase(const struct subscription_request *request)
{
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_subscription_store *store = request->handler->store;
    const json_t *number = json_object_get(request->json, "number");
    unsigned count = kz_subscription_store_list(store, request->application, subscriptions);
    struct kz_error error = {.status = KZ_OK};

    for (unsigned i = 0; i < count; i++)
        if (number == NULL || json_integer_value(number) == (json_int_t)subscriptions[i]->number)
            (void)kz_subscription_store_erase(store, subscriptions[i], &error);
    return error.status == KZ_OK ? list(request) : problem("busy", error.text);
}

static json_t *confirm(const struct subscription_request *request)
{
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_subscription_requests *handler = request->handler;
    unsigned count =
        kz_subscription_store_list(handler->store, request->application, subscriptions);
    uint8_t token[KZ_ID_SIZE];
    struct kz_error error;

    if (!kz_hex_read(text_of(request, "token"), token, sizeof token))
        return problem("invalid", "token: must be 32 hexadecimal digits");
    for (unsigned i = 0; i < count; i++) {
        struct kz_subscription *subscription = subscriptions[i];
        if (memcmp(subscription->token, token, sizeof token) != 0) continue;
        if (!subscription->is_confirmed) {
            subscription->is_confirmed = true;
            if (kz_subscription_store_put(handler->store, subscription, &error) != KZ_OK) {
                subscription->is_confirmed = false;
                return problem("busy", error.text);
            }
            kz_dispatcher_check(handler->dispatcher, subscription);
        }
        return json_pack("{sb}", "confirmed", 1);
    }
    return problem("not_found", "the address was erased, or this link is out of date");
}

/* Returns true if the request carries the family code of its application. */
static bool is_family(struct subscription_request *request)
{
    uint8_t hash[KZ_HASH_SIZE];

    if (kezek_hash_code(text_of(request, "code"), hash, NULL) != KEZEK_OK ||
        !kz_machine_secret(request->machine, request->application, request->code_hash))
        return false;
    return kz_sha256_is_equal(hash, request->code_hash, sizeof request->code_hash);
}

static json_t *handle(struct subscription_request *request)
{
    static const struct {
        const char *name;
        json_t *(*run)(const struct subscription_request *request);
    } table[] = {{"list", list}, {"add", add}, {"erase", erase}};
    const char *name = text_of(request, "do");

    if (request->machine == NULL)
        return problem("busy", "the notifier's mirror is behind the cluster; try again later");
    if (strcmp(name, "confirm") == 0) return confirm(request);
    if (!is_family(request)) return problem("unauthorized", "this is not the application's code");
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].name, name) == 0) return table[i].run(request);
    return problem("invalid", "do: must be list, add, erase or confirm");
}

void kz_subscription_requests_handle(void *context, const char *line,
                                     char out[KZ_IPC_RESPONSE_SIZE])
{
    struct kz_subscription_requests *handler = context;
    json_t *json = json_loads(line, JSON_REJECT_DUPLICATES, NULL);
    struct subscription_request request = {
        .handler = handler,
        .json = json,
        .application = (uint64_t)json_integer_value(json_object_get(json, "application")),
    };

    request.machine = handler->current_state(handler->context, &request.now);
    json_t *response = handle(&request);
    size_t size = json_dumpb(response, out, KZ_IPC_RESPONSE_SIZE - 2, JSON_COMPACT);
    out[size < KZ_IPC_RESPONSE_SIZE - 1 ? size : 0] = '\0';
    json_decref(response);
    json_decref(json);
}
