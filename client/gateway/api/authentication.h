/* SPDX-License-Identifier: Apache-2.0 */
/* Who asks: the headers Authorization and Kezek-Partner. */
#ifndef KZ_API_AUTHENTICATION_H
#define KZ_API_AUTHENTICATION_H

#include "client/gateway/api/call.h"

/* Reads the headers that there are. A family's code is compared with that of the application that
 * the path begins with. Returns: what is wrong, for developers; nothing was answered yet. NULL when
 * all is right. */
const char *kz_access_read(struct kz_call *call);

/* Returns: whether the ledger has an actor with this key and ROLE, wherever. */
bool kz_access_is_known(const struct kz_call *call, const uint8_t key_hash[static KZ_HASH_SIZE],
                        enum kz_role role);

/* Returns: whether a device of the asking key may act as ROLE in TERRITORY (0: in all), or for
 * KINDERGARTEN when the role is that one. An administrator may do what a clerk may. */
bool kz_access_has_role(const struct kz_call *call, enum kz_role role, uint32_t territory,
                        uint32_t kindergarten);

/* Returns: whether the asker may see what belongs to the family of APPLICATION. */
bool kz_access_sees_family(const struct kz_call *call, uint64_t application);

#endif
