/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/attack.h"

#include "node/core/limits.h"
#include "node/core/state.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/simulation/beyond.h"
#include "tests/simulation/checks.h"
#include "tests/simulation/harm.h"
#include "tests/simulation/liveness.h"
#include "tests/simulation/steward.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define NOTICING_MS 400 /* until half-open connections are found */
#define STAYING_MS  5000
#define SETTLE_MS   30000
#define POINTS_MS   (3 * KZ_CHECKPOINT_TIMEOUT_MS) /* one may find damage, and the next one more */
#define RESULTS_MS  400                            /* results are stored lazily */
#define ACCEPT_MS   500 /* How often an operator checks clocks that have no time server. */
#define REAL_S_MAX  120 /* a run that takes longer in this world hangs */

struct attack {
    const struct kz_plan *plan;
    uint32_t next;       /* fault */
    bool needs_operator; /* True if the faults are healed, but some clock never synchronizes. */
    struct kz_sim sim;
    struct kz_families families;
    struct kz_checks checks;
    struct kz_harm harm;
    struct kz_liveness liveness;
    struct kz_sim_steward steward;
};

static void after_step(void *context, struct kz_sim_node *node)
{
    struct attack *attack = context;
    kz_checks_step(&attack->checks, node);
    kz_reach_count_step(node->core);
}

static void before_entry(void *context, uint64_t index, const struct kz_entry *entry)
{
    struct attack *attack = context;
    kz_authors_on_entry(&attack->harm.authors, index, entry);
}

/* One millisecond. */
static void tick(struct attack *attack)
{
    kz_verdict->at_ms = attack->sim.now_ms;
    kz_verdict->trace = attack->sim.trace;
    kz_harm_run(&attack->harm);
    if (attack->needs_operator && attack->sim.now_ms % ACCEPT_MS == 0)
        kz_operator_accept_clocks(&attack->harm.person);
    kz_families_run(&attack->families);
    kz_authors_run(&attack->harm.authors);
    kz_steward_run(&attack->steward);
    kz_sim_run(&attack->sim, 1);
}

static void do_fault(struct attack *attack, const struct kz_sim_fault *fault)
{
    if (attack->sim.options.journal != NULL) {
        (void)fprintf(attack->sim.options.journal, "%8" PRIu64 " %s %" PRIu64 " %" PRIu64 "\n",
                      attack->sim.now_ms, kz_fault_name(fault->kind), fault->a, fault->b);
    }
    kz_harm_do(&attack->harm, fault);
    kz_liveness_on_fault(&attack->liveness, fault);
}

static void attack_cluster(struct attack *attack)
{
    const struct kz_plan *plan = attack->plan;
    while (attack->sim.now_ms < plan->run_ms || attack->harm.put_back != 0) {
        while (attack->next < plan->count && plan->faults[attack->next].at_ms <= attack->sim.now_ms)
            do_fault(attack, &plan->faults[attack->next++]);
        if (plan->mode == KZ_MODE_LASTING) kz_liveness_run(&attack->liveness, &attack->families);
        tick(attack);
    }
    kz_liveness_finish(&attack->liveness);
}

/* ---- Behind the healing ---- */

/* Whether node ID is a member in the end, and may be. */
static bool takes_part(const struct attack *attack, unsigned id)
{
    return attack->checks.is_member[id] && !attack->harm.is_out[id];
}

/* Who lost its disk or its vote is refused, and refuses itself. */
static void judge_out(const struct attack *attack)
{
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++) {
        const struct kz_sim_node *node = &attack->sim.nodes[id];
        if (attack->harm.is_out[id] && node->disk.last > 0 && node->core != NULL)
            kz_broken("node %u lost its disk or its vote, and takes part under its old id", id);
    }
}

[[noreturn]] static void do_not_converge(const struct attack *attack)
{
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++) {
        const struct kz_sim_node *node = &attack->sim.nodes[id];
        if (node->core == NULL && takes_part(attack, id))
            kz_broken("node %u does not run again: %s", id, node->halt.text);
    }
    kz_broken("the nodes do not converge within %d ms of healing", SETTLE_MS);
}

