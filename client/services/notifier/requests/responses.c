/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the schemas `Addresses` and `DeliveryStatus` of openapi.json. */
#include "client/services/notifier/requests/responses.h"

#include "client/services/notifier/channels/web_push.h"
#include "client/services/notifier/contacts/contact_store.h"
#include "client/services/notifier/contacts/staff_log.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/requests/mask.h"
#include "client/services/shared/language.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#define DIGEST_SIZE 8

static json_t *instant_or_null(const struct kz_notifier_request *request, int64_t time)
{
    return time == 0 ? json_null() : kz_json_instant(&request->local, time);
}

/* Returns true if the last message to SUBSCRIPTION only asked for the confirmation that it now has.
 * Such an address has had no news yet. */
static bool is_only_confirmed(const struct kz_subscription *subscription)
{
    return subscription->is_confirmed && subscription->notification == KZ_NOTIFICATION_CONFIRM;
}

static json_t *describe_delivery(const struct kz_notifier_request *request,
                                 const struct kz_subscription *subscription)
{
    static const char *const outcomes[KZ_OUTCOME_END] = {NULL, "told", "trying", "failed"};
    bool has_message = !is_only_confirmed(subscription);

    return json_pack("{ss sb ss? ss? so}", "way", kz_channel_name(subscription->channel),
                     "confirmed", subscription->is_confirmed, "notification",
                     has_message ? kz_notification_name(subscription->notification) : NULL,
                     "outcome", has_message ? outcomes[subscription->outcome] : NULL, "told_at",
                     instant_or_null(request, has_message ? subscription->sent_at : 0));
}

/* ---- For the family ---- */

/* Returns the digest by which a browser recognizes its own endpoint, or null for other channels. */
static json_t *digest_of(const struct kz_subscription *subscription)
{
    uint8_t hash[KZ_SHA256_SIZE];
    char text[2 * DIGEST_SIZE + 1];

    if (subscription->channel != KZ_CHANNEL_PUSH) return json_null();
    kz_sha256(subscription->address, strlen(subscription->address), hash);
    return json_string(kz_hex_write(hash, DIGEST_SIZE, text));
}

static json_t *describe_address(const struct kz_notifier_request *request,
                                const struct kz_subscription *subscription)
{
    json_t *delivery = describe_delivery(request, subscription);
    /* Released clients know only the kinds up to the confirmation. */
    bool is_released_kind = subscription->notification <= KZ_NOTIFICATION_CONFIRM;
    json_t *address =
        json_pack("{sI so so ss sO}", "number", (json_int_t)subscription->number, "address",
                  kz_mask_address(subscription), "digest", digest_of(subscription), "language",
                  kz_languages[subscription->language], "news",
                  is_released_kind ? json_object_get(delivery, "notification") : json_null());

    (void)json_object_update_new(address, delivery);
    return address;
}

static json_t *describe_ways(const struct kz_request_handler *handler)
{
    char key[KZ_BASE64_SIZE(KZ_POINT_SIZE) + 1];
    json_t *ways = json_array();

    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        if (handler->has_channel[channel])
            (void)json_array_append_new(ways, json_string(kz_channel_name(channel)));
    if (handler->push != NULL)
        (void)kz_base64_write(kz_push_public(handler->push), KZ_POINT_SIZE, key);
    return json_pack("{so ss?}", "ways", ways, "push_key", handler->push == NULL ? NULL : key);
}

/* Adds the contact's members to RESPONSE. At least one of `contact` and `contact_erased` is null.
 */
static void add_contact(const struct kz_notifier_request *request,
                        const struct kz_family_contact *contact, json_t *response)
{
    (void)json_object_set_new(response, "contact_revision", json_integer(contact->at));
    (void)json_object_set_new(response, "contact", json_null());
    (void)json_object_set_new(response, "contact_erased", json_null());
    if (contact->application == 0) return;

    json_t *change = json_pack("{so ss}", "at", kz_json_instant(&request->local, contact->at), "by",
                               contact->is_by_staff ? "staff" : "family");
    bool is_erased = contact->phone[0] == '\0';
    if (!is_erased) {
        (void)json_object_set_new(change, "name", kz_mask_name(contact->name));
        (void)json_object_set_new(change, "phone", kz_mask_phone(contact->phone));
    }
    (void)json_object_set_new(response, is_erased ? "contact_erased" : "contact", change);
}

