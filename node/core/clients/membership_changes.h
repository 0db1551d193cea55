/* SPDX-License-Identifier: Apache-2.0 */
/* Changes to the cluster: those that an operator requests with a CHANGE message, and those that a
 * leader makes by itself (Raft thesis, chapter 4). */
#ifndef KZ_CLIENTS_MEMBERSHIP_CHANGES_H
#define KZ_CLIENTS_MEMBERSHIP_CHANGES_H

#include "client/common/protocol/membership_messages.h"
#include "node/core/core.h"
#include "node/core/limits.h"

struct kz_link_state;

struct kz_change_waiting {
    kz_link link;
    uint64_t tag;
    /* The prepared response, whose code is APPLIED or REFUSED. A different response is sent if this
     * node loses its leadership or the change times out. */
    struct kz_changed changed;
    char message[KZ_CHANGE_MESSAGE_SIZE_MAX];
    uint64_t node;        /* For a leadership transfer, the node that should become the leader. */
    uint64_t deadline_ms; /* The time by which a leadership transfer must be complete. */
    /* The round of leadership confirmation that a refusal waits for (see read_requests.h). A newer
     * leader might accept the change, so this node sends a refusal only after a quorum has
     * confirmed that it is still the leader. */
    uint64_t round;
};

struct kz_changes {
    struct kz_change_waiting waiting[KZ_CHANGES_MAX];
    uint32_t waiting_count;
    /* The index of the last `membership` entry that delayed a change of the voters. Such a change
     * must wait until a signed checkpoint covers the preceding `membership` entry. */
    uint64_t checkpoint_wait_index;
    /* The time at which a change of the voters began to wait for a signed checkpoint. */
    uint64_t checkpoint_wait_since_ms;
};

void kz_changes_on_request(struct kz_core *core, struct kz_link_state *link,
                           const struct kz_frame *frame);
/* Responds to the waiting changes whose outcome is known. LOST is true if this node has just lost
 * its leadership, and therefore cannot learn the outcome of uncommitted changes. */
void kz_changes_settle(struct kz_core *core, bool lost);
/* Lets the leader bring an older or restored ledger up to date, without a request from an operator:
 * - If the ledger's rules are older than version 3, the leader appends a `version` entry for
 *   version 3, which every node supports.
 * - If the membership lacks a node's public key, the leader appends a membership with that key.
 *
 * If Raft does not accept the entry now, the next step tries again.
 */
void kz_changes_upgrade_ledger(struct kz_core *core);

#endif
