/* SPDX-License-Identifier: Apache-2.0 */
/* Records findings by kind. */
#include "client/replay/report/finding_check.h"

#include <assert.h>
#include <string.h>

#define QUEUES_PER_ID ((KZ_BIRTH_YEAR_MAX - KZ_BIRTH_YEAR_MIN + 1) * KZ_KIND_END)

static_assert(KZ_FINDING_END <= 64, "`kinds` has one bit for each kind of finding");

/* A child has two applications from its copy until the end of its original. A place is traded only
 * if the partner keeps it. */
static bool defer(struct kz_finding_check *check, enum kz_finding_kind kind,
                  const struct kz_action *action)
{
    const struct kz_deferred_finding deferred = {kind, *action};

    if (kz_findings_keeps(check->findings, action))
        KZ_ARRAY_PUSH(check->findings->deferred, deferred);
    return true;
}

/* Returns true if the operation of the entry of CHECK accounts for a finding of KIND, which ACTION
 * describes. If that depends on later entries, kz_operation_findings_conclude() decides it. */
static bool is_absorbed(struct kz_finding_check *check, enum kz_finding_kind kind,
                        const struct kz_action *action)
{
    if (check->part.role == KZ_REORGANISING_CLOSING)
        return kind == KZ_FINDING_DECLINED ||
               (kind == KZ_FINDING_LEFT_AFTER_EXCHANGE && defer(check, kind, action));
    if (check->part.role != KZ_REORGANISING_JOIN) return false;
    if (kind == KZ_FINDING_WAITS_ELSEWHERE || kind == KZ_FINDING_ATTENDS_TWICE)
        return action->same_child_territory == check->part.village && defer(check, kind, action);
    return kind == KZ_FINDING_OLD_DATE || kind == KZ_FINDING_NO_EVIDENCE ||
           kind == KZ_FINDING_OFF_HOURS || kind == KZ_FINDING_REDATED || kind == KZ_FINDING_TWINS ||
           kind == KZ_FINDING_ATTEND || kind == KZ_FINDING_LEFT_AFTER_EXCHANGE;
}

bool kz_check_mark_as(struct kz_finding_check *check, enum kz_finding_kind kind,
                      const struct kz_action *action)
{
    if (is_absorbed(check, kind, action)) return false;
    check->kinds |= UINT64_C(1) << kind;
    if (!kz_findings_keeps(check->findings, action)) return false;

    check->findings->counts[kind]++;
    if (check->findings->keeps_actions) KZ_ARRAY_PUSH(check->findings->found[kind], *action);
    return true;
}

void kz_check_unmark(struct kz_finding_check *check, enum kz_finding_kind kind, uint64_t index)
{
    struct kz_findings *findings = check->findings;
    struct kz_action *items = findings->found[kind].items;
    uint32_t end = findings->found[kind].count;

    KZ_ASSERT(findings->counts[kind] > 0);
    findings->counts[kind]--;
    if (!findings->keeps_actions) return;
    while (end > 0 && items[end - 1].index != index)
        end--;
    KZ_ASSERT(end > 0);
    memmove(&items[end - 1], &items[end], (findings->found[kind].count-- - end) * sizeof *items);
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

uint32_t kz_check_queue_key(struct kz_finding_check *check, uint32_t id, struct kz_queue_id queue)
{
    uint32_t ordinal = kz_check_read(check, &check->findings->ordinals, id);
    if (ordinal == 0) {
        ordinal = ++check->findings->ordinal_count;
        (void)kz_check_replace(check, &check->findings->ordinals, id, ordinal);
    }
    uint32_t year = (uint32_t)(queue.birth_year - KZ_BIRTH_YEAR_MIN);
    return ordinal * QUEUES_PER_ID + year * KZ_KIND_END + queue.kind;
}

struct kz_territory_past *kz_check_past(struct kz_finding_check *check, uint32_t territory)
{
    struct kz_findings *findings = check->findings;
    uint32_t ordinal = kz_check_read(check, &findings->territories, territory);
    if (ordinal == 0) {
        KZ_ARRAY_PUSH(findings->pasts, (struct kz_territory_past){0});
        ordinal = findings->pasts.count;
        (void)kz_check_replace(check, &findings->territories, territory, ordinal);
    }
    return &findings->pasts.items[ordinal - 1];
}