static json_t *describe_looks(const struct kz_notifier_request *request,
                              const struct kz_looks *list)
{
    json_t *looks = json_array();

    for (const struct kz_look *look = list->looks; look < list->looks + list->count; look++)
        (void)json_array_append_new(
            looks,
            json_pack("{so sI ss so}", "at", kz_json_instant(&request->local, look->at), "actor",
                      (json_int_t)look->actor, "role", kz_enum_name(&kz_role_names, look->role),
                      "kindergarten",
                      look->kindergarten == 0 ? json_null() : json_integer(look->kindergarten)));
    return looks;
}

json_t *kz_response_for_family(const struct kz_notifier_request *request)
{
    struct kz_database *database = request->handler->database;
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);
    struct kz_family_contact contact;
    struct kz_looks looks;
    struct kz_error error;

    if (kz_contact_read(database, &request->view, request->number, &contact, &error) != KZ_OK ||
        kz_looks_at_application(database, &request->application, request->code_hash, &looks,
                                &error) != KZ_OK)
        return kz_request_failure(&error);

    json_t *response = describe_ways(request->handler);
    json_t *addresses = json_array();
    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(addresses, describe_address(request, listed[i]));
    (void)json_object_set_new(response, "addresses", addresses);
    add_contact(request, &contact, response);
    (void)json_object_set_new(response, "looks", describe_looks(request, &looks));
    return response;
}

/* ---- For staff ---- */

static enum kz_reach reach_of(const struct kz_request_handler *handler,
                              const struct kz_subscription *subscription)
{
    if (!subscription->is_confirmed) return KZ_REACH_NO_ADDRESS;
    if (!handler->has_channel[subscription->channel]) return KZ_REACH_FAILED;
    if (is_only_confirmed(subscription)) return KZ_REACH_WORKS;
    if (subscription->outcome == KZ_OUTCOME_FAILED) return KZ_REACH_FAILED;
    return subscription->outcome == KZ_OUTCOME_TRYING ? KZ_REACH_TRYING : KZ_REACH_WORKS;
}

enum kz_reach kz_response_reach(const struct kz_notifier_request *request)
{
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);
    enum kz_reach best = KZ_REACH_NO_ADDRESS;

    for (unsigned i = 0; i < count; i++) {
        enum kz_reach reach = reach_of(request->handler, listed[i]);
        if (reach > best) best = reach;
    }
    return best;
}

bool kz_response_is_reachable(const struct kz_notifier_request *request)
{
    return kz_response_reach(request) >= KZ_REACH_TRYING;
}

json_t *kz_response_for_staff(const struct kz_notifier_request *request)
{
    struct kz_database *database = request->handler->database;
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_request_subscriptions(request, listed);
    struct kz_family_contact contact;
    struct kz_reminder reminder;
    struct kz_error error;

    if (kz_contact_read(database, &request->view, request->number, &contact, &error) != KZ_OK ||
        kz_reminder_read(database, request->number, &reminder, &error) != KZ_OK)
        return kz_request_failure(&error);

    bool is_reminded_today = kz_request_is_today(request, reminder.at);
    bool is_relevant =
        is_reminded_today || reminder.referral == kz_application_turn(&request->application);
    bool can_remind = kz_application_owes_documents(&request->application) && !is_reminded_today &&
                      kz_response_is_reachable(request);
    json_t *addresses = json_array();
    for (unsigned i = 0; i < count; i++)
        (void)json_array_append_new(addresses, describe_delivery(request, listed[i]));
    return json_pack("{sb sI so sb so}", "has_contact", kz_request_may_call(request, &contact),
                     "contact_revision", (json_int_t)contact.at, "reminded_at",
                     instant_or_null(request, is_relevant ? reminder.at : 0), "can_remind",
                     can_remind, "addresses", addresses);
}

json_t *kz_response_for_sender(const struct kz_notifier_request *request)
{
    return request->actor.number != 0 ? kz_response_for_staff(request)
                                      : kz_response_for_family(request);
}
