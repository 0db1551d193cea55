/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses a write whose data has changed since the user viewed it.
 *
 * Except for a family's claim, the comparison uses a mirror that has every entry that was
 * acknowledged before the request arrived. The ledger has no conditional entries, so an entry that
 * is appended between the comparison and the command goes unnoticed
 * (docs/integrating/http-api.md). */
#include "client/gateway/api/operations/preconditions.h"

#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/operations/application_details.h"
#include "client/gateway/api/state/read_your_writes.h"

#include <string.h>

/* The pause before a write checks again whether another one to its application has ended. */
#define TURN_MS 20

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

/* Returns CALL's application as its caller may see it. For a family it omits the history, which is
 * not compared and would slow down a claim. */
static json_t *read_compared(const struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint64_t number = call->numbers[0];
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
bool kz_preconditions_is_as_seen(const struct kz_call *call)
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
    const json_t *index = json_object_get(seen, "index");
    const struct kz_view view = kz_call_view(call);
    bool is_same = true;

    if (seen == NULL) return true;
    if (index != NULL && call->principal.is_family &&
        has_changed_since(&view, call->numbers[0], json_integer_value(index)))
        return false;
    json_t *now = read_compared(call);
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

static bool is_policy(const struct kz_call *call)
{
    return call->route->body.entry_type == KZ_POLICY;
}

bool kz_preconditions_refuse_changed(struct kz_call *call)
{
    uint64_t application = call->numbers[0];
    struct kz_problem problem = {.code = "changed"};

    if (is_policy(call)) {
        if (are_settings_as_seen(call, &call->command->entry.policy)) return false;
        problem.title_key = "changed_settings";
    } else {
        if (kz_preconditions_is_as_seen(call)) return false;
        problem.current_version =
            kz_application_read(call, application, kz_auth_may_see_private(call, application));
    }
    kz_reply_problem(call, &problem);
    return true;
}

/* The mirror does not show a write that is in flight, so two writes with the same `seen` would both
 * pass. Returns false if another one to CALL's application is in flight. Otherwise adds CALL to the
 * gateway's `edits` until it responds. */
static bool take_turn(struct kz_call *call)
{
    for (const struct kz_call *other = call->gateway->edits; other != NULL;
         other = other->write.next_edit) {
        if (other->route->scope == KZ_SCOPE_APPLICATION && other->numbers[0] == call->numbers[0] &&
            memcmp(other->write.request, call->write.request, KZ_ID_SIZE) != 0)
            return false;
    }
    call->write.next_edit = call->gateway->edits;
    call->gateway->edits = call;
    return true;
}

void kz_preconditions_refuse_uncompared(struct kz_call *call)
{
    static const struct kz_problem unavailable = {
        .code = "busy",
        .title_key = "no_changes",
        .detail = "the gateway cannot compare `seen` with the cluster's last entry; retry later",
    };
    kz_reply_problem(call, &unavailable);
}

static void on_current(void *data, bool is_current)
{
    struct kz_call *call = data;

    if (!is_current) {
        kz_preconditions_refuse_uncompared(call);
        return;
    }
    bool is_compared = !kz_call_is_in_ledger(call);
    if (is_compared && !is_policy(call) && !take_turn(call)) {
        kz_await_current(call->gateway, TURN_MS, on_current, call);
    } else if (!is_compared || !kz_preconditions_refuse_changed(call)) {
        call->route->run(call);
    }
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
    const json_t *seen = json_object_get(call->body, "seen");
    if (seen == NULL || (route->scope != KZ_SCOPE_APPLICATION && !is_policy(call))) return true;
    /* Nothing would be compared, although the sender relies on the comparison. */
    if (!json_is_object(seen) && !json_is_null(seen)) {
        kz_reply_error(call, "invalid",
                       "seen: must be an object with the values that the user saw");
        return false;
    }
    /* A retry gets the answer of its first attempt, whatever has changed since. */
    if (kz_call_is_in_ledger(call)) return true;
    const json_t *index = json_object_get(seen, "index");
    if (call->principal.is_family && index != NULL && !json_is_integer(index)) {
        kz_reply_error(call, "invalid", "seen.index: must be the application's index, an integer");
        return false;
    }
    if (entry == NULL && route->request_class == KZ_CLASS_CLAIM) return true;
    kz_await_current(call->gateway, 0, on_current, call);
    return false;
}
