/* SPDX-License-Identifier: Apache-2.0 */
/* The entries with which a child starts or stops attending a kindergarten: `enrol`, `attend` and
 * `leave` (R21, R42 to R44). */
#include "statemachine/rules/internal.h"

/* Returns the slot of another application of the same child, territory and kind that attends a
 * kindergarten, or KZ_NO_SLOT if there is none. */
static uint32_t find_other_attending(const struct kz_machine *machine, uint32_t application)
{
    return kz_child_find(machine, kz_child_key_of(machine, application), KZ_MATCH_ATTENDS, NULL);
}

/* An `enrol` entry admits a referred child to the kindergarten (R21), or confirms a member of a
 * transfer (R50). */
enum kz_result kz_validate_enrol(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);

    if (kz_is_in_transfer(application) && !kz_is_confirmed(application)) return KZ_RESULT_OK;
    return application->state == KZ_REFERRED ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_enrol(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    if (kz_is_in_transfer(application)) {
        kz_transfer_confirm(machine, context->application);
        return;
    }

    uint32_t place = application->held;
    kz_application_end(machine, context->application, KZ_ENROLLED);
    if (machine->rules < KZ_RULES_WITH_ATTENDANCE) return;

    uint32_t other = find_other_attending(machine, context->application);
    if (other != KZ_NO_SLOT && kz_is_in_transfer(kz_application_at(machine, other)))
        kz_transfer_cancel(machine, other, KZ_CANCEL_OBSOLETE);
    if (other != KZ_NO_SLOT) kz_application_stop_attending(machine, other);
    kz_application_start_attending(machine, context->application, place);
}

/* An `attend` entry records a place that the child got outside the queue (R43). */
enum kz_result kz_validate_attend(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, context->kindergarten);
    const unsigned states = KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING) | KZ_IN(KZ_ENROLLED);

    if (!kz_is_in(application, states) || kz_attends(application)) return KZ_RESULT_WRONG_STATE;
    if (find_other_attending(machine, context->application) != KZ_NO_SLOT)
        return KZ_RESULT_DUPLICATE;
    if (kindergarten->territory != kz_queue_at(machine, application->queue)->territory)
        return KZ_RESULT_WRONG_TERRITORY;
    return kindergarten->fields.open ? KZ_RESULT_OK : KZ_RESULT_CLOSED;
}

void kz_execute_attend(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    struct kz_queue_id id = kz_queue_at(machine, application->queue)->id;
    uint32_t place = kz_place_find_or_add(machine, context->kindergarten, id.birth_year, id.kind);

    if (application->state != KZ_ENROLLED)
        kz_application_end(machine, context->application, KZ_ENROLLED);
    kz_application_start_attending(machine, context->application, place);
}

/* A `leave` entry records that the child no longer attends. It reports no place (R44). */
enum kz_result kz_validate_leave(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    bool can_leave = kz_attends(application) && !kz_is_in_transfer(application);
    return can_leave ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_leave(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_stop_attending(machine, context->application);
}
