/* SPDX-License-Identifier: Apache-2.0 */
/* Bodies of public answers: for some seconds equal questions share one. */
#ifndef KZ_API_RESPONSE_CACHE_H
#define KZ_API_RESPONSE_CACHE_H

#include "client/gateway/api/call.h"

struct kz_cache;

struct kz_cached {
    uint64_t index; /* the last entry that it reflects */
    uint64_t hash;
    size_t size;
    char *body;
};

struct kz_cache *kz_cache_create(void);
void kz_cache_destroy(struct kz_cache *cache);

/* Returns: the body that was made for an equal request less than AGE_MS before NOW_MS; NULL: none.
 * It stays until the next call of kz_cache_put(). */
const struct kz_cached *kz_cache_find(const struct kz_cache *cache,
                                      const struct kz_http_request *request,
                                      enum kz_language language, uint64_t now_ms, uint32_t age_ms);

/* Keeps a copy of BODY, which reflects the ledger's entry INDEX. */
const struct kz_cached *kz_cache_put(struct kz_cache *cache, const struct kz_http_request *request,
                                     enum kz_language language, uint64_t now_ms, uint64_t index,
                                     const char *body);

#endif
