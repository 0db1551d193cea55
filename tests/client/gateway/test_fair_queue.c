/* SPDX-License-Identifier: Apache-2.0 */
/* Tests how the HTTP server divides its resources and its time among addresses. */
#include "tests/statemachine/base/testing.h"

#include "client/services/gateway/http/fair_queue.h"

static struct kz_fair_queue queue;

static void the_oldest_share_of_the_largest_holder_gives_way(void **state)
{
    static struct kz_shares shares;
    struct kz_resource_share items[3] = {{0}};
    (void)state;

    kz_shares_init(&shares);
    kz_shares_set(&shares, &items[0], "a", 5);
    kz_shares_set(&shares, &items[1], "b", 1);
    kz_shares_set(&shares, &items[2], "b", 3);
    assert_ptr_equal(kz_shares_victim(&shares), &items[0]);
    kz_shares_set(&shares, &items[1], "b", 4);
    assert_ptr_equal(kz_shares_victim(&shares), &items[1]);
    kz_shares_set(&shares, &items[1], "a", 4);
    assert_int_equal(kz_shares_held(&shares, "a"), 9);
    assert_int_equal(kz_shares_held(&shares, "b"), 3);
    for (unsigned i = 0; i < 3; i++)
        kz_shares_set(&shares, &items[i], "", 0);
    assert_int_equal(shares.total, 0);
    assert_true(TAILQ_EMPTY(&shares.holders));
}

static void each_table_has_its_own_seed(void **state)
{
    (void)state;
    kz_shares_init(&queue.waiting);
    uint64_t seed = queue.waiting.seed;
    kz_shares_init(&queue.waiting);
    assert_int_not_equal(queue.waiting.seed, seed);
}

/* Each client sends its next request when the last one was answered. */
static void time_follows_the_weights_and_not_the_cost_of_requests(void **state)
{
    struct client {
        const char *name;
        uint8_t weight;
        uint64_t cost_us;
        uint64_t used_us;
        struct kz_resource_share item;
    } clients[] = {{.name = "export", .weight = 1, .cost_us = 14000},
                   {.name = "families", .weight = 3, .cost_us = 100},
                   {.name = "families", .weight = 3, .cost_us = 100}};
    (void)state;

    kz_shares_init(&queue.waiting);
    queue.waiting.seed = 1;
    for (unsigned i = 0; i < 3; i++) {
        clients[i].item.owner = &clients[i];
        kz_fair_queue_add(&queue, &clients[i].item, clients[i].name, clients[i].weight);
    }
    while (clients[0].used_us < 1400000) {
        struct client *client = kz_fair_queue_take(&queue);
        client->used_us += client->cost_us;
        kz_fair_queue_charge(&queue, client->cost_us);
        kz_fair_queue_add(&queue, &client->item, client->name, client->weight);
    }
    assert_in_range(clients[1].used_us + clients[2].used_us, 3 * 1300000, 3 * 1500000);
    for (unsigned i = 0; i < 3; i++)
        assert_non_null(kz_fair_queue_take(&queue));
    assert_null(kz_fair_queue_take(&queue));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_oldest_share_of_the_largest_holder_gives_way),
        cmocka_unit_test(each_table_has_its_own_seed),
        cmocka_unit_test(time_follows_the_weights_and_not_the_cost_of_requests),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
