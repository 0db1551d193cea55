/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the twins of a request, and then writes for all children or computes their outlook. */
#include "client/services/gateway/api/handlers/family/twins.h"

#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/handlers/family/decline_and_wish.h"
#include "client/services/gateway/api/operations/command_pair.h"
#include "client/services/gateway/api/operations/seen_values.h"
#include "statemachine/rules/outlook.h"

#include <string.h>

/* ---- Reading the request ---- */

static const json_t *twin_at(const struct kz_call *call, unsigned child)
{
    return json_array_get(json_object_get(call->body, "twins"), child - 1);
}

static const char *code_at(const struct kz_call *call, unsigned child)
{
    if (child == 0) return call->principal.code;
    return json_string_value(json_object_get(twin_at(call, child), "code"));
}

static bool names_twin(const struct kz_machine *machine, struct kz_application_view from,
                       uint64_t number)
{
    return from.twin == number ||
           (kz_machine_application(machine, from.twin, &from) && from.twin == number);
}

static bool are_twins(const struct kz_machine *machine, uint64_t first, uint64_t second)
{
    struct kz_application_view a;
    struct kz_application_view b;

    return kz_machine_application(machine, first, &a) &&
           kz_machine_application(machine, second, &b) && kz_is_same_queue(a.queue, b.queue) &&
           (names_twin(machine, a, second) || names_twin(machine, b, first));
}

/* Adds CALL's application and its `twins` to INTENTION. On failure, responds and returns false. */
static bool read_children(struct kz_call *call, struct kz_intention *intention)
{
    const json_t *twins = json_object_get(call->body, "twins");
    uint64_t *numbers = intention->applications;

    if (twins != NULL && (!json_is_array(twins) || json_array_size(twins) > KZ_TWINS_MAX)) {
        kz_reply_error(call, "invalid", "twins: must be an array of up to 2 objects");
        return false;
    }
    numbers[0] = call->numbers[0];
    intention->count = 1 + (unsigned)json_array_size(twins);
    for (unsigned i = 1; i < intention->count; i++) {
        numbers[i] = (uint64_t)json_integer_value(json_object_get(twin_at(call, i), "application"));
        if (numbers[i] == 0 || numbers[i] == numbers[0] || numbers[i] == numbers[i - 1]) {
            kz_reply_error(call, "invalid",
                           "twins.application: must be the number of another application");
            return false;
        }
        /* A retry gets the answer of its first attempt, even if the link was removed since. */
        if (!are_twins(kz_mirror_machine(call->gateway->mirror), numbers[0], numbers[i]) &&
            !kz_call_is_retry(call)) {
            kz_reply_error(call, "wrong_state",
                           "twins.application: must be a twin of this child in the same queue");
            return false;
        }
        if (call->principal.is_family &&
            !kz_auth_is_family_code(call->gateway, numbers[i], code_at(call, i))) {
            kz_reply_problem(
                call, &(struct kz_problem){
                          .code = "unauthorized",
                          .title_key = "unauthorized",
                          .detail = "twins.code: must be the family code of that application",
                      });
            return false;
        }
    }
    return true;
}

/* ---- The outlook ---- */

static json_t *describe_child(const struct kz_child_outlook *child)
{
    json_t *kindergartens = json_array();

    for (unsigned i = 0; i < KZ_WISHES_MAX && child->kindergartens[i] != 0; i++)
        (void)json_array_append_new(kindergartens, json_integer(child->kindergartens[i]));
    return json_pack("{sI ss si so sb}", "application", (json_int_t)child->application, "state",
                     kz_enum_name(&kz_application_state_names, child->state), "unused",
                     (int)child->unused, "kindergartens", kindergartens, "may_be_called",
                     (int)child->may_be_called);
}

static bool read_action(const struct kz_call *call, enum kz_entry_type *out_type)
{
    static const enum kz_entry_type types[] = {KZ_DECLINE, KZ_READY, KZ_WISH};
    const char *action = json_string_value(json_object_get(call->body, "action"));

    for (size_t i = 0; action != NULL && i < sizeof types / sizeof types[0]; i++) {
        if (strcmp(action, kz_enum_name(&kz_entry_type_names, types[i])) != 0) continue;
        *out_type = types[i];
        return true;
    }
    return false;
}

