/* SPDX-License-Identifier: Apache-2.0 */
/* Rations the pseudonym server's supply, and requests single pseudonyms. */
#include "client/services/gateway/api/operations/child_lookup.h"

#include "client/services/gateway/api/call/budget.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/pseudonyms/iin.h"

#include <string.h>

/* Below these supplies, each network and each partner gets only a few pseudonyms. Partners stop
 * first, because one of them could otherwise cause the rationing of all families. */
#define SCARCE_SUPPLY              20000
#define SCARCE_SUPPLY_FOR_PARTNERS 30000
/* Bulk requests may fill half of the IPC client's queue, so that a family always finds room. */
#define BULK_PENDING_MAX 2048

static_assert(SCARCE_SUPPLY_FOR_PARTNERS < KZ_PSEUDONYM_FAMILY_RESERVE,
              "bulk requests must not cause rationing");

const json_t *kz_child_lookup_document(const struct kz_call *call)
{
    if (json_object_get(call->body, "iin") != NULL) return NULL;
    return json_object_get(call->body, "document");
}

/* A document has no check digit and no register, so only staff, who have seen it, may name one. */
static bool check_document_access(struct kz_call *call, bool is_staff)
{
    if (!is_staff || call->principal.is_family) {
        kz_reply_error(call, "invalid", "iin: is required, because only staff may send a document");
        return false;
    }
    return true;
}

static bool reserve_bulk(struct kz_call *call, const uint8_t sender[static KZ_HASH_SIZE],
                         uint16_t count)
{
    struct kz_gateway *gateway = call->gateway;
    const struct kz_bulk_request request = {.sender = sender,
                                            .count = count,
                                            .supply = kz_pseudonyms_supply(gateway->pseudonyms),
                                            .rate = kz_pseudonyms_rate(gateway->pseudonyms),
                                            .now_ms = uv_now(gateway->loop)};
    struct kz_problem problem = {
        .code = "busy",
        .detail = "the remaining pseudonyms are reserved for families; retry after Retry-After, or "
                  "ask the operator to raise pseudonym-rate",
        .has_pseudonym_limits = true,
    };

    if (kz_pseudonyms_pending_count(gateway->pseudonyms) + count > BULK_PENDING_MAX) {
        kz_reply_error(call, "busy", "too many identity numbers are being converted; retry");
        return false;
    }
    problem.retry_ms = kz_bulk_share_take(&gateway->bulk_share, &request);
    if (problem.retry_ms == 0) return true;
    kz_reply_problem(call, &problem);
    return false;
}

bool kz_child_lookup_reserve(struct kz_call *call, uint16_t count)
{
    const struct kz_subject sender = kz_budget_sender(call);
    /* A partner's key can sign a staff token too, so the route must have required a role. */
    bool is_staff = call->principal.is_staff && !call->principal.is_partner &&
                    (call->route->callers & KZ_CALLER_ANYBODY) == 0;

    if (call->gateway->pseudonyms == NULL) {
        kz_reply_error(call, "busy", "this gateway has no pseudonym server");
        return false;
    }
    if (kz_child_lookup_document(call) != NULL && !check_document_access(call, is_staff))
        return false;
    if (kz_budget_reserved_count(call, KZ_LIMIT_PSEUDONYMS) == 0 &&
        !kz_budget_reserve(call, KZ_LIMIT_LOOKUPS, sender, count))
        return false;
    /* A partner asks for a single pseudonym on behalf of a family. */
    if (call->route->budget == KZ_BUDGET_PSEUDONYMS && (is_staff || count > 1))
        return reserve_bulk(call, sender.name, count);
    uint32_t supply = kz_pseudonyms_supply(call->gateway->pseudonyms);
    if (is_staff ||
        supply >= (call->principal.is_partner ? SCARCE_SUPPLY_FOR_PARTNERS : SCARCE_SUPPLY))
        return true;
    if (supply >= KZ_PSEUDONYM_STAFF_RESERVE + (uint32_t)count)
        return kz_budget_reserve(call, KZ_LIMIT_SCARCE_PSEUDONYMS, sender, count);
    kz_reply_error(call, "busy",
                   "the pseudonym server has only its reserve for staff left; retry later");
    return false;
}

void kz_child_lookup_spend(struct kz_call *call)
{
    kz_budget_spend(call, KZ_LIMIT_PSEUDONYMS);
    kz_budget_spend(call, KZ_LIMIT_LOOKUPS);
    kz_budget_spend(call, KZ_LIMIT_SCARCE_PSEUDONYMS);
    kz_budget_spend(call, KZ_LIMIT_MISSES);
}

void kz_child_lookup_refuse_placeholder(struct kz_call *call)
{
    static const struct kz_problem problem = {
        .code = "invalid",
        .reason = "placeholder",
        .detail = "iin: is a placeholder; a clerk can enter the child by another document",
    };
    kz_reply_problem(call, &problem);
}

void kz_child_lookup_refuse_identity(struct kz_call *call)
{
    const char *iin = json_string_value(json_object_get(call->body, "iin"));
    struct kz_problem problem = {
        .code = "invalid", .reason = "bad_number", .detail = "iin: is not a valid identity number"};

    if (iin == NULL) {
        problem.reason = "bad_document";
        problem.detail = "document: must be a string with the country and the number, of 5 to 60 "
                         "Latin or Cyrillic letters and digits, including a digit other than 0; "
                         "send an identity number as iin";
    } else if (kz_iin_is_valid(iin)) {
        problem.reason = "retired_number";
        problem.detail = "iin: the pseudonym key for its first two digits was retired; a clerk can "
                         "enter the child by another document";
    }
    kz_reply_problem(call, &problem);
}

static void on_pseudonym(void *data, enum kz_pseudonym_result result,
                         const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_call *call = data;

    if (result == KZ_PSEUDONYM_NONE) {
        kz_child_lookup_refuse_identity(call);
    } else if (result == KZ_PSEUDONYM_BUSY) {
        kz_reply_error(call, "busy", "the pseudonym server is busy or unavailable");
    } else {
        kz_child_lookup_spend(call);
        memcpy(call->child, child, sizeof call->child);
        call->on_child(call);
    }
}

void kz_child_lookup(struct kz_call *call, void (*done)(struct kz_call *call))
{
    const char *iin = json_string_value(json_object_get(call->body, "iin"));
    const json_t *document = kz_child_lookup_document(call);

    call->on_child = done;
    if (json_is_string(document)) {
        if (kz_child_lookup_reserve(call, 1))
            kz_pseudonyms_request_document(call->gateway->pseudonyms, json_string_value(document),
                                           on_pseudonym, call);
    } else if (document != NULL) {
        kz_child_lookup_refuse_identity(call);
    } else if (iin == NULL) {
        kz_reply_error(call, "invalid", "iin: must be a string of 12 digits");
    } else if (kz_child_lookup_reserve(call, 1)) {
        kz_pseudonyms_request(call->gateway->pseudonyms, iin, on_pseudonym, call);
    }
}
