/* SPDX-License-Identifier: Apache-2.0 */
#include "client/common/i18n/catalogue.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

static const struct kz_placeholder ratio[] = {{"new", "1:1"}, {"unused", "?"}, {"old", "1:3"}};

static void braces_are_filled(void **state)
{
    (void)state;
    struct kz_catalogue *catalogue = kz_catalogue_open("en");
    char text[100];
    kz_catalogue_format(catalogue, "cause", "ratio", ratio, 3, text, sizeof text);
    assert_string_equal(text, "The order of calling changed: 1:3 → 1:1");
    kz_catalogue_close(catalogue);
}

static void a_long_sentence_is_cut_between_two_characters(void **state)
{
    (void)state;
    struct kz_catalogue *catalogue = kz_catalogue_open("kk");
    char whole[100];
    kz_catalogue_format(catalogue, "cause", "ratio", ratio, 3, whole, sizeof whole);
    size_t size = strlen(whole);
    for (size_t capacity = 1; capacity <= size + 1; capacity++) {
        char *text = malloc(capacity); /* of that size, for the sanitizers */
        kz_catalogue_format(catalogue, "cause", "ratio", ratio, 3, text, capacity);
        size_t kept = strlen(text);
        assert_memory_equal(text, whole, kept);
        assert_true(((unsigned char)whole[kept] & 0xc0) != 0x80);
        assert_in_range(kept + 3, capacity - 1, capacity + 2);
        free(text);
    }
    kz_catalogue_close(catalogue);
}

static void another_language_is_not_there(void **state)
{
    (void)state;
    assert_null(kz_catalogue_open("de"));
    assert_null(kz_catalogue_open(""));
    kz_catalogue_close(NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(braces_are_filled),
        cmocka_unit_test(a_long_sentence_is_cut_between_two_characters),
        cmocka_unit_test(another_language_is_not_there),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
