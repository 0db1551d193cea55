/* SPDX-License-Identifier: Apache-2.0 */
/* Records findings by kind. */
#include "client/replay/report/finding_check.h"

#include <assert.h>

static_assert(KZ_FINDING_END <= 32, "`kinds` has one bit for each kind of finding");

void kz_check_mark_as(struct kz_finding_check *check, enum kz_finding_kind kind,
                      const struct kz_action *action)
{
    uint32_t kept = check->findings->territory;
    check->kinds |= UINT32_C(1) << kind;
    if (kept != 0 && kept != action->territory && kept != action->same_child_territory) return;

    check->findings->counts[kind]++;
    if (check->findings->keeps_actions) KZ_ARRAY_PUSH(check->findings->found[kind], *action);
}

void kz_check_mark(struct kz_finding_check *check, enum kz_finding_kind kind)
{
    kz_check_mark_as(check, kind, check->action);
}

uint32_t kz_check_read(struct kz_finding_check *check, struct kz_count_map *map, uint32_t key)
{
    const uint32_t *value = kz_count_map_at(map, key);
    check->failed |= value == NULL;
    return value == NULL ? 0 : *value;
}

uint32_t kz_check_replace(struct kz_finding_check *check, struct kz_count_map *map, uint32_t key,
                          uint32_t number)
{
    uint32_t *value = kz_count_map_at(map, key);
    check->failed |= value == NULL;
    if (value == NULL) return 0;
    uint32_t before = *value;
    *value = number;
    return before;
}
