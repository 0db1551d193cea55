/* SPDX-License-Identifier: Apache-2.0 */
/* Pages through a territory's applications. */
#include "client/services/shared/views/work_page.h"

#include "client/services/shared/views/view.h"
#include "statemachine/base/assert.h"

/* A page makes at most STEPS searches. Each finds at most STEP_FOUND applications among
 * STEP_EXAMINED of the territory. */
#define STEPS         32
#define STEP_FOUND    256
#define STEP_EXAMINED 4096

/* Appends the rows of one page to ROWS. Returns the `after` of the next page, or 0 at the end. */
static uint64_t collect(const struct kz_machine *machine, const struct kz_work_page *page,
                        json_t *rows)
{
    struct kz_application_search search = {.territory = page->territory,
                                           .born_from = KZ_BIRTH_YEAR_MIN,
                                           .born_to = KZ_BIRTH_YEAR_MAX,
                                           .skips_settled = true,
                                           .after = page->bounds.cursor,
                                           .examined_max = STEP_EXAMINED};

    for (unsigned step = 0; step < STEPS; step++) {
        uint64_t numbers[STEP_FOUND];
        uint64_t next = 0;
        uint32_t count =
            kz_machine_search_applications(machine, &search, numbers, STEP_FOUND, &next);
        for (uint32_t i = 0; i < count; i++) {
            struct kz_application_view application;
            bool exists = kz_machine_application(machine, numbers[i], &application);
            KZ_ASSERT(exists);
            json_t *row = page->describe(page->context, &application);
            if (row != NULL) (void)json_array_append_new(rows, row);
            if (json_array_size(rows) == page->bounds.limit) return numbers[i];
        }
        search.after = next;
        if (next == 0) break;
    }
    return search.after;
}

json_t *kz_work_page_read(const struct kz_machine *machine, const struct kz_work_page *page)
{
    KZ_ASSERT(page->bounds.limit > 0);
    json_t *rows = json_array();
    uint64_t next = collect(machine, page, rows);

    return json_pack("{so so}", "applications", rows, "next", kz_page_next(next));
}

json_t *kz_work_row(const struct kz_application_view *application, const char *reason)
{
    uint32_t expecting =
        application->state == KZ_REFERRED ? application->kindergarten : application->destination;

    return json_pack("{sI si ss ss ss so so}", "application", (json_int_t)application->number,
                     "birth_year", (int)application->queue.birth_year, "kind",
                     kz_enum_name(&kz_kind_names, application->queue.kind), "state",
                     kz_enum_name(&kz_application_state_names, application->state), "reason",
                     reason, "kindergarten", expecting == 0 ? json_null() : json_integer(expecting),
                     "last_day",
                     kz_json_date(application->state == KZ_PAUSED ? 0 : application->last_day));
}
