/* SPDX-License-Identifier: Apache-2.0 */
/* The actions that store and list the reasons for decisions. */
#include "client/services/notifier/requests/decisions.h"

#include "client/services/notifier/contacts/typed_text.h"
#include "client/services/notifier/store/decisions.h"
#include "client/services/shared/ipc/notifier_line.h"
#include "client/services/shared/ipc/server.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#define ROW_SIZE_MAX (KZ_REASON_SIZE + 160)
static_assert(ROW_SIZE_MAX < (KZ_IPC_RESPONSE_SIZE - 100) / KZ_DECISIONS_MAX,
              "all decisions about an application must fit a response");

static json_t *describe(const struct kz_local *local, const struct kz_decision *decision)
{
    int32_t minutes = 0;
    int32_t date = kz_date_at(decision->time, local->territory.utc_offset_minutes, &minutes);

    return json_pack("{sI ss so ss sb so}", "index", (json_int_t)decision->index, "type",
                     kz_enum_name(&kz_entry_type_names, decision->type), "time",
                     kz_json_instant(local, decision->time), "reason", decision->reason, "quiet",
                     decision->is_quiet, "kept_until", kz_json_date(date + KZ_REASON_DAYS));
}

json_t *kz_request_list_decisions(const struct kz_notifier_request *request)
{
    struct kz_decisions stored;
    struct kz_error error;

    if (kz_decisions_read(request->handler->database, &request->view, request->number, &stored,
                          &error) != KZ_OK)
        return kz_request_failure(&error);
    json_t *rows = json_array();
    for (size_t i = 0; i < stored.count && stored.items[i].index != 0; i++)
        (void)json_array_append_new(rows, describe(&request->local, &stored.items[i]));
    return json_pack("{so}", "decisions", rows);
}

/* Reads the request's body into OUT. Returns why it is invalid without quoting it, or NULL. */
static const char *read_body(const struct kz_notifier_request *request, struct kz_decision *out)
{
    static const uint8_t zeros[KZ_ID_SIZE];
    const json_t *quiet = json_object_get(request->json, "quiet");

    *out = (struct kz_decision){.application = request->number,
                                .actor = request->actor.number,
                                .wants_quiet = json_is_true(quiet),
                                .stored_at = request->view.now};
    if (!kz_hex_read(kz_request_text(request->json, "request"), out->request, KZ_ID_SIZE) ||
        memcmp(out->request, zeros, KZ_ID_SIZE) == 0)
        return "request: must be the command's request id, 32 hexadecimal digits and not all zeros";
    if (!kz_reason_normalize(kz_request_text(request->json, "reason"), out->reason))
        return "reason: must be text of 1 to 500 characters, without invisible or control "
               "characters other than tabs and line breaks";
    return quiet == NULL || json_is_boolean(quiet) ? NULL : "quiet: must be true or false";
}

static const struct kz_decision *find_earlier(const struct kz_decisions *stored,
                                              const struct kz_decision *decision)
{
    for (const struct kz_decision *one = stored->items; one < stored->items + stored->count; one++)
        if (memcmp(one->author, decision->author, sizeof one->author) == 0 &&
            memcmp(one->request, decision->request, KZ_ID_SIZE) == 0)
            return one;
    return NULL;
}

static bool is_same(const struct kz_decision *a, const struct kz_decision *b)
{
    return a->wants_quiet == b->wants_quiet && strcmp(a->reason, b->reason) == 0;
}

/* Returns an error response if the ledger already has the request of the resolved DECISION, and the
 * reason cannot be added to it. EARLIER is the stored reason for that request, or NULL. */
static json_t *refuse_late(const struct kz_machine *machine, const struct kz_decision *decision,
                           const struct kz_decision *earlier)
{
    enum kz_result result = KZ_RESULT_OK;
    uint64_t index = 0;

    if (!kz_machine_request(machine, decision->request, kz_machine_time(machine), &index, &result))
        return NULL;
    if (decision->index == 0)
        return kz_request_problem("wrong_state",
                                  "request: this command was refused, is another key's, or "
                                  "concerns another application; use a new request id");
    if (earlier != NULL) {
        if (is_same(earlier, decision)) return NULL;
        return kz_request_problem(
            "conflict", "request: this command is in the ledger, so its reason cannot be changed");
    }
    if (!decision->wants_quiet) return NULL;
    return kz_request_problem("wrong_state", "quiet: the command is already in the ledger, and the "
                                             "family may have been notified; omit this member");
}

json_t *kz_request_add_decision(const struct kz_notifier_request *request)
{
    struct kz_database *database = request->handler->database;
    struct kz_decision decision;
    struct kz_decisions stored;
    struct kz_error error;
    const char *invalid = read_body(request, &decision);

    if (invalid != NULL) return kz_request_problem("invalid", invalid);
    if (kz_decision_resolve(&decision, &request->view, &error) != KZ_OK ||
        kz_decisions_read(database, &request->view, request->number, &stored, &error) != KZ_OK)
        return kz_request_failure(&error);
    const struct kz_decision *earlier = find_earlier(&stored, &decision);
    json_t *refusal = refuse_late(request->view.machine, &decision, earlier);
    if (refusal != NULL) return refusal;
    bool is_in_order = true;
    if (kz_request_keep_order(request, decision.request, &is_in_order, &error) != KZ_OK)
        return kz_request_failure(&error);
    if (!is_in_order && earlier != NULL && !is_same(earlier, &decision))
        return kz_request_problem("conflict", "request: this key has signed a later reason for the "
                                              "command; sign this one again to replace it");
    if (earlier == NULL && stored.count == KZ_DECISIONS_MAX)
        return kz_request_too_many("this application already has 30 reasons; give this one to the "
                                   "family on paper",
                                   KZ_DECISION_WAIT_MS);
    /* A retry is written too, because the first attempt may have failed to sync. */
    if (earlier != NULL) decision.id = earlier->id;
    if (kz_decision_write(database, &decision, &error) != KZ_OK) return kz_request_failure(&error);
    return kz_request_list_decisions(request);
}
