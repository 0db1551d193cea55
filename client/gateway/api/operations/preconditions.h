/* SPDX-License-Identifier: Apache-2.0 */
/* The conditions of a write that depend on the ledger's state. */
#ifndef KZ_API_PRECONDITIONS_H
#define KZ_API_PRECONDITIONS_H

#include "client/gateway/api/call/reply.h"

/* Returns true if the rules in force know CALL's command, and if the application or the settings
 * still have the values in the body's `seen`. Otherwise sends an error response. The comparison
 * reads private data, so the caller must be authorized. */
bool kz_preconditions_check(struct kz_call *call);

#endif
