/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how long a member has lacked entries without advancing. */
#include "node/core/peers/progress.h"

#include "node/core/limits.h"
#include "node/core/state.h"

static uint64_t waited_ms(const struct kz_core *core, const struct kz_progress *progress)
{
    return progress->waiting_since_ms == 0 ? 0 : core->now_ms - progress->waiting_since_ms;
}

static void track(struct kz_core *core, uint64_t id, struct kz_progress *progress, uint64_t index,
                  uint64_t goal)
{
    if (index >= goal)
        progress->waiting_since_ms = 0;
    else if (index != progress->index || progress->waiting_since_ms == 0)
        progress->waiting_since_ms = core->now_ms;
    progress->index = index;
    progress->goal = goal;

    bool is_overdue = waited_ms(core, progress) >= KZ_STUCK_MS;
    /* The goal falls if a new leader discards uncommitted entries. */
    if (is_overdue || progress->catch_up_index == 0 || progress->catch_up_index > goal)
        progress->catch_up_index = goal;
    progress->has_caught_up = goal > 0 && index >= progress->catch_up_index;

    if (is_overdue && !progress->is_stuck) {
        progress->is_stuck = true;
        kz_core_log(core, KZ_LEVEL_WARNING,
                    "no_progress node=%llu index=%llu of=%llu hint=\"" KZ_PROGRESS_HINT "\"",
                    (unsigned long long)id, (unsigned long long)index, (unsigned long long)goal);
    } else if (progress->has_caught_up && progress->is_stuck) {
        progress->is_stuck = false;
        kz_core_log(core, KZ_LEVEL_INFO, "progress_resumed node=%llu", (unsigned long long)id);
    }
}

/* Returns the last entry that this node should apply. It includes the leader's uncommitted entries,
 * because nothing is committed while a quorum makes no progress. */
static uint64_t own_goal(struct kz_core *core)
{
    if (core->role == KZ_LEADER) return kz_driver_last_index(core->driver);
    if (core->leader == 0) return core->progress.goal;

    uint64_t goal = kz_driver_leader_commit(core->driver);
    const struct kz_peer *leader = kz_peers_find(core, core->leader);
    if (leader != NULL && leader->state.durable.term == core->term &&
        leader->state.durable.index > goal)
        goal = leader->state.durable.index;
    /* Each term begins with an entry. */
    return core->applied_term != core->term && goal <= core->applied ? core->applied + 1 : goal;
}

void kz_progress_run(struct kz_core *core)
{
    if (core->is_leaderless)
        core->progress = (struct kz_progress){0};
    else
        track(core, core->options.id, &core->progress, core->applied, own_goal(core));

    for (uint32_t i = 0; i < core->peer_count; i++) {
        struct kz_peer *peer = &core->peers[i];
        if (kz_driver_established(core->driver) &&
            kz_member_find(kz_core_members(core), peer->id) != NULL) {
            track(core, peer->id, &peer->progress, kz_driver_match(core->driver, peer->id),
                  kz_driver_commit_index(core->driver));
        } else {
            peer->progress = (struct kz_progress){0};
        }
    }
}

bool kz_progress_keeps_up(struct kz_core *core, uint64_t id)
{
    if (id == core->options.id) return true;
    if (kz_driver_match(core->driver, id) >= kz_driver_commit_index(core->driver)) return true;
    const struct kz_peer *peer = kz_peers_find(core, id);
    return peer != NULL && peer->progress.has_caught_up &&
           waited_ms(core, &peer->progress) < KZ_KEEPS_UP_MS;
}
