/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/sim.h"

#include "node/core/ledger/state_image.h"
#include "node/core/state.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/rules/state_check.h"
#include "tests/simulation/sim_disk.h"
#include "tests/simulation/sim_image.h"
#include "tests/simulation/sim_keys.h"
#include "tests/simulation/sim_network.h"
#include "tests/simulation/sim_store.h"
#include "tests/simulation/sim_threads.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ELECTION_MS 150
#define HEARTBEATS  6 /* in an election timeout */

/* ---- Chance ---- */

uint64_t kz_sim_random(struct kz_sim *sim, uint64_t below)
{
    sim->random += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t z = sim->random;
    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return (z ^ z >> 31) % below;
}

void kz_sim_trace(struct kz_sim *sim, const void *bytes, size_t size)
{
    sim->trace = kz_hash64(bytes, size, sim->trace);
}

/* ---- Events ---- */

void kz_sim_event(struct kz_sim_node *node, const struct kz_event *event, void *garbage)
{
    if (node->core == NULL) {
        free(garbage);
        return;
    }
    node->events = kz_alloc_reserve(node->events, node->event_count, &node->event_capacity,
                                    sizeof(node->events[0]));
    node->events[node->event_count++] = *event;
    if (garbage == NULL) return;
    node->garbage = kz_alloc_reserve(node->garbage, node->garbage_count, &node->garbage_capacity,
                                     sizeof(node->garbage[0]));
    node->garbage[node->garbage_count++] = garbage;
}

static void forget_events(struct kz_sim_node *node)
{
    for (uint32_t i = 0; i < node->garbage_count; i++)
        free(node->garbage[i]);
    node->garbage_count = 0;
    node->event_count = 0;
}

/* ---- Steps ---- */

static void check_digest(struct kz_sim *sim, const struct kz_sim_node *node)
{
    if (node->damaged) return;
    struct kz_machine *machine = node->core->machine;
    uint64_t applied = kz_machine_applied(machine);
    static const uint8_t unknown[KZ_ID_SIZE];
    if (applied >= sim->digests_capacity) {
        uint64_t capacity = applied * 2 + 64;
        sim->digests = kz_alloc_resize(sim->digests, capacity * KZ_ID_SIZE);
        memset(sim->digests + sim->digests_capacity, 0,
               (capacity - sim->digests_capacity) * KZ_ID_SIZE);
        sim->digests_capacity = capacity;
    }
    uint8_t digest[KZ_ID_SIZE];
    kz_machine_digest(machine, digest);
    if (memcmp(sim->digests[applied], unknown, KZ_ID_SIZE) == 0) {
        memcpy(sim->digests[applied], digest, KZ_ID_SIZE);
        /* A pass of the state check spans many entries, as it does in a large state. */
        enum kz_state_check result = kz_machine_check(machine, 8);
        KZ_ASSERT(result != KZ_STATE_DAMAGED);
    }
    KZ_ASSERT(memcmp(sim->digests[applied], digest, KZ_ID_SIZE) == 0);
}

static void __attribute__((format(printf, 3, 4)))
tell(struct kz_sim *sim, const struct kz_sim_node *node, const char *format, ...)
{
    FILE *journal = sim->options.journal;
    if (journal == NULL && getenv("KZ_SIM_VERBOSE") != NULL) journal = stderr;
    if (journal == NULL) return;
    va_list arguments;
    (void)fprintf(journal, "%8llu node %llu: ", (unsigned long long)sim->now_ms,
                  (unsigned long long)node->id);
    va_start(arguments, format);
    (void)vfprintf(journal, format, arguments);
    va_end(arguments);
    (void)fputc('\n', journal);
}

static void note(struct kz_sim *sim, struct kz_sim_node *node, const struct kz_update *update)
{
    for (uint32_t i = 0; i < update->log_event_count; i++) {
        const struct kz_log_event *notice = &update->log_events[i];
        if (notice->level == KZ_LEVEL_ERROR)
            snprintf(node->last_error, sizeof(node->last_error), "%s", notice->text);
        tell(sim, node, "%s", notice->text);
    }
    if (update->halted) tell(sim, node, "halts: %s", update->halt.text);
    if (update->stopped) tell(sim, node, "has stopped");
}

