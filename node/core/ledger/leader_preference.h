/* SPDX-License-Identifier: Apache-2.0 */
/* Which node leads next: an operator says by the option `lead` which node is to lead and which is
 * not. */
#ifndef KZ_LEDGER_LEADER_PREFERENCE_H
#define KZ_LEDGER_LEADER_PREFERENCE_H

#include "node/core/core.h"

struct kz_leader_preference {
    uint64_t pause_ms; /* after this leader handed over for a better one, until it may again … */
    uint64_t again_ms; /* … at this time */
    uint64_t moved_to; /* the node to which an operator moved the leader from here, 0: none … */
    uint64_t moved_until; /* … where it stays so long */
    uint64_t give_way_ms; /* it gives way from then on */
};

/* Returns: the voter that should lead in place of this leader: it is connected, has room and most
 * of the ledger, so that it can lead at once. 0: there is none. */
uint64_t kz_leader_preference_find(struct kz_core *core);

/* This leader can not do its work: its disk or memory is full, or its clock wrong. Returns: whether
 * it hands over now. It tries again after some seconds, since it may come to lead again. */
bool kz_leader_preference_yield(struct kz_core *core);
/* This leader hands over if another node comes before it. */
void kz_leader_preference_run(struct kz_core *core);

/* An operator moves the leader from here to NODE. */
void kz_leader_preference_on_moved(struct kz_core *core, uint64_t node);
/* Returns: whether it is to stay there. The peers are told so. */
bool kz_leader_preference_keeps_leader(const struct kz_core *core);

#endif
