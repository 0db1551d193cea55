/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a refusal that concerns attendance, transfers, lapses or cancellations (R42 to
 * R57). */
#include "client/services/gateway/api/operations/refusal_reasons.h"

#include "statemachine/record/schema.h"

#include <string.h>

/* Returns true if COMMAND is a correction that may set `cancel` (R57). */
static bool may_cancel(const struct kz_entry *command,
                       const struct kz_application_view *application)
{
    if (command->type == KZ_RECLASSIFY) return command->reclassify.category > application->category;
    return command->type == KZ_CORRECT &&
           (command->correct.birth_year != application->queue.birth_year ||
            command->correct.kind != application->queue.kind);
}

static const char *why_invalid(const struct kz_entry *command,
                               const struct kz_application_view *application)
{
    if (kz_entry_cancels(command) && !may_cancel(command, application))
        return command->type == KZ_CORRECT ? "cancel_same_queue" : "cancel_not_lower";
    if (kz_entry_lacks_evidence(command)) return "no_evidence";
    switch (command->type) {
    case KZ_WISH:
        for (unsigned i = 0; i < KZ_WISHES_MAX && application->attends != 0; i++)
            if (command->wish.kindergartens[i] == application->attends) return "same_kindergarten";
        return NULL;
    case KZ_POSTPONE: return "bad_until";
    default: return NULL;
    }
}

static const char *why_wrong_when_enrolled(const struct kz_entry *command,
                                           const struct kz_application_view *application)
{
    bool is_member = application->destination != 0;

    if (application->attends == 0)
        return command->type == KZ_WISH || command->type == KZ_LEAVE ? "not_attending" : NULL;
    switch (command->type) {
    case KZ_WISH: return is_member ? "in_transfer" : "transfers_off";
    case KZ_LEAVE:
    case KZ_REINSTATE: return is_member ? "in_transfer" : NULL;
    case KZ_ATTEND: return "attends_already";
    case KZ_ENROL: return is_member ? "already_confirmed" : "transfer_ended";
    case KZ_REVOKE: return is_member ? "not_single" : "transfer_ended";
    case KZ_DECLINE:
    case KZ_EXTEND: return is_member ? NULL : "transfer_ended";
    default: return NULL;
    }
}

static const char *why_wrong_state(const struct kz_view *view, const struct kz_entry *command,
                                   const struct kz_application_view *application)
{
    bool needs_referral = command->type == KZ_ENROL || command->type == KZ_EXTEND;
    bool has_offer = application->state == KZ_CALLED || application->state == KZ_REFERRED;
    struct kz_lapse_view lapse;

    if (command->type == KZ_RENEW)
        return kz_machine_was_renewed(view->machine, application->number) ? "already_renewed"
                                                                          : "no_lapse";
    if (application->state == KZ_ENROLLED) return why_wrong_when_enrolled(command, application);
    if (kz_machine_rules(view->machine) < KZ_RULES_WITH_RENEWAL) return NULL;
    if (needs_referral && kz_view_find_lapse(view, application->number, &lapse)) return "lapsed";
    return has_offer && may_cancel(command, application) ? "needs_cancel" : NULL;
}

static const char *why_duplicate(const struct kz_machine *machine, const struct kz_entry *command,
                                 const struct kz_application_view *application)
{
    struct kz_queue_id queue = application->queue;
    const uint8_t *child = application->child;
    struct kz_application_view other;

    if (command->type == KZ_IDENTIFY) return "child_known";
    if (command->type == KZ_ATTEND) return "attends_already";
    /* An attending application that is reinstated is no duplicate of itself. */
    if (application->attends != 0) return NULL;
    if (command->type == KZ_CORRECT) queue.kind = command->correct.kind;
    if (command->type == KZ_APPLICATION) {
        queue.territory = command->application.territory;
        queue.kind = command->application.kind;
        child = command->application.child;
    }
    uint64_t number =
        kz_machine_find_child(machine, queue.territory, queue.kind, child, KZ_CHILD_DUPLICATE);
    if (!kz_machine_application(machine, number, &other)) return NULL;
    return other.attends != 0 ? "has_place" : NULL;
}

static bool lacks_wishes(const struct kz_machine *machine, const struct kz_policy_fields *wanted)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields now;

    if (!kz_machine_territory(machine, wanted->territory, &territory, &now)) return false;
    uint8_t transfers = wanted->transfers == KZ_SETTING_OMITTED ? now.transfers : wanted->transfers;
    uint8_t by_wishes = wanted->by_wishes == KZ_SETTING_OMITTED ? now.by_wishes : wanted->by_wishes;
    return transfers == KZ_SETTING_ON && by_wishes != KZ_SETTING_ON;
}

const char *kz_refusal_reason(const struct kz_view *view, const struct kz_entry *command,
                              const char *result)
{
    const struct kz_machine *machine = view->machine;
    struct kz_application_view application = {.number = 0};
    bool is_invalid = strcmp(result, "invalid") == 0;

    if (command->type == KZ_POLICY)
        return is_invalid && lacks_wishes(machine, &command->policy) ? "needs_wishes" : NULL;
    if (command->type != KZ_APPLICATION &&
        !kz_machine_application(machine, kz_record_application(command), &application))
        return NULL;
    if (is_invalid) return why_invalid(command, &application);
    if (strcmp(result, "wrong_state") == 0) return why_wrong_state(view, command, &application);
    if (strcmp(result, "duplicate") == 0) return why_duplicate(machine, command, &application);
    return NULL;
}
