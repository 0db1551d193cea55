/* SPDX-License-Identifier: Apache-2.0 */
/* Appends the queue and the values of an entry to the cells of its summary. */
#include "client/replay/report/journal/journal_writer.h"

#include "client/replay/explain/section_table.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/journal/entry_fields.h"
#include "client/replay/report/journal/state_difference.h"
#include "statemachine/base/assert.h"

void kz_journal_writer_init(struct kz_journal_writer *writer, struct kz_csv *csv,
                            struct kz_machine *empty)
{
    const struct kz_phrase phrase = {.catalogue = csv->catalogue};
    *writer = (struct kz_journal_writer){csv, empty, phrase, phrase};
    kz_action_text_columns(csv);
    kz_csv_message(csv, "table", "birth_year");
    kz_csv_message(csv, "table", "kind");
    kz_csv_message(csv, "journal", "values_before");
    kz_csv_message(csv, "journal", "values_after");
    kz_csv_message(csv, "journal", "fields");
    kz_csv_end_row(csv);
}

void kz_journal_writer_finish(struct kz_journal_writer *writer)
{
    kz_machine_destroy(writer->before);
    kz_phrase_finish(&writer->membership);
    kz_phrase_finish(&writer->fingerprint);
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

void kz_journal_writer_row(struct kz_journal_writer *writer, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_action *action,
                           uint32_t kinds)
{
    struct kz_csv *csv = writer->csv;
    struct kz_phrase fields = {csv->catalogue, machine,
                               .utc_offset_minutes = action->utc_offset_minutes};
    struct kz_phrase sides[2] = {fields, fields};
    sides[0].machine = writer->before;

    const struct kz_phrase *replaced = replaced_by(writer, action);
    if (replaced != NULL) {
        if (replaced->size > 0) kz_phrase_add(&sides[0], replaced->text);
        kz_entry_fields_describe(&sides[1], entry);
    } else if (action->result == KZ_RESULT_OK) {
        kz_state_difference_describe(sides, entry);
        add_sections(sides, action);
    }
    kz_entry_fields_describe(&fields, entry);

    kz_action_text_cells(csv, machine, action, kinds);
    write_queue(csv, action);
    kz_phrase_finish_as_cell(&sides[0], csv);
    kz_phrase_finish_as_cell(&sides[1], csv);
    kz_phrase_finish_as_cell(&fields, csv);
    kz_csv_end_row(csv);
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
