/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for claims. A claim lists a family's wishes, which are kindergartens in order of
 * preference. The gateway tries them in that order until one has a place.
 *
 * Invariants:
 * 1. An application has at most one claim in flight, so its wishes are never reordered.
 * 2. The request id of wish n > 1 is the first 16 bytes of SHA-256(key ‖ n), where key is the
 *    idempotency key and n is one byte. A retry uses these ids to find an earlier success, even
 *    after the gateway has restarted.
 * 3. A place is reported as taken only after the leader has refused the wish. Each wish is sent as
 *    an independent command, whose refusal appends no entry (docs/reference/protocol.md).
 */
#ifndef KZ_HANDLERS_PLACE_CLAIMS_H
#define KZ_HANDLERS_PLACE_CLAIMS_H

#include "client/gateway/api/call.h"

struct kz_claims;

struct kz_claims *kz_claims_create(struct kz_gateway *gateway);
/* Frees CLAIMS. Call this after the event loop has stopped. */
void kz_claims_destroy(struct kz_claims *claims);
void kz_claims_close(struct kz_claims *claims);

/* Parses BODY's member `kindergartens`, an array of distinct numbers in order of preference.
 * Returns their count, or -1 if the array is invalid. */
int kz_claims_read_wishes(const json_t *body, uint32_t out_wishes[static KZ_WISHES_MAX]);

/* Computes the request id of wish number WISH, counted from 1, of a claim with the idempotency key
 * KEY. */
void kz_claims_request_id(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                          uint8_t out_request[static KZ_ID_SIZE]);

void kz_post_claim(struct kz_call *call);

#endif
