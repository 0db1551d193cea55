/* SPDX-License-Identifier: Apache-2.0 */
/* A request that somebody signed with a key of his own: a compact JWS (RFC 7515) by ES256, as
 * browsers do, or by EdDSA, as kezek's keys do (RFC 8037). Its header has the key, and its payload
 * method, path and time. */
#ifndef KZ_API_JWS_H
#define KZ_API_JWS_H

#include "client/gateway/http/request.h"

#include <stdint.h>

#define KZ_JWS_VALID_S 300

/* Checks TOKEN for REQUEST, whose path may be cut at its query, at the real time NOW_S. Returns:
 * what is wrong with it, for developers; NULL when it is right. OUT_KEY_HASH is then by what the
 * ledger knows the key. */
const char *kz_jws_check(const char *token, const struct kz_http_request *request, int64_t now_s,
                         uint8_t out_key_hash[static 32]);

#endif