static void carry_out(struct kz_sim *sim, struct kz_sim_node *node, const struct kz_update *update)
{
    kz_sim_threads_submit(sim, node, update);
    if (!update->halted) node->clock_record = update->clock;
    for (uint32_t i = 0; i < update->outgoing_count; i++) {
        kz_sim_trace(sim, update->outgoing[i].bytes, update->outgoing[i].size);
        kz_sim_network_send(sim, node->id, &update->outgoing[i]);
    }
    for (uint32_t i = 0; i < update->close_count; i++)
        kz_sim_network_close(sim, node->id, update->closes[i]);
    if (update->dial == NULL) return;
    node->dial_count = 0;
    for (unsigned i = 0; i < update->dial->count; i++) {
        uint64_t id = update->dial->members[i].id;
        for (uint32_t j = 0; j < node->dial_count; j++)
            KZ_ASSERT(node->dial[j] != id);
        if (id != node->id) node->dial[node->dial_count++] = id;
    }
}

static void bring_down(struct kz_sim *sim, struct kz_sim_node *node)
{
    kz_sim_network_drop(sim, node->id);
    kz_sim_threads_interrupt(sim, node);
    for (uint32_t i = 0; i < node->event_count; i++)
        if (node->events[i].type == KZ_EVENT_LOADED) kz_batch_release(node->events[i].batch);
    forget_events(node);
    if (!node->stopped && node->disk.medium != NULL) kz_sim_medium_cut_after(node->disk.medium, 0);
    kz_sim_disk_close(&node->disk);
    kz_core_destroy(node->core);
    node->core = NULL;
    kz_sim_image_release(node);
    node->dial_count = 0;
}

int64_t kz_sim_wall(const struct kz_sim *sim, uint64_t node)
{
    uint64_t rate = sim->options.demo_rate > 0 ? sim->options.demo_rate : 1;
    int64_t passed_ms = (int64_t)(sim->now_ms * rate);
    int64_t wall = KZ_SIM_WALL_MS + sim->nights_ms + passed_ms;
    if (node == 0) return wall;
    wall += sim->nodes[node].jump_ms + sim->nodes[node].boot_error_ms;
    return wall + sim->nodes[node].clock_off_ms + passed_ms * sim->nodes[node].drift_ppm / 1000000;
}

static void step(struct kz_sim *sim, struct kz_sim_node *node)
{
    struct kz_update update;
    if (sim->before_turn != NULL) sim->before_turn(node->id);
    kz_core_step(node->core, sim->now_ms + 1000, kz_sim_wall(sim, node->id), node->events,
                 node->event_count, &update);
    forget_events(node);
    note(sim, node, &update);
    carry_out(sim, node, &update);
    check_digest(sim, node);
    if (sim->options.after_step != NULL) sim->options.after_step(sim->options.context, node);
    node->wake_ms = update.wake_ms;
    if (!update.halted && !update.stopped) return;

    node->halted = update.halted;
    node->stopped = update.stopped;
    if (update.stopped && sim->options.images) kz_sim_image_save(node);
    node->halt = update.halt;
    bring_down(sim, node);
}

static void tick(struct kz_sim *sim)
{
    sim->now_ms++;
    kz_sim_network_tick(sim);
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        struct kz_sim_node *node = &sim->nodes[id];
        if (node->core == NULL || sim->now_ms < node->paused_until_ms) continue;
        kz_sim_threads_run(sim, node);
        if (node->event_count > 0 || node->wake_ms <= sim->now_ms + 1000) step(sim, node);
    }
}

void kz_sim_run(struct kz_sim *sim, uint64_t ms)
{
    for (uint64_t end = sim->now_ms + ms; sim->now_ms < end;)
        tick(sim);
}

/* ---- Nodes ---- */

static void address(char out[static 16], char kind, uint64_t id)
{
    snprintf(out, 16, "%c%llu:1", kind, (unsigned long long)id);
}

static struct kz_text text(const char *bytes)
{
    return (struct kz_text){bytes, (uint16_t)strlen(bytes)};
}

static void make_identity(struct kz_sim *sim, struct kz_sim_node *node)
{
    struct kz_identity *identity = &node->disk.identity;
    if (identity->id != 0) return;
    identity->id = node->id;
    memset(identity->cluster, 7, KZ_ID_SIZE);
    for (int i = 0; i < KZ_ID_SIZE; i++)
        identity->incarnation[i] = (uint8_t)kz_sim_random(sim, 256);
}

static void tell_of_clock(struct kz_sim_node *node)
{
    const struct kz_event event = {.type = KZ_EVENT_CLOCK, .synchronized = node->synchronized};
    kz_sim_event(node, &event, NULL);
}

