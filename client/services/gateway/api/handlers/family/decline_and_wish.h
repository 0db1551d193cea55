/* SPDX-License-Identifier: Apache-2.0 */
/* A `decline` that a new list follows directly. After a `decline` alone, the leader may give the
 * child another place at once (R25b, R48). A family's `wish` has a request id that is derived from
 * the idempotency key. */
#ifndef KZ_HANDLERS_DECLINE_AND_WISH_H
#define KZ_HANDLERS_DECLINE_AND_WISH_H

#include "client/services/gateway/api/operations/submit.h"

/* Reads the list of a `wish` from CALL's signed record, or else from its member `kindergartens`. If
 * the child may not have that list, responds and returns false. */
bool kz_tied_read_list(struct kz_call *call, uint32_t out_wishes[static KZ_WISHES_MAX]);

/* Derives the request id of a family's command number PART, counted from 0, from CALL's. */
void kz_tied_request_id(const struct kz_call *call, unsigned part,
                        uint8_t out_request[static KZ_ID_SIZE]);

/* Both functions submit the two commands for CALL, which comes from a family or has a clerk's two
 * signed records. On success, they call DONE, which must respond. On failure, they send an error
 * response. */

/* Declines a transfer, and removes all wishes. */
void kz_decline_and_stop(struct kz_call *call, void (*done)(struct kz_call *call));

/* Ends a referral with the route's `decline` or `revoke`, and replaces the wishes. */
void kz_decline_and_wish(struct kz_call *call, void (*done)(struct kz_call *call));

#endif
