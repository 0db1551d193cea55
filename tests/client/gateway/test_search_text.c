/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that the usual spellings of a name fold to the same text. */
#include "client/services/gateway/details/search_text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define FOLDED_SIZE KZ_SEARCH_FOLD_CAPACITY(64)

static const char *fold(const char *text, char out[static FOLDED_SIZE])
{
    (void)kz_search_fold(text, strlen(text), out, FOLDED_SIZE);
    return out;
}

static void each_spelling_of_the_shared_table_has_its_folded_form(void **state)
{
    (void)state;
    char line[512];
    char folded[FOLDED_SIZE];
    unsigned count = 0;
    FILE *file = fopen(SPELLINGS_PATH, "r");

    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL) {
        char *rest = NULL;
        if (line[0] == '#') continue;
        const char *expected = strtok_r(line, "|", &rest);
        for (const char *next; (next = strtok_r(NULL, "|\n", &rest)) != NULL; count++)
            assert_string_equal(fold(next, folded) + 1, expected);
    }
    assert_int_equal(fclose(file), 0);
    assert_true(count > 0);
}

static void the_beginning_of_a_name_folds_to_the_beginning_of_its_folded_form(void **state)
{
    (void)state;
    static const char *const pairs[][2] = {
        {"Сары", "Сарыағаш"}, {"Май", "Майөзек"}, {"Koy", "Қоянды"}, {"Chapay", "Чапаево"}};
    char start[FOLDED_SIZE];
    char name[FOLDED_SIZE];
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++)
        assert_ptr_equal(strstr(fold(pairs[i][1], name), fold(pairs[i][0], start)), name);
}

static void the_stated_capacity_holds_the_text_that_grows_most(void **state)
{
    (void)state;
    char folded[KZ_SEARCH_FOLD_CAPACITY(3)];
    (void)kz_search_fold("ccc", 3, folded, sizeof folded);
    assert_string_equal(folded, " тстстс");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_spelling_of_the_shared_table_has_its_folded_form),
        cmocka_unit_test(the_beginning_of_a_name_folds_to_the_beginning_of_its_folded_form),
        cmocka_unit_test(the_stated_capacity_holds_the_text_that_grows_most),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
