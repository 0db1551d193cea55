/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a write that depend on the ledger's state. */
#ifndef KZ_API_PRECONDITIONS_H
#define KZ_API_PRECONDITIONS_H

#include "client/gateway/api/call/reply.h"

/* Returns true if the handler of CALL may run now. Otherwise takes over the call:
 * - If the rules in force do not know its command, it sends an error response.
 * - If its body has `seen`, it waits until the mirror is current. It then runs the handler if the
 *   application or the settings still have those values, and otherwise responds with `changed`.
 *   A family's claim must not wait, so its handler makes the comparison.
 * The comparison reads private data, so the caller must be authorized. */
bool kz_preconditions_check(struct kz_call *call);

/* Returns true if the mirror's application has the values in the `seen` of CALL, or if CALL has no
 * `seen`. */
bool kz_preconditions_is_as_seen(const struct kz_call *call);

/* Responds with `changed` and returns true if the mirror differs from the `seen` of CALL. */
bool kz_preconditions_refuse_changed(struct kz_call *call);

/* Responds with `busy`, because the cluster's last entry is unknown. */
void kz_preconditions_refuse_uncompared(struct kz_call *call);

#endif
