/* SPDX-License-Identifier: Apache-2.0 */
/* Maps the budgets of routes to rate limits and their subjects. No subject is free to create: a key
 * counts only if it has a role, and an application costs its sender one of its own. */
#include "client/services/gateway/api/call/budget.h"

#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/reply.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

/* The refusal for each limit. Its text completes the sentence "the limit is NUMBER". */
static const struct {
    const char *text;
    /* True if the cause is the gateway's state, so that it may end at any time. */
    bool is_overload;
    const char *title_key;
} refusals[KZ_LIMIT_END] = {
    [KZ_LIMIT_APPLICATIONS_OF_CHILD] = {.text = "applications per day for one child"},
    [KZ_LIMIT_APPLICATIONS_OF_ADDRESS] =
        {.text = "applications per hour from one address; the operator can raise it"},
    [KZ_LIMIT_CLAIMS] = {.text = "refused claims per minute for an application"},
    [KZ_LIMIT_MISSES] = {.text = "non-matching identity numbers per day"},
    [KZ_LIMIT_PSEUDONYMS] = {.text = "identity numbers per day; the operator can raise it"},
    [KZ_LIMIT_UNKNOWN_LINKS] = {.text = "unknown links per minute and address"},
    [KZ_LIMIT_CHANGES] = {.text = "changes per hour for an application",
                          .title_key = "too_many_changes"},
    [KZ_LIMIT_CHANGES_OF_NETWORK] =
        {.text = "changes per hour from one address; the operator can raise it",
         .title_key = "too_many_changes"},
    [KZ_LIMIT_CONTACT_CHANGES] = {.text = "changes of addresses and contacts per hour",
                                  .title_key = "too_many_changes"},
    [KZ_LIMIT_REFUSED_COMMANDS] = {.text = "refused commands per minute for a device"},
    [KZ_LIMIT_LOOKUPS] = {.text = "identity numbers per hour from one address or device"},
    [KZ_LIMIT_SCARCE_PSEUDONYMS] =
        {"identity numbers per hour while the pseudonym server has few left", true, NULL},
    [KZ_LIMIT_RETRY_WAITS] = {"retries from one address that wait for the cluster", true, NULL},
    [KZ_LIMIT_MIRROR_WAITS] = {"requests from one address that wait for the entry in Kezek-Index",
                               true, NULL},
    [KZ_LIMIT_FEED_WAITS] = {"simultaneous requests of one key for feeds", true, NULL},
    [KZ_LIMIT_NOTIFIER_WAITS] = {"requests from one address that wait for the notifier", true,
                                 NULL},
};

/* ---- Subjects ---- */

struct kz_subject kz_subject_of(const void *name, size_t size, uint64_t number)
{
    struct kz_subject subject = {.number = number};

    KZ_ASSERT(size <= sizeof subject.name);
    memcpy(subject.name, name, size);
    return subject;
}

static struct kz_subject address_of(const struct kz_call *call)
{
    const char *address = kz_exchange_address(call->exchange);
    return kz_subject_of(address, strlen(address), 0);
}

static struct kz_subject key_of(const struct kz_call *call, uint64_t number)
{
    return kz_subject_of(call->principal.key_hash, KZ_HASH_SIZE, number);
}

/* The code is part of the subject, so a family whose stolen code was replaced starts afresh. */
static struct kz_subject family_of(const struct kz_call *call)
{
    uint8_t secret[KZ_ID_SIZE] = {0};

    (void)kz_machine_secret(kz_mirror_machine(call->gateway->mirror), call->numbers[0], secret);
    return kz_subject_of(secret, sizeof secret, call->numbers[0]);
}

struct kz_subject kz_budget_sender(const struct kz_call *call)
{
    const char *network = kz_exchange_network(call->exchange);

    if (call->principal.is_partner) return kz_subject_of(call->principal.partner, KZ_HASH_SIZE, 0);
    return call->principal.is_staff ? key_of(call, 0) : kz_subject_of(network, strlen(network), 0);
}

/* ---- Reservations ---- */

uint32_t kz_budget_try(struct kz_call *call, enum kz_limit limit, struct kz_subject subject,
                       uint16_t count)
{
    uint64_t now_ms = uv_now(call->gateway->loop);
    uint32_t wait_ms =
        kz_rate_limit_take(call->gateway->limits, limit, &subject, sizeof subject, count, now_ms);

    KZ_ASSERT(!call->has_ended && call->reservation_count < KZ_CALL_RESERVATIONS_MAX);
    if (wait_ms == 0)
        call->reservations[call->reservation_count++] = (struct kz_reservation){
            .limit = limit, .count = count, .taken_ms = now_ms, .subject = subject};
    return wait_ms;
}

bool kz_budget_reserve(struct kz_call *call, enum kz_limit limit, struct kz_subject subject,
                       uint16_t count)
{
    char detail[160];
    uint32_t wait_ms = kz_budget_try(call, limit, subject, count);

    KZ_ASSERT(refusals[limit].text != NULL);
    if (wait_ms == 0) return true;
    (void)snprintf(detail, sizeof detail, "the limit is %u %s",
                   kz_rate_limit_max(call->gateway->limits, limit), refusals[limit].text);
    if (refusals[limit].is_overload) {
        kz_reply_error(call, "busy", detail);
    } else {
        const struct kz_problem problem = {.code = "too_many",
                                           .title_key = refusals[limit].title_key,
                                           .detail = detail,
                                           .retry_ms = wait_ms,
                                           .has_pseudonym_limits = limit == KZ_LIMIT_PSEUDONYMS};
        kz_reply_problem(call, &problem);
    }
    return false;
}

