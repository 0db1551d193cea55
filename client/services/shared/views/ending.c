/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry that ended an application, classifies it, and looks for the child's successor. */
#include "client/services/shared/views/ending.h"

#include "client/replay/history/classifier.h"
#include "client/services/shared/views/last_step.h"
#include "statemachine/base/assert.h"

static bool is_ending(const struct kz_step *step, const void *context)
{
    enum kz_attendance_event event = kz_step_attendance_event(step);

    (void)context;
    return step->state_before != step->state_after || event == KZ_ATTENDANCE_RECORDED ||
           event == KZ_ATTENDANCE_LEFT || event == KZ_ATTENDANCE_SUPERSEDED;
}

const struct kz_step *kz_ending_step(const struct kz_view *view,
                                     const struct kz_application_view *application)
{
    if (application->state != KZ_WITHDRAWN && application->state != KZ_ENROLLED) return NULL;
    return kz_last_step_find(view->changes, application, is_ending, NULL);
}

/* Returns the newest application of the same child and kind that an import has created after OLD,
 * or 0. One that the family made by itself is not revealed. */
static uint64_t find_imported_again(const struct kz_view *view,
                                    const struct kz_application_view *old)
{
    uint64_t numbers[KZ_APPLICATIONS_OF_CHILD_MAX];
    uint32_t count = kz_machine_applications_of_child(view->machine, old->child, numbers,
                                                      KZ_APPLICATIONS_OF_CHILD_MAX);
    uint64_t newest = old->number;

    for (uint32_t i = 0; i < count; i++) {
        const struct kz_step *first = kz_change_index_find(view->changes, numbers[i]);
        KZ_ASSERT(first != NULL);
        if (numbers[i] > newest && first->operation == KZ_OPERATION_IMPORT &&
            first->kind == old->queue.kind)
            newest = numbers[i];
    }
    return newest == old->number ? 0 : newest;
}

enum kz_ending_reason kz_ending_reason_of(enum kz_operation operation)
{
    switch (operation) {
    case KZ_OPERATION_MOVE: return KZ_ENDING_MOVED;
    case KZ_OPERATION_UNDO: return KZ_ENDING_IMPORT_UNDONE;
    case KZ_OPERATION_CLOSING: return KZ_ENDING_SCHOOL_AGE;
    case KZ_OPERATION_ORDINARY:
    case KZ_OPERATION_IMPORT:
    case KZ_OPERATION_REASSIGNMENT: break;
    }
    return KZ_ENDING_NONE;
}

struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application)
{
    const struct kz_machine *machine = view->machine;
    const struct kz_step *step = kz_ending_step(view, application);

    if (step == NULL) return (struct kz_ending){.author = KZ_AUTHOR_UNKNOWN};
    struct kz_ending ending = {.author = step->author};
    if (kz_type_is_ending(step->type))
        ending.reason = kz_ending_reason_of(kz_classify(view->changes, machine, step));
    if (ending.reason == KZ_ENDING_IMPORT_UNDONE)
        ending.successor = find_imported_again(view, application);
    if (ending.reason == KZ_ENDING_MOVED) {
        /* A second move has replaced the first successor with a later copy. */
        uint64_t copy = kz_operation_find_copy(machine, application);
        ending.successor = copy != 0 ? copy : step->detail;
    }
    if (ending.successor == 0) return ending;
    ending.territory = kz_machine_application_territory(machine, ending.successor);
    ending.has_same_code =
        kz_operation_has_same_code(machine, application->number, ending.successor);
    return ending;
}

struct kz_ending kz_ending_find_move(const struct kz_view *view,
                                     const struct kz_application_view *application)
{
    uint64_t numbers[KZ_APPLICATIONS_OF_CHILD_MAX];
    uint32_t count = kz_machine_applications_of_child(view->machine, application->child, numbers,
                                                      KZ_APPLICATIONS_OF_CHILD_MAX);

    for (uint32_t i = 0; i < count; i++) {
        if (kz_machine_application_territory(view->machine, numbers[i]) ==
            application->queue.territory)
            continue;
        struct kz_ending ending = kz_ending_find(view, application);
        if (ending.reason == KZ_ENDING_MOVED) return ending;
        break;
    }
    return (struct kz_ending){.reason = KZ_ENDING_NONE};
}

const char *kz_ending_name(enum kz_ending_reason reason)
{
    static const char *const names[] = {[KZ_ENDING_MOVED] = "moved",
                                        [KZ_ENDING_SCHOOL_AGE] = "school_age",
                                        [KZ_ENDING_IMPORT_UNDONE] = "import_undone"};

    return names[reason];
}
