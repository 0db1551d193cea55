/* SPDX-License-Identifier: Apache-2.0 */
/* The actions on subscriptions. Several people may hold one family code, so:
 * 1. Nobody can switch off a confirmed address unnoticed, except with that address's own token.
 * 2. Adding an address shows whether it is already listed, so every wrong guess counts against the
 *    rate limit, and no guess is answered once that limit is reached. */
#include "client/services/notifier/requests/subscriptions.h"

#include "client/services/notifier/channels/web_push.h"
#include "client/services/notifier/contacts/typed_text.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/content/recipient.h"
#include "client/services/notifier/requests/responses.h"
#include "client/services/shared/language.h"
#include "client/services/shared/requests/rate_limit.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define ADDRESSES_MAX 5 /* The maximum number of addresses that one application lists. */

/* The validated address of a request. */
struct new_address {
    enum kz_channel channel;
    const char *text; /* It points into the request, or to `phone`. */
    char phone[KZ_PHONE_SIZE];
    uint8_t push_key[KZ_POINT_SIZE];
    uint8_t push_secret[KZ_PUSH_SECRET_SIZE];
};

/* ---- Reading requests ---- */

/* Returns the channel that the request names, or KZ_CHANNEL_END if it names none. */
static enum kz_channel read_channel(const struct kz_notifier_request *request)
{
    const char *way = kz_request_text(request->json, "way");
    enum kz_channel channel = KZ_CHANNEL_PROGRAM;

    while (channel < KZ_CHANNEL_END && strcmp(kz_channel_name(channel), way) != 0)
        channel++;
    return channel;
}

/* Returns the language that the request names, or KZ_LANGUAGE_END if it names none. */
static enum kz_language read_language(const struct kz_notifier_request *request)
{
    const char *code = kz_request_text(request->json, "language");
    enum kz_language language = KZ_KAZAKH;

    while (language < KZ_LANGUAGE_END && strcmp(kz_languages[language], code) != 0)
        language++;
    return language;
}

/* Decodes the key NAME of a browser's push subscription, which must have exactly SIZE bytes. It may
 * be in base64 or in base64url, with or without padding. */
static bool read_key(const struct kz_notifier_request *request, const char *name, uint8_t *out,
                     size_t size)
{
    const char *text = kz_request_text(json_object_get(request->json, "keys"), name);
    char url[KZ_BASE64_SIZE(KZ_POINT_SIZE)];
    size_t length = strlen(text);
    size_t read = 0;

    if (length > sizeof url) return false;
    for (size_t i = 0; i < length; i++)
        url[i] = (char)(text[i] == '+' ? '-' : text[i] == '/' ? '_' : text[i]);
    return kz_base64url_read(url, length, out, size, &read) && read == size;
}

/* Reads the request's address for CHANNEL into OUT. Returns why it is invalid, or NULL. */
static const char *read_address(const struct kz_notifier_request *request, enum kz_channel channel,
                                struct new_address *out)
{
    const char *text = kz_request_text(request->json, "address");

    if (channel == KZ_CHANNEL_END || !request->handler->has_channel[channel])
        return "way: must be one of the `ways` in the list of addresses";
    *out = (struct new_address){.channel = channel, .text = text};
    if (channel == KZ_CHANNEL_PUSH) {
        if (!kz_push_allows(request->handler->push, text))
            return "address: this push service is not on the operator's list";
        bool has_keys = read_key(request, "p256dh", out->push_key, KZ_POINT_SIZE) &&
                        read_key(request, "auth", out->push_secret, KZ_PUSH_SECRET_SIZE);
        return has_keys ? NULL : "keys: must contain p256dh and auth, in base64 or base64url";
    }
    if (channel == KZ_CHANNEL_PROGRAM && kz_phone_is_meant(text)) {
        out->text = out->phone;
        return kz_phone_normalize(text, out->phone)
                   ? kz_recipient_refusal(out->phone)
                   : "address: must be a complete telephone number, such as +7 701 000 00 00";
    }
    if (kz_subscription_address_is_valid(channel, text))
        return channel == KZ_CHANNEL_PROGRAM ? kz_recipient_refusal(text) : NULL;
    return channel == KZ_CHANNEL_MAIL
               ? "address: must have the form name@example.kz, without spaces"
               : "address: must have 3 to 64 characters from letters, digits and +@_.-";
}

