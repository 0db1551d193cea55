/* SPDX-License-Identifier: Apache-2.0 */
/* Ranked sets against a sorted array: random histories, and histories that try to spoil a tree. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/containers/btree_node.h"
#include "tests/statemachine/containers/check.h"
#include "tests/statemachine/containers/support.h"

#include <string.h>

#define KEYS_MAX   20000
#define OPERATIONS 40000
#define KEY_SIZE   sizeof(struct kz_rank_key)
#define SPARE      (6 * 65 * 1024) /* one segment for each kind of node, hardly used */

/* A set, and the same keys in a sorted array. */
struct fixture {
    uint64_t bytes;
    struct kz_allocator allocator;
    struct kz_ranked_pool *pool;
    struct kz_ranked set;
    struct kz_rank_key keys[KEYS_MAX];
    uint32_t count;
};

static struct fixture *begin(void)
{
    static struct fixture fixture;

    fixture.allocator = counting_allocator(&fixture.bytes);
    fixture.pool = kz_ranked_pool_create(&fixture.allocator);
    fixture.set = (struct kz_ranked){0};
    fixture.count = 0;
    return &fixture;
}

static int compare(const struct kz_rank_key *a, const struct kz_rank_key *b)
{
    if (a->applied_at != b->applied_at) return a->applied_at < b->applied_at ? -1 : 1;
    return (a->number > b->number) - (a->number < b->number);
}

static uint32_t model_rank(const struct fixture *it, const struct kz_rank_key *key)
{
    uint32_t rank = 0;
    uint32_t end = it->count;

    while (rank < end) {
        uint32_t middle = (rank + end) / 2;
        if (compare(&it->keys[middle], key) < 0) {
            rank = middle + 1;
        } else {
            end = middle;
        }
    }
    return rank;
}

static void insert(struct fixture *it, struct kz_rank_key key)
{
    uint32_t rank = model_rank(it, &key);
    kz_ranked_insert(it->pool, &it->set, key);
    memmove(&it->keys[rank + 1], &it->keys[rank], (it->count - rank) * sizeof key);
    it->keys[rank] = key;
    it->count++;
}

static void remove_at(struct fixture *it, uint32_t rank)
{
    kz_ranked_remove(it->pool, &it->set, it->keys[rank]);
    it->count--;
    memmove(&it->keys[rank], &it->keys[rank + 1], (it->count - rank) * sizeof *it->keys);
}

static void assert_key_equal(const struct kz_rank_key *a, const struct kz_rank_key *b)
{
    assert_int_equal(a->applied_at, b->applied_at);
    assert_int_equal(a->number, b->number);
    assert_int_equal(a->slot, b->slot);
}

static void check(const struct fixture *it)
{
    static struct kz_rank_key keys[KEYS_MAX];

    kz_ranked_check(it->pool, &it->set);
    assert_int_equal(it->set.count, it->count);
    assert_int_equal(kz_ranked_read(it->pool, &it->set, 0, keys, KEYS_MAX), it->count);
    for (uint32_t i = 0; i < it->count; i++)
        assert_key_equal(&keys[i], &it->keys[i]);
    assert_int_equal(kz_ranked_read(it->pool, &it->set, it->count, keys, KEYS_MAX), 0);
}

/* Asks for the key at RANK, for its rank, and for some keys from there on. */
static void ask(const struct fixture *it, uint32_t rank)
{
    if (rank >= it->count) return;

    struct kz_rank_key key = kz_ranked_at(it->pool, &it->set, rank);
    assert_key_equal(&key, &it->keys[rank]);
    assert_int_equal(kz_ranked_rank(it->pool, &it->set, key), rank);
    assert_true(kz_ranked_has(it->pool, &it->set, key));
    key.slot ^= 1;
    assert_false(kz_ranked_has(it->pool, &it->set, key));

    struct kz_rank_key some[100];
    uint32_t count = kz_ranked_read(it->pool, &it->set, rank, some, 100);
    assert_int_equal(count, it->count - rank < 100 ? it->count - rank : 100);
    for (uint32_t i = 0; i < count; i++)
        assert_key_equal(&some[i], &it->keys[rank + i]);
}

