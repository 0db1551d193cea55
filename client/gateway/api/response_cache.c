/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/response_cache.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/checksum.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PLACES      4096 /* one body each: a newer one takes the place */
#define TARGET_SIZE 160  /* longer ones are not kept for others */

struct place {
    char target[TARGET_SIZE]; /* language, path and query */
    uint64_t made_ms;
    struct kz_cached cached;
};

struct kz_cache {
    struct place places[PLACES];
};

struct kz_cache *kz_cache_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_cache));
}

void kz_cache_destroy(struct kz_cache *cache)
{
    for (unsigned i = 0; i < PLACES; i++)
        free(cache->places[i].cached.body);
    free(cache);
}

/* Writes what makes a question equal to another. Returns: false if it is too long to be kept. */
static bool write_target(const struct kz_http_request *request, enum kz_language language,
                         char out[static TARGET_SIZE])
{
    int size = snprintf(out, TARGET_SIZE, "%d %s?%s", (int)language, request->path, request->query);
    return size < TARGET_SIZE;
}

static unsigned place_of(const char *target)
{
    return (unsigned)(kz_hash64(target, strlen(target), 0) % PLACES);
}

const struct kz_cached *kz_cache_find(const struct kz_cache *cache,
                                      const struct kz_http_request *request,
                                      enum kz_language language, uint64_t now_ms, uint32_t age_ms)
{
    char target[TARGET_SIZE];

    if (!write_target(request, language, target)) return NULL;
    const struct place *place = &cache->places[place_of(target)];
    bool is_it = place->cached.body != NULL && strcmp(place->target, target) == 0;
    return is_it && now_ms - place->made_ms < age_ms ? &place->cached : NULL;
}

const struct kz_cached *kz_cache_put(struct kz_cache *cache, const struct kz_http_request *request,
                                     enum kz_language language, uint64_t now_ms, uint64_t index,
                                     const char *body)
{
    char target[TARGET_SIZE];
    bool is_kept = write_target(request, language, target);
    struct place *place = &cache->places[place_of(target)];
    struct kz_cached *cached = &place->cached;

    free(cached->body);
    cached->size = strlen(body);
    cached->body = kz_allocator_system.allocate(NULL, cached->size + 1);
    memcpy(cached->body, body, cached->size + 1);
    cached->index = index;
    cached->hash = kz_hash64(body, cached->size, 0);
    memcpy(place->target, is_kept ? target : "", is_kept ? TARGET_SIZE : 1);
    place->made_ms = now_ms;
    return cached;
}
