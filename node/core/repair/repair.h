/* SPDX-License-Identifier: Apache-2.0 */
/* Repairs damaged entries of this node's ledger, one at a time, with the help of the other nodes.
 * Gives them that help too.
 *
 * Taken is what a majority of all voters, without this node, gives alike; or, once all answered or
 * had a second, what no answer contradicts.
 *
 * One node with a sound copy would be enough, since entries of equal index and term are equal
 * (Raft's Log Matching). We ask for more in case a node's memory is faulty.
 *
 * Invariants:
 * 1. A load that meets a damaged entry waits until it is repaired. The entry is never skipped and
 *    never dropped.
 * 2. A node gives others only sound entries.
 * 3. The node halts and names the entry when nobody can bring it: all voters answered, and none has
 *    it; or so many lack it that it was never committed. Then this node has to be replaced. */
#ifndef KZ_REPAIR_REPAIR_H
#define KZ_REPAIR_REPAIR_H

#include "node/core/core.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/peers/peers.h"

/* What one other member said of a damaged entry. */
enum kz_help_state {
    KZ_HELP_NONE,
    KZ_HELP_GIVEN,
    KZ_HELP_ABSENT,  /* it has no such entry (yet), or one of another term there */
    KZ_HELP_DAMAGED, /* its copy is damaged too */
};

struct kz_help {
    uint64_t peer; /* 0: unused */
    enum kz_help_state state;
    struct kz_batch *entry;
    uint8_t *results;
};

struct kz_current_repair {
    struct kz_fault fault; /* index 0: nothing known is damaged */
    bool is_ordered;       /* the runner is at it */
    uint64_t giver;        /* whose answer it has */
    uint64_t begun_ms;
    uint64_t asked_ms;    /* 0: not yet */
    uint64_t told_ms;     /* when the journal was last told of it */
    uint64_t hopeless_ms; /* since when waiting changes nothing; 0: it may */
    struct kz_help helps[KZ_MEMBERS_MAX];
};

struct kz_repair {
    struct kz_current_repair repair;
    struct kz_repair_order order; /* the last one; of this step, if the count is 1 */
    uint32_t order_count;
};

void kz_repair_finish(struct kz_core *core);

/* LOAD found FAULT. It waits for the repair, unless it is for a peer. */
void kz_repair_on_fault(struct kz_core *core, struct kz_load_underway *load,
                        const struct kz_fault *fault);
void kz_repair_on_repaired(struct kz_core *core, const struct kz_event *event);
void kz_repair_on_fetched(struct kz_core *core, const struct kz_peer *peer,
                          const struct kz_frame *frame);

/* PEER asks for an entry or for results. */
void kz_repair_on_fetch(struct kz_core *core, struct kz_peer *peer, const struct kz_frame *frame);
/* LOAD read BATCH for a peer; NULL: there is no such entry. */
void kz_repair_on_loaded(struct kz_core *core, const struct kz_load_underway *load,
                         const struct kz_batch *batch, const uint8_t *results);

/* Asks again, decides, orders. */
void kz_repair_run(struct kz_core *core);

#endif
