/* SPDX-License-Identifier: Apache-2.0 */
/* A direct-mapped cache of response bodies, keyed by language, format, path and query. */
#include "client/services/gateway/api/state/response_cache.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SLOTS 4096 /* Each slot holds one body. A newer body replaces it. */
/* The buffer size for a cache key. A response with a longer key is not reused. */
#define TARGET_SIZE 160

struct slot {
    char target[TARGET_SIZE]; /* The cache key: language, format, path and query. */
    uint64_t made_ms;
    struct kz_cached cached;
};

struct kz_cache {
    struct slot slots[SLOTS];
    size_t size;          /* The total size of the bodies. */
    unsigned next_victim; /* Eviction goes through the slots in a circle, and continues here. */
};

struct kz_cache *kz_cache_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_cache));
}

void kz_cache_destroy(struct kz_cache *cache)
{
    for (unsigned i = 0; i < SLOTS; i++)
        free(cache->slots[i].cached.body);
    free(cache);
}

/* Writes the cache key of REQUEST. Returns false if the key is too long. */
static bool write_target(const struct kz_http_request *request, enum kz_language language,
                         char out[static TARGET_SIZE])
{
    int size = snprintf(out, TARGET_SIZE, "%d%d %s?%s", (int)language,
                        (int)kz_http_request_accepts_csv(request), request->path, request->query);
    return size < TARGET_SIZE;
}

static unsigned slot_of(const char *target)
{
    return (unsigned)(kz_hash64(target, strlen(target), 0) % SLOTS);
}

const struct kz_cached *kz_cache_find(const struct kz_cache *cache,
                                      const struct kz_http_request *request,
                                      enum kz_language language, uint64_t now_ms, uint32_t age_ms)
{
    char target[TARGET_SIZE];

    if (!write_target(request, language, target)) return NULL;
    const struct slot *slot = &cache->slots[slot_of(target)];
    bool is_match = slot->cached.body != NULL && strcmp(slot->target, target) == 0;
    return is_match && now_ms - slot->made_ms < age_ms ? &slot->cached : NULL;
}

static void evict(struct kz_cache *cache, struct slot *slot)
{
    KZ_ASSERT(cache->size >= slot->cached.size);
    cache->size -= slot->cached.size;
    free(slot->cached.body);
    slot->cached = (struct kz_cached){.body = NULL};
}

const struct kz_cached *kz_cache_put(struct kz_cache *cache, const struct kz_http_request *request,
                                     enum kz_language language, uint64_t now_ms, uint64_t index,
                                     const char *body)
{
    char target[TARGET_SIZE];
    bool is_kept = write_target(request, language, target);
    struct slot *slot = &cache->slots[slot_of(target)];
    struct kz_cached *cached = &slot->cached;
    size_t size = strlen(body);

    evict(cache, slot);
    while (cache->size > 0 && cache->size + size > KZ_CACHE_SIZE_MAX) {
        evict(cache, &cache->slots[cache->next_victim]);
        cache->next_victim = (cache->next_victim + 1) % SLOTS;
    }
    cache->size += size;
    cached->size = size;
    cached->body = kz_allocator_system.allocate(NULL, cached->size + 1);
    memcpy(cached->body, body, cached->size + 1);
    cached->index = index;
    cached->hash = kz_hash64(body, cached->size, 0);
    memcpy(slot->target, is_kept ? target : "", is_kept ? TARGET_SIZE : 1);
    slot->made_ms = now_ms;
    return cached;
}