void kz_post_outlook(struct kz_call *call)
{
    static const char *const togetherness[] = {
        [KZ_TWINS_UNPLACED] = "unplaced",
        [KZ_TWINS_TOGETHER] = "together",
        [KZ_TWINS_APART] = "apart",
        [KZ_TWINS_UNCERTAIN] = "uncertain",
    };
    struct kz_intention intention = {};
    struct kz_outlook outlook;

    if (!read_action(call, &intention.type)) {
        kz_reply_error(call, "invalid", "action: must be \"decline\", \"ready\" or \"wish\"");
        return;
    }
    intention.has_list =
        intention.type == KZ_WISH ||
        (intention.type == KZ_DECLINE && json_object_get(call->body, "kindergartens") != NULL);
    if (intention.has_list && !kz_tied_read_list(call, intention.wishes)) return;
    if (!read_children(call, &intention)) return;
    if (!kz_machine_outlook(kz_mirror_machine(call->gateway->mirror), &intention, &outlook)) {
        kz_reply_error(call, "wrong_state",
                       "action: `decline` needs a referral, `ready` a resting application, and "
                       "`wish` a waiting or resting one");
        return;
    }
    json_t *children = json_array();
    for (unsigned i = 0; i < outlook.count; i++)
        (void)json_array_append_new(children, describe_child(&outlook.children[i]));
    kz_reply(call, 200,
             json_pack("{so ss}", "children", children, "twins", togetherness[outlook.twins]));
}

/* ---- Writing ---- */

/* The rules judge each command alone, so one child's command would apply even if they refused the
 * other's. Responds and returns false if a child is not as the request needs it. */
static bool check_children(struct kz_call *call, const struct kz_intention *intention)
{
    struct kz_entry own = {.type = intention->type, .application_only = {call->numbers[0]}};
    struct kz_application_view child = {};

    memcpy(own.request, call->write.request, KZ_ID_SIZE);
    if (intention->type == KZ_WISH)
        memcpy(own.wish.kindergartens, intention->wishes, sizeof intention->wishes);
    if (kz_call_conflicts(call, &own)) {
        kz_reply_error(call, "conflict", NULL);
        return false;
    }
    for (unsigned i = 0; i < intention->count && !kz_call_is_in_ledger(call); i++) {
        uint64_t number = intention->applications[i];
        const json_t *seen = i == 0 ? NULL : json_object_get(twin_at(call, i), "seen");
        if (seen != NULL && !kz_seen_holds_for(call, number, seen)) {
            kz_seen_reply_changed_for(call, number);
            return false;
        }
        (void)kz_machine_application(kz_mirror_machine(call->gateway->mirror), number, &child);
        if (!kz_outlook_applies(intention->type, child.state)) {
            kz_reply_error(call, "wrong_state",
                           "every child must be resting, or for a `wish` waiting or resting");
            return false;
        }
    }
    return true;
}

static void submit_for_family(struct kz_call *call, const struct kz_intention *intention,
                              void (*done)(struct kz_call *call))
{
    struct kezek_command commands[KZ_SIBLINGS_MAX];
    bool is_independent = !kz_write_reserve_refusals(call, intention->count);

    for (unsigned i = 0; i < intention->count; i++) {
        commands[i] = (struct kezek_command){
            sizeof commands[i], .type = kz_enum_name(&kz_entry_type_names, intention->type),
            .code = code_at(call, i), .application = intention->applications[i],
            .independent = is_independent};
        kz_pair_set_list(&commands[i], intention->wishes);
        kz_tied_request_id(call, i, commands[i].request);
        kz_write_choose_actor(call, &commands[i]);
    }
    kz_pair_submit(call, commands, intention->count, done);
}

static void submit_for_clerk(struct kz_call *call, const struct kz_intention *intention,
                             void (*done)(struct kz_call *call))
{
    struct kz_signed_command twins[KZ_TWINS_MAX];

    for (unsigned i = 1; i < intention->count; i++) {
        const struct kz_entry *entry = &twins[i - 1].entry;
        if (kz_pair_read_signed(call, twin_at(call, i), intention->type, intention->applications[i],
                                &twins[i - 1]) &&
            (intention->type != KZ_WISH ||
             memcmp(entry->wish.kindergartens, intention->wishes, sizeof intention->wishes) == 0))
            continue;
        kz_reply_error(call, "invalid",
                       "twins: each must be the same signed command for its application, "
                       "with its own request id");
        return;
    }
    kz_pair_submit_signed(call, twins, intention->count - 1, done);
}

void kz_twins_submit(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct kz_intention intention = {.type = call->route->body.entry_type};

    if (intention.type == KZ_WISH && !kz_tied_read_list(call, intention.wishes)) return;
    if (!read_children(call, &intention)) return;
    if (intention.count == 1) {
        kz_reply_error(call, "invalid", "twins: must name at least one twin");
    } else if (check_children(call, &intention)) {
        (call->command == NULL ? submit_for_family : submit_for_clerk)(call, &intention, done);
    }
}