/* Empties the set and checks that it keeps no node, and that the pool releases what it took. */
static void end(struct fixture *it)
{
    static const struct kz_ranked empty;

    while (it->count > 0)
        remove_at(it, it->count / 2);
    assert_memory_equal(&it->set, &empty, sizeof empty);
    assert_int_equal(it->pool->inners.count, 0);
    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        assert_int_equal(it->pool->leaves[i].count, 0);
    assert_int_equal(kz_ranked_pool_bytes(it->pool), it->bytes);
    kz_ranked_pool_destroy(it->pool);
    assert_int_equal(it->bytes, 0);
}

static struct kz_rank_key random_key(uint64_t *random, uint32_t dates)
{
    return (struct kz_rank_key){
        .applied_at = (int64_t)random_below(random, dates) - dates / 2,
        .number = random_below(random, 1000),
        .slot = random_below(random, UINT32_MAX),
    };
}

static void random_history(uint64_t seed, uint32_t dates, uint32_t target)
{
    struct fixture *it = begin();
    uint64_t random = seed;

    for (uint32_t i = 0; i < OPERATIONS; i++) {
        bool growing = random_below(&random, 2 * target) >= it->count;
        struct kz_rank_key key = random_key(&random, dates);
        uint32_t rank = model_rank(it, &key);
        bool is_there = rank < it->count && compare(&key, &it->keys[rank]) == 0;
        assert_int_equal(kz_ranked_rank(it->pool, &it->set, key), rank);
        if (!is_there) assert_false(kz_ranked_has(it->pool, &it->set, key));
        if (growing && !is_there) {
            insert(it, key);
        } else if (!growing && it->count > 0) {
            remove_at(it, random_below(&random, it->count));
        }
        ask(it, random_below(&random, it->count + 1));
        if (i % 1000 == 0) check(it);
    }
    end(it);
}

static void random_histories_agree_with_the_model(void **state)
{
    (void)state;
    static const struct {
        uint32_t dates;
        uint32_t target;
    } cases[] = {{3, 2}, {1000, 40}, {50, 1000}, {1000000, 8000}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (uint64_t seed = 1; seed <= 3; seed++)
            random_history(seed, cases[i].dates, cases[i].target);
    }
}

/* Orders in which COUNT things come or go. Each gives the place of the I-th one among those that
 * are left. */
static uint32_t from_the_front(uint32_t i, uint32_t left)
{
    (void)i, (void)left;
    return 0;
}

static uint32_t from_the_back(uint32_t i, uint32_t left)
{
    (void)i;
    return left - 1;
}

static uint32_t from_the_middle(uint32_t i, uint32_t left)
{
    (void)i;
    return left / 2;
}

static uint32_t from_both_ends(uint32_t i, uint32_t left)
{
    return i % 2 == 0 ? 0 : left - 1;
}

static uint32_t every_second(uint32_t i, uint32_t left)
{
    return i % left;
}

static uint32_t all_but_one_in_twenty(uint32_t i, uint32_t left)
{
    return (i / 19 + 1) % left;
}

static uint32_t (*const orders[])(uint32_t i, uint32_t left) = {
    from_the_front, from_the_back, from_the_middle,
    from_both_ends, every_second,  all_but_one_in_twenty,
};

#define ORDERS (sizeof orders / sizeof *orders)

