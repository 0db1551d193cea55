/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the key `section` of an administrator's `details` entry. */
#include "client/replay/explain/section_entry.h"

static bool was_accepted(const struct kz_machine *machine, const struct kz_entry *entry)
{
    const struct kz_details_fields *details = &entry->details;
    struct kz_kindergarten_fields kindergarten;
    struct kz_text stored;

    if (!kz_machine_kindergarten(machine, details->kindergarten, &kindergarten) ||
        kindergarten.territory != details->territory)
        return false;
    uint64_t index =
        kz_machine_details(machine, details->territory, details->kindergarten, &stored);
    if (details->content.size > 0) return index == kz_machine_applied(machine);
    /* A removal leaves no index, and a head may have removed the details before. */
    return index == 0 &&
           (!kz_machine_has_actors(machine) || kz_machine_actor_covers(machine, entry));
}

bool kz_section_entry_read(const struct kz_machine *machine, const struct kz_entry *entry,
                           struct kz_details_section *out_section)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (entry->type != KZ_DETAILS || !was_accepted(machine, entry) ||
        kz_machine_author(machine, entry) == KZ_AUTHOR_KINDERGARTEN)
        return false;
    json_t *content = kz_details_parse(entry->details.content, problem);
    *out_section = kz_details_section_of(content);
    json_decref(content);
    return true;
}
