/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/action_text.h"

#include "client/replay/report/findings.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define WORDS_SIZE 200
#define LINE_SIZE  1024

/* ---- Words ---- */

static void say(const struct kz_catalogue *catalogue, const char *group, const char *name,
                char out[static WORDS_SIZE])
{
    kz_catalogue_say(catalogue, group, name, NULL, 0, out, WORDS_SIZE);
}

static void say_author(const struct kz_catalogue *catalogue, uint8_t author,
                       char out[static WORDS_SIZE])
{
    static const char *const others[] = {"clock", "cluster", "before", "unknown"};
    if (author < KZ_ROLE_END)
        say(catalogue, "role", kz_enum_name(&kz_role_words, author), out);
    else
        say(catalogue, "author", others[author - KZ_AUTHOR_CLOCK], out);
}

/* ---- A row ---- */

void kz_describe_columns(struct kz_csv *sheet)
{
    static const struct {
        const char *group;
        const char *name;
    } columns[] = {
        {"journal", "entry"},      {"journal", "time"},       {"journal", "who"},
        {"journal", "who_number"}, {"journal", "what"},       {"table", "application"},
        {"table", "territory"},    {"table", "kindergarten"}, {"journal", "places"},
        {"journal", "before"},     {"journal", "after"},      {"table", "applied"},
        {"journal", "paper"},      {"journal", "result"},     {"journal", "look"},
    };
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_word(sheet, columns[i].group, columns[i].name);
    kz_csv_end_row(sheet);
}

static void write_number(struct kz_csv *sheet, uint64_t number)
{
    if (number == 0)
        kz_csv_nothing(sheet);
    else
        kz_csv_number(sheet, number);
}

static void write_category(struct kz_csv *sheet, uint8_t category)
{
    if (category >= KZ_CATEGORY_END)
        kz_csv_nothing(sheet);
    else
        kz_csv_word(sheet, "category", kz_enum_name(&kz_category_words, category));
}

static void write_place(struct kz_csv *sheet, const struct kz_machine *machine,
                        const struct kz_action *deed)
{
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    struct kz_kindergarten_fields kindergarten = {0};
    if (kz_machine_territory(machine, deed->territory, &territory, &policy))
        kz_csv_text(sheet, territory.name.bytes, territory.name.size);
    else
        write_number(sheet, deed->territory);
    if (kz_actions_kindergarten(machine, deed->kindergarten, &kindergarten))
        kz_csv_text(sheet, kindergarten.name.bytes, kindergarten.name.size);
    else
        write_number(sheet, deed->kindergarten);
}

static void write_looks(struct kz_csv *sheet, uint32_t kinds)
{
    char all[KZ_FINDING_END * WORDS_SIZE] = "";
    size_t size = 0;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        char text[WORDS_SIZE];
        if ((kinds >> kind & 1) == 0) continue;
        say(sheet->catalogue, "notice", kz_finding_name(kind), text);
        size +=
            (size_t)snprintf(all + size, sizeof all - size, "%s%s", size == 0 ? "" : "; ", text);
    }
    if (size == 0)
        kz_csv_nothing(sheet);
    else
        kz_csv_text(sheet, all, size);
}

void kz_describe_paper(struct kz_csv *sheet, const struct kz_action *deed)
{
    if (deed->paper != KZ_NO_PAPER_NEEDED)
        kz_csv_word(sheet, "journal", deed->paper == KZ_PAPER_SHOWN ? "shown" : "missing");
    else
        kz_csv_nothing(sheet);
}

void kz_describe_row(struct kz_csv *sheet, const struct kz_machine *machine,
                     const struct kz_action *deed, uint32_t kinds)
{
    char author[WORDS_SIZE];
    int32_t minutes = 0;
    say_author(sheet->catalogue, deed->author, author);
    kz_csv_number(sheet, deed->index);
    kz_csv_time(sheet, deed->time, deed->utc_offset_minutes);
    kz_csv_text(sheet, author, strlen(author));
    write_number(sheet, deed->actor);
    kz_csv_word(sheet, "entry", kz_enum_name(&kz_entry_type_words, deed->type));
    write_number(sheet, deed->application);
    write_place(sheet, machine, deed);
    write_number(sheet, deed->places > 0 ? (uint64_t)deed->places : 0);
    write_category(sheet, deed->before);
    write_category(sheet, deed->after);
    if (deed->applied_at != 0)
        kz_csv_date(sheet, kz_date_at(deed->applied_at, deed->utc_offset_minutes, &minutes));
    else
        kz_csv_nothing(sheet);
    kz_describe_paper(sheet, deed);
    kz_csv_word(sheet, "result", kz_enum_name(&kz_result_words, deed->result));
    write_looks(sheet, kinds);
    kz_csv_end_row(sheet);
}

