/* SPDX-License-Identifier: Apache-2.0 */
/* Changes of the cluster: those that an operator wants by CHANGE, and those that a leader makes by
 * itself. */
#ifndef KZ_CLIENTS_MEMBERSHIP_CHANGES_H
#define KZ_CLIENTS_MEMBERSHIP_CHANGES_H

#include "client/common/protocol/membership_messages.h"
#include "node/core/core.h"
#include "node/core/limits.h"

struct kz_link_state;

struct kz_change_waiting {
    kz_link link;
    uint64_t tag;
    struct kz_changed changed; /* its answer, if nothing comes between: APPLIED or REFUSED */
    char sentence[KZ_CHANGE_SENTENCE_SIZE_MAX];
    uint64_t node;        /* which is to lead, if the change has no entry … */
    uint64_t deadline_ms; /* … by then */
    uint64_t round;       /* of read_requests.h, which must confirm a refusal first */
};

struct kz_changes {
    struct kz_change_waiting waiting[KZ_CHANGES_MAX];
    uint32_t waiting_count;
    uint64_t unsigned_index; /* the membership that a change of the voters had to wait for … */
    uint64_t unsigned_ms;    /* … since then */
};

void kz_changes_take(struct kz_core *core, struct kz_link_state *link,
                     const struct kz_frame *frame);
/* Answers the changes that can be. LOST: this node leads no more, so nothing else is known. */
void kz_changes_settle(struct kz_core *core, bool lost);
/* Appends what a leader appends before all else: version 3 of the rules, which every node knows,
 * and the nodes' keys, which a restored ledger may lack. */
void kz_changes_complete(struct kz_core *core);

#endif
