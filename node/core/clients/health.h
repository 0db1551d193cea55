/* SPDX-License-Identifier: Apache-2.0 */
/* Whether this node and its cluster take writes, and if not, why: as a gate for commands, and in
 * words by kz_core_health() of core.h. */
#ifndef KZ_CLIENTS_HEALTH_H
#define KZ_CLIENTS_HEALTH_H

#include "node/core/core.h"

/* Whether an entry may be appended now. */
struct kz_gate {
    enum kz_answer_code code; /* APPLIED: yes */
    enum kz_reason reason;    /* why not */
    uint64_t node;            /* the node that the reason is about, 0: no single one */
};

struct kz_gate kz_gate_of(struct kz_core *core);

/* Returns: whether what this node answers by itself may be old. Who watches or reads locally is
 * better served elsewhere then. */
bool kz_health_is_behind(struct kz_core *core);

#endif
