/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the remembered values equal to those of the state machine. */
#include "client/replay/report/replaced_values.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>

const struct kz_field *kz_policy_values_field(unsigned i)
{
    KZ_ASSERT(i < KZ_POLICY_VALUE_COUNT);
    return &kz_schema_of(KZ_POLICY)->fields[1 + i];
}

struct kz_policy_values kz_policy_values_of(const struct kz_policy_fields *policy)
{
    struct kz_policy_values settings;
    for (unsigned i = 0; i < KZ_POLICY_VALUE_COUNT; i++) {
        const struct kz_field *field = kz_policy_values_field(i);
        int64_t value =
            kz_field_type_get(field->type, (const char *)policy + kz_field_offset(field));
        if (field->type == KZ_FIELD_TYPE_SETTING && value != KZ_SETTING_ON) value = KZ_SETTING_OFF;
        settings.values[i] = (int16_t)value;
    }
    return settings;
}

bool kz_policy_values_change_ratio(const struct kz_policy_values pair[static 2])
{
    const int16_t *before = &pair[0].values[KZ_POLICY_VALUE_RATIO];
    const int16_t *after = &pair[1].values[KZ_POLICY_VALUE_RATIO];
    return before[0] != after[0] || before[1] != after[1];
}

/* Stores the SIZE bytes at VALUE for the object NUMBER, and copies its previous value, or zeros, to
 * OUT_OLD. Returns false if memory runs out. */
static bool exchange(struct kz_value_table *table, uint32_t number, const void *value, size_t size,
                     void *out_old)
{
    uint32_t *ordinal = kz_count_map_at(&table->ordinals, number);
    if (ordinal == NULL) return false;
    if (*ordinal != 0) {
        memcpy(out_old, table->values + (*ordinal - 1) * size, size);
    } else {
        memset(out_old, 0, size);
        if (table->count == table->capacity) {
            uint32_t capacity = table->capacity + table->capacity / 2 + 64;
            uint8_t *values = realloc(table->values, capacity * size);
            if (values == NULL) return false;
            table->values = values;
            table->capacity = capacity;
        }
        *ordinal = ++table->count;
    }
    memcpy(table->values + (*ordinal - 1) * size, value, size);
    return true;
}

static bool take_policy(struct kz_replaced_values *replaced, const struct kz_machine *machine,
                        uint32_t number, struct kz_policy_values out_pair[static 2])
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    bool exists = kz_machine_territory(machine, number, &territory, &policy);
    KZ_ASSERT(exists);
    out_pair[1] = kz_policy_values_of(&policy);
    return exchange(&replaced->policies, number, &out_pair[1], sizeof *out_pair, &out_pair[0]);
}

static bool take_kindergarten(struct kz_replaced_values *replaced,
                              const struct kz_kindergarten_fields *entry,
                              union kz_value_change *out_change)
{
    struct kindergarten_state {
        uint64_t name_hash;
        uint32_t exists;
        uint32_t is_open;
    };
    struct kindergarten_state before;
    const struct kindergarten_state after = {kz_hash64(entry->name.bytes, entry->name.size, 0),
                                             true, entry->open};
    if (!exchange(&replaced->kindergartens, entry->kindergarten, &after, sizeof after, &before))
        return false;
    out_change->kindergarten.is_new = !before.exists;
    out_change->kindergarten.is_renamed = before.exists && before.name_hash != after.name_hash;
    out_change->kindergarten.is_open[0] = before.is_open;
    out_change->kindergarten.is_open[1] = entry->open;
    return true;
}

bool kz_replaced_values_take(struct kz_replaced_values *replaced, const struct kz_machine *machine,
                             const struct kz_entry *entry, union kz_value_change *out_change)
{
    switch (entry->type) {
    case KZ_TERRITORY:
        return take_policy(replaced, machine, entry->territory.territory, out_change->policy);
    case KZ_POLICY:
        return take_policy(replaced, machine, entry->policy.territory, out_change->policy);
    case KZ_KINDERGARTEN: return take_kindergarten(replaced, &entry->kindergarten, out_change);
    case KZ_ACTOR:
        out_change->actor.number = entry->actor_entry.number;
        out_change->actor.role = entry->actor_entry.role;
        return true;
    default: return true;
    }
}

static void finish_table(struct kz_value_table *table)
{
    kz_count_map_finish(&table->ordinals);
    free(table->values);
    *table = (struct kz_value_table){0};
}

void kz_replaced_values_finish(struct kz_replaced_values *replaced)
{
    finish_table(&replaced->policies);
    finish_table(&replaced->kindergartens);
}
