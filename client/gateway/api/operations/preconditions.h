/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a write that depend on the ledger's state. */
#ifndef KZ_API_PRECONDITIONS_H
#define KZ_API_PRECONDITIONS_H

#include "client/gateway/api/call/reply.h"

/* Returns true if the handler of CALL may run now. Otherwise takes over the call:
 * - If the rules in force do not know its command, it sends an error response.
 * - If its body has `seen`, it waits until the mirror is current. It then runs the handler if the
 *   application or the settings still have those values, and otherwise responds with `changed`.
 * The comparison reads private data, so the caller must be authorized. */
bool kz_preconditions_check(struct kz_call *call);

/* Responds with `changed` and returns true if the mirror differs from the `seen` of CALL. The
 * handler of a family's claim must call this itself, because only it can recognize a retry, and
 * because it may delay the claim. */
bool kz_preconditions_refuse_changed(struct kz_call *call);

#endif
