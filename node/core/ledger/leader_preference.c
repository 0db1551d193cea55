/* SPDX-License-Identifier: Apache-2.0 */
/* Transfers the leadership to a node that the option `lead` prefers (Raft thesis, section 3.10).
 * Elections ignore the option, so a less preferred node can win. The winner then transfers the
 * leadership a moment later.
 *
 * - Each node decides for itself whether it is ready to lead. While it is not, it reports
 *   KZ_LEAD_NOT_NOW to its peers (step/peer_admission.c).
 * - A preferred node may fail each time that it takes over. To limit the interruptions, a leader
 *   pauses between transfers. The pause starts at PAUSE_MS and doubles up to CALM_MS (ten minutes).
 *   It is reset after CALM_MS without a transfer.
 * - An operator can choose a leader with `kezek leader move`. That choice overrides the option for
 *   MOVED_MS (one hour), or until the new or the previous leader is restarted. The previous leader
 *   announces the choice in its hello messages.
 * - A leader with a slow disk hands over despite the option and the operator's choice.
 */
#include "node/core/ledger/leader_preference.h"

#include "node/core/diagnostics.h"
#include "node/core/peers/disk_stall.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

#define PAUSE_MS       1000
#define CALM_MS        600000
#define MOVED_MS       3600000
#define YIELD_RETRY_MS 5000

static bool can_lead(struct kz_core *core, const struct kz_peer *peer)
{
    return kz_peers_is_alive(core, peer->id) && !peer->state.disk_full &&
           !peer->state.disk_stalled && !peer->state.memory_full &&
           kz_driver_has_caught_up(core->driver, peer->id) && kz_progress_keeps_up(core, peer->id);
}

static bool is_preferred_to(struct kz_core *core, const struct kz_peer *a, const struct kz_peer *b)
{
    if (a->state.lead != b->state.lead) return a->state.lead > b->state.lead;
    return kz_driver_match(core->driver, a->id) > kz_driver_match(core->driver, b->id);
}

uint64_t kz_leader_preference_find(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    const struct kz_peer *best = NULL;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_peer *peer = kz_peers_find(core, members->members[i].id);
        if (members->members[i].role != KZ_VOTER || peer == NULL || !can_lead(core, peer)) continue;
        if (best == NULL || is_preferred_to(core, peer, best)) best = peer;
    }
    return best == NULL ? 0 : best->id;
}

bool kz_leader_preference_yield(struct kz_core *core)
{
    uint64_t successor = kz_leader_preference_find(core);
    if (successor == 0 || core->now_ms < core->leader_preference.next_yield_ms) return false;
    core->leader_preference.next_yield_ms = core->now_ms + YIELD_RETRY_MS;
    return kz_driver_transfer(core->driver, core->now_ms, successor);
}

void kz_leader_preference_on_moved(struct kz_core *core, uint64_t node)
{
    core->leader_preference.moved_to = node;
    core->leader_preference.moved_until = core->now_ms + MOVED_MS;
    /* Force a new hello message at once. It tells NODE that an operator chose it, so that NODE does
     * not pass the leadership on to a preferred node. */
    core->hellos_checked_ms = 0;
}

bool kz_leader_preference_keeps_leader(const struct kz_core *core)
{
    return core->leader_preference.moved_to != 0 &&
           core->now_ms < core->leader_preference.moved_until;
}

static bool is_pinned_by_operator(struct kz_core *core)
{
    for (uint32_t i = 0; i < core->peer_count; i++) {
        const struct kz_peer *peer = &core->peers[i];
        if (peer->state.keeps_leader && kz_peers_is_alive(core, peer->id)) return true;
    }
    return false;
}

void kz_leader_preference_yield_to_ready(struct kz_core *core, const char *why)
{
    const struct kz_peer *successor = kz_peers_find(core, kz_leader_preference_find(core));
    if (successor == NULL || successor->state.lead == KZ_LEAD_NOT_NOW) return;
    if (!kz_leader_preference_yield(core)) return;
    kz_core_log(core, KZ_LEVEL_INFO, "leader_hands_over to=%llu why=\"%s\"",
                (unsigned long long)successor->id, why);
}

void kz_leader_preference_run(struct kz_core *core)
{
    struct kz_leader_preference *preference = &core->leader_preference;
    if (core->role != KZ_LEADER || core->stopping || !kz_driver_established(core->driver)) return;
    if (core->own.disk_slow && kz_disk_stall_is_outpaced(core, core->own.disk_ms))
        kz_leader_preference_yield_to_ready(core, "this node's disk is slow");
    if (core->options.lead == KZ_LEAD_PREFER || kz_driver_successor(core->driver) != 0) return;
    if (core->now_ms < preference->next_transfer_ms || is_pinned_by_operator(core)) return;

    uint64_t successor = kz_leader_preference_find(core);
    if (successor == 0) return;
    enum kz_lead lead = kz_peers_find(core, successor)->state.lead;
    if (lead <= core->options.lead) return;

    preference->pause_ms *= 2;
    if (core->now_ms >= preference->next_transfer_ms + CALM_MS || preference->pause_ms < PAUSE_MS)
        preference->pause_ms = PAUSE_MS;
    if (preference->pause_ms > CALM_MS) preference->pause_ms = CALM_MS;
    preference->next_transfer_ms = core->now_ms + preference->pause_ms;
    kz_core_log(
        core, KZ_LEVEL_INFO, "leader_hands_over to=%llu why=\"%s\"", (unsigned long long)successor,
        lead == KZ_LEAD_PREFER ? "that node has lead = prefer" : "this node has lead = never");
    kz_driver_transfer(core->driver, core->now_ms, successor);
}
