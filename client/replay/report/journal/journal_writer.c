/* SPDX-License-Identifier: Apache-2.0 */
/* Divides the effects of an entry into rows. */
#include "client/replay/report/journal/journal_writer.h"

#include "client/replay/explain/section_table.h"
#include "client/replay/favour/array.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/journal/entry_fields.h"
#include "client/replay/report/journal/state_difference.h"
#include "statemachine/base/assert.h"

/* The entry whose rows are being written. */
struct entry_rows {
    struct kz_journal_writer *writer;
    const struct kz_entry *entry;
    const struct kz_action *action;
    struct kz_phrase sides[2]; /* The next row's values before and after the entry. */
    uint32_t count;
};

void kz_journal_writer_init(struct kz_journal_writer *writer, struct kz_csv *csv,
                            struct kz_machine *empty,
                            bool (*selects)(const void *context, uint32_t territory),
                            const void *context)
{
    const struct kz_phrase phrase = {.catalogue = csv->catalogue};
    *writer = (struct kz_journal_writer){
        csv, empty, phrase, phrase, .selects = selects, .context = context};
    kz_action_text_columns(csv);
    kz_csv_message(csv, "table", "birth_year");
    kz_csv_message(csv, "table", "kind");
    kz_csv_message(csv, "journal", "values_before");
    kz_csv_message(csv, "journal", "values_after");
    kz_csv_message(csv, "journal", "fields");
    kz_csv_message(csv, "table", "territory_number");
    kz_csv_message(csv, "table", "kindergarten_number");
    kz_csv_message(csv, "journal", "row");
    kz_csv_end_row(csv);
}

void kz_journal_writer_finish(struct kz_journal_writer *writer)
{
    kz_machine_destroy(writer->before);
    kz_phrase_finish(&writer->membership);
    kz_phrase_finish(&writer->fingerprint);
    kz_entry_changes_finish(&writer->changes);
}

/* Returns the remembered fields that ACTION replaces, or NULL if it replaces none. */
static struct kz_phrase *replaced_by(struct kz_journal_writer *writer,
                                     const struct kz_action *action)
{
    if (action->is_fingerprint) return &writer->fingerprint;
    return action->type == KZ_MEMBERSHIP ? &writer->membership : NULL;
}

static void write_queue(struct kz_csv *csv, const struct kz_action *action)
{
    if (action->birth_year == 0) {
        kz_csv_empty_cell(csv);
        kz_csv_empty_cell(csv);
        return;
    }
    kz_csv_number(csv, action->birth_year);
    kz_csv_message(csv, "kind", kz_enum_name(&kz_kind_names, action->kind));
}

/* The state machine does not interpret details, so its comparison cannot show a section. */
static void add_sections(struct kz_phrase sides[static 2], const struct kz_action *action)
{
    const struct kz_details_section *pair = action->change.section;
    if (action->type != KZ_DETAILS || kz_section_is_same(pair[0], pair[1])) return;
    for (int side = 0; side < 2; side++) {
        kz_phrase_separate(&sides[side], "; ");
        kz_phrase_add_label(&sides[side], "section");
        kz_phrase_add_section(&sides[side], pair[side]);
    }
}

/* Writes a row about SUBJECT, and empties the two sides. */
static void write_row(struct entry_rows *rows, const struct kz_action *subject, uint64_t kinds)
{
    struct kz_csv *csv = rows->writer->csv;
    const struct kz_machine *machine = rows->sides[1].machine;
    struct kz_phrase fields = {csv->catalogue, machine,
                               .utc_offset_minutes = subject->utc_offset_minutes};
    if (rows->count == 0) kz_entry_fields_describe(&fields, rows->entry);

    kz_action_text_cells(csv, machine, rows->action, subject, kinds);
    write_queue(csv, subject);
    kz_phrase_finish_as_cell(&rows->sides[0], csv);
    kz_phrase_finish_as_cell(&rows->sides[1], csv);
    kz_phrase_finish_as_cell(&fields, csv);
    kz_csv_optional(csv, subject->territory);
    kz_csv_optional(csv, subject->kindergarten);
    kz_csv_number(csv, ++rows->count);
    kz_csv_end_row(csv);
    rows->writer->row_count++;
}

static void write_first_row(struct entry_rows *rows, uint64_t kinds)
{
    const struct kz_action *action = rows->action;
    const struct kz_queue_id queue = {action->territory, action->birth_year, action->kind};
    const struct kz_phrase *replaced = replaced_by(rows->writer, action);
    if (replaced != NULL) {
        if (replaced->size > 0) kz_phrase_add(&rows->sides[0], replaced->text);
        kz_entry_fields_describe(&rows->sides[1], rows->entry);
    } else if (action->result == KZ_RESULT_OK) {
        kz_state_difference_named_object(rows->sides, rows->entry);
        if (action->application != 0)
            kz_state_difference_application(rows->sides, action->application);
        if (action->kindergarten != 0 && action->birth_year != 0)
            kz_state_difference_places(rows->sides, action->kindergarten, queue);
        add_sections(rows->sides, action);
    }
    write_row(rows, action, kinds);
}

/* Begins a further row in QUEUE, of which only the territory must be set. Returns false if the
 * journal does not include that territory. */
