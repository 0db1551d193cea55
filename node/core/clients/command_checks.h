/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether one command of a client is appended to the step's batch, deferred or refused. */
#ifndef KZ_CLIENTS_COMMAND_CHECKS_H
#define KZ_CLIENTS_COMMAND_CHECKS_H

#include "node/core/clients/inflight.h"
#include "node/core/peers/connection_table.h"

/* The batch that the leader is about to propose. */
struct kz_proposal {
    struct kz_batch *batch; /* The batch, or NULL if no entry was added yet. */
    uint64_t last_index;    /* The ledger's last index, including the added entries. */
    uint64_t term;
    int64_t time;
    /* The number of the latest round of messages in which a quorum confirmed that this node is
     * still the leader. Deferred commands wait for such a confirmation. */
    uint64_t confirmed;
    /* True if the state machine has reached its memory limit. New applications for a kindergarten
     * place are then refused. */
    bool lacks_memory;
    /* True if the state has also used up the reserve, which is extra memory above that limit. All
     * commands are then refused, not only new applications. */
    bool lacks_reserve;
    /* Upper bounds on the number and the size of the entries, so that the batch needs only one
     * allocation. */
    uint32_t count_max;
    size_t size_max;
};

/* A command that is being checked. */
struct kz_proposed_command {
    struct kz_submitted submitted;
    enum kz_status status; /* The status of decoding the command's record. */
    struct kz_link_state *link;
    /* NULL at the first check. Otherwise the command still counts as in flight, and a quorum has
     * confirmed this node's leadership since it was deferred. */
    const struct kz_deferred *deferral;
};

/* Appends a copy of the SIZE bytes at RECORD, and sets its timestamp to that of the proposal. */
void kz_proposal_append(struct kz_proposal *proposal, const uint8_t *record, size_t size);

/* Checks COMMAND, whose decoded record is ENTRY, and answers it unless it has to wait. */
void kz_command_process(struct kz_core *core, struct kz_proposal *proposal,
                        const struct kz_proposed_command *command, const struct kz_entry *entry);

/* Gives ANSWER to the command SUBMITTED, and records it in the order of LINK, which may be NULL. */
void kz_command_conclude(struct kz_core *core, struct kz_link_state *link,
                         const struct kz_submitted *submitted, const struct kz_answer *answer);

#endif
