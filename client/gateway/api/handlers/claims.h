/* SPDX-License-Identifier: Apache-2.0 */
/* Claims: a family's wishes, tried in their order until a kindergarten has a place.
 *
 * Invariants:
 * 1. An application has one claim in flight, so its wishes never overtake each other.
 * 2. Wish n > 1 has the first 16 bytes of SHA-256(key ‖ n) as its request id, n being one byte. A
 *    repeat finds an earlier success by them, also after this gateway was started again.
 * 3. "Taken" is said only after the leader has said so: by an independent command
 * (docs/reference/protocol.md). */
#ifndef KZ_HANDLERS_CLAIMS_H
#define KZ_HANDLERS_CLAIMS_H

#include "client/gateway/api/call.h"

struct kz_claims;

struct kz_claims *kz_claims_create(struct kz_gateway *gateway);
void kz_claims_destroy(struct kz_claims *claims); /* when the loop has ended */
void kz_claims_close(struct kz_claims *claims);

/* Reads a body's `kindergartens`, all different, the best first. Returns: how many; -1 when they
 * are not what is allowed. */
int kz_claims_read_wishes(const json_t *body, uint32_t out_wishes[static KZ_WISHES_MAX]);

/* Works out the request id of the wish WISH, from 1, of a claim with the idempotency key KEY. */
void kz_claims_request(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                       uint8_t out_request[static KZ_ID_SIZE]);

void kz_post_claim(struct kz_call *call);

#endif
