/* SPDX-License-Identifier: Apache-2.0 */
/* Simulates the threads that write the ledger, write the vote, and read the ledger. */
#include "tests/simulation/sim_threads.h"

#include "node/core/ledger/checkpoint_merkle_roots.h"
#include "node/core/limits.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/simulation/sim_disk.h"
#include "tests/simulation/sim_network.h"
#include "tests/simulation/sim_store.h"

#define SPACE_RETRY_MS 100

enum order_kind { ORDER_WRITE, ORDER_REPAIR, ORDER_PROBE, ORDER_VOTE, ORDER_LOAD };

/* An operation that is queued for a thread. */
struct kz_sim_order {
    struct kz_sim_order *next;
    uint64_t begun_ms;
    uint64_t done_ms;
    enum order_kind kind;
    struct kz_repair_request repair;
    struct kz_write_request write;
    struct kz_load_request load;
};

static void add_order(struct kz_sim *sim, struct kz_sim_node *node, enum kz_disk_operation thread,
                      const struct kz_sim_order *made)
{
    struct kz_sim_order *order = kz_alloc_resize(NULL, sizeof(*order));
    *order = *made;
    order->begun_ms = sim->now_ms;
    order->done_ms =
        sim->now_ms + 1 + kz_sim_random(sim, sim->options.disk_ms) + node->disk.slow_ms;
    struct kz_sim_order **last = &node->threads.orders[thread];
    while (*last != NULL)
        last = &(*last)->next;
    *last = order;
}

static void free_order(struct kz_sim_order *order)
{
    kz_batch_release(order->write.batch);
    kz_batch_release(order->repair.repair.entry);
    free(order->write.results);
    free(order);
}

/* Returns: false when it waits for room on the disk. */
static bool complete_write(struct kz_sim_node *node, const struct kz_write_request *write)
{
    struct kz_event event = {.type = KZ_EVENT_STORED, .ticket = write->ticket};
    event.status = kz_sim_disk_write(&node->disk, write);
    bool waits = event.status == KZ_NO_SPACE;
    if (event.status != KZ_OK) event.type = KZ_EVENT_STORE_FAILED;
    if (event.status == KZ_OK && node->disk.low) event.status = KZ_NO_SPACE;
    kz_sim_event(node, &event, NULL);
    return !waits;
}

static void complete_load(struct kz_sim_node *node, const struct kz_load_request *load)
{
    struct kz_event event = {.type = KZ_EVENT_LOADED, .ticket = load->ticket};
    struct kz_error error;
    if (node->disk.unreadable) {
        event.status = KZ_IO;
        kz_sim_event(node, &event, NULL);
        return;
    }
    uint8_t *results = load->with_results ? kz_alloc_resize(NULL, load->count_max) : NULL;
    event.status = kz_sim_disk_read(&node->disk, load, &event.batch, results, &error);
    if (event.status == KZ_CORRUPT) kz_sim_disk_examine(&node->disk, load, &event.fault);
    if (event.status != KZ_OK) event.batch = NULL;
    event.results = event.status == KZ_OK ? results : NULL;
    kz_sim_event(node, &event, results);
}

static void complete_repair(struct kz_sim_node *node, const struct kz_repair_request *repair)
{
    struct kz_event event = {.type = KZ_EVENT_REPAIRED, .ticket = repair->ticket};
    event.status = kz_sim_disk_repair(&node->disk, repair);
    kz_sim_event(node, &event, NULL);
}

static void hash(struct kz_sim_node *node, struct kz_hash_request order)
{
    struct kz_error error;
    struct kz_hashes *hashes = kz_alloc_zeroed(sizeof(*hashes));
    enum kz_status status = KZ_OK;
    while (node->tree.size < order.at && status == KZ_OK)
        status = kz_checkpoint_tree_extend(&node->tree, node->disk.log, order.at, &error);
    kz_checkpoint_roots_compute(&order, &node->tree, hashes);
    hashes->root[0] ^= node->lies;
    const struct kz_event event = {.type = KZ_EVENT_HASHED, .hashes = hashes};
    kz_sim_event(node, &event, hashes);
}

static void store_vote(struct kz_sim_node *node)
{
    node->disk.identity = node->threads.identity;
    node->disk.vote = node->threads.vote;
}

/* Returns false if ORDER has to wait for free space. */
static bool complete(const struct kz_sim *sim, struct kz_sim_node *node,
                     const struct kz_sim_order *order)
{
    switch (order->kind) {
    case ORDER_WRITE: return complete_write(node, &order->write);
    case ORDER_REPAIR: complete_repair(node, &order->repair); break;
    case ORDER_LOAD: complete_load(node, &order->load); break;
    case ORDER_PROBE:
        node->threads.is_probing = false;
        node->threads.timing.probe_ms = (uint32_t)(sim->now_ms - order->begun_ms);
        break;
    case ORDER_VOTE:
        store_vote(node);
        kz_sim_event(node, &(struct kz_event){.type = KZ_EVENT_VOTE_STORED}, NULL);
        break;
    }
    return true;
}

