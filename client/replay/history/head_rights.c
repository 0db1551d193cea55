/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and reads the rows about actors in the queue change index. */
#include "client/replay/history/head_rights.h"

#include "client/replay/history/sections.h"
#include "statemachine/base/bytes.h"

#include <string.h>

#define ACTOR_ROWS    0xc1       /* The `kind` of these rows. */
#define ANY_TERRITORY UINT32_MAX /* Their `territory`, because only a seal may have 0. */

struct actor_row {
    uint8_t key_prefix[KZ_KEY_PREFIX_SIZE];
    uint32_t index;
    uint32_t application; /* Always 0. */
    uint32_t territory;
    uint16_t list; /* The beginning of the key's hash, in the place of a step's birth year. */
    uint8_t kind;
    uint8_t zero[9];
    uint32_t number;
    uint32_t kindergarten; /* 0 unless the entry makes the actor a head. */
};

static_assert(KZ_ROW_IS_LIKE_STEP(struct actor_row), "the index reads an actor row as a step");

/* ---- Rows ---- */

/* The rows of one key, mixed with those of keys whose hashes begin alike. */
struct key_rows {
    const uint8_t *key_hash;
    struct kz_queue_history history;
};

bool kz_head_rights_add_row(struct kz_steps *rows, const struct kz_machine *machine,
                            const struct kz_entry *entry)
{
    struct kz_actor_fields actor;

    /* The row repeats the state and not the entry, so a refused entry adds nothing new. */
    if (entry->type != KZ_ACTOR || !kz_machine_actor(machine, entry->actor_entry.number, &actor))
        return true;
    struct actor_row row = {
        .index = (uint32_t)kz_machine_applied(machine),
        .territory = ANY_TERRITORY,
        .list = kz_get_u16(actor.key_hash),
        .kind = ACTOR_ROWS,
        .number = actor.number,
        .kindergarten = actor.kindergarten,
    };
    memcpy(row.key_prefix, actor.key_hash, sizeof row.key_prefix);
    return kz_steps_push_row(rows, &row);
}

static struct key_rows rows_of(const struct kz_change_index *changes,
                               const uint8_t key_hash[static KZ_HASH_SIZE])
{
    const struct kz_queue_id list = {ANY_TERRITORY, kz_get_u16(key_hash), ACTOR_ROWS};

    return (struct key_rows){key_hash, kz_change_index_history(changes, list)};
}

/* Returns false if the row at POSITION is another key's. */
static bool read_row(const struct key_rows *rows, uint32_t position, struct actor_row *out_row)
{
    memcpy(out_row, kz_queue_history_at(rows->history, position), sizeof *out_row);
    return memcmp(out_row->key_prefix, rows->key_hash, KZ_KEY_PREFIX_SIZE) == 0;
}

/* Returns the index of the entry that ended GRANT, which is the row at POSITION. Returns UINT32_MAX
 * if there is none, or if that entry names another key. */
static uint32_t find_end(const struct key_rows *rows, uint32_t position,
                         const struct actor_row *grant)
{
    struct actor_row row;

    while (++position < rows->history.count)
        if (read_row(rows, position, &row) && row.number == grant->number &&
            row.kindergarten != grant->kindergarten)
            return row.index;
    return UINT32_MAX;
}

/* Returns the index of the entry since which the key has been a head of PARENT, or 0. */
static uint32_t find_approval(const struct key_rows *rows, const struct kz_machine *machine,
                              uint32_t parent)
{
    struct actor_row row;

    if (kz_head_rights_actor(machine, rows->key_hash, parent) == 0) return 0;
    for (uint32_t i = 0; i < rows->history.count; i++)
        if (read_row(rows, i, &row) && row.kindergarten == parent &&
            find_end(rows, i, &row) == UINT32_MAX)
            return row.index;
    return 0;
}

/* ---- Lookups ---- */

uint32_t kz_head_rights_actor(const struct kz_machine *machine,
                              const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten)
{
    struct kz_actor_fields actor = {.number = 0};

    while (kz_machine_next_actor_of_key(machine, key_hash, actor.number, &actor))
        if (actor.role == KZ_ROLE_KINDERGARTEN && actor.kindergarten == kindergarten)
            return actor.number;
    return 0;
}

bool kz_head_rights_next(const struct kz_change_index *changes, const struct kz_machine *machine,
                         const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten,
                         struct kz_actor_fields *actor)
{
    uint32_t parent = kz_sections_parent(changes, machine, kindergarten);

    while (kz_machine_next_actor_of_key(machine, key_hash, actor->number, actor))
        if (actor->role == KZ_ROLE_KINDERGARTEN &&
            kz_sections_parent(changes, machine, actor->kindergarten) == parent)
            return true;
    return false;
}

bool kz_head_rights_were_revoked(const struct kz_change_index *changes,
                                 const struct kz_machine *machine,
                                 const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten)
{
    const struct key_rows rows = rows_of(changes, key_hash);
    uint32_t parent = kz_sections_parent(changes, machine, kindergarten);
    uint32_t approval = find_approval(&rows, machine, parent);
    struct actor_row row;

    for (uint32_t i = 0; i < rows.history.count; i++)
        if (read_row(&rows, i, &row) && row.kindergarten != 0 &&
            kz_sections_parent(changes, machine, row.kindergarten) == parent &&
            kz_head_rights_actor(machine, key_hash, row.kindergarten) == 0 &&
            find_end(&rows, i, &row) > approval)
            return true;
    return false;
}

uint32_t kz_head_rights_former_kindergarten(const struct kz_change_index *changes,
                                            const struct kz_actor_fields *actor)
{
    const struct key_rows rows = rows_of(changes, actor->key_hash);
    struct actor_row row;

    for (uint32_t i = rows.history.count; i > 0; i--)
        if (read_row(&rows, i - 1, &row) && row.number == actor->number && row.kindergarten != 0)
            return row.kindergarten;
    return 0;
}

/* Replaces LATEST with any later row of HISTORY that is about its actor and precedes BEFORE. */
static void find_later_row(struct kz_queue_history history, uint64_t before,
                           struct actor_row *latest)
{
    struct actor_row row;

    for (uint32_t i = 0; i < history.count; i++) {
        memcpy(&row, kz_queue_history_at(history, i), sizeof row);
        if (row.number == latest->number && row.index > latest->index && row.index < before)
            *latest = row;
    }
}

uint32_t kz_head_rights_definition(const struct kz_change_index *changes,
                                   const struct kz_machine *machine, uint32_t number,
                                   uint64_t before, uint8_t out_key[static KZ_KEY_PREFIX_SIZE])
{
    struct actor_row latest = {.number = number};
    struct kz_actor_fields actor;

    if (kz_machine_actor(machine, number, &actor))
        find_later_row(rows_of(changes, actor.key_hash).history, UINT64_MAX, &latest);
    if (latest.index >= before) {
        latest = (struct actor_row){.number = number};
        for (uint32_t i = 0; i < changes->lists.capacity; i++) {
            const struct kz_queue_id list = changes->lists.items[i].queue;
            if (list.territory == ANY_TERRITORY && list.kind == ACTOR_ROWS)
                find_later_row(kz_change_index_history(changes, list), before, &latest);
        }
    }
    if (latest.index != 0) memcpy(out_key, latest.key_prefix, KZ_KEY_PREFIX_SIZE);
    return latest.index;
}
