/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up a child's applications of every kind in the gateway's mirror. */
#include "client/services/gateway/api/handlers/family/duplicates.h"

#include "client/services/gateway/api/call/authentication.h"

#include <string.h>

struct kz_problem kz_duplicates_check(const struct kz_call *call,
                                      const struct kezek_command *command)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    bool is_partner = kz_auth_is_partner_of(call, command->territory);
    bool may_know_kind = false;
    struct kz_problem problem = {.code = NULL};
    struct kz_application_view other;

    for (unsigned kind = 0; kind < KZ_KIND_END; kind++) {
        uint64_t number = kz_machine_find_child(machine, command->territory, (uint8_t)kind,
                                                call->child, KZ_CHILD_DUPLICATE);
        if (!kz_machine_application(machine, number, &other)) continue;
        bool is_other_kind = strcmp(kz_enum_name(&kz_kind_names, kind), command->kind) != 0;
        bool is_entitled =
            is_partner || kz_auth_has_family_code(call->gateway, call->request, number);
        may_know_kind = may_know_kind || is_entitled;
        if (is_other_kind && is_entitled) continue;
        problem.code = "duplicate";
        if (other.attends != 0) problem.reason = "has_place";
    }
    problem.detail = may_know_kind ? "the child has an application of this kind in this territory"
                                   : "the child has an application in this territory; to join the "
                                     "other queue, send that application's code as Authorization: "
                                     "Receipt CODE";
    return problem;
}
