/* SPDX-License-Identifier: Apache-2.0 */
/* What the trust store saves on first use is durable. Otherwise a power cut would let an impostor
 * be trusted on first use again. */
#include "tests/log/durable_operation.h"

#include "client/lib/trust/trust_store.h"

static bool trust_first_node(void)
{
    static const uint8_t cluster[KZ_ID_SIZE] = {0xc1};
    static const uint8_t key[KZ_KEY_SIZE] = {1};
    static struct kz_trust_store store;
    const struct kz_node_identity node = {cluster, 1, "127.0.0.1:7001", key};
    struct kz_error error;

    assert_int_equal(kz_trust_store_init(&store, NULL, "home/known", &error), KZ_OK);
    return kz_trust_store_check(&store, &node, &error) == KZ_OK;
}

/* A failure to save the address's link is ignored. */
static void the_first_key_and_its_address_are_durable(void **state)
{
    (void)state;
    ASSERT_DURABLE(.run = trust_first_node, .has_fallback = true,
                   .durable = {"home/known/c1000000000000000000000000000000.kezek",
                               "home/known/127.0.0.1:7001"});
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_first_key_and_its_address_are_durable)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
