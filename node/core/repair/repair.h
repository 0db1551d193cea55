/* SPDX-License-Identifier: Apache-2.0 */
/* Repairs corrupted entries in this node's ledger, one at a time, with copies from the other nodes.
 * It also serves their requests for such copies.
 *
 * A copy is accepted in either of two cases:
 * - More than half of all voters have returned the same bytes. This node counts towards the number
 *   of voters, but not towards those that returned the bytes.
 * - All voters have responded or one second has passed, and no response contradicts the copy.
 *
 * One intact copy would be enough, because entries with the same index and term are equal (the Log
 * Matching Property; Raft thesis, section 3.5). More copies are compared in case a node's memory is
 * faulty.
 *
 * Invariants:
 * 1. A disk read that finds a corrupted entry waits until the entry is repaired. The entry is never
 *    skipped and never dropped.
 * 2. A node sends only intact entries to others.
 * 3. The node halts and names the entry if no node can supply it: either all voters have responded
 *    without a usable copy, or so many lack the entry that it was never committed. This node must
 *    then be replaced.
 */
#ifndef KZ_REPAIR_REPAIR_H
#define KZ_REPAIR_REPAIR_H

#include "node/core/core.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/peers/peers.h"

/* The response of one other node to this node's request for an intact copy of a corrupted entry. */
enum kz_repair_response_state {
    KZ_COPY_AWAITED,
    KZ_COPY_RECEIVED,
    KZ_COPY_ABSENT,  /* The node has no entry at that index yet, or has one from another term. */
    KZ_COPY_DAMAGED, /* The other node's copy is corrupted too. */
};

struct kz_repair_response {
    uint64_t peer; /* The responding node's id, or 0 if this slot is unused. */
    enum kz_repair_response_state state;
    struct kz_batch *entry;
    uint8_t *results;
};

struct kz_current_repair {
    /* The corruption being repaired. Its index is 0 if no repair is in progress. */
    struct kz_fault fault;
    bool is_writing; /* True while the intact copy is being written to the disk. */
    uint64_t source; /* The id of the node whose copy is being written. */
    uint64_t begun_ms;
    uint64_t asked_ms;  /* The time of the last request to the peers, or 0 if none was sent. */
    uint64_t logged_ms; /* The time of the last log message about this repair. */
    /* The time at which this node concluded from the peers' responses that none of them can supply
     * an intact copy. It is 0 while such a copy may still arrive. */
    uint64_t hopeless_ms;
    struct kz_repair_response responses[KZ_MEMBERS_MAX];
};

struct kz_repair {
    struct kz_current_repair repair;
    /* The latest request to write an intact copy to the disk. It is new only if `request_count` is
     * 1. Each step of the core resets that count to 0. */
    struct kz_repair_request request;
    uint32_t request_count;
};

void kz_repair_finish(struct kz_core *core);

/* Handles FAULT, a corruption that the disk read LOAD has found. If this node needs the data
 * itself, the read is repeated after the repair. If the read was for a peer, it is abandoned. */
void kz_repair_on_fault(struct kz_core *core, struct kz_pending_load *load,
                        const struct kz_fault *fault);
void kz_repair_on_repaired(struct kz_core *core, const struct kz_event *event);
void kz_repair_on_fetched(struct kz_core *core, const struct kz_peer *peer,
                          const struct kz_frame *frame);

/* Handles PEER's request for an entry or for a block of results. */
void kz_repair_on_fetch(struct kz_core *core, struct kz_peer *peer, const struct kz_frame *frame);
/* Completes a peer's request for an intact copy. The disk read LOAD has fetched the requested entry
 * (BATCH) or the stored outcomes of entries (RESULTS), and this function sends them to the peer.
 * BATCH is NULL if this node does not have the entry. */
void kz_repair_on_loaded(struct kz_core *core, const struct kz_pending_load *load,
                         const struct kz_batch *batch, const uint8_t *results);

/* Advances the current repair: requests the write of an acceptable copy, halts the node if none can
 * be obtained, or asks the peers again. */
void kz_repair_run(struct kz_core *core);

#endif
