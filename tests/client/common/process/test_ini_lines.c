/* SPDX-License-Identifier: Apache-2.0 */
#include "client/common/process/ini_lines.h"
#include "tests/statemachine/base/testing.h"

#include <stdio.h>

#define SIZE 12 /* so a line has at most 10 bytes */

/* Reads all of TEXT. Returns: the lines that inih would get, one behind the other. */
static const char *read_all(const char *text, struct kz_ini_lines *out_lines)
{
    static char all[200];
    char line[SIZE];
    size_t size = 0;

    all[0] = '\0';
    *out_lines = (struct kz_ini_lines){.file = tmpfile()};
    assert_non_null(out_lines->file);
    fputs(text, out_lines->file);
    rewind(out_lines->file);
    while (kz_ini_lines_next(line, sizeof line, out_lines) != NULL)
        size += (size_t)snprintf(all + size, sizeof all - size, "%s|", line);
    fclose(out_lines->file);
    return all;
}

static void a_line_up_to_the_bound_comes_whole(void **state)
{
    (void)state;
    struct kz_ini_lines lines;
    assert_string_equal(read_all("a = 456789\nb = 456789", &lines), "a = 456789\n|b = 456789|");
    assert_false(lines.too_long);
    assert_int_equal(lines.line, 2);
}

static void behind_a_longer_one_nothing_is_read(void **state)
{
    (void)state;
    static const char *const texts[] = {"a = 1\nb = 4567890\nc = 1\n", "a = 1\nb = 4567890"};
    struct kz_ini_lines lines;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        assert_string_equal(read_all(texts[i], &lines), "a = 1\n|");
        assert_true(lines.too_long);
        assert_int_equal(lines.line, 2);
    }
}

static void the_rest_of_a_long_comment_is_no_setting(void **state)
{
    (void)state;
    struct kz_ini_lines lines;
    assert_string_equal(read_all("# 345678901b = 1\na = 1\n \t; 5678901b = 1", &lines),
                        "# 34567890\n|a = 1\n| \t; 567890\n|");
    assert_false(lines.too_long);
    assert_int_equal(lines.line, 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_line_up_to_the_bound_comes_whole),
        cmocka_unit_test(behind_a_longer_one_nothing_is_read),
        cmocka_unit_test(the_rest_of_a_long_comment_is_no_setting),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