void kz_sim_start(struct kz_sim *sim, uint64_t id)
{
    struct kz_sim_node *node = &sim->nodes[id];
    KZ_ASSERT(node->core == NULL);
    make_identity(sim, node);
    node->damaged = false;
    node->lies = false;
    node->tree.size = 0;
    node->halted = false;
    node->stopped = false;
    node->stopping = false;
    node->last_error[0] = 0;
    node->starts++;

    if (node->disk.medium != NULL && node->disk.log == NULL)
        kz_sim_medium_fail_read(node->disk.medium, node->disk.failing_read);
    node->disk.failing_read = 0;
    if (kz_sim_disk_open(&node->disk, &node->halt) != KZ_OK) {
        node->halted = true;
        tell(sim, node, "does not start: %s", node->halt.text);
        return;
    }
    struct kz_core_options options = {
        .id = id,
        .identity = node->disk.identity,
        .vote = node->disk.vote,
        .ledger = {.last_index = kz_log_last_index(node->disk.log),
                   .applied = kz_log_applied_index(node->disk.log)},
        .allocator = &kz_allocator_system,
        .seed = kz_sim_random(sim, UINT64_MAX),
        .lead = sim->options.lead[id],
        .election_timeout_ms = sim->options.election_ms,
        .heartbeat_ms = sim->options.election_ms / HEARTBEATS,
        .refusals_per_minute = sim->options.refusals,
        .pending_max = sim->options.pending_max,
        .entries_max = sim->options.entries_max,
        .digest_interval = sim->options.digest_interval,
        .state_bytes_max = sim->options.state_bytes_max[id],
        .scrub_pass_ms = sim->options.scrub_pass_ms,
        .sign = kz_sim_sign_text,
        .is_signed = kz_sim_is_signed,
        .sign_key = node,
        .demo_clock = sim->options.demo_rate > 0,
        .demo_rate = sim->options.demo_rate,
        .waits_for_schedule = sim->options.waits_for_schedule,
        .clock = node->clock_record,
        .clock_confirm_ms = sim->options.clock_confirm_ms,
    };
    options.clock.expects_synchronization |= node->has_just_booted;
    options.clock.expects_synchronization &= !node->synchronized;
    bool is_first = options.ledger.last_index == 0;
    options.join = id > sim->options.founders;
    for (unsigned i = 1; i <= sim->options.nodes; i++) {
        address(node->addresses[i][0], 'p', i);
        address(node->addresses[i][1], 'c', i);
        if (is_first ? options.join || i > sim->options.founders : !sim->options.names_keys)
            continue;
        struct kz_member *member =
            &options.initial_members.members[options.initial_members.count++];
        *member =
            (struct kz_member){.id = i, .role = KZ_VOTER, .peer = text(node->addresses[i][0])};
        if (sim->options.names_keys) memcpy(member->key, sim->nodes[i].key, KZ_PUBLIC_KEY_SIZE);
    }
    options.self = (struct kz_member){.id = id,
                                      .role = KZ_VOTER,
                                      .peer = text(node->addresses[id][0]),
                                      .client = text(node->addresses[id][1])};
    memcpy(options.self.key, node->key, KZ_PUBLIC_KEY_SIZE);
    uint64_t members_index;
    struct kz_batch *members;
    enum kz_status status = kz_log_read_members(node->disk.log, &options.ledger.members,
                                                &members_index, &members, &node->halt);
    KZ_ASSERT(status == KZ_OK);
    options.ledger.runs = kz_log_term_runs(node->disk.log, &options.ledger.run_count);
    if (sim->before_turn != NULL) sim->before_turn(id);
    options.image = kz_sim_image_open(node, &options);
    status = kz_core_create(&options, &node->core, &node->halt);
    kz_batch_release(members);
    if (status != KZ_OK) {
        kz_core_image_close(options.image);
        kz_sim_image_release(node);
        kz_sim_disk_close(&node->disk);
    }
    node->halted = status != KZ_OK;
    if (node->halted) tell(sim, node, "does not start: %s", node->halt.text);
    node->wake_ms = 0;
    tell_of_clock(node);
}

void kz_sim_synchronize(struct kz_sim *sim, uint64_t id)
{
    sim->nodes[id].synchronized = true;
    tell_of_clock(&sim->nodes[id]);
}

void kz_sim_start_all(struct kz_sim *sim)
{
    for (unsigned id = 1; id <= sim->options.founders; id++)
        if (sim->nodes[id].core == NULL) kz_sim_start(sim, id);
}

