/* SPDX-License-Identifier: Apache-2.0 */
/* Output formatting. Results are rows of JSON objects, which are printed in the format `table`,
 * `simple`, `json` or `jsonl`. */
#include "client/cli/cli.h"

#include "client/common/process/version.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define COLUMNS_MAX 24
#define CELL_SIZE   1200
#define DAY_SECONDS 86400

static void *allocate(size_t size)
{
    return kz_alloc_resize(NULL, size);
}

void kz_cli_output_init(void)
{
    json_set_alloc_funcs(allocate, free);
}

int kz_cli_fail(int code, const char *format, ...)
{
    char text[BUFSIZ];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    (void)fprintf(stderr, "%s: %s\n", program_invocation_short_name, kz_utf8_repair(text));
    va_end(arguments);
    return code;
}

int kz_cli_version(const struct cli *cli, const struct subcommand *self)
{
    bool is_json = self != NULL && kz_cli_is_json(cli); /* --version always prints text. */
    (void)printf(is_json ? "{\"version\":\"%s\"}\n" : "kezek %s\n", kz_version());
    return EXIT_OK;
}

/* ---- Values ---- */

bool kz_cli_is_json(const struct cli *cli)
{
    return cli->format == FORMAT_JSON || cli->format == FORMAT_JSONL;
}

void kz_cli_add(json_t *object, const char *key, json_t *value)
{
    (void)json_object_set_new(object, key, value);
}

json_t *kz_cli_time(const struct cli *cli, int64_t time_ms, int32_t offset_minutes)
{
    if (kz_cli_is_json(cli)) return json_integer(time_ms);

    char date[KZ_DATE_TEXT_SIZE];
    char zone[16] = "Z";
    int64_t seconds = time_ms / 1000 + (int64_t)offset_minutes * 60;
    int64_t day = seconds / DAY_SECONDS - (seconds % DAY_SECONDS < 0);
    int of_day = (int)(seconds - day * DAY_SECONDS);
    int offset = abs(offset_minutes);

    if (day < KZ_DATE_FIRST || day > KZ_DATE_LAST) return json_integer(time_ms);
    kz_date_format((int32_t)day, date);
    if (offset_minutes != 0) {
        (void)snprintf(zone, sizeof zone, "%c%02d:%02d", offset_minutes < 0 ? '-' : '+',
                       offset / 60, offset % 60);
    }
    return json_sprintf("%sT%02d:%02d:%02d%s", date, of_day / 3600, of_day / 60 % 60, of_day % 60,
                        zone);
}

json_t *kz_cli_hex(const uint8_t *bytes, size_t size)
{
    char text[2 * KZ_HASH_SIZE + 1] = "";
    if (size <= KZ_HASH_SIZE) kz_hex_write(bytes, size, text);
    return json_string(text);
}

json_t *kz_cli_number_or_null(uint64_t number)
{
    return number == 0 ? json_null() : json_integer((json_int_t)number);
}

/* ---- Cells ---- */

/* Copies TEXT, and replaces control characters with "?" so that they cannot affect the terminal. */
static void write_printable(const char *text, char *out)
{
    size_t size = 0;
    for (const char *next = text; *next != '\0' && size + 1 < CELL_SIZE; next++) {
        unsigned char byte = (unsigned char)*next;
        bool c1 = byte == 0xc2 && (unsigned char)next[1] < 0xa0; /* Controls U+0080 to U+009F. */
        if (c1) next++;
        out[size++] = byte < ' ' || byte == 0x7f || c1 ? '?' : *next;
    }
    out[size] = '\0';
}

/* Formats an array of numbers as a comma-separated list. */
static void write_numbers(const json_t *numbers, char out[static CELL_SIZE])
{
    size_t size = 0;
    size_t i;
    json_t *number;

    out[0] = '\0';
    json_array_foreach(numbers, i, number)
    {
        if (size + 24 > CELL_SIZE) return;
        size += (size_t)snprintf(out + size, CELL_SIZE - size, "%s%" JSON_INTEGER_FORMAT,
                                 i == 0 ? "" : ",", json_integer_value(number));
    }
}

