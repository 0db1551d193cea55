/* SPDX-License-Identifier: Apache-2.0 */
/* Authentication and role checks for API requests. Clients identify themselves with the headers
 * Authorization and Kezek-Partner. */
#ifndef KZ_API_AUTHENTICATION_H
#define KZ_API_AUTHENTICATION_H

#include "client/services/gateway/api/call/call.h"

/* The message for a signature that only the gateway's own clock makes invalid. */
extern const char kz_auth_wrong_clock[];

/* Verifies the headers Authorization and Kezek-Partner, if present, and records the authenticated
 * client in CALL. A family code (the family's secret) must belong to the application whose ID is in
 * the URL path. Returns NULL on success, or an error message for developers. It never sends a
 * response. */
const char *kz_auth_authenticate(struct kz_call *call);

/* Returns true if CODE, which may be NULL, is the present family code of APPLICATION. */
bool kz_auth_is_family_code(const struct kz_gateway *gateway, uint64_t application,
                            const char *code);

/* Returns true if REQUEST has the present family code of APPLICATION. It costs one hash. */
bool kz_auth_has_family_code(const struct kz_gateway *gateway,
                             const struct kz_http_request *request, uint64_t application);

/* Records that the key with KEY_HASH has signed CALL. */
void kz_auth_set_key(struct kz_call *call, const uint8_t key_hash[static KZ_HASH_SIZE]);

/* Returns true if the key that signed the header Kezek-Partner has the role `portal` in TERRITORY
 * or, if that is 0, in any territory. */
bool kz_auth_is_partner_of(const struct kz_call *call, int64_t territory);

/* Returns true if the staff key that signed the request has ROLE. An administrator also counts as a
 * clerk.
 * - For KZ_ROLE_KINDERGARTEN, the key must have the role at KINDERGARTEN. TERRITORY is ignored.
 * - For any other role, the key must have the role in TERRITORY. If TERRITORY is 0, the key must
 *   have it in all territories. */
bool kz_auth_has_role(const struct kz_call *call, enum kz_role role, uint32_t territory,
                      uint32_t kindergarten);

/* Returns the signing staff key's actor with the role `kindergarten` at KINDERGARTEN, or 0. */
uint32_t kz_auth_head_actor(const struct kz_call *call, uint32_t kindergarten);

/* Returns true if the signing staff key belongs to KINDERGARTEN, and false if that is 0. */
bool kz_auth_is_head(const struct kz_call *call, uint32_t kindergarten);

/* Returns true if the client has the code of the application in the path, or is a clerk of
 * TERRITORY. */
bool kz_auth_is_family_or_clerk(const struct kz_call *call, uint32_t territory);

/* Returns true if the authenticated client may see the private details of APPLICATION. They are
 * visible to its family, the clerks of its territory and the staff of a kindergarten that the
 * child is referred to, attends or moves to. */
bool kz_auth_may_see_private(const struct kz_call *call, uint64_t application);

#endif
