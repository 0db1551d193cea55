/* SPDX-License-Identifier: Apache-2.0 */
/* Collects work by territory, and walks through each of those territories' applications. */
#include "client/services/notifier/territory_pass.h"

#include "statemachine/base/assert.h"

#include <stddef.h>

static void add(struct kz_territory_pass *pass, uint32_t territory, uint32_t work)
{
    uint32_t *collected = kz_count_map_at(&pass->collected, territory);

    KZ_ASSERT(collected != NULL);
    *collected |= work;
}

void kz_territory_pass_add(struct kz_territory_pass *pass, const struct kz_machine *machine,
                           uint32_t territory, uint32_t work)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    if (territory != 0) {
        add(pass, territory, work);
        return;
    }
    for (uint32_t ordinal = 1; kz_machine_territory_at(machine, ordinal, &fields, &policy);
         ordinal++)
        add(pass, fields.territory, work);
}

void kz_territory_pass_begin(struct kz_territory_pass *pass)
{
    if (pass->cell < pass->running.capacity) return;
    kz_count_map_finish(&pass->running);
    *pass = (struct kz_territory_pass){.running = pass->collected};
}

uint64_t kz_territory_pass_next(struct kz_territory_pass *pass, const struct kz_machine *machine,
                                uint32_t *out_work)
{
    for (; pass->cell < pass->running.capacity; pass->cell++) {
        const struct kz_count *cell = &pass->running.cells[pass->cell];
        if (cell->key == 0) continue;
        pass->application = kz_machine_next_application_in(machine, cell->key, pass->application);
        if (pass->application == 0) continue;
        *out_work = cell->value;
        return pass->application;
    }
    return 0;
}

void kz_territory_pass_finish(struct kz_territory_pass *pass)
{
    kz_count_map_finish(&pass->collected);
    kz_count_map_finish(&pass->running);
}
