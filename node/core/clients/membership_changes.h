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
    /* The response to send if nothing intervenes. Its code is APPLIED or REFUSED. */
    struct kz_changed changed;
    char message[KZ_CHANGE_MESSAGE_SIZE_MAX];
    uint64_t node;        /* For a leadership transfer, the node that should become the leader. */
    uint64_t deadline_ms; /* The time by which a leadership transfer must be complete. */
    /* For a refusal, the round that must confirm this node's leadership first (see
     * read_requests.h). */
    uint64_t round;
};

struct kz_changes {
    struct kz_change_waiting waiting[KZ_CHANGES_MAX];
    uint32_t waiting_count;
    /* The index of the membership entry whose checkpoint a change of the voters last had to wait
     * for. */
    uint64_t unsigned_index;
    uint64_t unsigned_ms; /* The time at which the wait for that checkpoint began. */
};

void kz_changes_on_request(struct kz_core *core, struct kz_link_state *link,
                           const struct kz_frame *frame);
/* Responds to the waiting changes whose outcome is known. LOST is true if this node has just lost
 * its leadership, and therefore cannot learn the outcome of uncommitted changes. */
void kz_changes_settle(struct kz_core *core, bool lost);
/* Appends the entries that a leader writes before any others: a `version` entry for version 3 of
 * the rules, which every node supports, and memberships with the nodes' keys, which a restored
 * ledger may lack. */
void kz_changes_complete(struct kz_core *core);

#endif
