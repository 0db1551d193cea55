/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that set an application's preferences: `wish` (R31, R47) and `twin` (R35). */
#include "statemachine/rules/internal.h"

/* Returns true if the list has a gap (a kindergarten after an unused element, which is 0) or names
 * a kindergarten twice. Both make a `wish` entry invalid (R31). */
static bool has_gap_or_duplicate(const uint32_t kindergartens[static KZ_WISHES_MAX])
{
    for (unsigned i = 1; i < KZ_WISHES_MAX; i++) {
        if (kindergartens[i] == 0) continue;
        for (unsigned j = 0; j < i; j++) {
            if (kindergartens[j] == 0 || kindergartens[j] == kindergartens[i]) return true;
        }
    }
    return false;
}

/* Returns true if the state of APPLICATION allows a list of COUNT wishes (R31, R47). */
static bool takes_wishes(const struct kz_machine *machine, const struct kz_application *application,
                         uint32_t count)
{
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);

    if (!kz_attends(application))
        return kz_is_in(application, KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING));
    if (kz_is_in_transfer(application)) return false;
    return count == 0 || territory->policy.transfers == KZ_SETTING_ON;
}

/* A `wish` entry replaces the list of kindergartens that the family wants (R31). */
enum kz_result kz_validate_wish(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);

    for (unsigned i = 0; i < context->wish_count && kz_attends(application); i++) {
        if (context->wishes[i] == kz_place_at(machine, application->held)->kindergarten)
            return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_OWN_KINDERGARTEN,
                             kz_place_kindergarten(machine, application->held)->number);
    }
    if (has_gap_or_duplicate(context->entry->wish.kindergartens))
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_WISH_LIST);
    if (!takes_wishes(machine, application, context->wish_count)) return KZ_RESULT_WRONG_STATE;
    for (unsigned i = 0; i < context->wish_count; i++) {
        const struct kz_kindergarten *wished = kz_kindergarten_at(machine, context->wishes[i]);
        if (wished->territory != queue->territory)
            return KZ_REFUSE(context, KZ_RESULT_WRONG_TERRITORY, KZ_BECAUSE_FOREIGN_KINDERGARTEN,
                             wished->number, queue->id.territory);
    }
    return KZ_RESULT_OK;
}

void kz_execute_wish(struct kz_machine *machine, const struct kz_rule_context *context)
{
    struct kz_application *application = kz_application_at(machine, context->application);
    struct kz_queue_id id = kz_queue_at(machine, application->queue)->id;
    struct kz_preferences preferences = *kz_preferences_of(machine, context->application);
    preferences.count = context->wish_count;
    for (uint32_t i = 0; i < preferences.count; i++)
        preferences.places[i] =
            kz_place_find_or_add(machine, context->wishes[i], id.birth_year, id.kind);

    kz_application_unlink(machine, context->application);
    kz_preferences_set(machine, context->application, preferences);
    if (kz_attends(application) && context->wish_count > 0) application->since = context->index;
    kz_application_link(machine, context->application);

    if (kz_wish_ends_rest(application, context->wish_count))
        kz_application_ready(machine, context->application);
}

/* A `twin` entry links an application to a sibling's, so that both children are placed together
 * (R35). */
enum kz_result kz_validate_twin(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    bool is_live = kz_is_in(application, KZ_IN_LIVE);

    if (context->twin != KZ_NO_SLOT) {
        const struct kz_application *twin = kz_application_at(machine, context->twin);
        if (twin == application || twin->queue != application->queue) return KZ_RESULT_INVALID;
        if (is_live && !kz_is_in(twin, KZ_IN_LIVE))
            return KZ_REFUSE(context, KZ_RESULT_WRONG_STATE, KZ_BECAUSE_TWIN_ENDED, twin->number,
                             twin->state);
    }
    return is_live ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_twin(struct kz_machine *machine, const struct kz_rule_context *context)
{
    struct kz_preferences preferences = *kz_preferences_of(machine, context->application);
    preferences.twin = (uint32_t)context->entry->twin.twin;
    kz_preferences_set(machine, context->application, preferences);
}
