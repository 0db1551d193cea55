/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the classifier. It reads only codes and names, and takes the hierarchy from the codes. */
#include "client/cli/territories/classifier.h"

#include "client/cli/territories/csv_reader.h"
#include "client/cli/territories/toponym.h"
#include "client/common/json/details_content.h"
#include "client/common/json/text_encoding.h"
#include "statemachine/base/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DISTRICT_UNIT   100000
#define CITY_UNIT       10000
#define OKRUG_UNIT      1000
#define HEADER_LINE_MAX 20
#define ROWS_MAX        200000
#define SHOWN_SIZE_MAX  200

enum { CODE, KAZAKH, RUSSIAN, COLUMN_COUNT };

struct kato_decoder {
    struct kz_csv_reader csv;
    unsigned columns[COLUMN_COUNT];
    unsigned header_count;
    struct kz_classifier classifier;
    char problem[KZ_CLASSIFIER_PROBLEM_SIZE];
};

__attribute__((format(printf, 3, 4))) static bool fail(struct kato_decoder *decoder, unsigned line,
                                                       const char *format, ...)
{
    va_list arguments;
    size_t size = 0;

    if (line != 0)
        size = (size_t)snprintf(decoder->problem, sizeof decoder->problem, "line %u: ", line);
    va_start(arguments, format);
    (void)vsnprintf(decoder->problem + size, sizeof decoder->problem - size, format, arguments);
    va_end(arguments);
    return false;
}

static const char *shown(const char *text)
{
    return strlen(text) <= SHOWN_SIZE_MAX && kz_utf8_is_printable(text, strlen(text)) ? text : "…";
}

/* ---- The header ---- */

/* Returns true if the current row has each of the required titles exactly once. */
static bool find_columns(struct kato_decoder *decoder)
{
    static const char *const titles[COLUMN_COUNT][2] = {
        {"kato", "te"}, {"namekk", "kazname"}, {"nameru", "rusname"}};
    char title[KZ_TOPONYM_SIZE];

    for (unsigned column = 0; column < COLUMN_COUNT; column++) {
        unsigned count = 0;
        for (unsigned i = 0; i < decoder->csv.count; i++) {
            (void)kz_toponym_fold(decoder->csv.cells[i], title);
            if (strcmp(title, titles[column][0]) != 0 && strcmp(title, titles[column][1]) != 0)
                continue;
            decoder->columns[column] = i;
            count++;
        }
        if (count != 1) return false;
    }
    decoder->header_count = decoder->csv.count;
    return true;
}

static bool read_header(struct kato_decoder *decoder, const char *text)
{
    for (const char *separator = ",;\t|"; *separator != '\0'; separator++) {
        decoder->csv = (struct kz_csv_reader){.next = text, .separator = *separator};
        while (decoder->csv.line < HEADER_LINE_MAX && kz_csv_reader_next(&decoder->csv) == NULL) {
            if (find_columns(decoder)) return true;
        }
    }
    return fail(decoder, 0,
                "none of the first %d lines is a header with one each of the columns kato, name_kk "
                "and name_ru (or te, kaz_name and rus_name)",
                HEADER_LINE_MAX);
}

/* ---- The rows ---- */

static bool check_name(struct kato_decoder *decoder, unsigned column, const char *name)
{
    const char *language = column == KAZAKH ? "Kazakh" : "Russian";
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    json_t *details = json_pack("{ss}", "name", name);
    bool is_valid = details != NULL && kz_details_check(details, KZ_DETAILS_OF_TERRITORY, problem);

    json_decref(details);
    if (!is_valid || strlen(name) > KZ_NAME_SIZE_MAX) {
        return fail(decoder, decoder->csv.line,
                    "the %s name \"%s\" must have 1 to %d bytes without control characters, < or >",
                    language, shown(name), KZ_NAME_SIZE_MAX);
    }
    if (strchr(name, '?') == NULL && strstr(name, "\ufffd") == NULL) return true;
    return fail(decoder, decoder->csv.line,
                "the %s name \"%s\" has lost letters; save the original file as \"CSV UTF-8\"",
                language, name);
}

