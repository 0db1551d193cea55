/* SPDX-License-Identifier: Apache-2.0 */
/* Whole clusters under losses, repeats, partitions, crashes, slow disks, transfers and changes of
 * membership, each run a function of its seed. The harness checks safety after every step; here,
 * after healing, that the cluster goes on, that nothing acknowledged is lost, and that a seed gives
 * the same run again. KZ_SEEDS (a number, 120 by default) and KZ_SEED (one of them) choose. */
#include "tests/node/core/raft/harness.h"
#include "tests/statemachine/base/testing.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

#define SEEDS_DEFAULT   120
#define ROUNDS          60
#define ROUND_MAX_MS    250
#define HEALING_MS      20000u
#define ENTRIES_MAX     200
#define ACKNOWLEDGED_AT 64

/* What was applied by the leader that took it: it has to be there for ever. */
struct acknowledged {
    uint64_t index;
    uint64_t term;
};

struct run {
    struct kz_cluster cluster;
    struct acknowledged acknowledged[ACKNOWLEDGED_AT * ROUNDS];
    unsigned acknowledged_count;
    unsigned submits;
    unsigned changes;
    unsigned transfers;
    unsigned crashes;
};

static bool is_up(struct run *run, uint64_t id)
{
    return kz_cluster_node(&run->cluster, id)->driver != NULL;
}

static uint64_t any_node(struct run *run)
{
    return 1 + kz_cluster_random(&run->cluster, run->cluster.options.nodes);
}

static void crash_or_start(struct run *run)
{
    uint64_t id = any_node(run);
    if (is_up(run, id)) {
        kz_cluster_crash(&run->cluster, id);
        run->crashes++;
    } else {
        kz_cluster_start(&run->cluster, id);
    }
}

static void cut_one_way(struct run *run)
{
    uint64_t from = any_node(run);
    uint64_t to = any_node(run);
    run->cluster.cut[from - 1][to - 1] = !run->cluster.cut[from - 1][to - 1];
}

/* Adds a standby, promotes one that has the ledger, or takes a member out that does not lead. */
static void change_membership(struct run *run)
{
    uint64_t leader = kz_cluster_leader(&run->cluster);
    uint64_t node = any_node(run);
    if (leader == 0 || node == leader) return;
    const struct kz_driver *driver = kz_cluster_node(&run->cluster, leader)->driver;
    const struct kz_membership_fields *present = kz_driver_membership(driver);
    char roles[KZ_NODES_MAX + 1] = "-----";
    for (unsigned i = 0; i < present->count; i++)
        roles[present->members[i].id - 1] = "svp"[present->members[i].role];
    char *role = &roles[node - 1];
    bool is_promoted = *role == 's' && kz_driver_has_caught_up(driver, node) &&
                       kz_cluster_random(&run->cluster, 3) > 0;
    *role = *role == '-' ? 's' : is_promoted ? 'v' : '-';
    run->changes += kz_cluster_change(&run->cluster, leader, roles);
}

static void transfer(struct run *run)
{
    uint64_t leader = kz_cluster_leader(&run->cluster);
    if (leader == 0) return;
    struct kz_node *node = kz_cluster_node(&run->cluster, leader);
    run->transfers += kz_driver_transfer(node->driver, run->cluster.now, any_node(run));
    kz_cluster_pass(&run->cluster, 0);
}

/* Submits at every node that believes to lead. */
static void submit(struct run *run)
{
    for (uint64_t id = 1; id <= run->cluster.options.nodes; id++) {
        if (!is_up(run, id)) continue;
        if (kz_driver_role(kz_cluster_node(&run->cluster, id)->driver) != KZ_LEADER) continue;
        uint32_t count = 1 + (uint32_t)kz_cluster_random(&run->cluster, ENTRIES_MAX);
        run->submits += kz_cluster_submit(&run->cluster, id, count);
    }
}

/* The last entry that some node has applied is acknowledged: a client has its answer. */
static void acknowledge(struct run *run)
{
    const struct kz_disk *truth = &run->cluster.truth;
    if (run->acknowledged_count == COUNT_OF(run->acknowledged)) return;
    run->acknowledged[run->acknowledged_count++] =
        (struct acknowledged){truth->last_index, kz_disk_term(truth, truth->last_index)};
}

static void disturb(struct run *run)
{
    switch (kz_cluster_random(&run->cluster, 10)) {
    case 0:
    case 1: crash_or_start(run); break;
    case 2: kz_cluster_isolate(&run->cluster, any_node(run), true); break;
    case 3: kz_cluster_mend(&run->cluster); break;
    case 4: cut_one_way(run); break;
    case 5: {
        struct kz_node *node = kz_cluster_node(&run->cluster, any_node(run));
        node->slow = !node->slow;
        break;
    }
    case 6: change_membership(run); break;
    case 7: transfer(run); break;
    case 8: run->cluster.failures = kz_cluster_random(&run->cluster, 3); break;
    default: break;
    }
}