/* Three levels of nodes come in one order and go in another. */
static void come_and_go(uint32_t (*come)(uint32_t, uint32_t), uint32_t (*go)(uint32_t, uint32_t))
{
    enum { COUNT = 6000 };
    static uint32_t dates[COUNT];
    struct fixture *it = begin();

    for (uint32_t i = 0; i < COUNT; i++)
        dates[i] = i;
    for (uint32_t i = 0; i < COUNT; i++) {
        uint32_t place = come(i, COUNT - i);
        insert(it, (struct kz_rank_key){dates[place], i, i});
        memmove(&dates[place], &dates[place + 1], (COUNT - i - place - 1) * sizeof *dates);
        if (i % 500 == 0) check(it);
    }
    assert_true(it->set.height >= 2);
    for (uint32_t i = 0; i < COUNT; i++) {
        uint32_t place = go(i, COUNT - i);
        remove_at(it, place);
        ask(it, place);
        if (i % 500 == 0 || it->count < 70) check(it);
    }
    end(it);
}

static void keys_may_come_and_go_in_any_order(void **state)
{
    (void)state;
    for (size_t come = 0; come < ORDERS; come++) {
        for (size_t go = 0; go < ORDERS; go++)
            come_and_go(orders[come], orders[go]);
    }
}

/* Keys come and go where a node has just become full, or just small enough to be joined. */
static void sets_may_waver_around_any_size(void **state)
{
    (void)state;
    struct fixture *it = begin();

    for (uint32_t size = 1; size < 300; size++) {
        insert(it, (struct kz_rank_key){10 * (int64_t)size, 0, size});
        for (uint32_t width = 1; width <= size && width <= 40; width += 13) {
            for (size_t order = 0; order < ORDERS; order++) {
                struct kz_rank_key gone[40];
                for (uint32_t i = 0; i < width; i++) {
                    uint32_t place = orders[order](i, it->count);
                    gone[i] = it->keys[place];
                    remove_at(it, place);
                }
                kz_ranked_check(it->pool, &it->set);
                for (uint32_t i = 0; i < width; i++)
                    insert(it, gone[i]);
                kz_ranked_check(it->pool, &it->set);
            }
        }
        check(it);
    }
    end(it);
}

/* In each round 2,000 new keys come last, and then only every twentieth of them stays. */
static void a_set_that_shrinks_gives_its_nodes_back(void **state)
{
    (void)state;
    struct fixture *it = begin();

    for (uint32_t round = 0; round < 100; round++) {
        for (uint32_t i = 0; i < 2000; i++)
            insert(it, (struct kz_rank_key){round, i, 0});
        for (uint32_t i = 0; i < 1900; i++)
            remove_at(it, 100 * round + i / 19);
        check(it);
    }
    assert_int_equal(it->count, 10000);
    assert_in_range(kz_ranked_pool_bytes(it->pool), 0, 4 * 12000 * KEY_SIZE + SPARE);
    end(it);
}

/* The budget of a waiting application leaves no more: 96 bytes, of which 64 are for other things.
 */
static void keys_that_come_in_order_take_little_more_than_their_size(void **state)
{
    (void)state;
    struct fixture *it = begin();

    for (uint32_t i = 0; i < KEYS_MAX; i++)
        insert(it, (struct kz_rank_key){i, i, i});
    assert_in_range(kz_ranked_pool_bytes(it->pool), 0, 17 * KEYS_MAX + SPARE);
    end(it);
}

static void an_empty_set_has_rank_zero_for_all(void **state)
{
    (void)state;
    struct kz_ranked_pool *pool = kz_ranked_pool_create(&kz_allocator_system);
    struct kz_ranked set = {0};
    struct kz_rank_key out;

    assert_int_equal(kz_ranked_rank(pool, &set, (struct kz_rank_key){INT64_MAX, UINT32_MAX, 0}), 0);
    assert_int_equal(kz_ranked_rank(pool, &set, (struct kz_rank_key){INT64_MIN, 0, 0}), 0);
    assert_int_equal(kz_ranked_read(pool, &set, 0, &out, 1), 0);
    kz_ranked_pool_destroy(pool);
}