static bool read_names(struct kato_decoder *decoder, struct kz_kato_row *row)
{
    struct kz_toponym kk;
    struct kz_toponym ru;
    bool is_locality = row->code % OKRUG_UNIT != 0;

    kz_toponym_parse(decoder->csv.cells[decoder->columns[KAZAKH]], &kk);
    kz_toponym_parse(decoder->csv.cells[decoder->columns[RUSSIAN]], &ru);
    if (!check_name(decoder, KAZAKH, kk.name) || !check_name(decoder, RUSSIAN, ru.name))
        return false;
    /* The Kazakh column sometimes has the Russian affix of a city's administration. */
    if (strncmp(kk.label, "город ", strlen("город ")) == 0)
        (void)snprintf(kk.label, sizeof kk.label, "%.*s қаласы", KZ_NAME_SIZE_MAX, kk.name);
    if (!is_locality || ru.is_area)
        row->label = json_pack("{ssss}", "kk", kk.label, "ru", ru.label);
    row->kind = KZ_KATO_AREA;
    if (ru.is_area || (!is_locality && ru.type == NULL)) return true;

    row->kind = KZ_KATO_TERRITORY;
    row->details = json_pack("{s{ssss}sssI}", "name", "kk", kk.name, "ru", ru.name, "type",
                             ru.type == NULL ? "village" : ru.type, "kato", (json_int_t)row->code);
    return row->details != NULL || fail(decoder, row->line, "out of memory");
}

/* Returns true if CELL has a line break and a code. Two stray quotation marks then enclose rows. */
static bool encloses_row(const char *cell)
{
    if (strpbrk(cell, "\r\n") == NULL) return false;
    for (; *cell != '\0'; cell++)
        if (strspn(cell, "0123456789") >= 9) return true;
    return false;
}

static bool read_row(struct kato_decoder *decoder)
{
    struct kz_csv_reader *csv = &decoder->csv;
    const char *problem = kz_csv_reader_next(csv);
    const char *code = csv->cells[decoder->columns[CODE]];

    if (problem != NULL) return fail(decoder, csv->line, "%s", problem);
    if (csv->count == 0) return true;
    for (unsigned i = 0; i < csv->count; i++) {
        if (encloses_row(csv->cells[i]))
            return fail(
                decoder, csv->line,
                "a cell has a line break and a code, as if it enclosed other rows; close its "
                "quotation mark, or remove the line break");
    }
    if (csv->count > decoder->header_count) {
        return fail(decoder, csv->line,
                    "the row has %u cells, but the header has %u; put a name that contains the "
                    "separator in quotation marks",
                    csv->count, decoder->header_count);
    }
    if (strlen(code) != 9 || strspn(code, "0123456789") != 9 || code[0] == '0') {
        return fail(
            decoder, csv->line,
            "the code must be a number of nine digits, not \"%s\"; correct or remove the row",
            shown(code));
    }
    if (decoder->classifier.count == ROWS_MAX)
        return fail(decoder, csv->line, "a classifier can have at most %d rows", ROWS_MAX);

    struct kz_kato_row *row = &decoder->classifier.rows[decoder->classifier.count++];
    *row = (struct kz_kato_row){(uint32_t)strtoul(code, NULL, 10), csv->line,
                                .kind = KZ_KATO_OUTLYING};
    return (row->code % 100 != 0 && row->code % 100 != 80) || read_names(decoder, row);
}

/* ---- The hierarchy ---- */

static int compare(const void *a, const void *b)
{
    uint32_t first = ((const struct kz_kato_row *)a)->code;
    uint32_t second = ((const struct kz_kato_row *)b)->code;
    return (first > second) - (first < second);
}

const struct kz_kato_row *kz_classifier_find(const struct kz_classifier *classifier, uint32_t code)
{
    const struct kz_kato_row wanted = {.code = code};
    return bsearch(&wanted, classifier->rows, classifier->count, sizeof wanted, compare);
}

/* Sets KEY to the name of the area around ROW whose code is a multiple of UNIT, if there is one. */
static bool add_area(struct kato_decoder *decoder, const struct kz_kato_row *row, const char *key,
                     uint32_t unit)
{
    uint32_t code = row->code / unit * unit;
    if (code / unit % 100 == 0) return true;

    const struct kz_kato_row *area = kz_classifier_find(&decoder->classifier, code);
    if (area == NULL) {
        return fail(decoder, row->line,
                    "the file has no row for the %s %u, which %u belongs to; use the whole file, "
                    "and select a part with --region",
                    key, code, row->code);
    }
    return json_object_set(row->details, key, area->label) == 0 ||
           fail(decoder, row->line, "out of memory");
}

/* A city has no okrug. A large one is its own district or region, so that the overview counts it
 * with the villages that it administers, and apart from other cities. */