static bool begin_row(struct entry_rows *rows, struct kz_queue_id queue,
                      struct kz_action *out_subject)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (!rows->writer->selects(rows->writer->context, queue.territory)) return false;

    bool exists =
        kz_machine_territory(rows->sides[1].machine, queue.territory, &territory, &policy);
    KZ_ASSERT(exists);
    for (int side = 0; side < 2; side++)
        rows->sides[side].utc_offset_minutes = territory.utc_offset_minutes;
    *out_subject = (struct kz_action){
        .utc_offset_minutes = territory.utc_offset_minutes,
        .old_category = KZ_CATEGORY_END,
        .new_category = KZ_CATEGORY_END,
        .kind = queue.kind,
        .birth_year = queue.birth_year,
        .territory = queue.territory,
    };
    return true;
}

static void write_applications(struct entry_rows *rows)
{
    struct kz_action subject;
    struct kz_entry_changes *changes = &rows->writer->changes;
    kz_entry_changes_read(changes, rows->sides[1].machine);
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct kz_machine_change *change = &changes->items[i];
        if (change->application == rows->action->application ||
            !begin_row(rows, change->after.queue, &subject))
            continue;
        subject.application = change->application;
        subject.kindergarten = kz_action_kindergarten_of(change);
        if (subject.kindergarten == 0) subject.kindergarten = change->before.attends;
        kz_state_difference_application(rows->sides, change->application);
        write_row(rows, &subject, 0);
    }
}

static int64_t key_of(uint32_t kindergarten, uint16_t birth_year, uint8_t kind)
{
    return (int64_t)kindergarten << 24 | birth_year << 8 | kind;
}

static int by_key(const void *left, const void *right)
{
    const struct kz_place_totals *a = left;
    const struct kz_place_totals *b = right;
    return kz_array_order(key_of(a->kindergarten, a->queue.birth_year, a->queue.kind),
                          key_of(b->kindergarten, b->queue.birth_year, b->queue.kind));
}

/* The state machine may list a group of places twice, or although it did not change. */
static void write_places(struct entry_rows *rows)
{
    const struct kz_action *action = rows->action;
    const struct kz_place_totals named = {
        action->kindergarten, .queue = {action->territory, action->birth_year, action->kind}};
    struct kz_action subject;
    struct kz_place_totals totals;
    KZ_ARRAY(struct kz_place_totals) groups = {0};
    for (uint32_t cursor = 0;
         kz_machine_next_changed_totals(rows->sides[1].machine, &cursor, &totals);)
        if (by_key(&totals, &named) != 0) KZ_ARRAY_PUSH(groups, totals);
    KZ_ARRAY_SORT(groups, by_key);

    for (uint32_t i = 0; i < groups.count; i++) {
        const struct kz_place_totals *group = &groups.items[i];
        if ((i > 0 && by_key(group - 1, group) == 0) || !begin_row(rows, group->queue, &subject))
            continue;
        subject.kindergarten = group->kindergarten;
        kz_state_difference_places(rows->sides, group->kindergarten, group->queue);
        if (rows->sides[1].size > 0) write_row(rows, &subject, 0);
    }
    free(groups.items);
}

/* A `version` entry can change a setting of every territory (R61). */
static void write_territories(struct entry_rows *rows)
{
    struct kz_action subject;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    for (uint32_t i = 1; kz_machine_territory_at(rows->sides[1].machine, i, &fields, &policy);
         i++) {
        if (!begin_row(rows, (struct kz_queue_id){.territory = fields.territory}, &subject))
            continue;
        kz_state_difference_territory(rows->sides, fields.territory);
        if (rows->sides[1].size > 0) write_row(rows, &subject, 0);
    }
}

static bool concerns_every_territory(const struct kz_action *action)
{
    return action->territory == 0 &&
           (action->type == KZ_CALENDAR || action->type == KZ_VERSION_ENTRY ||
            action->type == KZ_ACTOR || action->type == KZ_DETAILS);
}

void kz_journal_writer_rows(struct kz_journal_writer *writer, const struct kz_machine *machine,
                            const struct kz_entry *entry, const struct kz_action *action,
                            uint64_t kinds)
{
    const struct kz_phrase side = {writer->csv->catalogue, machine,
                                   .utc_offset_minutes = action->utc_offset_minutes};
    struct entry_rows rows = {writer, entry, action, .sides = {side, side}};
    rows.sides[0].machine = writer->before;
    if (!concerns_every_territory(action) && !writer->selects(writer->context, action->territory))
        return;

    write_first_row(&rows, kinds);
    if (action->result != KZ_RESULT_OK) return;
    if (action->type == KZ_VERSION_ENTRY) write_territories(&rows);
    write_applications(&rows);
    write_places(&rows);
}

void kz_journal_writer_advance(struct kz_journal_writer *writer, const struct kz_entry *entry,
                               const struct kz_action *action)
{
    struct kz_outcome outcome;
    enum kz_status status = kz_machine_apply(writer->before, action->index, entry, &outcome);
    KZ_ASSERT(status == KZ_OK); /* The caller's machine has applied the same entries. */

    struct kz_phrase *replaced = replaced_by(writer, action);
    if (replaced == NULL) return;
    kz_phrase_finish(replaced);
    kz_entry_fields_describe(replaced, entry);
}
