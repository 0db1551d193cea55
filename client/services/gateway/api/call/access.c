/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the object of a request, and looks for a role of the caller that covers it. */
#include "client/services/gateway/api/call/access.h"

#include "client/services/gateway/api/call/authentication.h"

#include <inttypes.h>
#include <stdio.h>

#define ROLES (KZ_CALLER_HEAD | KZ_CALLER_CLERK | KZ_CALLER_ADMINISTRATOR | KZ_CALLER_AUDITOR)

/* The object that a request is about. */
struct access_target {
    const char *unknown; /* The error code if the object does not exist, and otherwise NULL. */
    uint32_t territory;  /* If it is 0, only a role for all territories covers the object. */
    uint32_t kindergartens[3]; /* The kindergartens whose heads it concerns, or zeros. */
    uint8_t state;             /* The state of an application. */
};

static const struct kz_problem granted = {.code = NULL};

/* ---- The object ---- */

static struct access_target find_territory(const struct kz_machine *machine, uint32_t number)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    if (!kz_machine_territory(machine, number, &fields, &policy))
        return (struct access_target){.unknown = "unknown_territory"};
    return (struct access_target){.territory = number};
}

static struct access_target find_kindergarten(const struct kz_machine *machine, uint32_t number)
{
    struct kz_kindergarten_fields fields;

    if (!kz_machine_kindergarten(machine, number, &fields))
        return (struct access_target){.unknown = "unknown_kindergarten"};
    return (struct access_target){.territory = fields.territory, .kindergartens = {number}};
}

/* TYPE is the type of entry that the request writes, or 0. */
static struct access_target find_application(const struct kz_machine *machine, uint64_t number,
                                             uint8_t type)
{
    struct kz_application_view view;

    if (!kz_machine_application(machine, number, &view))
        return (struct access_target){.unknown = "unknown_application"};
    /* Only the kindergarten that expects a child enrols it, and only the one that has it lets it
     * leave. */
    if (type == KZ_ENROL) view.attends = 0;
    if (type == KZ_LEAVE) view.kindergarten = view.destination = 0;
    return (struct access_target){
        .territory = view.queue.territory,
        .kindergartens = {view.kindergarten, view.attends, view.destination},
        .state = view.state};
}

static struct access_target find_in_record(const struct kz_machine *machine,
                                           const struct kz_entry *entry)
{
    const struct access_target everywhere = {.territory = 0};

    switch (entry->type) {
    case KZ_APPLICATION: return find_territory(machine, entry->application.territory);
    case KZ_POLICY: return find_territory(machine, entry->policy.territory);
    case KZ_KINDERGARTEN: return find_territory(machine, entry->kindergarten.territory);
    case KZ_LOCAL_CALENDAR: return find_territory(machine, entry->local_calendar.territory);
    case KZ_VACANCY:
    case KZ_RETRACT: return find_kindergarten(machine, entry->places.kindergarten);
    case KZ_DETAILS:
        if (entry->details.kindergarten == 0)
            return find_territory(machine, entry->details.territory);
        return find_kindergarten(machine, entry->details.kindergarten);
    case KZ_ACTOR:
        if (entry->actor_entry.territory == 0) return everywhere;
        return find_territory(machine, entry->actor_entry.territory);
    default: return everywhere; /* A type that is not listed needs the widest role. */
    }
}

static struct access_target find_target(const struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);

    switch (call->route->scope) {
    case KZ_SCOPE_TERRITORY: return find_territory(machine, (uint32_t)call->numbers[0]);
    case KZ_SCOPE_KINDERGARTEN: return find_kindergarten(machine, (uint32_t)call->numbers[0]);
    case KZ_SCOPE_APPLICATION:
        return find_application(machine, call->numbers[0], call->route->body.entry_type);
    case KZ_SCOPE_RECORD: return find_in_record(machine, &call->command->entry);
    case KZ_SCOPE_ANYWHERE:
    case KZ_SCOPE_EVERYWHERE: break;
    }
    return (struct access_target){.territory = 0};
}

/* ---- Roles ---- */

static const unsigned callers_of[KZ_ROLE_END] = {
    [KZ_ADMINISTRATOR] = KZ_CALLER_ADMINISTRATOR | KZ_CALLER_CLERK,
    [KZ_CLERK] = KZ_CALLER_CLERK,
    [KZ_ROLE_KINDERGARTEN] = KZ_CALLER_HEAD,
    [KZ_AUDITOR] = KZ_CALLER_AUDITOR,
};

bool kz_access_admits_role(const struct kz_route *route, enum kz_role role)
{
    return (callers_of[role] & route->callers) != 0;
}

static bool covers(const struct kz_actor_fields *actor, const struct access_target *target)
{
    if (actor->role != KZ_ROLE_KINDERGARTEN)
        return actor->territory == 0 || actor->territory == target->territory;
    for (size_t i = 0; i < sizeof target->kindergartens / sizeof target->kindergartens[0]; i++)
        if (actor->kindergarten != 0 && actor->kindergarten == target->kindergartens[i])
            return true;
    return false;
}

static struct kz_problem refuse_role(unsigned callers, uint32_t territory,
                                     char out_detail[static KZ_ACCESS_DETAIL_SIZE])
{
    const char *role =
        (callers & KZ_CALLER_CLERK) != 0 ? "clerk or administrator" : "administrator";
    char where[32] = "";

    if ((callers & KZ_CALLER_AUDITOR) != 0)
        role = callers == KZ_CALLER_AUDITOR
                   ? "auditor for all territories"
                   : "auditor, clerk or administrator, or Kezek-Partner and the role portal,";
    if (territory != 0) (void)snprintf(where, sizeof where, " in territory %" PRIu32, territory);
    (void)snprintf(out_detail, KZ_ACCESS_DETAIL_SIZE,
                   "this request needs %sthe role %s%s; /api/v1/staff lists this device's roles",
                   (callers & KZ_CALLER_HEAD) != 0 ? "the head of the kindergarten concerned, or "
                                                   : "",
                   role, where);
    return (struct kz_problem){.code = "not_allowed", .detail = out_detail};
}

