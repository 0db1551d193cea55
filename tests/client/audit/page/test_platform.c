/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the page's replacements, compiled natively, with the libraries that they replace. */
#include "log/merkle/hash.h"
#include "log/merkle/sha256.h"
#include "tests/client/audit/page/json_comparison.h"

#include <jansson.h>
#include <openssl/sha.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static void check_json(const char *text, size_t size)
{
    if (!kz_json_parsers_agree(text, size))
        fail_msg("the parsers disagree on %.*s", (int)size, text);
}

static void json_is_read_as_by_jansson_after_any_change_of_one_byte(void **state)
{
    static const char *const documents[] = {
        "{\"a\":1, \"b\":{},\"\\u0063\":[]}\n",
        "[true,false,null]",
        "[-0,1.50,2e-400,1.7E+308]",
        "9223372036854775807",
        "-9223372036854775808",
        "\"\\n\\u0001\\u07ff\\ud7ff\\udbff\\udc00\"",
        "\"қ\xe0\xa0\x80\xed\x9f\xbf\xf4\x8f\xbf\xbf\"",
    };
    (void)state;
    for (size_t i = 0; i < sizeof documents / sizeof documents[0]; i++) {
        size_t size = strlen(documents[i]);
        for (size_t at = 0; at <= size; at++) {
            check_json(documents[i], at);
            for (int byte = 0; byte <= UINT8_MAX; byte++) {
                char text[64];
                memcpy(text, documents[i], size + 1);
                text[at] = (char)byte;
                check_json(text, size);
                memcpy(text + at + 1, documents[i] + at, size - at);
                check_json(text, size + 1);
            }
        }
    }
}

static void json_may_be_nested_as_deeply_as_in_jansson(void **state)
{
    char text[2 * JSON_PARSER_MAX_DEPTH + 2];
    (void)state;
    for (size_t depth = JSON_PARSER_MAX_DEPTH; depth <= JSON_PARSER_MAX_DEPTH + 1; depth++) {
        memset(text, '[', depth);
        memset(text + depth, ']', depth);
        check_json(text, 2 * depth);
    }
}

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
        cmocka_unit_test(json_is_read_as_by_jansson_after_any_change_of_one_byte),
        cmocka_unit_test(json_may_be_nested_as_deeply_as_in_jansson),
        cmocka_unit_test(hashes_of_every_size_equal_those_of_openssl),
        cmocka_unit_test(sorting_keeps_the_order_of_equal_items),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
