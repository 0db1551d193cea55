/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the CSV tables of an overview by looking up each cell in its JSON. */
#include "client/replay/report/overview/overview_csv.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define PARTS_MAX    7

struct overview_column {
    const char *title;  /* NULL ends a list of columns. */
    const char *object; /* The member of the row that holds the value, or NULL for the row. */
    const char *key;
    size_t element; /* If the value is an array, the element of it. */
};

#define OWN(key)                {key, NULL, key, 0}
#define INNER(object, key)      {key, object, key, 0}
#define WAIT(title, bucket)     {title, "waiting", "waits", bucket}
#define REFERRALS(key)          {"referrals_" key, "referrals", key, 0}
#define REPORTED(title, bucket) {title, "last_reports", "weeks", bucket}
#define END                     {NULL, NULL, NULL, 0}

static const struct overview_column queue[] = {OWN("birth_year"), OWN("kind"), END};
static const struct overview_column category[] = {OWN("category"), END};
static const struct overview_column district[] = {OWN("district"), OWN("kindergartens"), END};
static const struct overview_column kindergarten[] = {OWN("kindergarten"),          OWN("name"),
                                                      {"is_open", NULL, "open", 0}, OWN("district"),
                                                      OWN("last_report"),           END};
static const struct overview_column section[] = {
    OWN("kindergarten"),          OWN("name"), OWN("section"), OWN("language"),
    {"is_open", NULL, "open", 0}, END};
static const struct overview_column part[] = {OWN("territory"), OWN("name"), OWN("territories"),
                                              END};
static const struct overview_column missing[] = {OWN("missing"), END};
static const struct overview_column last_reports[] = {
    {"kindergartens", "last_reports", "count", 0},  REPORTED("reported_weeks_0_to_1", 0),
    REPORTED("reported_weeks_2_to_3", 1),           REPORTED("reported_weeks_4_to_7", 2),
    REPORTED("reported_weeks_8_to_12", 3),          REPORTED("reported_weeks_from_13", 4),
    {"reported_never", "last_reports", "never", 0}, END};
static const struct overview_column count[] = {OWN("waiting"), END};
static const struct overview_column since[] = {OWN("free_since"), END};
static const struct overview_column month[] = {OWN("month"),
                                               OWN("waiting"),
                                               OWN("out_of_turn"),
                                               OWN("first_priority"),
                                               OWN("general"),
                                               OWN("applied"),
                                               OWN("imported"),
                                               OWN("reinstated"),
                                               OWN("enrolled"),
                                               OWN("placed_outside"),
                                               OWN("withdrawn"),
                                               OWN("reported"),
                                               END};
static const struct overview_column waiting[] = {{"waiting", "waiting", "count", 0},
                                                 INNER("waiting", "out_of_turn"),
                                                 INNER("waiting", "first_priority"),
                                                 INNER("waiting", "general"),
                                                 INNER("waiting", "without_wishes"),
                                                 INNER("waiting", "median_days"),
                                                 WAIT("months_0_to_2", 0),
                                                 WAIT("months_3_to_5", 1),
                                                 WAIT("months_6_to_11", 2),
                                                 WAIT("months_12_to_23", 3),
                                                 WAIT("months_24_to_35", 4),
                                                 WAIT("months_from_36", 5),
                                                 END};
static const struct overview_column supply[] = {{"first_wish", "supply", "first", 0},
                                                {"any_wish", "supply", "any", 0},
                                                INNER("supply", "free"),
                                                INNER("supply", "open"),
                                                INNER("supply", "reported"),
                                                INNER("supply", "capacity"),
                                                INNER("supply", "attending"),
                                                END};
/* These come last, so that the columns of earlier releases keep their positions. */
static const struct overview_column more_supply[] = {INNER("supply", "called"),
                                                     INNER("supply", "unreported"), END};
static const struct overview_column more_month[] = {OWN("moved_out"), END};
static const struct overview_column referrals[] = {REFERRALS("made"),
                                                   REFERRALS("enrolled"),
                                                   REFERRALS("declined"),
                                                   REFERRALS("lapsed"),
                                                   REFERRALS("revoked"),
                                                   REFERRALS("withdrawn"),
                                                   END};

/* A table has a row for each item of a list or, if `is_by_queue`, for each queue of each item. The
 * first part of the columns describes the item, and the other parts describe the row. */
