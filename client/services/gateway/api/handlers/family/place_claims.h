/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for claims. A claim is a family's request to take a free kindergarten place. It lists
 * kindergartens ("wishes") in order of preference. The gateway submits one command for each wish,
 * in that order, until one succeeds.
 *
 * Invariants:
 * 1. An application has at most one claim in flight, so its wishes are never reordered.
 * 2. Each command's request id is derived from the claim's idempotency key. A retried claim
 *    therefore finds an earlier success, even after the gateway has restarted. Wish 1 uses the key
 *    itself. Wish n > 1 uses the first 16 bytes of SHA-256(key ‖ n), where n is one byte.
 * 3. Only the leader decides that a place is already taken. The gateway reports this only after the
 *    leader has refused the command.
 * 4. The commands carry the flag `independent` (docs/reference/protocol.md), which lets the leader
 *    refuse them without appending an entry to the ledger.
 * 5. First wishes are submitted in order of arrival. docs/internals/gateway.md has the exceptions.
 */
#ifndef KZ_HANDLERS_PLACE_CLAIMS_H
#define KZ_HANDLERS_PLACE_CLAIMS_H

#include "client/services/gateway/api/call/reply.h"

struct kz_claims;

struct kz_claims *kz_claims_create(struct kz_gateway *gateway);
/* Frees CLAIMS. Call this after the event loop has stopped. */
void kz_claims_destroy(struct kz_claims *claims);
void kz_claims_close(struct kz_claims *claims);

/* Parses the JSON array `kindergartens` in BODY, which lists distinct kindergarten IDs in order of
 * preference. Returns their count, or -1 if the array is invalid. */
int kz_claims_read_wishes(const json_t *body, uint32_t out_wishes[static KZ_WISHES_MAX]);

/* Derives a request id from KEY, the idempotency key of a family's request for a place. Such a
 * request submits one command for each kindergarten that it tries, and each command needs its own
 * id. WISH is the kindergarten's rank in the family's order of preference, counted from 1. */
void kz_claims_request_id(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                          uint8_t out_request[static KZ_ID_SIZE]);

void kz_post_claim(struct kz_call *call);

#endif
