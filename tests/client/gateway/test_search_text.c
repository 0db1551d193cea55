/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that the usual spellings of a name fold to the same text. */
#include "client/gateway/details/search_text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define FOLDED_SIZE KZ_SEARCH_FOLD_CAPACITY(64)

static const char *fold(const char *text, char out[static FOLDED_SIZE])
{
    (void)kz_search_fold(text, strlen(text), out, FOLDED_SIZE);
    return out;
}

static void latin_spellings_fold_like_the_cyrillic_name(void **state)
{
    (void)state;
    static const char *const names[][4] = {
        {"Қоянды", "Koyandy", "Qoyandy", "Qoiandy"},
        {"Ясная Поляна", "Yasnaya Polyana", "Iasnaia Poliana"},
        {"Юбилейное", "Yubileynoye", "Yubileynoe", "Iubileinoe"},
        {"Щучинск", "Shchuchinsk", "Shuchinsk"},
        {"Целиноград", "Tselinograd", "Celinograd"},
        {"Чапаево", "Chapayevo", "Chapaevo"},
        {"Ертіс", "Yertis", "Ertis", "YERTIS"},
        {"Жаңақия", "Zhanakiya", "Jañaqia"},
        {"Түйемойнақ", "Tuyemoynak", "Tüiemoinaq"},
        {"Сарыесік", "Saryesik"},
        {"Советское", "Sovetskoye"},
    };
    char name[FOLDED_SIZE];
    char spelling[FOLDED_SIZE];
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        for (size_t j = 1; j < 4 && names[i][j] != NULL; j++)
            assert_string_equal(fold(names[i][j], spelling), fold(names[i][0], name));
    }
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

static void different_names_stay_different(void **state)
{
    (void)state;
    char one[FOLDED_SIZE];
    char other[FOLDED_SIZE];
    assert_string_not_equal(fold("Аят", one), fold("Ат", other));
    assert_string_not_equal(fold("Шу", one), fold("Су", other));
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
        cmocka_unit_test(latin_spellings_fold_like_the_cyrillic_name),
        cmocka_unit_test(the_beginning_of_a_name_folds_to_the_beginning_of_its_folded_form),
        cmocka_unit_test(different_names_stay_different),
        cmocka_unit_test(the_stated_capacity_holds_the_text_that_grows_most),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
