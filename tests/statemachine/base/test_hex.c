/* SPDX-License-Identifier: Apache-2.0 */
#include "statemachine/base/hex.h"
#include "tests/statemachine/base/testing.h"

static void bytes_come_back_from_their_digits(void **state)
{
    (void)state;
    uint8_t bytes[256];
    uint8_t back[256];
    char text[2 * 256 + 1];
    for (int i = 0; i < 256; i++)
        bytes[i] = (uint8_t)i;
    assert_string_equal(kz_hex_write(bytes + 171, 2, text), "abac");
    assert_true(kz_hex_read(kz_hex_write(bytes, 256, text), back, 256));
    assert_memory_equal(bytes, back, 256);
    assert_true(kz_hex_read("ABaC", back, 2));
    assert_memory_equal(back, bytes + 171, 2);
}

static void anything_else_is_refused(void **state)
{
    (void)state;
    uint8_t out[2];
    static const char *const wrong[] = {"",     "abc",  "abcde", "abcdef", "ab g",
                                        "ab:0", "ab/0", "ab`0",  "abG0",   "ab@0"};
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
        assert_false(kz_hex_read(wrong[i], out, 2));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(bytes_come_back_from_their_digits),
        cmocka_unit_test(anything_else_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
