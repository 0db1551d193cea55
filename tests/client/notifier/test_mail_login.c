/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that the mail login is the same, whichever editor saved its file. */
#include "client/services/notifier/channels/mail_login.h"
#include "tests/statemachine/base/testing.h"

#include <stdio.h>

static void line_endings_are_ignored_but_not_the_spaces_of_a_password(void **state)
{
    static const char *const texts[] = {
        "name: pass :word ",
        "name: pass :word \nmore:text\n",
        "\xef\xbb\xbfname: pass :word \r\n",
        "\r\n\n name : pass :word \n\n",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        struct kz_mail_login login;
        struct kz_error error;
        char path[32];
        FILE *file = tmpfile();

        assert_non_null(file);
        assert_true(fputs(texts[i], file) >= 0 && fflush(file) == 0);
        (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fileno(file));
        assert_int_equal(kz_mail_login_read(path, &login, &error), KZ_OK);
        assert_string_equal(login.name, "name");
        assert_string_equal(login.password, " pass :word ");
        (void)fclose(file);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(line_endings_are_ignored_but_not_the_spaces_of_a_password)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