static void run_thread(const struct kz_sim *sim, struct kz_sim_node *node,
                       struct kz_sim_order **queue)
{
    while (*queue != NULL && (*queue)->done_ms <= sim->now_ms) {
        struct kz_sim_order *order = *queue;
        if (!complete(sim, node, order)) {
            order->done_ms = sim->now_ms + SPACE_RETRY_MS;
            for (; order != NULL; order = order->next)
                order->begun_ms = sim->now_ms;
            return;
        }
        *queue = order->next;
        free_order(order);
    }
}

static void report_timing(const struct kz_sim *sim, struct kz_sim_node *node)
{
    struct kz_disk_timing *timing = &node->threads.timing;
    timing->waited_ms = 0;
    for (int thread = 0; thread < KZ_SIM_THREADS; thread++) {
        const struct kz_sim_order *order = node->threads.orders[thread];
        if (order == NULL || sim->now_ms - order->begun_ms <= timing->waited_ms) continue;
        timing->waited_ms = (uint32_t)(sim->now_ms - order->begun_ms);
        timing->operation = (enum kz_disk_operation)thread;
    }
    kz_sim_event(node, &(struct kz_event){.type = KZ_EVENT_DISK_TIMING, .timing = timing}, NULL);
}

void kz_sim_threads_run(struct kz_sim *sim, struct kz_sim_node *node)
{
    /* The periodic tasks of different nodes are not aligned. */
    uint64_t own_ms = sim->now_ms + node->id * 337;
    for (int thread = 0; thread < KZ_SIM_THREADS; thread++)
        if (sim->now_ms >= node->disk.stalled_until_ms[thread])
            run_thread(sim, node, &node->threads.orders[thread]);
    if (own_ms % KZ_DISK_PROBE_MS == 0 && !node->threads.is_probing) {
        node->threads.is_probing = true;
        add_order(sim, node, KZ_DISK_WRITE, &(struct kz_sim_order){.kind = ORDER_PROBE});
    }
    if (own_ms % KZ_DISK_TIMING_MS == 0) report_timing(sim, node);
}

static void submit_vote(struct kz_sim *sim, struct kz_sim_node *node,
                        const struct kz_update *update)
{
    struct kz_sim_threads *threads = &node->threads;
    if (threads->orders[KZ_DISK_VOTE] == NULL) {
        threads->identity = node->disk.identity;
        threads->vote = node->disk.vote;
    }
    if (update->identity != NULL) threads->identity = *update->identity;
    if (update->vote != NULL) threads->vote = *update->vote;
    add_order(sim, node, KZ_DISK_VOTE, &(struct kz_sim_order){.kind = ORDER_VOTE});
}

void kz_sim_threads_submit(struct kz_sim *sim, struct kz_sim_node *node,
                           const struct kz_update *update)
{
    if (update->identity != NULL || update->vote != NULL) submit_vote(sim, node, update);
    for (uint32_t i = 0; i < update->write_count; i++) {
        struct kz_sim_order order = {.kind = ORDER_WRITE, .write = update->writes[i]};
        if (order.write.batch != NULL) kz_batch_retain(order.write.batch);
        kz_sim_trace(sim, &order.write.ticket, sizeof(order.write.ticket));
        add_order(sim, node, KZ_DISK_WRITE, &order);
    }
    for (uint32_t i = 0; i < update->load_count; i++) {
        struct kz_sim_order order = {.kind = ORDER_LOAD, .load = update->loads[i]};
        add_order(sim, node, KZ_DISK_READ, &order);
    }
    for (uint32_t i = 0; i < update->repair_count; i++) {
        struct kz_sim_order order = {.kind = ORDER_REPAIR, .repair = update->repairs[i]};
        if (order.repair.repair.entry != NULL) kz_batch_retain(order.repair.repair.entry);
        add_order(sim, node, KZ_DISK_WRITE, &order);
    }
    if (update->hash.at != 0) hash(node, update->hash);
}

/* The first write under way is interrupted before, within or behind its transaction. */
static void interrupt_writes(struct kz_sim *sim, struct kz_sim_node *node)
{
    const struct kz_sim_order *order = node->threads.orders[KZ_DISK_WRITE];
    while (order != NULL && order->kind != ORDER_WRITE)
        order = order->next;
    if (order == NULL || node->disk.full || node->disk.log == NULL) return;

    kz_sim_medium_cut_after(node->disk.medium, (unsigned)kz_sim_random(sim, 3));
    (void)kz_sim_disk_write(&node->disk, &order->write);
}

void kz_sim_threads_interrupt(struct kz_sim *sim, struct kz_sim_node *node)
{
    /* A process that exits by itself waits for its vote. A crash may come before or after it. */
    bool exits = node->halted || node->stopped;
    if (node->threads.orders[KZ_DISK_VOTE] != NULL && (exits || kz_sim_random(sim, 2) == 0))
        store_vote(node);
    interrupt_writes(sim, node);
    for (int thread = 0; thread < KZ_SIM_THREADS; thread++) {
        struct kz_sim_order *next;
        for (struct kz_sim_order *order = node->threads.orders[thread]; order != NULL;
             order = next) {
            next = order->next;
            free_order(order);
        }
    }
    node->threads = (struct kz_sim_threads){0};
}
