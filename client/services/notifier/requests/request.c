/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that all actions of the notifier share. */
#include "client/services/notifier/requests/request.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/contacts/contact_store.h"
#include "client/services/notifier/content/due_notification.h"
#include "client/services/notifier/store/done_requests.h"
#include "client/services/shared/requests/jws.h"
#include "statemachine/base/bytes.h"

#include <string.h>

const char *kz_request_text(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text == NULL ? "" : text;
}

json_t *kz_request_problem(const char *code, const char *detail)
{
    return json_pack("{ss ss}", "problem", code, "detail", detail);
}

json_t *kz_request_invalid(const char *reason, const char *detail)
{
    return json_pack("{ss ss* ss}", "problem", "invalid", "reason", reason, "detail", detail);
}

json_t *kz_request_too_many(const char *detail, int64_t retry_ms)
{
    return json_pack("{ss ss sI}", "problem", "too_many", "detail", detail, "retry_ms",
                     (json_int_t)retry_ms);
}

json_t *kz_request_behind(void)
{
    return json_pack("{ss ss sb}", "problem", "busy", "detail",
                     "the notifier is starting, lags, or has lost its disk, its role or the nodes; "
                     "the gateway's /readyz?of=notifier names the cause",
                     "behind", 1);
}

json_t *kz_request_failure(const struct kz_error *error)
{
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
    return kz_request_problem("busy", "the notifier cannot use its database; try again later");
}

json_t *kz_request_refuse_ended(const struct kz_notifier_request *request)
{
    if (!kz_application_has_ended(&request->application)) return NULL;
    return kz_request_problem("wrong_state",
                              "the application is withdrawn, or is enrolled and has no wishes; an "
                              "enrolled child needs wishes for a transfer first");
}

enum kz_status kz_request_keep_order(const struct kz_notifier_request *request,
                                     const uint8_t *command, bool *out_is_in_order,
                                     struct kz_error *error)
{
    struct kz_database *database = request->handler->database;
    uint8_t subject[8 + 4 + KZ_ID_SIZE];
    struct kz_writer writer = kz_writer_init(subject, sizeof subject);
    uint8_t hash[KZ_SHA256_SIZE];
    int64_t latest_ms = 0;

    *out_is_in_order = true;
    if (request->actor.number == 0) return KZ_OK;
    kz_write_u64(&writer, request->number);
    kz_write_u32(&writer, request->actor.number);
    if (command != NULL) kz_write_bytes(&writer, command, KZ_ID_SIZE);
    kz_sha256(subject, kz_writer_size(&writer), hash);

    int64_t signed_ms = 1000 * kz_jws_issued_s(kz_request_text(request->json, "staff"));
    enum kz_status status = kz_done_requests_find(database, hash, &latest_ms, error);
    if (status != KZ_OK) return status;
    *out_is_in_order = signed_ms >= latest_ms;
    return signed_ms > latest_ms ? kz_done_requests_add(database, hash, signed_ms, error) : KZ_OK;
}

int64_t kz_request_midnight(const struct kz_notifier_request *request, int32_t days)
{
    return kz_local_time(&request->local, request->local.date + days, 0);
}

bool kz_request_is_today(const struct kz_notifier_request *request, int64_t time)
{
    return time >= kz_request_midnight(request, 0) && time < kz_request_midnight(request, 1);
}

bool kz_request_may_call(const struct kz_notifier_request *request,
                         const struct kz_family_contact *contact)
{
    return contact->phone[0] != '\0' &&
           (request->actor.role != KZ_ROLE_KINDERGARTEN ||
            memcmp(contact->code_hash, request->code_hash, KZ_ID_SIZE) == 0);
}

bool kz_request_has_code_of(const struct kz_notifier_request *request,
                            const struct kz_subscription *subscription)
{
    static const uint8_t none[KZ_ID_SIZE];

    return memcmp(subscription->code_hash, request->code_hash, KZ_ID_SIZE) == 0 &&
           memcmp(request->code_hash, none, KZ_ID_SIZE) != 0;
}

unsigned
kz_request_subscriptions(const struct kz_notifier_request *request,
                         struct kz_subscription *out[static KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX])
{
    unsigned stored = kz_subscription_store_list(request->handler->store, request->number, out);
    unsigned count = 0;

    for (unsigned i = 0; i < stored; i++)
        if (kz_request_has_code_of(request, out[i])) out[count++] = out[i];
    return count;
}
