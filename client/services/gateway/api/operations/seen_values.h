/* SPDX-License-Identifier: Apache-2.0 */
/* The values that a user saw before a write, which the request has in its member `seen`. The write
 * must be about an application, settings, a kindergarten or details. These functions read private
 * data, so the caller must be authorized. */
#ifndef KZ_API_SEEN_VALUES_H
#define KZ_API_SEEN_VALUES_H

#include "client/services/gateway/api/call/reply.h"

/* Returns true if the mirror has the values in the `seen` of CALL, or if CALL has no `seen`. */
bool kz_seen_holds(const struct kz_call *call);

/* Returns true if application NUMBER has the values in SEEN. CALL's caller must have proved its
 * right to that application. */
bool kz_seen_holds_for(const struct kz_call *call, uint64_t number, const json_t *seen);

/* Responds with `changed`, and for an application with its present state. */
void kz_seen_reply_changed(struct kz_call *call);

/* Like kz_seen_reply_changed(), for another APPLICATION that the request names. */
void kz_seen_reply_changed_for(struct kz_call *call, uint64_t application);

#endif
