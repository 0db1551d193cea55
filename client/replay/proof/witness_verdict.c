/* SPDX-License-Identifier: Apache-2.0 */
/* The evaluation of a witness policy: first the origin, then the cosignatures, then the tree. */
#include "client/replay/proof/witness_verdict.h"

#include "statemachine/base/assert.h"

#include <string.h>

#define TIME_MAX_S INT64_C(253402214400) /* 9999-12-31 */

/* If ORIGIN ends with "/restart-N", removes that and returns N. Otherwise returns 0. */
static uint64_t remove_restart(char *origin)
{
    uint64_t index = kz_origin_last_kept(origin);
    if (index > 0) *strrchr(origin, '/') = '\0';
    return index;
}

static void list_pinned_restarts(struct kz_witness_verdict *verdict)
{
    char origin[sizeof verdict->origin];
    memcpy(origin, verdict->policy.origin, sizeof origin);
    for (uint64_t index = remove_restart(origin); index > 0; index = remove_restart(origin)) {
        KZ_ASSERT(verdict->pinned_restart_count < KZ_RESTARTS_MAX);
        verdict->pinned_restarts[verdict->pinned_restart_count++] = index;
    }
}

/* Returns the lowest N if VERDICT's origin is the pinned one followed by one or more "/restart-N",
 * and otherwise 0. */
static uint64_t find_restart(const struct kz_witness_verdict *verdict)
{
    uint64_t lowest = UINT64_MAX;
    char origin[sizeof verdict->origin];
    memcpy(origin, verdict->origin, sizeof origin);
    for (uint64_t index = remove_restart(origin); index > 0; index = remove_restart(origin)) {
        if (index < lowest) lowest = index;
        if (strcmp(origin, verdict->policy.origin) == 0) return lowest;
    }
    return 0;
}

static bool names_key(const struct kz_witnessed_checkpoint *checkpoint,
                      const struct kz_verifier_key *key)
{
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_cosignature *line = &checkpoint->cosignatures[i];
        if (strcmp(line->name, key->name) == 0 &&
            memcmp(line->key_id, key->id, KZ_KEY_ID_SIZE) == 0)
            return true;
    }
    return false;
}

static enum kz_cosignature_state state_by_age(int64_t time_s, uint32_t max_age_hours, int64_t now_s)
{
    if (max_age_hours == 0 || now_s == KZ_WITNESS_ANY_AGE) return KZ_COSIGNATURE_COUNTED;
    if (now_s - time_s > (int64_t)max_age_hours * 3600) return KZ_COSIGNATURE_TOO_OLD;
    return time_s - now_s > KZ_WITNESS_CLOCK_SKEW_S ? KZ_COSIGNATURE_IN_FUTURE
                                                    : KZ_COSIGNATURE_COUNTED;
}

static struct kz_witness_finding examine(const struct kz_witnessed_checkpoint *checkpoint,
                                         const struct kz_verifier_key *witness,
                                         uint32_t max_age_hours, int64_t now_s)
{
    struct kz_witness_finding finding = {.state = KZ_COSIGNATURE_MISSING};
    const struct kz_cosignature *cosignature = kz_cosignature_find(checkpoint, witness);
    if (cosignature == NULL) {
        if (names_key(checkpoint, witness)) finding.state = KZ_COSIGNATURE_INVALID;
        return finding;
    }

    int64_t time_s = cosignature->time_s < TIME_MAX_S ? cosignature->time_s : TIME_MAX_S;
    finding.time_ms = time_s * 1000;
    finding.state = state_by_age(time_s, max_age_hours, now_s);
    return finding;
}

static enum kz_witnessed_outcome count(struct kz_witness_verdict *verdict,
                                       const struct kz_witnessed_checkpoint *checkpoint,
                                       struct kz_tree_comparison tree, int64_t now_s)
{
    const struct kz_witness_policy *policy = &verdict->policy;
    bool is_cosigned = false;

    verdict->finding_count = policy->witnesses.count;
    for (unsigned i = 0; i < verdict->finding_count; i++) {
        struct kz_witness_finding *finding = &verdict->findings[i];
        *finding = examine(checkpoint, &policy->witnesses.keys[i], policy->max_age_hours, now_s);
        is_cosigned |= finding->time_ms > 0;
        verdict->counted += finding->state == KZ_COSIGNATURE_COUNTED;
    }
    if (is_cosigned && tree.relation == KZ_TREE_DIFFERENT) return KZ_WITNESSED_OTHER_ROOT;
    if (is_cosigned && tree.relation == KZ_TREE_LONGER) return KZ_WITNESSED_MORE;
    if (verdict->counted == 0 || verdict->counted < policy->required)
        return KZ_WITNESSED_BY_TOO_FEW;
    if (tree.last_time_s == 0) return KZ_WITNESSED;
    return state_by_age(tree.last_time_s, policy->max_age_hours, now_s) == KZ_COSIGNATURE_COUNTED
               ? KZ_WITNESSED
               : KZ_WITNESSED_OLD_TREE;
}

void kz_witness_verdict_evaluate(const struct kz_witness_policy *policy,
                                 const struct kz_witnessed_checkpoint *checkpoint,
                                 struct kz_tree_comparison tree, int64_t now_s,
                                 struct kz_witness_verdict *out_verdict)
{
    struct kz_witness_verdict verdict = {
        .policy = *policy, .outcome = KZ_WITNESSED_NOTHING, .size = checkpoint->size};

    KZ_ASSERT(kz_witness_policy_is_pinned(policy));
    KZ_ASSERT(policy->required <= policy->witnesses.count);
    list_pinned_restarts(&verdict);
    if (checkpoint->size > 0) {
        memcpy(verdict.origin, checkpoint->origin, sizeof verdict.origin);
        if (strcmp(checkpoint->origin, policy->origin) == 0) {
            verdict.outcome = count(&verdict, checkpoint, tree, now_s);
        } else {
            verdict.restart_index = find_restart(&verdict);
            verdict.outcome =
                verdict.restart_index > 0 ? KZ_WITNESSED_RESTART : KZ_WITNESSED_OTHER_ORIGIN;
        }
    }
    *out_verdict = verdict;
}

bool kz_witness_verdict_fails(const struct kz_witness_verdict *verdict)
{
    if (verdict->outcome == KZ_WITNESSED_OTHER_ROOT || verdict->outcome == KZ_WITNESSED_MORE)
        return true;
    return verdict->outcome != KZ_WITNESSED && verdict->policy.required > 0;
}

uint64_t kz_witness_verdict_seen(const struct kz_witness_verdict *verdict)
{
    bool is_same = verdict->outcome == KZ_WITNESSED ||
                   verdict->outcome == KZ_WITNESSED_BY_TOO_FEW ||
                   verdict->outcome == KZ_WITNESSED_OLD_TREE;
    return is_same && verdict->counted > 0 ? verdict->size : 0;
}
