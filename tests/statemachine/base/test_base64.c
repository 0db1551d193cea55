/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/base/testing.h"

#include "statemachine/base/base64.h"

/* RFC 4648, section 10, and the two digits that are no letters or numbers. */
static const struct {
    const char *bytes;
    const char *text;
} pairs[] = {
    {"", ""},
    {"f", "Zg=="},
    {"fo", "Zm8="},
    {"foo", "Zm9v"},
    {"foob", "Zm9vYg=="},
    {"fooba", "Zm9vYmE="},
    {"foobar", "Zm9vYmFy"},
    {"\xfb\xff\xbf", "+/+/"},
};

static bool reads(const char *text, size_t capacity)
{
    uint8_t out[16];
    size_t size = 99;
    bool good = kz_base64_read(text, strlen(text), out, capacity, &size);
    assert_true(good ? size <= capacity : size == 99);
    return good;
}

static void bytes_have_one_spelling(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(pairs); i++) {
        char text[16];
        uint8_t bytes[16];
        size_t size = strlen(pairs[i].bytes);
        char *end = kz_base64_write((const uint8_t *)pairs[i].bytes, size, text);

        assert_string_equal(text, pairs[i].text);
        assert_int_equal(end - text, KZ_BASE64_SIZE(size));
        assert_true(kz_base64_read(text, strlen(text), bytes, size, &size));
        assert_int_equal(size, strlen(pairs[i].bytes));
        assert_memory_equal(bytes, pairs[i].bytes, size);
    }
}

static void anything_else_is_refused(void **state)
{
    (void)state;
    static const char *const wrong[] = {
        "Z",    "Zg",   "Zg=",  "Zg==Zg==", "Zh==", "Zm9=",   "Zm 9",
        "Zm9-", "Zm9_", "====", "Z===",     "=AAA", "Zm9v\n", "Zg==="};
    for (size_t i = 0; i < COUNT_OF(wrong); i++) {
        if (reads(wrong[i], 16)) fail_msg("%s was read", wrong[i]);
    }
    assert_true(reads("Zm9v", 3));
    assert_false(reads("Zm9v", 2));
}

static void base64url_has_its_own_digits_and_optional_padding(void **state)
{
    (void)state;
    static const char *const right[] = {"-_8", "-_8="};
    static const char *const wrong[] = {"+_8", "-/8", "-_9", "-_8==", "A", "-_8A"};
    char text[5];
    uint8_t bytes[2];
    size_t size = 0;

    assert_ptr_equal(kz_base64url_write("\xfb\xff", 2, text), text + 3);
    assert_string_equal(text, "-_8");
    for (size_t i = 0; i < COUNT_OF(right); i++) {
        assert_true(kz_base64url_read(right[i], strlen(right[i]), bytes, sizeof bytes, &size));
        assert_int_equal(size, 2);
        assert_memory_equal(bytes, "\xfb\xff", 2);
    }
    for (size_t i = 0; i < COUNT_OF(wrong); i++)
        assert_false(kz_base64url_read(wrong[i], strlen(wrong[i]), bytes, sizeof bytes, &size));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(bytes_have_one_spelling),
        cmocka_unit_test(anything_else_is_refused),
        cmocka_unit_test(base64url_has_its_own_digits_and_optional_padding),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
