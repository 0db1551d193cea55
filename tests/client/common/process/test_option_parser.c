/* SPDX-License-Identifier: Apache-2.0 */
/* Tests of the option parser that the programs share. */
#include "client/common/process/option_parser.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { FIRST = 1, SECOND = 2 };

static struct {
    struct kz_option_parser parser;
    struct kz_error error;
    char line[200];
    uint64_t count;
    const char *file;
    char sites[8];
    bool quiet;
    bool help;
} fixture;

static void begin(unsigned command)
{
    static const struct kz_option table[] = {
        {"--count", kz_option_number, &fixture.count, .min = 1, .max = 9, .default_value = "3",
         .value_name = "N",
         .help = "A help text that is long enough to need a second line, because it does not fit"},
        {"--file", kz_option_text, &fixture.file,
         .flags = KZ_OPTION_REQUIRED | KZ_OPTION_POSITIONAL, .commands = SECOND,
         .help = "File to read"},
        {"--sites", kz_option_text_copy, fixture.sites, .max = sizeof fixture.sites,
         .flags = KZ_OPTION_REPEATABLE, .value_name = "A-VERY-LONG-VALUE-NAME,…", .help = "Sites"},
        {"--quiet", kz_option_switch, &fixture.quiet, .help = "Print less"},
        {"--help", kz_option_switch, &fixture.help, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .commands = SECOND, .help = "Print this help"},
    };
    memset(&fixture, 0, sizeof fixture);
    kz_option_parser_init(&fixture.parser, "tool --help", table, sizeof table / sizeof table[0],
                          command);
}

/* Parses the arguments in LINE, which are separated by spaces. */
static enum kz_status read_line(const char *line)
{
    char *arguments[16];
    int count = 0;

    (void)snprintf(fixture.line, sizeof fixture.line, "%s", line);
    for (char *word = strtok(fixture.line, " "); word != NULL; word = strtok(NULL, " "))
        arguments[count++] = word;
    return kz_option_parser_read_arguments(&fixture.parser, count, arguments, &fixture.error);
}

static enum kz_status on_setting(void *parser, const struct kz_config_setting *setting,
                                 struct kz_error *error)
{
    return kz_option_parser_read_setting(parser, setting, error);
}

static enum kz_status read_file(const char *text)
{
    FILE *file = tmpfile();
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    enum kz_status status =
        kz_config_file_parse(file, "FILE", on_setting, &fixture.parser, &fixture.error);
    assert_int_equal(fclose(file), 0);
    return status;
}

static void every_spelling_of_an_option_is_accepted(void **state)
{
    (void)state;
    begin(SECOND);
    assert_int_equal(fixture.count, 3);
    assert_int_equal(read_line("--sites a --count=9 path --quiet=yes --sites=b,c --help"), KZ_OK);
    assert_int_equal(kz_option_parser_check_required(&fixture.parser, &fixture.error), KZ_OK);
    assert_int_equal(fixture.count, 9);
    assert_string_equal(fixture.file, "path");
    assert_string_equal(fixture.sites, "a,b,c");
    assert_true(fixture.quiet && fixture.help);
}

static void a_wrong_argument_is_named_in_the_error(void **state)
{
    static const char *const cases[][2] = {
        {"--file x", "unknown option \"--file\"; see `tool --help`"},
        {"--coun=1", "unknown option \"--coun\"; see `tool --help`"},
        {"path", "unexpected argument \"path\"; see `tool --help`"},
        {"--count", "--count needs a value"},
        {"--sites=", "--sites needs a value"},
        {"--count 10", "--count must be a number from 1 to 9, not \"10\""},
        {"--count 1 --count 1", "--count is given twice"},
        {"--quiet=no", "--quiet does not take a value"},
        {"--sites abc --sites defg", "--sites is longer than the limit of 7 bytes"},
    };
    (void)state;

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        begin(FIRST);
        assert_int_equal(read_line(cases[i][0]), KZ_USAGE);
        assert_string_equal(fixture.error.text, cases[i][1]);
    }
    begin(SECOND);
    assert_int_equal(kz_option_parser_check_required(&fixture.parser, &fixture.error), KZ_USAGE);
    assert_string_equal(fixture.error.text, "--file is missing; see `tool --help`");
}

static void the_command_line_overrides_the_file(void **state)
{
    (void)state;
    begin(FIRST);
    assert_int_equal(read_line("--sites x"), KZ_OK);
    assert_int_equal(read_file("sites = a\nsites = b\ncount = 5\nquiet = yes\n"), KZ_OK);
    assert_string_equal(fixture.sites, "x");
    assert_int_equal(fixture.count, 5);
    assert_true(fixture.quiet);
    assert_int_equal(kz_option_parser_line(&fixture.parser, "count", 5), 3);
    assert_int_equal(kz_option_parser_line(&fixture.parser, "sites", 5), 0);
}

static void the_first_wrong_line_of_a_file_is_named_in_the_error(void **state)
{
    static const char *const cases[][2] = {
        {"\ncount = 0\nnonsense\n", "FILE:2: count must be a number from 1 to 9, not \"0\""},
        {"nonsense\ncount = 0\n", "FILE:1: expected key = value, a [section] or a comment"},
        {"count = 1\ncount = 1\n", "FILE:2: count is given twice"},
        {"quiet = off\n", "FILE:1: quiet must be yes or no, not \"off\""},
        {"help = yes\n", "FILE:1: --help is allowed only on the command line"},
        {"size = 1\n", "FILE:1: unknown key \"size\"; the keys are the options of `tool --help`"},
    };
    (void)state;

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        begin(SECOND);
        assert_int_equal(read_file(cases[i][0]), KZ_USAGE);
        assert_string_equal(fixture.error.text, cases[i][1]);
    }
}

static void the_help_is_aligned_and_wrapped_and_shows_defaults(void **state)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    (void)state;

    begin(FIRST);
    kz_option_parser_print_help(&fixture.parser, out);
    assert_int_equal(fclose(out), 0);
    assert_string_equal(text, "  --count N                     A help text that is long enough to "
                              "need a second line, because it\n"
                              "                                does not fit (default: 3).\n"
                              "  --sites A-VERY-LONG-VALUE-NAME,…\n"
                              "                                Sites.\n"
                              "  --quiet                       Print less.\n");
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_spelling_of_an_option_is_accepted),
        cmocka_unit_test(a_wrong_argument_is_named_in_the_error),
        cmocka_unit_test(the_command_line_overrides_the_file),
        cmocka_unit_test(the_first_wrong_line_of_a_file_is_named_in_the_error),
        cmocka_unit_test(the_help_is_aligned_and_wrapped_and_shows_defaults),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