/* Whether a majority takes part in elections: it has started, which waits for the others' word for
 * a while, and waits for no repair: what rotted may be met by the first write only, and ends a node
 * that starts again. */
static bool is_whole(const struct attack *attack)
{
    unsigned count = 0;
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++) {
        const struct kz_core *core = attack->sim.nodes[id].core;
        bool runs = core != NULL && core->phase == KZ_RUNNING && takes_part(attack, id);
        /* Writes also wait after a boot, and in a new ledger until a step is confirmed. */
        if (runs && core->clock_trouble == KZ_REASON_CLOCK_STEP &&
            (attack->harm.boots.has_any || kz_machine_time(core->machine) == 0))
            return false;
        count +=
            runs && !core->own.disk_stalled && kz_sim_figures(&attack->sim, id).damaged_index == 0;
    }
    return count > attack->sim.options.nodes / 2;
}

/* Returns: how many of the nodes are out for good. */
static unsigned count_out(const struct attack *attack)
{
    unsigned count = 0;
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++)
        count += !takes_part(attack, id);
    return count;
}

/* Returns: the longest time that a node waits before it stands for election. Messages that were
 * held back made some nodes seem far: they wait longer for some seconds. */
static uint64_t election_ms(const struct attack *attack)
{
    uint64_t trips_ms = 3 * (uint64_t)kz_sim_longest_trip(&attack->sim) +
                        6 * (uint64_t)attack->sim.options.latency_ms;
    uint64_t least_ms = attack->sim.options.election_ms;
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++) {
        const struct kz_core *core = attack->sim.nodes[id].core;
        if (core == NULL || core->phase != KZ_RUNNING) continue;
        if (kz_driver_election_ms(core->driver) > least_ms)
            least_ms = kz_driver_election_ms(core->driver);
    }
    bool is_far = attack->plan->mode == KZ_MODE_FAR;
    return 2 * (is_far && trips_ms > least_ms ? trips_ms : least_ms);
}

/* G5: without a time server or an operator, the wait after a boot ends within three minutes. The
 * clients stay away meanwhile, which makes those minutes cheap to simulate. */
static void let_waits_expire(struct attack *attack)
{
    struct kz_sim *sim = &attack->sim;
    uint64_t leader = kz_sim_leader(sim);
    if (!kz_sim_figures(sim, leader).waits_after_boot) return;

    struct kz_sim_node *node = &sim->nodes[leader];
    uint32_t starts = node->starts;
    uint64_t end_ms = sim->now_ms + KZ_BOOT_WAIT_MS + NOTICING_MS;
    while (node->core != NULL && node->starts == starts && node->core->clock.own.is_booting) {
        if (sim->now_ms > end_ms)
            kz_broken("node %" PRIu64 " waits for more than three minutes after a boot", leader);
        kz_verdict->at_ms = sim->now_ms;
        kz_harm_run(&attack->harm);
        kz_sim_run(sim, 1);
    }
    if (node->core != NULL && !node->synchronized && node->core->confirmed_clock.wait_until_ms == 0)
        kz_reach_count(KZ_REACH_EXPIRED_WAITS);
}

/* A majority that is whole commits within five election timeouts, or ten where a node is out for
 * good: more votes are split then, as each is needed. Whom clients meet among nodes that are no
 * members yet, or any more, find it later. */
