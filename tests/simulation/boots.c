/* SPDX-License-Identifier: Apache-2.0 */
/* Plays the hardware clocks and the time servers of machines that have booted. */
#include "tests/simulation/boots.h"

#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "tests/simulation/reach.h"

#define MINUTE_MS      INT64_C(60000)
#define DAY_MS         (1440 * MINUTE_MS)
#define UPTIME_MS      (400 * DAY_MS)
#define SYNCHRONIZE_MS 2000
#define CORRECT_MS     500

/* No error of the fault `clock` equals or cancels one of these. */
static const int64_t errors_ms[] = {
    0, 0, 317 * MINUTE_MS, 317 * MINUTE_MS, 41 * DAY_MS, -7000 * DAY_MS};
#define ERRORS (sizeof errors_ms / sizeof errors_ms[0])

static enum kz_time_server server_of(uint64_t number)
{
    uint64_t share = number % 32;
    if (share < 24) return KZ_TIME_SERVER_SOON;
    if (share < 27) return KZ_TIME_SERVER_AFTER_HEALING;
    return share < 31 ? KZ_TIME_SERVER_NONE : KZ_TIME_SERVER_NONE_NO_OPERATOR;
}

/* A real monotonic clock starts again, which makes a recorded origin too early. A node can notice
 * that only if it has applied an entry with a later time, so a node without one has no record. */
static void age_clock_record(struct kz_sim_node *node)
{
    const struct kz_sim_disk *disk = &node->disk;
    int64_t *origin_ms = &node->clock_record.held_origin_ms;
    bool has_time =
        disk->applied > 0 && kz_record_time(disk->entries[disk->applied - 1].record) > 0;
    *origin_ms = *origin_ms != 0 && has_time ? *origin_ms - UPTIME_MS : 0;
}

void kz_boots_init(struct kz_sim_boots *boots, const struct kz_checks *checks)
{
    *boots = (struct kz_sim_boots){.checks = checks};
}

void kz_boots_boot(struct kz_sim_boots *boots, uint64_t id, uint64_t number)
{
    struct kz_sim *sim = boots->checks->sim;
    struct kz_sim_node *node = &sim->nodes[id];
    struct kz_sim_boot *boot = &boots->nodes[id];
    KZ_ASSERT(node->core == NULL);

    *boot = (struct kz_sim_boot){.server = server_of(number / ERRORS),
                                 .synchronize_ms = UINT64_MAX,
                                 .correct_ms = UINT64_MAX,
                                 .is_pending = true};
    if (boot->server == KZ_TIME_SERVER_SOON) {
        /* Machines that boot together hear from their time server at about the same time. */
        boot->synchronize_ms = sim->now_ms + 1 + number / 1000 % SYNCHRONIZE_MS +
                               kz_sim_random(sim, number % 4 == 0 ? SYNCHRONIZE_MS : CORRECT_MS);
        boot->correct_ms = boot->synchronize_ms + kz_sim_random(sim, CORRECT_MS);
    }
    bool may_be_wrong =
        boot->server < KZ_TIME_SERVER_NONE && kz_machine_time(boots->checks->machine) > 0;
    node->boot_error_ms = may_be_wrong ? errors_ms[number % ERRORS] : 0;
    node->jump_ms = 0;
    node->synchronized = false;
    node->has_just_booted = true;
    age_clock_record(node);
    boots->has_any = true;
}

static void run_node(struct kz_sim *sim, struct kz_sim_node *node, struct kz_sim_boot *boot)
{
    const struct kz_core *core = node->core;
    if (sim->now_ms >= boot->synchronize_ms && !node->synchronized)
        kz_sim_synchronize(sim, node->id);
    /* A process that starts with a synchronized clock does not wait, so that clock must be right.
     */
    bool is_starting = core == NULL || core->now_ms == 0;
    if (sim->now_ms >= boot->correct_ms || (node->synchronized && is_starting))
        node->boot_error_ms = 0;
    if (core == NULL || core->phase != KZ_RUNNING) return;

    if (core->role == KZ_LEADER && core->waits_after_boot && !boot->has_refused) {
        boot->has_refused = true;
        kz_reach_count(KZ_REACH_BOOT_WAITS);
    }
    const struct kz_clock_record record = kz_confirmed_clock_record(core);
    if (core->confirmed_clock.wait_until_ms != 0 || record.held_origin_ms != 0) return;
    if (node->boot_error_ms != 0) return;
    boot->is_pending = false;
}

void kz_boots_run(struct kz_sim_boots *boots)
{
    struct kz_sim *sim = boots->checks->sim;
    for (unsigned id = 1; id <= sim->options.nodes; id++)
        if (boots->nodes[id].is_pending) run_node(sim, &sim->nodes[id], &boots->nodes[id]);
}

void kz_boots_heal(struct kz_sim_boots *boots, uint64_t id)
{
    struct kz_sim *sim = boots->checks->sim;
    sim->nodes[id].boot_error_ms = 0;
    if (boots->nodes[id].server < KZ_TIME_SERVER_NONE) kz_sim_synchronize(sim, id);
}

bool kz_boots_is_any_pending(const struct kz_sim_boots *boots)
{
    for (unsigned id = 1; id <= KZ_SIM_NODES_MAX; id++)
        if (boots->nodes[id].is_pending) return true;
    return false;
}

bool kz_boots_is_any_wrong(const struct kz_sim_boots *boots)
{
    for (unsigned id = 1; id <= KZ_SIM_NODES_MAX; id++)
        if (boots->checks->sim->nodes[id].boot_error_ms != 0) return true;
    return false;
}

bool kz_boots_has_server(const struct kz_sim_boots *boots, enum kz_time_server server)
{
    for (unsigned id = 1; id <= KZ_SIM_NODES_MAX; id++)
        if (boots->nodes[id].server >= server) return true;
    return false;
}