static void heal(struct run *run)
{
    kz_cluster_mend(&run->cluster);
    run->cluster.options.loss_percent = 0;
    run->cluster.options.repeat_percent = 0;
    run->cluster.failures = 0;
    for (uint64_t id = 1; id <= run->cluster.options.nodes; id++) {
        kz_cluster_node(&run->cluster, id)->slow = false;
        if (!is_up(run, id)) kz_cluster_start(&run->cluster, id);
    }
}

static bool is_replicated_to(const struct kz_membership_fields *membership, uint64_t id)
{
    for (unsigned i = 0; i < membership->count; i++) {
        if (membership->members[i].id == id) return membership->members[i].role != KZ_SPARE;
    }
    return false;
}

/* After healing every member has the whole log, and all that was acknowledged stands in it. */
static void check_converged(struct run *run)
{
    struct kz_cluster *cluster = &run->cluster;
    uint64_t leader = kz_cluster_elect(cluster, HEALING_MS);
    assert_int_not_equal(leader, 0);
    kz_cluster_pass(cluster, HEALING_MS);
    leader = kz_cluster_leader(cluster);
    assert_int_not_equal(leader, 0);
    assert_true(kz_cluster_submit(cluster, leader, 10));
    kz_cluster_pass(cluster, HEALING_MS / 10);

    const struct kz_driver *driver = kz_cluster_node(cluster, leader)->driver;
    uint64_t last = kz_driver_last_index(driver);
    assert_int_equal(cluster->truth.last_index, last);
    for (uint64_t id = 1; id <= cluster->options.nodes; id++) {
        struct kz_node *node = kz_cluster_node(cluster, id);
        if (!is_replicated_to(kz_driver_membership(driver), id)) continue;
        assert_int_equal(node->applied, last);
        assert_int_equal(node->disk.last_index, last);
    }
    for (unsigned i = 0; i < run->acknowledged_count; i++) {
        assert_int_equal(kz_disk_term(&cluster->truth, run->acknowledged[i].index),
                         run->acknowledged[i].term);
    }
}

static struct kz_cluster_options options_of(uint64_t seed)
{
    return (struct kz_cluster_options){
        .seed = seed,
        .nodes = 5,
        .voters = 1 + (unsigned)(seed / 2 % KZ_NODES_MAX),
        .latency_max_ms = 1 + (unsigned)(seed % 20),
        .disk_max_ms = 1 + (unsigned)(seed / 3 % 15),
        .loss_percent = seed % 2 == 0 ? 0 : (unsigned)(seed % 11),
        .repeat_percent = seed % 5 == 0 ? 10 : 0,
        .cache_bytes = seed % 4 == 0 ? 64u << 20 : 10000,
    };
}

/* Returns: the trace of the run. */
static uint64_t run_seed(uint64_t seed, struct run *run)
{
    memset(run, 0, sizeof *run);
    struct kz_cluster_options options = options_of(seed);
    kz_cluster_init(&run->cluster, &options);
    kz_cluster_pass(&run->cluster, 1000);
    for (unsigned i = 0; i < ROUNDS; i++) {
        disturb(run);
        submit(run);
        kz_cluster_pass(&run->cluster, kz_cluster_random(&run->cluster, ROUND_MAX_MS));
        acknowledge(run);
    }
    heal(run);
    check_converged(run);
    kz_cluster_finish(&run->cluster);
    return run->cluster.trace;
}

static uint64_t number_of(const char *name, uint64_t otherwise)
{
    const char *text = getenv(name);
    return text == NULL ? otherwise : strtoull(text, NULL, 10);
}

static void nothing_is_lost_under_any_seed(void **state)
{
    (void)state;
    static struct run run;
    uint64_t only = number_of("KZ_SEED", 0);
    uint64_t count = number_of("KZ_SEEDS", SEEDS_DEFAULT);
    unsigned submits = 0;
    unsigned changes = 0;
    unsigned transfers = 0;
    unsigned crashes = 0;
    for (uint64_t seed = only == 0 ? 1 : only; seed <= (only == 0 ? count : only); seed++) {
        if (getenv("KZ_VERBOSE") != NULL) fprintf(stderr, "seed %u\n", (unsigned)seed);
        run_seed(seed, &run);
        submits += run.submits;
        changes += run.changes;
        transfers += run.transfers;
        crashes += run.crashes;
    }
    print_message("submits %u, changes %u, transfers %u, crashes %u\n", submits, changes, transfers,
                  crashes);
    assert_true(only != 0 || (submits > count && changes > 0 && transfers > 0 && crashes > count));
}

static void a_seed_gives_the_same_run_again(void **state)
{
    (void)state;
    static struct run run;
    for (uint64_t seed = 1; seed <= 10; seed++) {
        uint64_t first = run_seed(seed, &run);
        assert_int_equal(run_seed(seed, &run), first);
    }
    assert_int_not_equal(run_seed(1, &run), run_seed(2, &run));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nothing_is_lost_under_any_seed),
        cmocka_unit_test(a_seed_gives_the_same_run_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
