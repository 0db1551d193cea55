/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the entries that create kindergartens and make them sections. */
#include "client/replay/explain/section_table.h"

#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

bool kz_section_is_same(struct kz_details_section one, struct kz_details_section other)
{
    return one.parent == other.parent && strcmp(one.language, other.language) == 0;
}

const struct kz_section_record *kz_section_table_get(const struct kz_section_table *table,
                                                     uint32_t kindergarten)
{
    static const struct kz_section_record none;
    uint32_t ordinal = kz_application_map_get(&table->ordinals, kindergarten);

    return ordinal == 0 ? &none : &table->records[ordinal - 1];
}

static struct kz_section_record *find_or_add(struct kz_section_table *table, uint32_t territory,
                                             uint32_t kindergarten)
{
    uint32_t ordinal = kz_application_map_get(&table->ordinals, kindergarten);

    if (ordinal != 0) return &table->records[ordinal - 1];
    table->records =
        kz_alloc_reserve(table->records, table->count, &table->capacity, sizeof *table->records);
    table->records[table->count++] =
        (struct kz_section_record){kindergarten, .territory = territory};
    kz_application_map_set(&table->ordinals, kindergarten, table->count);
    return &table->records[table->count - 1];
}

/* Updates the section that counts for RECORD, after the entry INDEX. */
static void reconsider(const struct kz_section_table *table, struct kz_section_record *record,
                       uint64_t index)
{
    const struct kz_section_record *parent = kz_section_table_get(table, record->written.parent);
    uint32_t parents_parent = parent->territory == record->territory ? parent->written.parent : 0;
    struct kz_details_section section = {.parent = 0};

    if (kz_section_counts(record->written.parent, parents_parent)) section = record->written;
    if (kz_section_is_same(section, record->section)) return;
    bool has_new_parent = section.parent != 0 && section.parent != record->kindergarten &&
                          section.parent != record->section.parent;
    record->is_redefined = record->changed_at != 0 || (has_new_parent && record->was_open);
    record->was_joined |= has_new_parent && record->was_open;
    record->earlier = record->section;
    record->section = section;
    record->changed_at = index;
}

void kz_section_table_take(struct kz_section_table *table, const struct kz_machine *machine,
                           const struct kz_entry *entry)
{
    struct kz_kindergarten_fields fields;
    struct kz_details_section written;

    if (entry->type == KZ_KINDERGARTEN) {
        fields = entry->kindergarten;
        find_or_add(table, fields.territory, fields.kindergarten)->was_open |= fields.open;
    }
    if (!kz_section_entry_read(machine, entry, &written)) return;
    uint32_t territory = entry->details.territory;
    struct kz_section_record *record = find_or_add(table, territory, entry->details.kindergarten);
    if (kz_section_is_same(record->written, written)) return;

    /* A parent's entry also decides whether the kindergartens that name it are sections. */
    record->written = written;
    for (uint32_t cursor = 0; kz_machine_next_kindergarten(machine, territory, &cursor, &fields);)
        reconsider(table, find_or_add(table, territory, fields.kindergarten),
                   kz_machine_applied(machine));
}

void kz_section_table_finish(struct kz_section_table *table)
{
    free(table->records);
    kz_application_map_finish(&table->ordinals);
    kz_application_map_finish(&table->authors);
    *table = (struct kz_section_table){.count = 0};
}

/* Returns the whole kindergarten whose head ACTOR is, or 0 if it has another role. */
static uint32_t headed_by(const struct kz_section_table *table, const struct kz_machine *machine,
                          uint32_t actor, struct kz_actor_fields *out_fields)
{
    if (!kz_machine_actor(machine, actor, out_fields) || out_fields->role != KZ_ROLE_KINDERGARTEN)
        return 0;
    uint32_t parent = kz_section_table_get(table, out_fields->kindergarten)->section.parent;
    return parent != 0 ? parent : out_fields->kindergarten;
}

uint32_t kz_section_table_author(struct kz_section_table *table, const struct kz_machine *machine,
                                 uint32_t actor)
{
    struct kz_actor_fields own;
    struct kz_actor_fields other;
    uint32_t whole = headed_by(table, machine, actor, &own);

    if (whole == 0) return actor;
    uint32_t hash = (uint32_t)kz_hash64(own.key_hash, KZ_HASH_SIZE, whole) | 1;
    uint32_t first = kz_application_map_get(&table->authors, hash);
    if (headed_by(table, machine, first, &other) == whole &&
        memcmp(own.key_hash, other.key_hash, KZ_HASH_SIZE) == 0)
        return first;
    kz_application_map_set(&table->authors, hash, actor);
    return actor;
}
