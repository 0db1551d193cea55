/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the line from the labels of the catalogue's group "field". */
#include "client/replay/report/operation_text.h"

#include "client/replay/report/phrase.h"
#include "statemachine/record/date.h"

#define AUTHOR_SIZE 256

static void add_territory(struct kz_phrase *line, uint32_t number)
{
    struct kz_territory_fields territory = {.name.bytes = ""};
    struct kz_policy_fields policy;

    (void)kz_machine_territory(line->machine, number, &territory, &policy);
    kz_phrase_add_quoted(line, territory.name);
}

static void add_field(struct kz_phrase *line, const char *label)
{
    kz_phrase_add(line, ", ");
    kz_phrase_add_label(line, label);
}

static void add_minute(struct kz_phrase *line, int64_t time)
{
    int32_t minutes = 0;

    kz_phrase_add_value(line, KZ_VALUE_DATE, kz_date_at(time, line->utc_offset_minutes, &minutes));
    kz_phrase_add(line, " ");
    kz_phrase_add_value(line, KZ_VALUE_HOUR, minutes);
}

static void add_birth_years(struct kz_phrase *line, const struct kz_bulk_operation *operation)
{
    uint16_t first = UINT16_MAX;
    uint16_t last = 0;

    for (uint32_t i = 0; i < operation->queues.count; i++) {
        uint16_t year = operation->queues.items[i].id.birth_year;
        if (year < first) first = year;
        if (year > last) last = year;
    }
    add_field(line, "birth_year");
    kz_phrase_add_value(line, KZ_VALUE_NUMBER, first);
    if (first == last) return;
    kz_phrase_add(line, "–");
    kz_phrase_add_value(line, KZ_VALUE_NUMBER, last);
}

void kz_bulk_operation_format(const struct kz_bulk_operation *operation,
                              const struct kz_catalogue *catalogue,
                              const struct kz_machine *machine,
                              char out[static KZ_ACTION_EFFECT_SIZE])
{
    char author[AUTHOR_SIZE];
    const struct kz_action *first = &operation->first;
    struct kz_phrase line = {catalogue, machine, .utc_offset_minutes = first->utc_offset_minutes};

    if (first->same_child_territory != 0) {
        add_territory(&line, first->same_child_territory);
        kz_phrase_add(&line, " → ");
    }
    add_territory(&line, first->territory);
    if (operation->queues.count > 0) add_birth_years(&line, operation);
    add_field(&line, "applications");
    kz_phrase_add_value(&line, KZ_VALUE_NUMBER, operation->applications.count);
    if (operation->waiting_count > 0) {
        add_field(&line, "left_waiting");
        kz_phrase_add_value(&line, KZ_VALUE_NUMBER, operation->waiting_count);
    }
    add_field(&line, "written_by");
    for (uint32_t i = 0; i < operation->authors.count; i++) {
        kz_action_text_author(catalogue, &operation->authors.items[i], author, sizeof author);
        if (i > 0) kz_phrase_add(&line, ", ");
        kz_phrase_add(&line, author);
    }
    add_field(&line, "period");
    add_minute(&line, first->time);
    kz_phrase_add(&line, " – ");
    add_minute(&line, operation->last_time);
    kz_phrase_finish_as_text(&line, out, KZ_ACTION_EFFECT_SIZE);
}
