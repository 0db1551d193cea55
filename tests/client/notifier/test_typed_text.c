/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the validation of names and telephone numbers, and the numbers of an earlier version. */
#include "tests/statemachine/base/testing.h"

#include "client/services/notifier/contacts/stored_numbers.h"
#include "client/services/notifier/contacts/typed_text.h"

#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

static void telephone_numbers_are_normalized(void **state)
{
    static const char *const table[][2] = {
        {"+77011234567", "+77011234567"},
        {"8 701 123 45 67", "+77011234567"},
        {"77011234567", "+77011234567"},
        {"701 123-45-67", "+77011234567"},
        {" +7\u00a0(7187) 12\u201334\u201356 ", "+77187123456"},
        {"+998 90 123 45 67", "+998901234567"},
        {"+123456789012345", "+123456789012345"},
    };
    char phone[KZ_PHONE_SIZE];
    (void)state;

    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
        assert_true(kz_phone_normalize(table[i][0], phone));
        assert_string_equal(phone, table[i][1]);
    }
}

static void incomplete_or_mistyped_numbers_are_refused(void **state)
{
    static const char *const table[] = {
        "",
        "+",
        "701",
        "8701123456",
        "870112345678",
        "+7701123456",
        "+770112345678",
        "+87011234567",
        "+70001234567",
        "+012345678",
        "+4912345",
        "+1234567890123456",
        "998901234567",
        "7+7011234567",
        "++77011234567",
        "+7701123456o",
        "+77011234567\n",
        "+77011234567\xe2",
    };
    char phone[KZ_PHONE_SIZE];
    (void)state;

    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
        assert_false(kz_phone_normalize(table[i], phone));
        assert_true(kz_phone_is_meant(table[i]));
    }
    assert_false(kz_phone_is_meant("@name"));
    assert_false(kz_phone_is_meant("user_701"));
}

static void names_are_trimmed_and_have_only_visible_characters(void **state)
{
    static const char *const refused[] = {"a\tb",    "a\xc2\x85", "\xff",   "a\xd0",
                                          "a\u200f", "a\u2028b",  "\ufeff", "\u2067a\u2069"};
    char name[KZ_NAME_SIZE];
    (void)state;

    assert_true(kz_name_normalize("  Әлия О’Нил  ", name));
    assert_string_equal(name, "Әлия О’Нил");
    for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++)
        assert_false(kz_name_normalize(refused[i], name));
}

static void add(struct kz_subscription_store *store, const char *address, bool is_confirmed)
{
    struct kz_subscription *subscription = kz_subscription_store_add(store, 7);

    subscription->channel = KZ_CHANNEL_PROGRAM;
    subscription->address = strdup(address);
    subscription->is_confirmed = is_confirmed;
}

static void stored_numbers_are_normalized_and_merged(void **state)
{
    char directory[] = "/tmp/kezek-numbers-XXXXXX";
    struct kz_subscription *left[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_subscription_store *store = NULL;
    struct kz_error error;
    (void)state;

    assert_non_null(mkdtemp(directory));
    assert_int_equal(kz_subscription_store_open(directory, &store, &error), KZ_OK);
    add(store, "87011234567", true);
    add(store, "+77011234567", false);
    add(store, "@name", true);
    add(store, "123456", true);
    kz_stored_numbers_normalize(store);
    assert_int_equal(kz_subscription_store_list(store, 7, left), 3);
    assert_true(left[0]->is_confirmed);
    assert_string_equal(left[0]->address, "+77011234567");
    assert_string_equal(left[1]->address, "@name");
    assert_string_equal(left[2]->address, "123456");

    kz_subscription_store_close(store);
    DIR *files = opendir(directory);
    assert_non_null(files);
    for (const struct dirent *file; (file = readdir(files)) != NULL;)
        (void)unlinkat(dirfd(files), file->d_name, 0);
    (void)closedir(files);
    assert_int_equal(rmdir(directory), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(telephone_numbers_are_normalized),
        cmocka_unit_test(incomplete_or_mistyped_numbers_are_refused),
        cmocka_unit_test(names_are_trimmed_and_have_only_visible_characters),
        cmocka_unit_test(stored_numbers_are_normalized_and_merged),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