static bool has_token(const struct kz_subscription *subscription)
{
    static const uint8_t zeros[KZ_ID_SIZE];
    return memcmp(subscription->token, zeros, sizeof zeros) != 0;
}

/* Sets OUT to the subscription of the application that has the request's token, or to NULL if none
 * has it. Returns an error response if the token is malformed, and otherwise NULL. */
static json_t *find_by_token(const struct kz_notifier_request *request,
                             struct kz_subscription **out)
{
    struct kz_subscription *stored[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(request->handler->store, request->number, stored);
    uint8_t token[KZ_SHA256_SIZE] = {0};

    if (!kz_hex_read(kz_request_text(request->json, "token"), token, KZ_ID_SIZE))
        return kz_request_problem("invalid", "token: must be 32 hexadecimal digits");
    *out = NULL;
    for (unsigned i = 0; i < count; i++)
        if (kz_sha256_is_equal(token, stored[i]->token, KZ_ID_SIZE) && has_token(stored[i]))
            *out = stored[i];
    return NULL;
}

/* Returns true if SUBSCRIPTION exists and was made with the application's present code. */
static bool is_listed(const struct kz_notifier_request *request,
                      const struct kz_subscription *subscription)
{
    return subscription != NULL && request->application.number != 0 &&
           kz_request_has_code_of(request, subscription);
}

/* Returns the listed subscription with this ADDRESS, or NULL if there is none. */
static struct kz_subscription *find_by_address(const struct kz_notifier_request *request,
                                               const struct new_address *address)
{
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);

    for (unsigned i = 0; i < count; i++)
        if (listed[i]->channel == address->channel &&
            strcmp(listed[i]->address, address->text) == 0)
            return listed[i];
    return NULL;
}

/* ---- Changing a stored subscription ---- */

static void set_address(struct kz_subscription *subscription, const struct new_address *address)
{
    size_t size = strlen(address->text) + 1;

    subscription->channel = (uint8_t)address->channel;
    subscription->address = memcpy(kz_allocator_system.allocate(NULL, size), address->text, size);
    memcpy(subscription->push_key, address->push_key, KZ_POINT_SIZE);
    memcpy(subscription->push_secret, address->push_secret, KZ_PUSH_SECRET_SIZE);
}

/* Stores SUBSCRIPTION, whose state was BEFORE, and has the dispatcher check it. If that fails,
 * restores BEFORE and returns an error response. Otherwise returns NULL. */
static json_t *save(const struct kz_notifier_request *request, struct kz_subscription *subscription,
                    const struct kz_subscription *before)
{
    struct kz_error error;
    bool is_saved =
        kz_subscription_store_put(request->handler->store, subscription, &error) == KZ_OK;

    if (subscription->address != before->address)
        free(is_saved ? before->address : subscription->address);
    if (!is_saved) {
        *subscription = *before;
        return kz_request_failure(&error);
    }
    kz_dispatcher_check(request->handler->dispatcher, subscription);
    return NULL;
}

/* Sends the current turn or referral again, because it may not have arrived. Returns an error
 * response, or NULL. */
static json_t *repeat(const struct kz_notifier_request *request,
                      struct kz_subscription *subscription)
{
    struct kz_error error;

    kz_dispatcher_repeat(request->handler->dispatcher, subscription);
    if (kz_subscription_store_put(request->handler->store, subscription, &error) == KZ_OK)
        return NULL;
    return kz_request_failure(&error);
}