/* Formats a value as plain text, without quotes. A null or empty value becomes "-". */
static void write_cell(const json_t *value, char out[static CELL_SIZE])
{
    if (json_is_array(value)) {
        write_numbers(value, out);
    } else if (json_is_string(value)) {
        write_printable(json_string_value(value), out);
    } else if (json_is_integer(value)) {
        (void)snprintf(out, CELL_SIZE, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
    } else if (json_is_boolean(value)) {
        (void)snprintf(out, CELL_SIZE, "%s", json_is_true(value) ? "yes" : "no");
    } else {
        (void)snprintf(out, CELL_SIZE, "-");
    }
    if (out[0] == '\0') (void)snprintf(out, CELL_SIZE, "-");
}

/* Returns the number of characters in the UTF-8 string TEXT. */
static int shown_width(const char *text)
{
    return (int)kz_utf8_count(text, strlen(text));
}

static void print_cell(const char *text, int width, bool last)
{
    (void)fputs(text, stdout);
    if (last) {
        (void)fputc('\n', stdout);
        return;
    }
    for (int i = shown_width(text); i < width + 2; i++)
        (void)fputc(' ', stdout);
}

/* ---- Tables ---- */

static void print_one_table(json_t *object)
{
    const char *key;
    json_t *value;
    char cell[CELL_SIZE];
    int width = 0;

    json_object_foreach(object, key, value)
    {
        if (shown_width(key) > width) width = shown_width(key);
    }
    json_object_foreach(object, key, value)
    {
        print_cell(key, width, false);
        write_cell(value, cell);
        print_cell(cell, 0, true);
    }
}

static void measure(json_t *rows, int widths[static COLUMNS_MAX])
{
    size_t i;
    json_t *row;
    const char *key;
    json_t *value;
    char cell[CELL_SIZE];

    json_array_foreach(rows, i, row)
    {
        int column = 0;
        json_object_foreach(row, key, value)
        {
            write_cell(value, cell);
            int width = shown_width(cell);
            if (shown_width(key) > width) width = shown_width(key);
            if (width > widths[column]) widths[column] = width;
            column++;
        }
    }
}

static void print_row(json_t *row, const int *widths, bool header)
{
    const char *key;
    json_t *value;
    char cell[CELL_SIZE];
    int left = (int)json_object_size(row);

    json_object_foreach(row, key, value)
    {
        write_cell(value, cell);
        print_cell(header ? key : cell, *widths++, --left == 0);
    }
}

/* Returns true if columns with these WIDTHS fit in the terminal, or if the output is not a
 * terminal. */
static bool fits(const int widths[static COLUMNS_MAX])
{
    struct winsize size;
    int width = 0;

    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return true;
    for (int i = 0; i < COLUMNS_MAX && widths[i] > 0; i++)
        width += widths[i] + (i == 0 ? 0 : 2);
    return width <= size.ws_col;
}

/* Prints ROWS as a table. If the table is wider than the terminal, each row is printed as a block
 * with one value per line. */
static void print_table(json_t *rows)
{
    int widths[COLUMNS_MAX] = {0};
    size_t i;
    json_t *row;

    measure(rows, widths);
    bool in_blocks = !fits(widths);
    json_array_foreach(rows, i, row)
    {
        if (in_blocks) {
            if (i > 0) (void)fputc('\n', stdout);
            print_one_table(row);
            continue;
        }
        if (i == 0) print_row(row, widths, true);
        print_row(row, widths, false);
    }
}

/* ---- Output for scripts ---- */

static void print_tabbed(json_t *row, bool header)
{
    const char *between = "";
    const char *key;
    json_t *value;
    char cell[CELL_SIZE];

    json_object_foreach(row, key, value)
    {
        write_cell(value, cell);
        (void)printf("%s%s", between, header ? key : cell);
        between = "\t";
    }
    (void)fputc('\n', stdout);
}

/* Prints tab-separated values, which never contain a tab themselves. A list has a header line and
 * one line per row. If IS_SINGLE is true, ROWS holds a single object, and each of its keys is
 * printed on its own line with the value. */
static void print_simple(json_t *rows, bool is_single)
{
    size_t i;
    json_t *row;
    const char *key;
    json_t *value;
    char cell[CELL_SIZE];

    json_array_foreach(rows, i, row)
    {
        if (!is_single) {
            if (i == 0) print_tabbed(row, true);
            print_tabbed(row, false);
            continue;
        }
        json_object_foreach(row, key, value)
        {
            write_cell(value, cell);
            (void)printf("%s\t%s\n", key, cell);
        }
    }
}

static void print_lines(json_t *rows)
{
    size_t i;
    json_t *row;

    json_array_foreach(rows, i, row)
    {
        (void)json_dumpf(row, stdout, JSON_COMPACT);
        (void)fputc('\n', stdout);
    }
}

int kz_cli_print(const struct cli *cli, json_t *rows, bool is_single)
{
    switch (cli->format) {
    case FORMAT_TABLE:
        if (is_single) {
            print_one_table(json_array_get(rows, 0));
        } else {
            print_table(rows);
        }
        break;
    case FORMAT_SIMPLE: print_simple(rows, is_single); break;
    case FORMAT_JSONL: print_lines(rows); break;
    case FORMAT_JSON:
        (void)json_dumpf(is_single ? json_array_get(rows, 0) : rows, stdout, JSON_COMPACT);
        (void)fputc('\n', stdout);
        break;
    }
    json_decref(rows);
    return EXIT_OK;
}

int kz_cli_print_one(const struct cli *cli, json_t *object)
{
    json_t *rows = json_array();
    (void)json_array_append_new(rows, object);
    return kz_cli_print(cli, rows, true);
}
