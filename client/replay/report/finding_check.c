/* SPDX-License-Identifier: Apache-2.0 */
/* Records findings, and groups them by kind, entry type, result and author. */
#include "client/replay/report/finding_check.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static_assert(KZ_FINDING_END <= 32, "`kinds` has one bit for each kind of finding");

/* Returns the finding that ACTION belongs to, after creating it if necessary, or NULL if memory
 * runs out. */
static struct kz_finding *find(struct kz_findings *findings, enum kz_finding_kind kind,
                               const struct kz_action *action)
{
    uint32_t *newest =
        kz_count_map_at(&findings->newest, action->actor == 0 ? UINT32_MAX : action->actor);
    if (newest == NULL) return NULL;

    for (uint32_t link = *newest; link != 0; link = findings->list[link - 1].older) {
        struct kz_finding *finding = &findings->list[link - 1];
        const struct kz_action *first = &finding->actions[0];
        if (finding->kind == kind && first->author == action->author &&
            first->actor == action->actor && first->type == action->type &&
            strcmp(first->result_key, action->result_key) == 0)
            return finding;
    }
    struct kz_finding *list = realloc(findings->list, (findings->count + 1) * sizeof *list);
    if (list == NULL) return NULL;
    findings->list = list;
    list[findings->count] = (struct kz_finding){.kind = kind, .older = *newest};
    *newest = (uint32_t)findings->count + 1;
    return &list[findings->count++];
}

void kz_check_mark_as(struct kz_finding_check *check, enum kz_finding_kind kind,
                      const struct kz_action *action)
{
    uint32_t kept = check->findings->territory;
    check->kinds |= UINT32_C(1) << kind;
    if (kept != 0 && kept != action->territory && kept != action->same_child_territory) return;

    struct kz_finding *finding = find(check->findings, kind, action);
    check->failed |= finding == NULL;
    if (finding == NULL) return;
    if (finding->count < KZ_FINDING_ACTIONS_MAX) finding->actions[finding->count] = *action;
    finding->count++;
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