static void clear_outcome(struct kz_subscription *subscription)
{
    subscription->outcome = KZ_OUTCOME_NONE;
    subscription->sent_at = 0;
}

/* ---- Adding ---- */

/* Counts a confirmation for the application and for the recipient of ADDRESS. Returns 0, or the
 * milliseconds to wait. An address that IS_CONFIRMED costs nothing. If the list IS_FULL, nothing is
 * sent, so only the application pays for its guess. */
static uint32_t take_confirmation(const struct kz_notifier_request *request,
                                  const struct new_address *address, bool is_confirmed,
                                  bool is_full)
{
    struct kz_rate_limit *limits = request->handler->limits;
    const enum kz_limit limit = KZ_LIMIT_CONFIRMATIONS;
    const uint64_t *application = &request->number;
    uint64_t now_ms = uv_now(request->handler->loop);
    uint32_t wait_ms =
        kz_rate_limit_take(limits, limit, application, sizeof *application, 1, now_ms);

    if (wait_ms > 0 || is_full) return wait_ms;
    if (!is_confirmed) {
        char recipient[KZ_RECIPIENT_KEY_SIZE];
        kz_recipient_key(address->channel, address->text, recipient);
        wait_ms = kz_rate_limit_take(limits, limit, recipient, strlen(recipient), 1, now_ms);
    }
    if (is_confirmed || wait_ms > 0)
        kz_rate_limit_refund(limits, limit, application, sizeof *application, now_ms);
    return wait_ms;
}

/* Applies the limits to adding ADDRESS, which is the listed subscription EXISTING, or new if that
 * is NULL. Returns an error response, or NULL. */
static json_t *apply_limits(const struct kz_notifier_request *request,
                            const struct new_address *address,
                            const struct kz_subscription *existing)
{
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    bool is_full = existing == NULL && kz_request_subscriptions(request, listed) >= ADDRESSES_MAX;
    bool is_confirmed = existing != NULL && existing->is_confirmed;
    uint32_t wait_ms = address->channel == KZ_CHANNEL_PUSH
                           ? 0
                           : take_confirmation(request, address, is_confirmed, is_full);

    if (wait_ms > 0)
        return kz_request_too_many(
            "at most 3 confirmation messages a day are sent per address and per application",
            wait_ms);
    if (!is_full) return NULL;
    return kz_request_invalid("addresses_full", "an application has at most 5 addresses");
}

/* Erases the subscriptions that only wait for their final notification and are in the way of
 * ADDRESS: one with the same address, because "switched off" is no longer true for it, and the
 * newest one if the store has no room. An older one is more likely to be the other parent's. */
