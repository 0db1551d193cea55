/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the age of each wished section with the application's last `wish` entry. */
#include "client/services/shared/views/changed_wishes.h"

#include "client/replay/history/sections.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "client/services/shared/views/last_step.h"

#include <string.h>

static uint64_t last_wish_step_after(const struct kz_change_index *changes,
                                     const struct kz_application_view *application, uint64_t from)
{
    uint64_t index = kz_last_step_wish_index(changes, application);

    return index <= from ? 0 : index;
}

/* Returns the index of the last `wish` entry of APPLICATION, or 0 if it is not after the entry
 * FROM. It searches the wish rows, because a queue has far fewer of them than steps. A list for a
 * transfer has no wish row, so it is found among the steps. */
static uint64_t last_wish_after(const struct kz_change_index *changes,
                                const struct kz_application_view *application, uint64_t from)
{
    if (application->state == KZ_ENROLLED) return last_wish_step_after(changes, application, from);

    uint64_t index = kz_index_rows_last_wishes(changes, application, from);
    const struct kz_step *step =
        index == 0 ? NULL : kz_change_index_step(changes, index, application->number);

    /* A `decline` and a `correct` have wish rows too, but the family chose nothing in them. */
    if (step != NULL && step->type != KZ_WISH)
        return last_wish_step_after(changes, application, from);
    return index;
}

void kz_changed_wishes_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                            const struct kz_application_view *application,
                            uint32_t out_kindergartens[static KZ_WISHES_MAX])
{
    uint64_t since[KZ_WISHES_MAX] = {0};
    uint64_t oldest = UINT64_MAX;
    struct kz_section section;
    unsigned count = 0;

    memset(out_kindergartens, 0, KZ_WISHES_MAX * sizeof *out_kindergartens);
    if (application->queue.kind != KZ_ORDINARY || application->state == KZ_REFERRED) return;
    for (unsigned i = 0; i < KZ_WISHES_MAX && application->wishes[i] != 0; i++) {
        if (!kz_sections_find(changes, machine, application->wishes[i], &section) ||
            section.since < application->number)
            continue;
        since[i] = section.since;
        if (section.since < oldest) oldest = section.since;
    }
    if (oldest == UINT64_MAX) return;
    uint64_t sent = last_wish_after(changes, application, oldest);
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (since[i] > sent) out_kindergartens[count++] = application->wishes[i];
}