void kz_sim_crash(struct kz_sim *sim, uint64_t id)
{
    if (sim->nodes[id].core != NULL) bring_down(sim, &sim->nodes[id]);
}

void kz_sim_cut_power(struct kz_sim *sim, uint64_t id)
{
    kz_sim_crash(sim, id);
    if (sim->nodes[id].disk.medium != NULL) kz_sim_medium_lose_unsynced(sim->nodes[id].disk.medium);
}

void kz_sim_rot(struct kz_sim *sim, uint64_t id, uint64_t index, enum kz_damage damage)
{
    kz_sim_disk_rot(&sim->nodes[id].disk, index, damage);
}

bool kz_sim_is_rotten(struct kz_sim *sim, uint64_t id)
{
    return kz_sim_disk_is_rotten(&sim->nodes[id].disk);
}

void kz_sim_wipe(struct kz_sim *sim, uint64_t id)
{
    KZ_ASSERT(sim->nodes[id].core == NULL);
    kz_sim_disk_clear(&sim->nodes[id].disk);
}

void kz_sim_stop(struct kz_sim *sim, uint64_t id)
{
    sim->nodes[id].stopping = true;
    kz_sim_event(&sim->nodes[id], &(struct kz_event){.type = KZ_EVENT_STOP}, NULL);
}

void kz_sim_init(struct kz_sim *sim, const struct kz_sim_options *options)
{
    *sim = (struct kz_sim){.options = *options, .random = options->seed, .next_link = 2};
    if (sim->options.latency_ms == 0) sim->options.latency_ms = 2;
    if (sim->options.disk_ms == 0) sim->options.disk_ms = 2;
    if (sim->options.election_ms == 0) sim->options.election_ms = ELECTION_MS;
    if (sim->options.founders == 0) sim->options.founders = options->nodes;
    for (unsigned id = 1; id <= options->nodes; id++) {
        sim->nodes[id].id = id;
        memset(sim->nodes[id].key, 0xa0 + (int)id, KZ_PUBLIC_KEY_SIZE);
    }
}

void kz_sim_finish(struct kz_sim *sim)
{
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        struct kz_sim_node *node = &sim->nodes[id];
        kz_sim_crash(sim, id);
        kz_sim_disk_clear(&node->disk);
        free(node->events);
        free(node->garbage);
        free(node->texts);
    }
    kz_sim_network_finish(sim);
    free(sim->digests);
}

/* ---- What tests wait for ---- */

struct kz_core_metrics kz_sim_figures(const struct kz_sim *sim, uint64_t id)
{
    struct kz_core_metrics figures = {0};
    if (sim->nodes[id].core != NULL) kz_core_metrics(sim->nodes[id].core, &figures);
    return figures;
}

uint64_t kz_sim_leader(struct kz_sim *sim)
{
    uint64_t leader = 0;
    uint64_t term = 0;
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        struct kz_core_metrics figures = kz_sim_figures(sim, id);
        if (figures.role != 2 || figures.term < term) continue;
        leader = id;
        term = figures.term;
    }
    return leader;
}

uint64_t kz_sim_elect(struct kz_sim *sim, uint64_t limit_ms)
{
    for (uint64_t end = sim->now_ms + limit_ms; sim->now_ms < end;) {
        uint64_t leader = kz_sim_leader(sim);
        if (leader != 0) {
            struct kz_core_metrics figures = kz_sim_figures(sim, leader);
            if (figures.serves && figures.clock_trouble == KZ_REASON_NONE &&
                figures.applied_index == figures.last_index) {
                return leader;
            }
        }
        tick(sim);
    }
    return 0;
}

static bool is_converged(struct kz_sim *sim)
{
    uint64_t applied = 0;
    for (unsigned id = 1; id <= sim->options.nodes; id++) {
        if (sim->nodes[id].core == NULL) continue;
        struct kz_core_metrics figures = kz_sim_figures(sim, id);
        if (figures.applied_index != figures.last_index || !figures.serves) return false;
        if (applied != 0 && applied != figures.applied_index) return false;
        applied = figures.applied_index;
    }
    return true;
}

bool kz_sim_converge(struct kz_sim *sim, uint64_t limit_ms)
{
    for (uint64_t end = sim->now_ms + limit_ms; sim->now_ms < end;) {
        if (is_converged(sim)) return true;
        tick(sim);
    }
    return false;
}
