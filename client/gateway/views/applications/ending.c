/* SPDX-License-Identifier: Apache-2.0 */
/* Infers from the state machine and the territory's details why an application has ended. */
#include "client/gateway/views/applications/ending.h"

#include "client/gateway/views/territories/admission.h"
#include "statemachine/base/assert.h"

#include <string.h>

/* A child has at most one live and one attending application of a kind in each territory. */
#define APPLICATIONS_OF_CHILD_MAX 64

static bool have_same_code(const struct kz_machine *machine, uint64_t a, uint64_t b)
{
    uint8_t secrets[2][KZ_ID_SIZE];
    bool exist =
        kz_machine_secret(machine, a, secrets[0]) && kz_machine_secret(machine, b, secrets[1]);

    KZ_ASSERT(exist);
    return memcmp(secrets[0], secrets[1], KZ_ID_SIZE) == 0;
}

/* Looks for the successor of OLD among the child's current applications. A copy is recognized by
 * its code and date alone, so it is still found after the territory has been reopened. */
static struct kz_ending find_move(const struct kz_machine *machine,
                                  const struct kz_application_view *old, uint32_t merged_into)
{
    uint64_t numbers[APPLICATIONS_OF_CHILD_MAX];
    uint32_t count =
        kz_machine_applications_of_child(machine, old->child, numbers, APPLICATIONS_OF_CHILD_MAX);
    struct kz_ending ending = {.reason = KZ_ENDING_NONE};

    for (uint32_t i = 0; i < count; i++) {
        struct kz_application_view other;
        bool exists = kz_machine_application(machine, numbers[i], &other);
        KZ_ASSERT(exists);
        uint32_t territory = other.queue.territory;

        if (other.queue.kind != old->queue.kind || territory == old->queue.territory) continue;
        if (other.number > old->number && other.applied_at <= old->applied_at &&
            have_same_code(machine, old->number, other.number))
            return (struct kz_ending){KZ_ENDING_MOVED, territory, other.number, true};
        if (territory == merged_into && old->state == KZ_WITHDRAWN &&
            other.number > ending.successor)
            ending = (struct kz_ending){KZ_ENDING_MOVED, territory, other.number, false};
    }
    return ending;
}

struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application)
{
    bool is_withdrawn = application->state == KZ_WITHDRAWN;
    bool has_left = application->state == KZ_ENROLLED && application->attends == 0;
    struct kz_admission admission;

    if ((!is_withdrawn && !has_left) ||
        !kz_admission_read(view, application->queue.territory, &admission))
        return (struct kz_ending){.reason = KZ_ENDING_NONE};

    struct kz_ending ending = find_move(view->machine, application, admission.merged_into);
    if (ending.reason == KZ_ENDING_NONE && is_withdrawn &&
        application->queue.birth_year <= admission.closed_until)
        ending.reason = KZ_ENDING_SCHOOL_AGE;
    return ending;
}

const char *kz_ending_name(enum kz_ending_reason reason)
{
    if (reason == KZ_ENDING_NONE) return NULL;
    return reason == KZ_ENDING_MOVED ? "moved" : "school_age";
}
