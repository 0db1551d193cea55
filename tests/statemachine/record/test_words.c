/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/base/testing.h"

#include "statemachine/record/enums.h"

static const struct kz_enum_names *const vocabularies[] = {
    &kz_entry_type_names,        &kz_result_names,      &kz_kind_names, &kz_category_names,
    &kz_application_state_names, &kz_access_unit_names, &kz_role_names, &kz_member_role_names,
};

static void every_number_but_the_entry_type_zero_has_a_word(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(vocabularies); i++) {
        const struct kz_enum_names *words = vocabularies[i];
        for (unsigned number = 0; number < words->count; number++) {
            bool exists = !(words == &kz_entry_type_names && number == 0);
            assert_int_equal(kz_enum_name_exists(words, number), exists);
        }
        assert_false(kz_enum_name_exists(words, words->count));
        assert_string_equal(kz_enum_name(words, words->count), "?");
    }
    assert_string_equal(kz_enum_name(&kz_entry_type_names, 0), "?");
    assert_string_equal(kz_enum_name(&kz_result_names, KZ_RESULT_NONE), "?");
}

static void every_word_is_found_and_nothing_near_it(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(vocabularies); i++) {
        const struct kz_enum_names *words = vocabularies[i];
        for (unsigned number = 0; number < words->count; number++) {
            if (!kz_enum_name_exists(words, number)) continue;
            const char *word = kz_enum_name(words, number);
            size_t size = strlen(word);
            uint8_t found = 99;

            assert_false(kz_enum_name_find(words, word, size - 1, &found));
            assert_false(kz_enum_name_find(words, word, size + 1, &found));
            assert_int_equal(found, 99);
            assert_true(kz_enum_name_find(words, word, size, &found));
            assert_int_equal(found, number);
        }
    }
}

static void words_are_exact(void **state)
{
    (void)state;
    uint8_t found = 99;
    assert_false(kz_enum_name_find(&kz_kind_names, "", 0, &found));
    assert_false(kz_enum_name_find(&kz_kind_names, "Ordinary", 8, &found));
    assert_false(kz_enum_name_find(&kz_kind_names, "ordinary ", 9, &found));
    assert_false(kz_enum_name_find(&kz_kind_names, "\0rdinary", 8, &found));
    assert_int_equal(found, 99);
}

/* The numbers that stand in ledgers, written out once more. */
static void numbers_never_change(void **state)
{
    (void)state;
    static const struct {
        const struct kz_enum_names *words;
        unsigned number;
        const char *word;
    } pairs[] = {
        {&kz_entry_type_names, 1, "territory"},
        {&kz_entry_type_names, 6, "application"},
        {&kz_entry_type_names, 11, "claim"},
        {&kz_entry_type_names, 19, "grant"},
        {&kz_entry_type_names, 20, "membership"},
        {&kz_entry_type_names, 23, "version"},
        {&kz_entry_type_names, 32, "attend"},
        {&kz_entry_type_names, 38, "details"},
        {&kz_result_names, 0, "ok"},
        {&kz_result_names, 7, "invalid"},
        {&kz_result_names, 15, "not_next"},
        {&kz_kind_names, 1, "correctional"},
        {&kz_category_names, 0, "out_of_turn"},
        {&kz_category_names, 2, "general"},
        {&kz_access_unit_names, 1, "calendar"},
        {&kz_role_names, 1, "administrator"},
        {&kz_role_names, 6, "operator"},
        {&kz_member_role_names, 1, "voter"},
        {&kz_application_state_names, 0, "waiting"},
        {&kz_application_state_names, 6, "withdrawn"},
    };
    for (size_t i = 0; i < COUNT_OF(pairs); i++)
        assert_string_equal(kz_enum_name(pairs[i].words, pairs[i].number), pairs[i].word);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_number_but_the_entry_type_zero_has_a_word),
        cmocka_unit_test(every_word_is_found_and_nothing_near_it),
        cmocka_unit_test(words_are_exact),
        cmocka_unit_test(numbers_never_change),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
