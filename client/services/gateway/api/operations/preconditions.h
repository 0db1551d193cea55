/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a write that depend on the ledger's state.
 *
 * A write is conditional if its body has `seen`, or if it replaces settings, a kindergarten,
 * details or a family code. It takes these steps:
 * 1. It waits until the mirror has every entry that was acknowledged before the request arrived.
 * 2. It gets `changed` if the mirror differs from `seen`, or if what it replaces has changed since
 *    step 1.
 * 3. Its handler runs, and the command states the mirror's revision of its subject.
 * 4. If the leader has another revision, it writes nothing. The change may concern only values that
 *    the sender did not state, so the write waits for the mirror, and returns to step 2.
 *
 * A family's claim must not wait. Its handler compares `seen`, and it states no revision. */
#ifndef KZ_API_PRECONDITIONS_H
#define KZ_API_PRECONDITIONS_H

#include "client/services/gateway/api/call/reply.h"

/* Returns true if the handler of CALL may run now. Otherwise takes over the call, because it is
 * conditional, or because the rules in force do not know its command. The caller must be
 * authorized. */
bool kz_preconditions_check(struct kz_call *call);

/* Takes over CALL, whose revision the leader refused when it had applied the entry INDEX. */
void kz_preconditions_recheck(struct kz_call *call, uint64_t index);

/* Responds with `busy`, because the cluster's last entry is unknown. */
void kz_preconditions_refuse_uncompared(struct kz_call *call);

#endif
