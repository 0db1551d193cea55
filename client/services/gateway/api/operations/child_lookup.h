/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion of identity numbers to pseudonyms on behalf of a call. All callers share the
 * pseudonym server's supply, so each pseudonym is charged to its sender, even for a retry. */
#ifndef KZ_API_CHILD_LOOKUP_H
#define KZ_API_CHILD_LOOKUP_H

#include "client/services/gateway/api/call/reply.h"

/* Converts the body's `iin` or `document`, stores the pseudonym in the call's `child`, and calls
 * DONE, which must respond. The lookup counts as a miss unless DONE refunds KZ_LIMIT_MISSES. On
 * failure, sends an error response and does not call DONE. */
void kz_child_lookup(struct kz_call *call, void (*done)(struct kz_call *call));

/* Returns the member of CALL's body that is named `document`, or NULL if there is none or the body
 * has an `iin`, which released clients may accompany with members of their own. */
const json_t *kz_child_lookup_document(const struct kz_call *call);

/* Responds that the body's `iin` is a placeholder. */
void kz_child_lookup_refuse_placeholder(struct kz_call *call);

/* Responds that the identity number or the document of CALL cannot have a pseudonym, and why. */
void kz_child_lookup_refuse_identity(struct kz_call *call);

/* Reserves COUNT pseudonyms for a caller that requests them itself. On failure, responds and
 * returns false. Call kz_child_lookup_spend() for each pseudonym that arrives. */
bool kz_child_lookup_reserve(struct kz_call *call, uint16_t count);
void kz_child_lookup_spend(struct kz_call *call);

#endif
