/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the body of a request, as its route declares it. */
#ifndef KZ_API_BODY_H
#define KZ_API_BODY_H

#include "client/services/gateway/api/call/call.h"

/* Reserves SIZE bytes for CALL's body until the call ends. On failure, responds and returns false.
 */
bool kz_body_reserve(struct kz_call *call, size_t size);

/* Parses CALL's body. For a write to the ledger, it also reads the request id and verifies the
 * signed record, if there is one, whose signer becomes the caller. On failure, responds and returns
 * false. */
bool kz_body_read(struct kz_call *call);

/* Reads the request id of a write for which Idempotency-Key is optional. If that header is missing
 * or empty, the id stays all zeros. If it is invalid, responds and returns false. */
bool kz_body_read_optional_id(struct kz_call *call);

/* Parses a request id, given as 32 hexadecimal digits or as a UUID. Returns false if it is invalid.
 */
bool kz_body_parse_id(const char *text, uint8_t out[static KZ_ID_SIZE]);

#endif