static void recover(struct attack *attack)
{
    bool all_are_members = attack->sim.options.founders == attack->sim.options.nodes;
    uint64_t timeout_count = count_out(attack) == 0 ? 5 : 10;
    uint64_t timeout_ms = election_ms(attack);
    kz_harm_heal(&attack->harm);
    for (uint64_t end = attack->sim.now_ms + NOTICING_MS; attack->sim.now_ms < end;)
        tick(attack);
    if (kz_boots_has_server(&attack->harm.boots, KZ_TIME_SERVER_NONE_NO_OPERATOR))
        let_waits_expire(attack);
    attack->needs_operator = kz_boots_has_server(&attack->harm.boots, KZ_TIME_SERVER_NONE);
    /* Healing delivers the responses that were held back, which can raise the timeout. */
    if (election_ms(attack) > timeout_ms) timeout_ms = election_ms(attack);
    uint64_t limit_ms = all_are_members ? timeout_count * timeout_ms : SETTLE_MS;
    uint64_t count = attack->checks.count;
    uint64_t healed_ms = attack->sim.now_ms;
    uint64_t begun_ms = healed_ms;
    kz_families_probe(&attack->families);
    while (attack->checks.count == count) {
        if (all_are_members && !is_whole(attack)) begun_ms = attack->sim.now_ms;
        if (attack->sim.now_ms - begun_ms > limit_ms)
            kz_broken("no entry is committed within %" PRIu64 " ms of healing", limit_ms);
        if (attack->sim.now_ms - healed_ms > SETTLE_MS)
            kz_broken("no majority is whole within %d ms of healing", SETTLE_MS);
        tick(attack);
    }
    kz_verdict->recover_ms = attack->sim.now_ms - begun_ms;
}

static bool is_converged(const struct attack *attack)
{
    for (unsigned id = 1; id <= attack->sim.options.nodes; id++) {
        if (!takes_part(attack, id)) continue;
        struct kz_core_metrics figures = kz_sim_figures(&attack->sim, id);
        if (figures.applied_index != attack->checks.count || !figures.serves) return false;
        if (figures.last_index != attack->checks.count) return false;
        if (attack->sim.nodes[id].disk.applied != attack->checks.count) return false;
    }
    return true;
}

/* Once all is well, nobody takes the leadership from whoever has it. */
static void stay(struct attack *attack)
{
    uint64_t leader = kz_sim_leader(&attack->sim);
    uint64_t term = kz_sim_figures(&attack->sim, leader).term;
    for (uint64_t end = attack->sim.now_ms + STAYING_MS; attack->sim.now_ms < end;) {
        tick(attack);
        if (kz_sim_figures(&attack->sim, leader).term == term) continue;
        kz_broken("node %" PRIu64 " loses the leadership, though all is well", leader);
    }
}

static void await_mirrors(struct attack *attack)
{
    const struct kz_sim_mirror *mirror;
    uint64_t end = attack->sim.now_ms + SETTLE_MS;
    while ((mirror = kz_mirrors_find_incomplete(&attack->harm.mirrors)) != NULL) {
        if (attack->sim.now_ms > end)
            kz_broken("a watch of node %" PRIu64 " still lacks entry %" PRIu64 " after healing",
                      mirror->node, mirror->next);
        tick(attack);
    }
}

static void await_streams(struct attack *attack, uint64_t end_ms)
{
    const struct kz_stream *stream;
    while ((stream = kz_authors_find_unsettled(&attack->harm.authors)) != NULL) {
        if (attack->sim.now_ms > end_ms)
            kz_broken("command %u of stream %u is not settled %d ms after healing",
                      stream->first_unsettled, stream->number, SETTLE_MS);
        tick(attack);
    }
}

static void settle(struct attack *attack)
{
    uint64_t end = attack->sim.now_ms + SETTLE_MS;
    kz_families_close(&attack->families);
    uint32_t waiting;
    while ((waiting = kz_families_unsettled(&attack->families)) != KZ_ERRANDS_MAX) {
        if (attack->sim.now_ms > end) {
            const struct kz_errand *errand = &attack->families.errands[waiting];
            kz_broken("command %u, %s, is not settled %d ms after healing (state %d)", waiting + 1,
                      kz_enum_name(&kz_entry_type_names, errand->entry.type), SETTLE_MS,
                      errand->state);
        }
        tick(attack);
    }
    await_streams(attack, end);
    while (kz_machine_is_calling(attack->checks.machine)) {
        if (attack->sim.now_ms > end) kz_broken("a grant or a transfer stays due after healing");
        tick(attack);
    }
    while (!is_converged(attack)) {
        if (attack->sim.now_ms > end) do_not_converge(attack);
        tick(attack);
    }
    judge_out(attack);
    if (attack->plan->mode == KZ_MODE_FAR) stay(attack);
    end = attack->sim.now_ms + POINTS_MS;
    while (!kz_notary_is_done(&attack->checks.notary)) {
        if (attack->sim.now_ms > end)
            kz_broken("no checkpoint comes within %d ms of the last entry", POINTS_MS);
        tick(attack);
    }
    await_mirrors(attack);
    while (!is_converged(attack)) /* the last checkpoint is everywhere */
        tick(attack);
}

