/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the page's replacements, compiled natively, with the libraries that they replace. */
#include "log/merkle/hash.h"
#include "log/merkle/sha256.h"

#include <openssl/sha.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static void hashes_of_every_size_equal_those_of_openssl(void **state)
{
    uint8_t bytes[300], expected[KZ_SHA256_SIZE], hashes[KZ_HASH_GROUP][KZ_SHA256_SIZE];
    struct kz_hash_input inputs[KZ_HASH_GROUP];
    (void)state;
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(KZ_HASH_NODE + 7 * i);

    for (uint32_t size = 0; size < sizeof bytes; size++) {
        kz_sha256(bytes, size, hashes[0]);
        assert_memory_equal(hashes[0], SHA256(bytes, size, expected), sizeof expected);
        for (uint32_t count = 1; count <= KZ_HASH_GROUP; count++) {
            inputs[count - 1] = (struct kz_hash_input){bytes + 1, size * count % sizeof bytes};
            kz_hash_group(KZ_HASH_NODE, inputs, count, hashes);
            for (uint32_t i = 0; i < count; i++)
                assert_memory_equal(hashes[i], SHA256(bytes, 1 + inputs[i].size, expected),
                                    sizeof expected);
        }
    }
}

static int compare_hundreds(const void *a, const void *b)
{
    return *(const int *)a / 100 - *(const int *)b / 100;
}

static void sorting_keeps_the_order_of_equal_items(void **state)
{
    int items[100];
    (void)state;
    for (int count = 0; count <= 100; count++) {
        for (int i = 0; i < count; i++)
            items[i] = (i * i + count) % 7 * 100 + i;
        qsort(items, (size_t)count, sizeof *items, compare_hundreds);
        for (int i = 1; i < count; i++)
            assert_true(items[i - 1] < items[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(hashes_of_every_size_equal_those_of_openssl),
        cmocka_unit_test(sorting_keeps_the_order_of_equal_items),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