/* ---- A line ---- */

void kz_describe_author(const struct kz_catalogue *catalogue, const struct kz_action *deed,
                        char *out, size_t size)
{
    char author[WORDS_SIZE];
    say_author(catalogue, deed->author, author);
    if (deed->actor == 0)
        (void)snprintf(out, size, "%s", author);
    else
        (void)snprintf(out, size, "%s %" PRIu32, author, deed->actor);
}

/* Text that grows by pieces, with commas between them. */
struct line {
    char *text;
    size_t size;
};

static void add(struct line *line, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void add(struct line *line, const char *format, ...)
{
    char piece[3 * WORDS_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(piece, sizeof piece, format, arguments);
    va_end(arguments);
    int added = snprintf(line->text + line->size, LINE_SIZE - line->size, "%s%s",
                         line->size == 0 ? "" : ", ", piece);
    line->size += (size_t)added;
    if (line->size >= LINE_SIZE) line->size = LINE_SIZE - 1;
}

static void add_categories(struct line *line, const struct kz_catalogue *catalogue,
                           const struct kz_action *deed)
{
    char before[WORDS_SIZE] = "";
    char after[WORDS_SIZE];
    if (deed->after >= KZ_CATEGORY_END) return;
    say(catalogue, "category", kz_enum_name(&kz_category_words, deed->after), after);
    if (deed->before < KZ_CATEGORY_END)
        say(catalogue, "category", kz_enum_name(&kz_category_words, deed->before), before);
    add(line, "%s%s%s", before, before[0] == 0 ? "" : " → ", after);
}

/* Adds the sentence NAME of the journal, with FACT in the braces FILLED. */
static void add_fact(struct line *line, const struct kz_catalogue *catalogue, const char *name,
                     const char *filled, const char *fact)
{
    char text[WORDS_SIZE];
    const struct kz_filling filling = {filled, fact};
    kz_catalogue_say(catalogue, "journal", name, &filling, 1, text, sizeof text);
    add(line, "%s", text);
}

static void add_dates(struct line *line, const struct kz_catalogue *catalogue,
                      const struct kz_action *deed)
{
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    kz_date_format(kz_date_at(deed->applied_at, deed->utc_offset_minutes, &minutes), date);
    if (deed->applied_at != 0) add_fact(line, catalogue, "applied_in_line", "date", date);
    kz_date_format(deed->last_day, date);
    if (deed->last_day != 0) add_fact(line, catalogue, "last_day_in_line", "date", date);
}

/* Writes what DEED did to TEXT. */
static void write_deed(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                       const struct kz_action *deed, char text[static LINE_SIZE])
{
    struct line line = {text, 0};
    char words[WORDS_SIZE];
    struct kz_kindergarten_fields home;
    say(catalogue, "entry", kz_enum_name(&kz_entry_type_words, deed->type), words);
    add(&line, "%s", words);
    if (deed->application != 0) add(&line, "№ %" PRIu64, deed->application);
    if (deed->twin != 0) add(&line, "№ %" PRIu64, deed->twin);
    if (deed->kindergarten != 0 && kz_actions_kindergarten(machine, deed->kindergarten, &home))
        add(&line, "%.*s", (int)home.name.size, home.name.bytes);
    if (deed->places != 0) {
        (void)snprintf(words, sizeof words, "%" PRId32, deed->places);
        add_fact(&line, catalogue, "places_in_line", "n", words);
    }
    add_categories(&line, catalogue, deed);
    add_dates(&line, catalogue, deed);
    if (deed->paper != KZ_NO_PAPER_NEEDED)
        add_fact(&line, catalogue,
                 deed->paper == KZ_PAPER_SHOWN ? "shown_in_line" : "missing_in_line", "", "");
    if (deed->result == KZ_RESULT_OK) return;
    say(catalogue, "result", kz_enum_name(&kz_result_words, deed->result), words);
    add(&line, "%s", words);
}

void kz_describe_line(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                      const struct kz_action *deed, FILE *out)
{
    char text[LINE_SIZE];
    char author[WORDS_SIZE];
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes = 0;
    kz_date_format(kz_date_at(deed->time, deed->utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    kz_describe_author(catalogue, deed, author, sizeof author);
    write_deed(catalogue, machine, deed, text);
    (void)fprintf(out, "%10" PRIu64 "  %s %s  %s: %s\n", deed->index, date, hour, author, text);
}