struct kz_overview_table {
    const char *name;
    const char *list;
    bool is_by_queue;
    const struct overview_column *parts[PARTS_MAX];
};

static const struct kz_overview_table tables[] = {
    {"queue", "queues", false, {queue, waiting, supply, more_supply}},
    {"category", "categories", false, {category, waiting}},
    {"district", "districts", false, {district, waiting, supply, more_supply}},
    {"district-queue", "districts", true, {district, queue, count, supply, more_supply}},
    {"kindergarten", "kindergartens", false, {kindergarten, supply, referrals, more_supply}},
    {"kindergarten-queue",
     "kindergartens",
     true,
     {kindergarten, queue, supply, since, more_supply}},
    {"section-queue", "sections", true, {section, queue, supply, since, more_supply}},
    {"month", "months", false, {month, referrals, more_month}},
};

static const struct kz_overview_table area_tables[] = {
    {"queue", "queues", false, {queue, waiting, supply, missing, more_supply}},
    {"category", "categories", false, {category, waiting}},
    {"part",
     "parts",
     false,
     {part, waiting, supply, missing, referrals, last_reports, more_supply}},
    {"part-queue", "parts", true, {part, queue, count, supply, missing, more_supply}},
    {"month", "months", false, {month, referrals, more_month}},
};

const struct kz_overview_table *kz_overview_csv_find(const char *name, bool is_area)
{
    const struct kz_overview_table *list = is_area ? area_tables : tables;

    for (size_t i = 0; i < (is_area ? COUNT(area_tables) : COUNT(tables)); i++)
        if (strcmp(list[i].name, name) == 0) return &list[i];
    return NULL;
}

static void write_text(struct kz_csv *csv, const char *text)
{
    kz_csv_text(csv, text, strlen(text));
}

static bool is_date(const struct overview_column *column)
{
    return strcmp(column->key, "month") == 0 || strcmp(column->key, "last_report") == 0 ||
           strcmp(column->key, "free_since") == 0;
}

/* Writes TEXT, which is a date or a month. A month becomes the date of its first day. */
static void write_date(struct kz_csv *csv, const char *text)
{
    char full[KZ_DATE_TEXT_SIZE];
    int32_t date = 0;

    (void)snprintf(full, sizeof full, "%.10s-01", text);
    bool is_valid = kz_date_parse(full, sizeof "2026-11-01" - 1, &date);
    KZ_ASSERT(is_valid);
    kz_csv_date(csv, date);
}

static void write_cell(struct kz_csv *csv, const struct overview_column *column, const json_t *row)
{
    const json_t *object = column->object == NULL ? row : json_object_get(row, column->object);
    const json_t *value = json_object_get(object, column->key);

    if (json_is_array(value)) value = json_array_get(value, column->element);
    KZ_ASSERT(value != NULL);
    if (json_is_null(value)) {
        kz_csv_empty_cell(csv);
    } else if (json_is_integer(value)) {
        kz_csv_number(csv, (uint64_t)json_integer_value(value));
    } else if (json_is_boolean(value)) {
        kz_csv_number(csv, json_is_true(value));
    } else if (is_date(column)) {
        write_date(csv, json_string_value(value));
    } else {
        write_text(csv, json_string_value(value));
    }
}

/* Writes the cells of ITEM and ROW, or the titles if they are NULL. */
static void write_row(struct kz_csv *csv, const struct kz_overview_table *table, const json_t *item,
                      const json_t *row)
{
    for (size_t i = 0; i < PARTS_MAX && table->parts[i] != NULL; i++) {
        for (const struct overview_column *next = table->parts[i]; next->title != NULL; next++) {
            if (row == NULL)
                write_text(csv, next->title);
            else
                write_cell(csv, next, i == 0 ? item : row);
        }
    }
    kz_csv_end_row(csv);
}

void kz_overview_csv_write(struct kz_csv *csv, const struct kz_overview_table *table,
                           const json_t *overview)
{
    const json_t *list = json_object_get(overview, table->list);

    write_row(csv, table, NULL, NULL);
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        const json_t *queues = json_object_get(item, "queues");
        if (!table->is_by_queue) write_row(csv, table, item, item);
        for (size_t j = 0; table->is_by_queue && j < json_array_size(queues); j++)
            write_row(csv, table, item, json_array_get(queues, j));
    }
}