static FILE *open_journal(const struct kz_plan *plan)
{
    if (plan->trace == NULL) return NULL;
    if (strcmp(plan->trace, "-") == 0) return stdout;
    FILE *file = fopen(plan->trace, "w");
    if (file == NULL) kz_broken("%s can not be written", plan->trace);
    return file;
}

void kz_attack(const struct kz_plan *plan, struct kz_verdict *verdict)
{
    static struct attack attack;
    kz_verdict = verdict;
    attack.plan = plan;
    struct kz_sim_options options = plan->options;
    options.names_keys = true; /* all whom a node knows may be gone when it comes back */
    options.after_step = after_step;
    options.context = &attack;
    options.journal = open_journal(plan);
    kz_sim_init(&attack.sim, &options);
    kz_checks_init(&attack.checks, &attack.sim, attack.harm.is_out);
    attack.checks.before_entry = before_entry;
    attack.checks.context = &attack;
    kz_families_init(&attack.families, &attack.sim, plan->mode);
    if (plan->mode == KZ_MODE_LASTING) { /* These runs are long, so their traffic is light. */
        attack.families.every_ms = 300;
        attack.families.query_every_ms = 300;
    }
    kz_harm_init(&attack.harm, &attack.sim, &attack.families, &attack.checks);
    kz_sim_start_all(&attack.sim);
    if (attack.sim.options.founders % 2 == 0) kz_reach_count(KZ_REACH_EVEN_CLUSTERS);
    kz_steward_init(&attack.steward, &attack.sim, attack.harm.is_out);

    attack_cluster(&attack);
    recover(&attack);
    settle(&attack);
    for (unsigned id = 1; id <= options.nodes; id++) {
        attack.harm.is_out[id] = !takes_part(&attack, id);
        if (!attack.harm.is_out[id]) kz_steward_judge(&attack.steward, &attack.sim.nodes[id].disk);
    }
    kz_checks_end(&attack.checks, &attack.families, attack.harm.is_out);
    for (unsigned i = 0; i < KZ_AUTHORS; i++)
        kz_stream_check_responses(&attack.harm.authors.all[i].stream);

    if (plan->mode == KZ_MODE_BEYOND) kz_go_beyond(&attack.sim, &attack.checks);

    verdict->reached[KZ_REACH_POOL_REJECTIONS] = attack.sim.pool_rejection_count;
    verdict->answers = attack.families.answers;
    kz_families_finish(&attack.families);
    kz_steward_finish(&attack.steward);
    kz_harm_finish(&attack.harm);
    kz_sim_finish(&attack.sim);
    kz_checks_finish(&attack.checks);
    verdict->passed = true;
}

void kz_attack_apart(const struct kz_plan *plan, struct kz_verdict *out_verdict)
{
    struct kz_verdict *shared =
        mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    KZ_ASSERT(shared != MAP_FAILED);
    (void)fflush(NULL);
    pid_t child = fork();
    KZ_ASSERT(child >= 0);
    if (child == 0) {
        (void)alarm(REAL_S_MAX);
        kz_attack(plan, shared);
        (void)fflush(NULL);
        _exit(0);
    }
    int how = 0;
    (void)waitpid(child, &how, 0);
    if (WIFSIGNALED(how)) {
        shared->passed = false;
        (void)snprintf(shared->broken, sizeof shared->broken, "the process was ended by %s",
                       strsignal(WTERMSIG(how)));
    } else if (!shared->passed && shared->broken[0] == '\0') {
        (void)snprintf(shared->broken, sizeof shared->broken, "the process ended with status %d",
                       WEXITSTATUS(how));
    }
    *out_verdict = *shared;
    (void)munmap(shared, sizeof *shared);
}
