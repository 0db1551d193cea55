/* SPDX-License-Identifier: Apache-2.0 */
/* Submits commands to all nodes, and searches the simulated world for a healthy quorum. */
#include "tests/simulation/liveness.h"

#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>

#define SUBMIT_MS         200
#define ONE_FAULT_MS      5000
#define SEVERAL_FAULTS_MS 10000
#define UNKNOWN_TERRITORY 99

static bool is_healthy(const struct kz_sim *sim, const struct kz_sim_node *node)
{
    for (int thread = 0; thread < KZ_SIM_THREADS; thread++)
        if (sim->now_ms < node->disk.stalled_until_ms[thread]) return false;
    return node->core != NULL && !node->stopping && !node->disk.full && node->clock_off_ms == 0 &&
           sim->now_ms >= node->paused_until_ms;
}

/* In NODES, bit 0 stands for node 1. */
static bool is_working_quorum(const struct kz_sim *sim, unsigned nodes)
{
    unsigned count = 0;
    for (unsigned from = 1; from <= sim->options.nodes; from++) {
        if ((nodes >> (from - 1) & 1) == 0) continue;
        if (!is_healthy(sim, &sim->nodes[from])) return false;
        for (unsigned to = 1; to <= sim->options.nodes; to++)
            if ((nodes >> (to - 1) & 1) != 0 && !kz_sim_reaches(sim, from, to)) return false;
        count++;
    }
    return count > sim->options.nodes / 2;
}

static bool has_working_quorum(const struct kz_sim *sim)
{
    for (unsigned nodes = 1; nodes < 1u << sim->options.nodes; nodes++)
        if (is_working_quorum(sim, nodes)) return true;
    return false;
}

static bool take_acknowledgement(struct kz_sim_client *client)
{
    struct kz_frame frame;
    bool is_acknowledged = false;
    while (kz_sim_take(client, KZ_MESSAGE_RESULTS, &frame)) {
        struct kz_answer answer;
        uint16_t count;
        is_acknowledged |= kz_results_decode(&frame, &answer, 1, &count) == KZ_OK &&
                           answer.code == KZ_ANSWER_APPLIED;
    }
    return is_acknowledged;
}

/* The rules refuse the command, so it gets an entry but does not affect the families. */
static void submit(struct kz_sim_client *client, const struct kz_families *families, uint64_t id)
{
    struct kz_entry entry = kz_sim_application(0, 1);
    entry.application.territory = UNKNOWN_TERRITORY;
    entry.actor = families->with_actors ? KZ_PORTAL_ACTOR : 0;
    if (client->connection == NULL) {
        kz_sim_disconnect(client);
        kz_sim_connect_as(families->sim, client, id, KZ_GATEWAY_ACTOR, false);
    }
    kz_sim_submit(client, &entry);
}

/* G24: a leader hands over once it has found its disk slow, if nothing else is wrong. */
static void judge_slow_leader(struct kz_liveness *liveness, const struct kz_sim *sim)
{
    bool is_slow = false;
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        const struct kz_core *core = sim->nodes[id].core;
        is_slow |= core != NULL && core->role == KZ_LEADER && core->own.disk_slow;
    }
    if (!is_slow || liveness->fault_count > 1) liveness->fast_leader_ms = sim->now_ms;
    if (sim->now_ms - liveness->fast_leader_ms >= ONE_FAULT_MS)
        kz_broken("a node with a slow disk keeps the leadership for %d ms", ONE_FAULT_MS);
}

void kz_liveness_on_fault(struct kz_liveness *liveness, const struct kz_sim_fault *fault)
{
    if (fault->kind >= KZ_FAULT_WATCH && fault->kind <= KZ_FAULT_POOL) return;
    liveness->since_ms = fault->at_ms;
    liveness->fault_count++;
    liveness->has_stall |= fault->kind >= KZ_FAULT_STALL && fault->kind <= KZ_FAULT_STALL_READ;
}

void kz_liveness_run(struct kz_liveness *liveness, const struct kz_families *families)
{
    const struct kz_sim *sim = families->sim;
    if (sim->now_ms % SUBMIT_MS != 0) return;

    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        if (take_acknowledgement(&liveness->clients[id])) liveness->since_ms = sim->now_ms;
        if (sim->nodes[id].core != NULL) submit(&liveness->clients[id], families, id);
    }
    judge_slow_leader(liveness, sim);
    if (!has_working_quorum(sim) || families->next_of_city < families->city_count)
        liveness->since_ms = sim->now_ms;
    uint64_t limit_ms = liveness->fault_count > 1 ? SEVERAL_FAULTS_MS : ONE_FAULT_MS;
    /* A node that cannot reach a quorum of the others takes longer to judge its own disk. */
    if (liveness->fault_count > 1 && liveness->has_stall)
        limit_ms = KZ_DISK_STALL_MS_MAX + ONE_FAULT_MS;
    if (sim->now_ms - liveness->since_ms >= limit_ms)
        kz_broken("a healthy quorum acknowledges no command for %" PRIu64 " ms", limit_ms);
}

void kz_liveness_finish(struct kz_liveness *liveness)
{
    for (unsigned id = 1; id <= KZ_SIM_NODES_MAX; id++)
        kz_sim_disconnect(&liveness->clients[id]);
}
