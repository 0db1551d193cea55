/* SPDX-License-Identifier: Apache-2.0 */
/* A cache of public response bodies, which lets identical requests share one body for a few
 * seconds. */
#ifndef KZ_API_RESPONSE_CACHE_H
#define KZ_API_RESPONSE_CACHE_H

#include "client/services/gateway/http/request.h"
#include "client/services/shared/language.h"

#include <stdint.h>

/* The limit on the total size of the cached bodies, in bytes. */
#define KZ_CACHE_SIZE_MAX ((size_t)64 << 20)

struct kz_cache;

struct kz_cached {
    uint64_t index; /* The index of the last ledger entry that the body reflects. */
    uint64_t hash;
    size_t size;
    char *body;
};

struct kz_cache *kz_cache_create(void);
void kz_cache_destroy(struct kz_cache *cache);

/* Returns the cached body for an identical request in LANGUAGE, if it is less than AGE_MS old, or
 * else NULL. The result is valid until the next kz_cache_put(). */
const struct kz_cached *kz_cache_find(const struct kz_cache *cache,
                                      const struct kz_http_request *request,
                                      enum kz_language language, uint64_t now_ms, uint32_t age_ms);

/* Stores a copy of BODY, which reflects the ledger up to entry INDEX, and returns that copy. It
 * evicts other bodies to stay within KZ_CACHE_SIZE_MAX. A body above that size evicts all others.
 */
const struct kz_cached *kz_cache_put(struct kz_cache *cache, const struct kz_http_request *request,
                                     enum kz_language language, uint64_t now_ms, uint64_t index,
                                     const char *body);

#endif
