/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and reads the rows about sections in the queue change index. */
#include "client/replay/history/sections.h"

#include "client/replay/explain/section_entry.h"

#include <string.h>

#define SECTION_ROWS 0xc0 /* The `kind` of these rows. */

struct section_row {
    uint32_t kindergarten;
    uint32_t parent; /* 0 if the entry names no section. */
    char language[KZ_LANGUAGE_CODE_SIZE];
    uint32_t zero_1;
    uint32_t index;
    uint32_t application; /* Always 0. */
    uint32_t territory;
    /* The low bits of `kindergarten`, in the place of a step's birth year. A copy of the row has
     * those of `parent`, so that a parent's list names all its sections. */
    uint16_t list;
    uint8_t kind;
    uint8_t zero_2[17];
};

static_assert(KZ_ROW_IS_LIKE_STEP(struct section_row), "the index reads a section row as a step");

bool kz_sections_add_rows(struct kz_steps *rows, const struct kz_machine *machine,
                          const struct kz_entry *entry)
{
    struct kz_details_section section;

    if (!kz_section_entry_read(machine, entry, &section)) return true;
    struct section_row row = {
        .kindergarten = entry->details.kindergarten,
        .parent = section.parent,
        .index = (uint32_t)kz_machine_applied(machine),
        .territory = entry->details.territory,
        .list = (uint16_t)entry->details.kindergarten,
        .kind = SECTION_ROWS,
    };
    memcpy(row.language, section.language, sizeof row.language);
    if (!kz_steps_push_row(rows, &row)) return false;
    if (row.parent == 0 || row.list == (uint16_t)row.parent) return true;
    row.list = (uint16_t)row.parent;
    return kz_steps_push_row(rows, &row);
}

static struct kz_queue_history list_of(const struct kz_change_index *changes, uint32_t territory,
                                       uint32_t kindergarten)
{
    return kz_change_index_history(
        changes, (struct kz_queue_id){territory, (uint16_t)kindergarten, SECTION_ROWS});
}

/* Returns what an administrator last wrote for KINDERGARTEN of TERRITORY, up to the entry TO. */
static struct kz_section read_written(const struct kz_change_index *changes, uint32_t territory,
                                      uint32_t kindergarten, uint64_t to)
{
    const struct kz_queue_history history = list_of(changes, territory, kindergarten);
    struct kz_section section = {.parent = 0};
    struct section_row row;

    for (uint32_t i = history.count; i > 0; i--) {
        memcpy(&row, kz_queue_history_at(history, i - 1), sizeof row);
        if (row.kindergarten != kindergarten || row.index > to) continue;
        bool is_same = row.parent == section.parent &&
                       memcmp(row.language, section.language, sizeof row.language) == 0;
        if (row.parent == 0 || (section.parent != 0 && !is_same)) break;
        section.parent = row.parent;
        section.since = row.index;
        memcpy(section.language, row.language, sizeof section.language);
    }
    return section;
}

bool kz_sections_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                      uint32_t kindergarten, struct kz_section *out_section)
{
    struct kz_kindergarten_fields fields;
    uint64_t to = kz_machine_applied(machine);

    if (!kz_machine_kindergarten(machine, kindergarten, &fields)) return false;
    struct kz_section section = read_written(changes, fields.territory, kindergarten, to);
    if (section.parent == 0 ||
        !kz_section_counts(section.parent,
                           read_written(changes, fields.territory, section.parent, to).parent))
        return false;
    *out_section = section;
    return true;
}

uint32_t kz_sections_parent(const struct kz_change_index *changes, const struct kz_machine *machine,
                            uint32_t kindergarten)
{
    struct kz_section section;

    return kz_sections_find(changes, machine, kindergarten, &section) ? section.parent
                                                                      : kindergarten;
}

/* Returns the section of PARENT with the lowest number above AFTER, or 0 if there is none. */
static uint32_t find_next(const struct kz_change_index *changes, uint32_t territory,
                          uint32_t parent, uint32_t after, uint64_t to)
{
    const struct kz_queue_history history = list_of(changes, territory, parent);
    struct section_row row;
    uint32_t next = 0;

    for (uint32_t i = 0; i < history.count; i++) {
        memcpy(&row, kz_queue_history_at(history, i), sizeof row);
        if (row.kindergarten > after && (next == 0 || row.kindergarten < next) &&
            read_written(changes, territory, row.kindergarten, to).parent == parent)
            next = row.kindergarten;
    }
    return next;
}

bool kz_sections_next_part(const struct kz_change_index *changes, const struct kz_machine *machine,
                           uint32_t kindergarten, uint32_t *cursor,
                           struct kz_kindergarten_fields *out_part)
{
    struct kz_kindergarten_fields fields;
    struct kz_section section;
    uint32_t next = kindergarten;

    if (!kz_machine_kindergarten(machine, kindergarten, &fields)) return false;
    if (kz_sections_find(changes, machine, kindergarten, &section))
        next = find_next(changes, fields.territory, section.parent, *cursor,
                         kz_machine_applied(machine));
    if (next <= *cursor) return false;
    *cursor = next;
    return kz_machine_kindergarten(machine, next, out_part);
}
