/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry that ended an application, and compares it with the details of that time. */
#include "client/gateway/views/applications/ending.h"

#include "client/common/json/details_content.h"
#include "client/gateway/views/applications/last_step.h"
#include "client/gateway/views/territories/admission.h"
#include "client/replay/mirror/mirror.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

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

/* Returns the content of the `details` entry INDEX of TERRITORY, or NULL if it cannot be read. */
static json_t *read_details(const struct kz_view *view, uint32_t territory, uint64_t index)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    struct kz_error error;
    struct kz_text text;
    json_t *content = NULL;
    uint32_t size = 0;

    if (kz_machine_details(view->machine, territory, 0, &text) == index)
        return kz_details_parse(text, problem);
    if (kz_mirror_read_entry(view->mirror, index, &batch, &error) != KZ_OK) return NULL;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (kz_record_decode(record, size, &entry) == KZ_OK && entry.type == KZ_DETAILS)
        content = kz_details_parse(entry.details.content, problem);
    kz_batch_release(batch);
    return content;
}

/* Returns what was closed at STEP, if it is an administrator's withdrawal. Otherwise, or if the
 * details cannot be read, nothing counts as closed, and the family reads only who acted. */
static struct kz_admission admission_at(const struct kz_view *view, const struct kz_step *step)
{
    int32_t minutes = 0;

    if (step->type != KZ_WITHDRAW || step->detail == 0) return (struct kz_admission){0};
    json_t *content = read_details(view, step->territory, step->detail);
    json_t *details = kz_details_localize(content, KZ_DETAILS_OF_TERRITORY, view->language, false);
    struct kz_admission admission =
        kz_admission_on(details, kz_date_at(step->time, step->utc_offset_minutes, &minutes));
    json_decref(details);
    json_decref(content);
    return admission;
}

/* Looks among the child's current applications for the successor of OLD, which STEP ended. A move
 * creates the successor first. Only a second move replaces it with a later copy. */
static struct kz_ending find_successor(const struct kz_machine *machine,
                                       const struct kz_application_view *old,
                                       const struct kz_step *step, uint32_t merged_into)
{
    uint64_t numbers[APPLICATIONS_OF_CHILD_MAX];
    uint32_t count =
        kz_machine_applications_of_child(machine, old->child, numbers, APPLICATIONS_OF_CHILD_MAX);
    struct kz_ending ending = {.author = step->author};

    for (uint32_t i = 0; i < count; i++) {
        struct kz_application_view other;
        bool exists = kz_machine_application(machine, numbers[i], &other);
        KZ_ASSERT(exists);
        uint32_t territory = other.queue.territory;
        bool existed = other.number < step->index;

        if (other.queue.kind != old->queue.kind || territory == old->queue.territory) continue;
        bool is_copy = other.number > old->number && other.applied_at <= old->applied_at &&
                       have_same_code(machine, old->number, other.number);
        if (is_copy && (existed || merged_into != 0 || step->type == KZ_LEAVE))
            return (struct kz_ending){KZ_ENDING_MOVED, step->author, territory, other.number, true};
        if (existed && territory == merged_into && other.number > ending.successor)
            ending =
                (struct kz_ending){KZ_ENDING_MOVED, step->author, territory, other.number, false};
    }
    return ending;
}

struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application)
{
    const struct kz_step *step = kz_ending_step(view, application);

    if (step == NULL) return (struct kz_ending){.author = KZ_AUTHOR_UNKNOWN};
    if (step->author != KZ_AUTHOR_DEPARTMENT ||
        (step->type != KZ_WITHDRAW && step->type != KZ_LEAVE))
        return (struct kz_ending){.author = step->author};

    struct kz_admission admission = admission_at(view, step);
    struct kz_ending ending =
        find_successor(view->machine, application, step, admission.merged_into);
    if (ending.reason == KZ_ENDING_NONE && step->birth_year <= admission.closed_until)
        ending.reason = KZ_ENDING_SCHOOL_AGE;
    return ending;
}

struct kz_ending kz_ending_find_move(const struct kz_view *view,
                                     const struct kz_application_view *application)
{
    uint64_t numbers[APPLICATIONS_OF_CHILD_MAX];
    uint32_t count = kz_machine_applications_of_child(view->machine, application->child, numbers,
                                                      APPLICATIONS_OF_CHILD_MAX);

    for (uint32_t i = 0; i < count; i++)
        if (kz_machine_application_territory(view->machine, numbers[i]) !=
            application->queue.territory)
            return kz_ending_find(view, application);
    return (struct kz_ending){.reason = KZ_ENDING_NONE};
}

const char *kz_ending_name(enum kz_ending_reason reason)
{
    if (reason == KZ_ENDING_NONE) return NULL;
    return reason == KZ_ENDING_MOVED ? "moved" : "school_age";
}