static void the_smallest_and_the_greatest_keys_have_their_ranks(void **state)
{
    (void)state;
    static const struct kz_rank_key keys[] = {
        {INT64_MIN, 0, 1},   {INT64_MIN, UINT32_MAX, 2},
        {-1, UINT32_MAX, 3}, {0, 0, 4},
        {0, 1, 5},           {1, 0, 6},
        {INT64_MAX, 0, 7},   {INT64_MAX, UINT32_MAX - 1, 8},
    };
    const uint32_t count = sizeof keys / sizeof *keys;
    struct kz_ranked_pool *pool = kz_ranked_pool_create(&kz_allocator_system);
    struct kz_ranked set = {0};

    for (uint32_t i = count; i > 0; i--)
        kz_ranked_insert(pool, &set, keys[i - 1]);
    for (uint32_t i = 0; i < count; i++) {
        assert_int_equal(kz_ranked_rank(pool, &set, keys[i]), i);
        struct kz_rank_key key = kz_ranked_at(pool, &set, i);
        assert_key_equal(&key, &keys[i]);
    }
    kz_ranked_pool_destroy(pool);
}

static void sets_of_one_pool_do_not_disturb_each_other(void **state)
{
    (void)state;
    enum { SETS = 500, EACH = 60 };
    static struct kz_ranked sets[SETS];
    struct kz_ranked_pool *pool = kz_ranked_pool_create(&kz_allocator_system);
    memset(sets, 0, sizeof sets);

    for (uint32_t i = 0; i < EACH; i++) {
        for (uint32_t s = 0; s < SETS; s++) {
            kz_ranked_insert(pool, &sets[s], (struct kz_rank_key){(int64_t)i * 7 % EACH, s, i});
        }
    }
    for (uint32_t s = 0; s < SETS; s++) {
        assert_int_equal(sets[s].count, EACH);
        for (uint32_t i = 0; i < EACH; i++) {
            struct kz_rank_key key = kz_ranked_at(pool, &sets[s], i);
            assert_int_equal(key.applied_at, i);
            assert_int_equal(key.number, s);
        }
    }
    kz_ranked_pool_destroy(pool);
}

/* Notes the largest allocation in *CONTEXT. */
static void *measuring_allocate(void *context, size_t size)
{
    size_t *largest = context;
    if (size > *largest) *largest = size;
    return kz_allocator_system.allocate(NULL, size);
}

/* Clients choose which applications are withdrawn. Here they know a hash of the keys and leave only
 * those that do not end in five zero bits, so that a tree cut at such keys is one large node. */
static void no_choice_of_keys_makes_a_large_node(void **state)
{
    (void)state;
    size_t largest = 0;
    struct kz_allocator allocator = {&largest, measuring_allocate, kz_allocator_system.release};
    struct kz_ranked_pool *pool = kz_ranked_pool_create(&allocator);
    struct kz_ranked set = {0};

    for (uint32_t number = 0; number < 100000; number++) {
        struct kz_rank_key key = {1000 + (int64_t)number, number, 0};
        uint8_t bytes[12];
        kz_put_u64(bytes, (uint64_t)key.applied_at);
        kz_put_u32(bytes + 8, key.number);
        kz_ranked_insert(pool, &set, key);
        if (kz_checksum(bytes, sizeof bytes) % 32 == 0) kz_ranked_remove(pool, &set, key);
    }
    assert_in_range(largest, 1, 64 * 1024);
    kz_ranked_pool_destroy(pool);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_histories_agree_with_the_model),
        cmocka_unit_test(keys_may_come_and_go_in_any_order),
        cmocka_unit_test(sets_may_waver_around_any_size),
        cmocka_unit_test(a_set_that_shrinks_gives_its_nodes_back),
        cmocka_unit_test(keys_that_come_in_order_take_little_more_than_their_size),
        cmocka_unit_test(an_empty_set_has_rank_zero_for_all),
        cmocka_unit_test(the_smallest_and_the_greatest_keys_have_their_ranks),
        cmocka_unit_test(sets_of_one_pool_do_not_disturb_each_other),
        cmocka_unit_test(no_choice_of_keys_makes_a_large_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