unsigned kz_budget_reserved_count(const struct kz_call *call, enum kz_limit limit)
{
    unsigned count = 0;

    for (unsigned i = 0; i < call->reservation_count; i++)
        count += call->reservations[i].limit == limit;
    return count;
}

void kz_budget_spend(struct kz_call *call, enum kz_limit limit)
{
    KZ_ASSERT(!call->has_ended);
    for (unsigned i = 0; i < call->reservation_count; i++)
        if (call->reservations[i].limit == limit) call->reservations[i].spent_count++;
}

void kz_budget_refund(struct kz_call *call, enum kz_limit limit)
{
    KZ_ASSERT(!call->has_ended);
    for (unsigned i = 0; i < call->reservation_count; i++)
        if (call->reservations[i].limit == limit) call->reservations[i].spent_count = 0;
}

/* ---- The budgets of routes ---- */

/* Outside its own territory, a partner has the limit of any other visitor. */
static bool reserve_application(struct kz_call *call)
{
    json_int_t territory = json_integer_value(json_object_get(call->body, "territory"));
    bool is_partner = kz_auth_is_partner_of(call, territory);

    if (kz_call_is_retry(call)) {
        /* It needs a pseudonym again, for which a partner's daily limit is higher than the hourly
         * one. */
        if (is_partner) (void)kz_budget_try(call, KZ_LIMIT_PSEUDONYMS, kz_budget_sender(call), 1);
        return true;
    }
    if (is_partner) return kz_budget_reserve(call, KZ_LIMIT_PSEUDONYMS, kz_budget_sender(call), 1);
    return kz_budget_reserve(call, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, address_of(call), 1);
}

/* A visitor can collect the codes of many applications, so its network has a limit too. */
static bool reserve_change(struct kz_call *call)
{
    const struct kz_subject sender = kz_budget_sender(call);

    if (kz_call_is_retry(call)) return kz_budget_reserve(call, KZ_LIMIT_RETRY_WAITS, sender, 1);
    return kz_budget_reserve(call, KZ_LIMIT_CHANGES, family_of(call), 1) &&
           (call->principal.is_partner ||
            kz_budget_reserve(call, KZ_LIMIT_CHANGES_OF_NETWORK, sender, 1));
}

static bool reserve_pseudonyms(struct kz_call *call)
{
    const json_t *numbers = json_object_get(call->body, "iin");
    size_t count =
        json_array_size(numbers != NULL ? numbers : json_object_get(call->body, "document"));

    if (count > KZ_PSEUDONYMS_PER_REQUEST_MAX) count = 0; /* The handler refuses the request. */
    return kz_budget_reserve(call, KZ_LIMIT_PSEUDONYMS, kz_budget_sender(call), (uint16_t)count);
}

/* A subscription's token has a budget of its own, so that strangers cannot use up the family's. An
 * invented token changes nothing. The notifier itself limits the looks and reminders of staff. */
static bool reserve_notifier(struct kz_call *call)
{
    const char *token = json_string_value(json_object_get(call->body, "token"));
    struct kz_subject holder = {.number = call->numbers[0]};

    if (!kz_budget_reserve(call, KZ_LIMIT_NOTIFIER_WAITS, kz_budget_sender(call), 1)) return false;
    if (call->route->request_class != KZ_CLASS_WRITE) return true;
    if (call->principal.is_family)
        return kz_budget_reserve(call, KZ_LIMIT_CONTACT_CHANGES, family_of(call), 1);
    return token == NULL || !kz_hex_read(token, holder.name, KZ_ID_SIZE) ||
           kz_budget_reserve(call, KZ_LIMIT_CONTACT_CHANGES, holder, 1);
}

bool kz_budget_reserve_route(struct kz_call *call)
{
    bool is_signed = call->command != NULL;

    if (is_signed && !kz_budget_reserve(call, KZ_LIMIT_REFUSED_COMMANDS, key_of(call, 0), 1))
        return false;
    switch (call->route->budget) {
    case KZ_BUDGET_NONE: break;
    case KZ_BUDGET_APPLICATIONS: return is_signed || reserve_application(call);
    case KZ_BUDGET_CLAIMS:
        return is_signed || kz_budget_reserve(call, KZ_LIMIT_CLAIMS, family_of(call), 1);
    case KZ_BUDGET_CHANGES: return is_signed || reserve_change(call);
    case KZ_BUDGET_SEARCHES: return kz_budget_reserve(call, KZ_LIMIT_MISSES, key_of(call, 0), 1);
    /* The next two are counted separately, so that a head who searched in vain can still enrol. */
    case KZ_BUDGET_LIST_SEARCHES:
        return kz_budget_reserve(call, KZ_LIMIT_MISSES, key_of(call, 1), 1);
    case KZ_BUDGET_COMPARISONS:
        return kz_budget_reserve(call, KZ_LIMIT_MISSES,
                                 call->principal.is_family ? family_of(call) : key_of(call, 2), 1);
    case KZ_BUDGET_PSEUDONYMS: return reserve_pseudonyms(call);
    case KZ_BUDGET_LINKS:
        return kz_budget_reserve(call, KZ_LIMIT_UNKNOWN_LINKS, address_of(call), 1);
    case KZ_BUDGET_NOTIFIER: return reserve_notifier(call);
    }
    return true;
}
