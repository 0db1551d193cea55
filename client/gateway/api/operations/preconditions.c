/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses a write whose data has changed since the user viewed it. */
#include "client/gateway/api/operations/preconditions.h"

#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/operations/application_details.h"

/* Returns true if the territory's settings still match what the administrator saw on the screen. */
static bool are_settings_as_seen(const struct kz_call *call, const struct kz_policy_fields *policy)
{
    const struct kz_view view = kz_call_view(call);
    json_t *now = kz_view_territory(&view, policy->territory);
    const json_t *settings = json_object_get(now, "settings");
    const char *name = NULL;
    json_t *value = NULL;
    bool is_same = true;

    json_object_foreach(json_object_get(call->body, "seen"), name, value)
    {
        if (now != NULL) is_same = is_same && json_equal(value, json_object_get(settings, name));
    }
    json_decref(now);
    return is_same;
}

/* Returns true if the application still has the values that the user saw on the screen. The request
 * body gives those values in the object `seen`. If there is no such object, nothing is compared.
 *
 * In a request from staff, `seen` must include the fields that the table below marks as required. A
 * missing one counts as a mismatch. Any other field is compared only if `seen` includes it.
 */
static bool is_as_seen(const struct kz_call *call)
{
    static const struct {
        const char *name;
        bool is_required;
    } fields[] = {
        {"state", true},       {"category", true},  {"birth_year", true}, {"kind", true},
        {"applied_at", false}, {"referral", false}, {"extended", false},  {"twins", false},
        {"wishes", false},     {"attends", false},  {"transfer", false},  {"until", false},
        {"last_day", false},   {"lapse", false},
    };
    const json_t *seen = json_object_get(call->body, "seen");
    uint64_t number = call->numbers[0];
    bool is_same = true;

    if (seen == NULL) return true;
    json_t *now = kz_application_read(call, number, kz_auth_may_see_private(call, number));
    json_t *family = json_object_get(now, "family");
    if (family != NULL) (void)json_object_update_missing(now, family);
    for (size_t i = 0; now != NULL && i < sizeof fields / sizeof fields[0]; i++) {
        const json_t *value = json_object_get(seen, fields[i].name);
        if (value == NULL && !(fields[i].is_required && call->principal.is_staff)) continue;
        is_same = is_same && json_equal(value, json_object_get(now, fields[i].name));
    }
    json_decref(now);
    return is_same;
}

/* Refuses CALL if its data has changed since the user viewed it. The field `seen` of the request
 * body holds the values that the user saw. For a change to a territory's settings, POLICY is the
 * new settings, and `seen` is compared with the current ones. For a change to an application,
 * POLICY is NULL, and `seen` is compared with the current application.
 *
 * If a value differs, responds with the error `changed` and returns true. A retry is never refused
 * if its first attempt is already in the ledger.
 */
static bool refuse_changed(struct kz_call *call, const struct kz_policy_fields *policy)
{
    uint64_t application = call->numbers[0];
    struct kz_problem problem = {.code = "changed"};

    if (policy != NULL ? are_settings_as_seen(call, policy) : is_as_seen(call)) return false;
    if (kz_call_is_in_ledger(call)) return false;
    if (policy != NULL)
        problem.title_key = "changed_settings";
    else
        problem.current_version =
            kz_application_read(call, application, kz_auth_may_see_private(call, application));
    kz_reply_problem(call, &problem);
    return true;
}

bool kz_preconditions_check(struct kz_call *call)
{
    const struct kz_route *route = call->route;
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    const struct kz_entry *entry = call->command == NULL ? NULL : &call->command->entry;

    if (route->body.entry_type == 0) return true;
    /* Released clients expect another error for a `wish`, which its handler sends. */
    if (entry != NULL && entry->type != KZ_WISH &&
        kz_record_rules(entry) > kz_machine_rules(machine)) {
        kz_reply_error(call, "older_rules", NULL);
        return false;
    }
    if (entry != NULL && entry->type == KZ_POLICY) return !refuse_changed(call, &entry->policy);
    if (entry == NULL && route->request_class == KZ_CLASS_CLAIM)
        return true; /* It has no `seen`. */
    return route->scope != KZ_SCOPE_APPLICATION || !refuse_changed(call, NULL);
}