static bool add_areas(struct kato_decoder *decoder, const struct kz_kato_row *row)
{
    bool has_okrug =
        row->code % OKRUG_UNIT != 0 &&
        kz_details_territory_type(json_object_get(row->details, "type")) != KZ_TERRITORY_CITY;

    return (!has_okrug || add_area(decoder, row, "okrug", OKRUG_UNIT)) &&
           add_area(decoder, row, "district", DISTRICT_UNIT) &&
           add_area(decoder, row, "region", KZ_KATO_REGION_UNIT);
}

/* Returns true if ROW is a district within CITY, which precedes it. */
static bool is_city_district(const struct kz_kato_row *row, const struct kz_kato_row *city)
{
    uint32_t unit = city->code % KZ_KATO_REGION_UNIT == 0 ? KZ_KATO_REGION_UNIT : CITY_UNIT;

    return row->kind == KZ_KATO_AREA && row->label != NULL && row->code - city->code < unit &&
           strstr(json_string_value(json_object_get(row->label, "ru")), "район") != NULL;
}

/* Appends DISTRICT to the `city_districts` of CITY, unless that text would become too long. */
static void add_city_district(const struct kz_kato_row *city, const struct kz_kato_row *district)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    const json_t *earlier = json_object_get(city->details, "city_districts");
    json_t *longer = json_object();
    const char *language = NULL;
    json_t *label = NULL;

    json_object_foreach(district->label, language, label)
    {
        const char *names = json_string_value(json_object_get(earlier, language));
        (void)json_object_set_new(longer, language,
                                  names == NULL
                                      ? json_incref(label)
                                      : json_sprintf("%s, %s", names, json_string_value(label)));
    }
    json_t *update = json_pack("{so}", "city_districts", longer);
    if (update != NULL && kz_details_check(update, KZ_DETAILS_OF_TERRITORY, problem))
        (void)json_object_update(city->details, update);
    json_decref(update);
}

static bool connect_rows(struct kato_decoder *decoder)
{
    struct kz_kato_row *rows = decoder->classifier.rows;
    const struct kz_kato_row *city = NULL;
    bool has_territory = false;

    qsort(rows, decoder->classifier.count, sizeof *rows, compare);
    for (size_t i = 0; i < decoder->classifier.count; i++) {
        if (i > 0 && rows[i].code == rows[i - 1].code) {
            return fail(decoder, rows[i].line, "line %u has the code %u too; remove one of them",
                        rows[i - 1].line, rows[i].code);
        }
        if (city != NULL && is_city_district(&rows[i], city)) add_city_district(city, &rows[i]);
        if (rows[i].kind != KZ_KATO_TERRITORY) continue;
        if (rows[i].code % CITY_UNIT == 0) city = &rows[i];
        if (!add_areas(decoder, &rows[i])) return false;
        has_territory = true;
    }
    return has_territory || fail(decoder, 0, "it lists no city, settlement, village or station");
}

static bool decode(struct kato_decoder *decoder, const char *text, size_t size)
{
    struct kz_text_location fault;

    if (!kz_text_encoding_check(text, size, &fault)) {
        return fail(decoder, (unsigned)fault.line,
                    KZ_TEXT_ENCODING_FAULT " (in Excel, save the original file as \"CSV UTF-8\")");
    }
    if (!read_header(decoder, text + kz_text_encoding_bom_size(text, size))) return false;
    /* A row has at least the nine bytes of its code. */
    size_t capacity = size / 9 < ROWS_MAX ? size / 9 + 1 : ROWS_MAX;
    decoder->classifier.rows = calloc(capacity, sizeof *decoder->classifier.rows);
    if (decoder->classifier.rows == NULL) return fail(decoder, 0, "out of memory");
    while (*decoder->csv.next != '\0') {
        if (!read_row(decoder)) return false;
    }
    return connect_rows(decoder);
}

bool kz_classifier_decode(const char *text, size_t size, struct kz_classifier *out_classifier,
                          char out_problem[static KZ_CLASSIFIER_PROBLEM_SIZE])
{
    struct kato_decoder decoder = {.problem = ""};

    if (decode(&decoder, text, size)) {
        *out_classifier = decoder.classifier;
        return true;
    }
    memcpy(out_problem, decoder.problem, sizeof decoder.problem);
    kz_classifier_finish(&decoder.classifier);
    return false;
}

void kz_classifier_finish(struct kz_classifier *classifier)
{
    for (size_t i = 0; i < classifier->count; i++) {
        json_decref(classifier->rows[i].label);
        json_decref(classifier->rows[i].details);
    }
    free(classifier->rows);
    *classifier = (struct kz_classifier){.count = 0};
}
