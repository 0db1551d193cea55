/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the limit on the memory of the response cache. */
#include "tests/statemachine/base/testing.h"

#include "client/services/gateway/api/state/response_cache.h"
#include "statemachine/base/infallible_allocation.h"

#define BODY_SIZE (KZ_CACHE_SIZE_MAX / 16)

/* Returns a request whose query has NUMBER. It is valid until the next call. */
static const struct kz_http_request *request_of(unsigned number)
{
    static char path[] = "/api/v1/territories";
    static char query[16];
    static const struct kz_http_request request = {.path = path, .query = query};

    (void)snprintf(query, sizeof query, "n=%u", number);
    return &request;
}

static void put(struct kz_cache *cache, unsigned number, size_t size)
{
    char *body = memset(kz_alloc_zeroed(size + 1), 'x', size);

    assert_int_equal(kz_cache_put(cache, request_of(number), KZ_KAZAKH, 0, 1, body)->size, size);
    free(body);
}

/* Returns the total size of the cached bodies of the requests from 0 to LAST. */
static size_t cached_size(const struct kz_cache *cache, unsigned last)
{
    size_t size = 0;

    for (unsigned number = 0; number <= last; number++) {
        const struct kz_cached *cached = kz_cache_find(cache, request_of(number), KZ_KAZAKH, 0, 1);
        if (cached != NULL) size += cached->size;
    }
    return size;
}

static void large_bodies_evict_only_as_much_as_they_need(void **state)
{
    (void)state;
    struct kz_cache *cache = kz_cache_create();

    for (unsigned i = 0; i < 20; i++)
        put(cache, 0, BODY_SIZE); /* A body that was replaced no longer counts. */
    for (unsigned number = 1; number < 40; number++) {
        put(cache, number, BODY_SIZE);
        assert_non_null(kz_cache_find(cache, request_of(number), KZ_KAZAKH, 0, 1));
        assert_in_range(cached_size(cache, number), BODY_SIZE, KZ_CACHE_SIZE_MAX);
    }
    assert_int_equal(cached_size(cache, 40), KZ_CACHE_SIZE_MAX);
    kz_cache_destroy(cache);
}

static void a_body_above_the_limit_is_kept_alone_until_the_next_one(void **state)
{
    (void)state;
    struct kz_cache *cache = kz_cache_create();

    put(cache, 0, 10);
    put(cache, 1, KZ_CACHE_SIZE_MAX + 1);
    assert_int_equal(cached_size(cache, 2), KZ_CACHE_SIZE_MAX + 1);
    put(cache, 2, 20);
    assert_int_equal(cached_size(cache, 2), 20);
    kz_cache_destroy(cache);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(large_bodies_evict_only_as_much_as_they_need),
        cmocka_unit_test(a_body_above_the_limit_is_kept_alone_until_the_next_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
