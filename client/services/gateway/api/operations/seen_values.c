/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the member `seen` of a request with the mirror, for each kind of object. */
#include "client/services/gateway/api/operations/seen_values.h"

#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/operations/application_details.h"
#include "statemachine/base/assert.h"

/* ---- Applications ---- */

/* Returns true if application NUMBER changed its state, or declined a transfer, after entry INDEX.
 * Unlike a comparison of values, this tells one call from the next, and it stays true. Other events
 * of a transfer do not count, because their indexes would link its members. The cost is linear in
 * the changes of the application's queue since INDEX. */
static bool has_changed_since(const struct kz_view *view, uint64_t number, json_int_t index)
{
    struct kz_application_view application;

    if (!kz_machine_application(view->machine, number, &application)) return false;
    const struct kz_queue_history history =
        kz_change_index_history(view->changes, application.queue);
    for (uint32_t i = history.count; i > 0; i--) {
        const struct kz_step *step = kz_queue_history_at(history, i - 1);
        if (step->index <= index) break;
        /* A new date takes an application out of its queue and back, in the same state. */
        if (step->application != number || step->state_before == KZ_NOT_HERE ||
            step->state_after == KZ_NOT_HERE)
            continue;
        if (step->state_before != step->state_after ||
            kz_step_attendance_event(step) == KZ_TRANSFER_DECLINED)
            return true;
    }
    return false;
}

/* Returns application NUMBER as CALL's caller may see it. For a family it omits the history, which
 * is not compared and would slow down a claim. */
static json_t *read_compared(const struct kz_call *call, uint64_t number)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;
    struct kz_local local;
    char text[KZ_APPLICATION_TEXT_SIZE];

    if (!call->principal.is_family)
        return kz_application_read(call, number, kz_auth_may_see_private(call, number));
    if (!kz_machine_application(view.machine, number, &application) ||
        !kz_local_read(&view, application.queue.territory, &local))
        return NULL;
    size_t size = kz_view_application(&view, &local, &application,
                                      &(struct kz_view_history){.proven = 0}, KZ_ITS_FAMILY, text);
    return json_loadb(text, size, 0, NULL);
}

/* In a request from staff, `seen` must include the fields that the table below marks as required. A
 * missing one counts as a mismatch. Any other field is compared only if `seen` includes it. */
bool kz_seen_holds_for(const struct kz_call *call, uint64_t number, const json_t *seen)
{
    static const struct {
        const char *name;
        bool is_required;
    } fields[] = {
        {"state", true},       {"category", true},  {"birth_year", true}, {"kind", true},
        {"applied_at", false}, {"referral", false}, {"extended", false},  {"twins", false},
        {"wishes", false},     {"attends", false},  {"transfer", false},  {"until", false},
        {"last_day", false},   {"lapse", false},    {"code_tag", false},
    };
    const json_t *index = json_object_get(seen, "index");
    const struct kz_view view = kz_call_view(call);
    bool is_same = true;

    if (index != NULL && call->principal.is_family &&
        has_changed_since(&view, number, json_integer_value(index)))
        return false;
    json_t *now = read_compared(call, number);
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

/* ---- What administrators and heads edit ---- */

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

static bool is_kindergarten_as_seen(const struct kz_call *call, uint32_t number)
{
    struct kz_kindergarten_fields fields;

    if (!kz_machine_kindergarten(kz_mirror_machine(call->gateway->mirror), number, &fields))
        return true;
    json_t *now = json_pack("{ss% sb}", "name", fields.name.bytes, (size_t)fields.name.size, "open",
                            (int)fields.open);
    bool is_same = json_equal(json_object_get(call->body, "seen"), now);
    json_decref(now);
    return is_same;
}

static bool are_details_as_seen(const struct kz_call *call, const struct kz_details_fields *details)
{
    const json_t *seen = json_object_get(json_object_get(call->body, "seen"), "entry");
    struct kz_text text;
    uint64_t entry = kz_machine_details(kz_mirror_machine(call->gateway->mirror),
                                        details->territory, details->kindergarten, &text);

    return seen == NULL || (uint64_t)json_integer_value(seen) == entry;
}

bool kz_seen_holds(const struct kz_call *call)
{
    const json_t *seen = json_object_get(call->body, "seen");

    if (seen == NULL) return true;
    if (call->route->scope == KZ_SCOPE_APPLICATION)
        return kz_seen_holds_for(call, call->numbers[0], seen);

    const struct kz_entry *entry = &call->command->entry;
    if (entry->type == KZ_POLICY) return are_settings_as_seen(call, &entry->policy);
    if (entry->type == KZ_DETAILS) return are_details_as_seen(call, &entry->details);
    KZ_ASSERT(entry->type == KZ_KINDERGARTEN);
    return is_kindergarten_as_seen(call, entry->kindergarten.kindergarten);
}

void kz_seen_reply_changed(struct kz_call *call)
{
    kz_seen_reply_changed_for(call, call->numbers[0]);
}

void kz_seen_reply_changed_for(struct kz_call *call, uint64_t application)
{
    struct kz_problem problem = {.code = "changed"};

    if (call->route->scope == KZ_SCOPE_APPLICATION) {
        problem.current_version =
            kz_application_read(call, application, kz_auth_may_see_private(call, application));
    } else if (call->route->body.entry_type == KZ_POLICY) {
        problem.title_key = "changed_settings";
    } else {
        problem.reason = "changed_details";
    }
    kz_reply_problem(call, &problem);
}