/* Decides on a head's command for a child that its kindergarten does not have, or no longer has.
 * The rules' own refusal would reveal whether the child attends elsewhere or is in a transfer. */
static struct kz_problem check_other_head(const struct kz_call *call, uint32_t kindergarten,
                                          uint8_t state)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_lapse_view lapse;
    bool is_enrol = call->command->entry.type == KZ_ENROL;

    /* Before version 5 of the rules, the ledger does not know which children a kindergarten has. */
    if (kz_record_rules(&call->command->entry) >
        kz_machine_rules(kz_mirror_machine(call->gateway->mirror)))
        return (struct kz_problem){.code = "older_rules"};
    if (kz_call_is_retry(call)) return granted;
    if (is_enrol && kz_view_find_lapse(&view, call->numbers[0], &lapse) &&
        lapse.kindergarten == kindergarten)
        return (struct kz_problem){.code = "wrong_state", .reason = "lapsed"};
    if (state == (is_enrol ? KZ_REFERRED : KZ_ENROLLED))
        return (struct kz_problem){.code = "not_allowed",
                                   .detail = "the child has no place at this kindergarten"};
    return (struct kz_problem){.code = "wrong_state",
                               .reason = state == KZ_ENROLLED ? "not_arriving" : NULL};
}

static struct kz_problem check_roles(const struct kz_call *call,
                                     char out_detail[static KZ_ACCESS_DETAIL_SIZE])
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    const struct kz_route *route = call->route;
    const struct access_target target = find_target(call);
    struct kz_actor_fields actor = {.number = 0};

    if (target.unknown != NULL) return (struct kz_problem){.code = target.unknown};
    while (call->principal.has_key &&
           kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        if (!kz_access_admits_role(route, actor.role)) continue;
        if (call->command != NULL && call->command->entry.actor != actor.number) continue;
        if (route->scope == KZ_SCOPE_ANYWHERE || covers(&actor, &target)) return granted;
        if (call->command != NULL && route->scope == KZ_SCOPE_APPLICATION &&
            actor.role == KZ_ROLE_KINDERGARTEN)
            return check_other_head(call, actor.kindergarten, target.state);
    }
    return refuse_role(route->callers, target.territory, out_detail);
}

/* ---- Callers without a role ---- */

static bool is_partner_in_scope(const struct kz_call *call)
{
    if (call->route->scope != KZ_SCOPE_TERRITORY) return kz_auth_is_partner_of(call, 0);
    return kz_auth_is_partner_of(call, (uint32_t)call->numbers[0]) &&
           find_target(call).unknown == NULL;
}

static bool needs_no_role(const struct kz_call *call)
{
    const struct kz_api_principal *principal = &call->principal;
    unsigned proved = KZ_CALLER_ANYBODY;

    /* While a ledger has no actor, the rules accept any command (R30). An `enrol` would reveal the
     * child. */
    if (call->command != NULL)
        return call->command->entry.type != KZ_ENROL &&
               !kz_machine_has_actors(kz_mirror_machine(call->gateway->mirror));
    if (call->gateway->has_public_entries && call->route->callers == KZ_CALLER_AUDITOR) return true;
    if (principal->has_key) proved |= KZ_CALLER_ANY_KEY;
    if (is_partner_in_scope(call)) proved |= KZ_CALLER_PARTNER;
    if (principal->is_family &&
        kz_auth_has_family_code(call->gateway, call->request, call->numbers[0]))
        proved |= KZ_CALLER_FAMILY;
    return (proved & call->route->callers) != 0;
}

static const char *required_credentials(const struct kz_route *route)
{
    if ((route->callers & KZ_CALLER_PARTNER) != 0)
        return "either Authorization: Staff followed by a JWS, or Kezek-Partner is required";
    if ((route->callers & KZ_CALLER_FAMILY) == 0)
        return "Authorization: Staff followed by a JWS is required";
    if (route->callers == KZ_CALLER_FAMILY || route->body.entry_type != 0)
        return "Authorization: Receipt followed by the family code is required";
    return "Authorization: a family code or a staff JWS is required";
}

struct kz_problem kz_access_check(const struct kz_call *call,
                                  char out_detail[static KZ_ACCESS_DETAIL_SIZE])
{
    const struct kz_route *route = call->route;
    bool is_signed = route->body.entry_type != 0 ? call->command != NULL : call->principal.has_key;

    if (call->numbers[0] > UINT32_MAX && route->scope == KZ_SCOPE_TERRITORY)
        return (struct kz_problem){.code = "unknown_territory"};
    if (call->numbers[0] > UINT32_MAX && route->scope == KZ_SCOPE_KINDERGARTEN)
        return (struct kz_problem){.code = "unknown_kindergarten"};
    if (needs_no_role(call)) return granted;
    if ((route->callers & KZ_CALLER_PARTNER) != 0 && call->principal.is_partner &&
        route->scope == KZ_SCOPE_TERRITORY)
        is_signed = true;
    if (is_signed && (route->callers & ROLES) != 0) return check_roles(call, out_detail);
    return (struct kz_problem){.code = "unauthorized", .detail = required_credentials(route)};
}
