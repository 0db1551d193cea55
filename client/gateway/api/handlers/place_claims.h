/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for claims, which are families' requests to take a free kindergarten place. A claim
 * lists the family's wishes, which are kindergartens in order of preference. The gateway submits
 * one command for each wish, in that order, until one succeeds.
 *
 * Invariants:
 * 1. An application has at most one claim in flight, so its wishes are never reordered.
 * 2. The request id of wish n > 1 is the first 16 bytes of SHA-256(key ‖ n), where key is the
 *    idempotency key and n is one byte. A retry uses these ids to find an earlier success, even
 *    after the gateway has restarted.
 * 3. The gateway does not decide by itself that somebody else has taken a place. It reports this
 *    only after the leader has refused the command. These refusals do not enter the ledger, because
 *    the commands carry the flag `independent` (docs/reference/protocol.md).
 */
#ifndef KZ_HANDLERS_PLACE_CLAIMS_H
#define KZ_HANDLERS_PLACE_CLAIMS_H

#include "client/gateway/api/call.h"

struct kz_claims;

struct kz_claims *kz_claims_create(struct kz_gateway *gateway);
/* Frees CLAIMS. Call this after the event loop has stopped. */
void kz_claims_destroy(struct kz_claims *claims);
void kz_claims_close(struct kz_claims *claims);

/* Parses the JSON array `kindergartens` in BODY, which lists distinct kindergarten IDs in order of
 * preference. Returns their count, or -1 if the array is invalid. */
int kz_claims_read_wishes(const json_t *body, uint32_t out_wishes[static KZ_WISHES_MAX]);

/* Computes the request id of the command that tries a family's WISH-th choice of kindergarten,
 * counted from 1. KEY is the idempotency key of the HTTP request. */
void kz_claims_request_id(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                          uint8_t out_request[static KZ_ID_SIZE]);

void kz_post_claim(struct kz_call *call);

#endif
