/* SPDX-License-Identifier: Apache-2.0 */
/* Determines whether this node and its cluster accept writes, and if not, why. kz_write_gate_of()
 * returns the decision as a response code for clients. kz_core_health() in core.h returns it as
 * text for operators. */
#ifndef KZ_CLIENTS_WRITE_READINESS_H
#define KZ_CLIENTS_WRITE_READINESS_H

#include "node/core/core.h"

/* The "write gate", which is the decision whether an entry may be appended now. */
struct kz_write_gate {
    /* KZ_ANSWER_APPLIED if an entry may be appended, or else the code for the client's response. */
    enum kz_answer_code code;
    enum kz_reason reason; /* The reason why no entry may be appended. */
    /* The node that the reason concerns, or 0 if it concerns no particular node. */
    uint64_t node;
};

struct kz_write_gate kz_write_gate_of(struct kz_core *core);

/* Returns true if this node lags so far behind the leader that its local state may be stale, or if
 * its disk delays every entry. Clients that watch or send local queries should then use another
 * node. */
bool kz_readiness_is_behind(struct kz_core *core);

#endif