static enum kz_status make_room(const struct kz_notifier_request *request,
                                const struct new_address *address, struct kz_error *error)
{
    struct kz_subscription *stored[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_subscription_store *store = request->handler->store;
    unsigned count = kz_subscription_store_list(store, request->number, stored);
    struct kz_subscription *newest = NULL;

    for (unsigned i = 0; i < count; i++) {
        if (is_listed(request, stored[i])) continue;
        /* Only a push address is confirmed at once. Any other might never be confirmed again. */
        if (address->channel == KZ_CHANNEL_PUSH && strcmp(stored[i]->address, address->text) == 0)
            return kz_subscription_store_erase(store, stored[i], error);
        newest = stored[i];
    }
    if (count < KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX) return KZ_OK;
    KZ_ASSERT(newest != NULL);
    return kz_subscription_store_erase(store, newest, error);
}

/* Updates SUBSCRIPTION for a request that adds it. Unless it is confirmed, the dispatcher then
 * sends it a confirmation message. */
static void prepare(const struct kz_notifier_request *request, struct kz_subscription *subscription,
                    enum kz_language language)
{
    subscription->language = (uint8_t)language;
    subscription->requested_at = request->view.now;
    /* A final notification in flight must not erase an address that the family has added again. */
    for (enum kz_notification kind = 0; kind < KZ_NOTIFICATION_END; kind++)
        if (kz_notification_is_final(kind)) subscription->overtaken |= KZ_NOTIFICATION_BIT(kind);
    if (!has_token(subscription)) {
        ssize_t size = getrandom(subscription->token, sizeof subscription->token, 0);
        /* getrandom(2) never returns a partial result for such a small request. */
        KZ_ASSERT(size == sizeof subscription->token);
    }
    if (!subscription->is_confirmed || subscription->outcome == KZ_OUTCOME_FAILED)
        clear_outcome(subscription);
    if (subscription->is_confirmed) return;
    /* A browser has already asked its user for permission. */
    subscription->is_confirmed = subscription->channel == KZ_CHANNEL_PUSH;
    kz_dispatcher_mark_notified(request->handler->dispatcher, subscription);
}

static json_t *add_new(const struct kz_notifier_request *request, const struct new_address *address,
                       enum kz_language language)
{
    struct kz_subscription_store *store = request->handler->store;
    struct kz_error error;

    if (make_room(request, address, &error) != KZ_OK) return kz_request_failure(&error);
    struct kz_subscription *subscription = kz_subscription_store_add(store, request->number);
    set_address(subscription, address);
    memcpy(subscription->code_hash, request->code_hash, KZ_ID_SIZE);
    prepare(request, subscription, language);
    const struct kz_subscription unsaved = *subscription;
    json_t *failure = save(request, subscription, &unsaved);
    if (failure != NULL) (void)kz_subscription_store_erase(store, subscription, &error);
    return failure;
}

static json_t *add_again(const struct kz_notifier_request *request,
                         const struct new_address *address, enum kz_language language,
                         struct kz_subscription *subscription)
{
    const struct kz_subscription before = *subscription;

    set_address(subscription, address);
    prepare(request, subscription, language);
    json_t *failure = save(request, subscription, &before);
    bool has_failed = before.is_confirmed && before.outcome == KZ_OUTCOME_FAILED;
    return failure == NULL && has_failed ? repeat(request, subscription) : failure;
}

json_t *kz_request_add_address(const struct kz_notifier_request *request)
{
    enum kz_channel channel = read_channel(request);
    enum kz_language language = read_language(request);
    struct new_address address;

    const char *invalid = read_address(request, channel, &address);
    if (invalid != NULL) return kz_request_problem("invalid", invalid);
    if (language == KZ_LANGUAGE_END)
        return kz_request_problem("invalid", "language: must be kk, ru or en");
    struct kz_subscription *existing = find_by_address(request, &address);
    json_t *failure = kz_request_refuse_ended(request);
    if (failure == NULL) failure = apply_limits(request, &address, existing);
    if (failure == NULL)
        failure = existing == NULL ? add_new(request, &address, language)
                                   : add_again(request, &address, language, existing);
    return failure != NULL ? failure : kz_request_added_address(request);
}

json_t *kz_request_added_address(const struct kz_notifier_request *request)
{
    const struct new_address address = {.channel = read_channel(request),
                                        .text = kz_request_text(request->json, "address")};
    const struct kz_subscription *subscription = find_by_address(request, &address);
    json_t *response = kz_response_for_family(request);
    char token[2 * KZ_ID_SIZE + 1];

    if (address.channel == KZ_CHANNEL_PUSH && subscription != NULL) {
        kz_hex_write(subscription->token, KZ_ID_SIZE, token);
        (void)json_object_set_new(response, "token", json_string(token));
    }
    return response;
}

/* ---- Confirming and renewing ---- */

json_t *kz_request_confirm_address(const struct kz_notifier_request *request)
{
    struct kz_subscription *subscription = NULL;
    json_t *failure = find_by_token(request, &subscription);

    if (failure != NULL) return failure;
    if (!is_listed(request, subscription) || kz_application_has_ended(&request->application))
        return kz_request_problem("not_found",
                                  "the address was erased, or this link is out of date");
    if (!subscription->is_confirmed) {
        const struct kz_subscription before = *subscription;
        subscription->is_confirmed = true;
        clear_outcome(subscription);
        failure = save(request, subscription, &before);
    }
    return failure != NULL ? failure : kz_request_confirmed_address(request);
}

json_t *kz_request_confirmed_address(const struct kz_notifier_request *request)
{
    (void)request;
    return json_pack("{sb}", "confirmed", 1);
}

json_t *kz_request_renew_address(const struct kz_notifier_request *request)
{
    struct kz_subscription *subscription = NULL;
    struct new_address address;
    struct kz_error error;
    json_t *failure = find_by_token(request, &subscription);

    if (failure != NULL) return failure;
    if (!is_listed(request, subscription) || subscription->channel != KZ_CHANNEL_PUSH)
        return kz_request_problem("not_found", "no push subscription has this token");
    const char *invalid = read_address(request, KZ_CHANNEL_PUSH, &address);
    if (invalid != NULL) return kz_request_problem("invalid", invalid);

    /* The page may have added the new endpoint before the service worker renewed the old one. */
    struct kz_subscription *duplicate = find_by_address(request, &address);
    const struct kz_subscription before = *subscription;
    set_address(subscription, &address);
    clear_outcome(subscription);
    failure = save(request, subscription, &before);
    if (failure == NULL) failure = repeat(request, subscription);
    if (failure == NULL && duplicate != NULL && duplicate != subscription &&
        kz_subscription_store_erase(request->handler->store, duplicate, &error) != KZ_OK)
        failure = kz_request_failure(&error);
    return failure != NULL ? failure : kz_request_renewed_address(request);
}

json_t *kz_request_renewed_address(const struct kz_notifier_request *request)
{
    (void)request;
    return json_pack("{sb}", "renewed", 1);
}

/* ---- Erasing ---- */

/* Switches SUBSCRIPTION off for somebody who has the family code, but may not own the address. */
static enum kz_status switch_off(const struct kz_notifier_request *request,
                                 struct kz_subscription *subscription, struct kz_error *error)
{
    const struct kz_request_handler *handler = request->handler;

    if (!subscription->is_confirmed)
        return kz_subscription_store_erase(handler->store, subscription, error);
    /* The dispatcher erases it after the notification that says why the application ended. */
    if (kz_application_has_ended(&request->application)) return KZ_OK;
    kz_dispatcher_end(handler->dispatcher, subscription);
    return kz_subscription_store_put(handler->store, subscription, error);
}

json_t *kz_request_erase_address(const struct kz_notifier_request *request)
{
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);
    const json_t *number = json_object_get(request->json, "number");
    bool is_by_token = json_object_get(request->json, "token") != NULL;
    struct kz_subscription *own = NULL;
    struct kz_error error;

    json_t *failure = is_by_token ? find_by_token(request, &own) : NULL;
    if (failure != NULL) return failure;
    for (unsigned i = 0; i < count; i++) {
        bool is_chosen = number != NULL
                             ? json_integer_value(number) == (json_int_t)listed[i]->number
                             : !is_by_token || listed[i] == own;
        if (!is_chosen) continue;
        enum kz_status status =
            listed[i] == own ? kz_subscription_store_erase(request->handler->store, own, &error)
                             : switch_off(request, listed[i], &error);
        if (status != KZ_OK) return kz_request_failure(&error);
    }
    return kz_response_for_family(request);
}

json_t *kz_request_unsubscribe(const struct kz_notifier_request *request)
{
    struct kz_subscription *subscription = NULL;
    struct kz_error error;
    json_t *failure = find_by_token(request, &subscription);

    if (failure != NULL) return failure;
    if (subscription != NULL &&
        kz_subscription_store_erase(request->handler->store, subscription, &error) != KZ_OK)
        return kz_request_failure(&error);
    return json_pack("{sb}", "unsubscribed", 1);
}
