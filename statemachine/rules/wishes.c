/* SPDX-License-Identifier: Apache-2.0 */
/* What is said in advance: a family's wishes (R31), and its twins, which a clerk writes (R35). */
#include "statemachine/rules/internal.h"

/* R31. Returns: whether a number stands behind a 0, or twice. */
static bool is_no_list(const uint32_t kindergartens[static KZ_WISHES_MAX])
{
    for (unsigned i = 1; i < KZ_WISHES_MAX; i++) {
        if (kindergartens[i] == 0) continue;
        for (unsigned j = 0; j < i; j++) {
            if (kindergartens[j] == 0 || kindergartens[j] == kindergartens[i]) return true;
        }
    }
    return false;
}

/* R31. */
enum kz_result kz_validate_wish(const struct kz_machine *machine, struct kz_case *it)
{
    const struct kz_application *application = kz_application_at(machine, it->application);
    uint32_t territory = kz_queue_at(machine, application->queue)->territory;

    if (is_no_list(it->entry->wish.kindergartens)) return KZ_RESULT_INVALID;
    if (!kz_is_in(application, KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING))) return KZ_RESULT_WRONG_STATE;
    for (unsigned i = 0; i < it->wish_count; i++) {
        if (kz_kindergarten_at(machine, it->wishes[i])->territory != territory)
            return KZ_RESULT_WRONG_TERRITORY;
    }
    return KZ_RESULT_OK;
}

void kz_execute_wish(struct kz_machine *machine, const struct kz_case *it)
{
    const struct kz_application *application = kz_application_at(machine, it->application);
    struct kz_queue_id id = kz_queue_at(machine, application->queue)->id;
    struct kz_plan plan = *kz_plan_of(machine, it->application);
    plan.count = it->wish_count;
    for (uint32_t i = 0; i < plan.count; i++)
        plan.places[i] = kz_place_of(machine, it->wishes[i], id.birth_year, id.kind);

    kz_application_lift(machine, it->application);
    kz_plan_set(machine, it->application, plan);
    kz_application_put(machine, it->application);
    if (application->state == KZ_RESTING && it->wish_count > 0) kz_execute_ready(machine, it);
}

/* R35. */
enum kz_result kz_validate_twin(const struct kz_machine *machine, struct kz_case *it)
{
    const struct kz_application *application = kz_application_at(machine, it->application);
    bool is_live = kz_is_in(application, KZ_IN_LIVE);

    if (it->twin != KZ_NO_SLOT) {
        const struct kz_application *twin = kz_application_at(machine, it->twin);
        if (twin == application || twin->queue != application->queue) return KZ_RESULT_INVALID;
        is_live = is_live && kz_is_in(twin, KZ_IN_LIVE);
    }
    return is_live ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_twin(struct kz_machine *machine, const struct kz_case *it)
{
    struct kz_plan plan = *kz_plan_of(machine, it->application);
    plan.twin = (uint32_t)it->entry->twin.twin;
    kz_plan_set(machine, it->application, plan);
}
