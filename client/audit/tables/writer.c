/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the rows of each entry during a replay, and then those of the last state. */
#include "client/audit/tables/writer.h"

#include "client/audit/morning_positions.h"
#include "client/audit/tables/cells.h"
#include "client/audit/tables/entry_row.h"
#include "client/common/json/json_writer.h"
#include "client/replay/explain/application_map.h"
#include "log/files/directory.h"
#include "statemachine/base/infallible_allocation.h"

#include <search.h>

struct tables_writer {
    FILE *const *files;
    enum kz_status status; /* The first failure of a write, which ERROR describes. */
    struct kz_error *error;
    uint64_t row_counts[KZ_TABLES_SCRIPT];
    struct kz_entry_rows entry_rows;
    struct kz_entry_changes changes;
    struct kz_morning_positions positions;
    /* The UTC offset at which each application was entered. Its `applied_at` always has that one,
     * so that the text changes only with the time. */
    struct kz_application_map offsets;
    void *places; /* A tsearch() tree of the last written struct kz_place_totals. */
    char row[KZ_ROW_SIZE_MAX];
};

/* Writes the cells from the start of the writer's row to END. */
static void write_row(struct tables_writer *writer, enum kz_tables_file table, char *end)
{
    size_t size = (size_t)(end - writer->row);

    KZ_ASSERT(size > 0 && size <= sizeof writer->row);
    end[-1] = '\n';
    writer->row_counts[table]++;
    if (writer->status == KZ_OK && fwrite(writer->row, 1, size, writer->files[table]) != size)
        writer->status = kz_file_fail("write", kz_tables_file_name(table), writer->error);
}

static char *put_wishes(char *out, const uint32_t wishes[static KZ_WISHES_MAX])
{
    out = stpcpy(out, "\"[");
    for (unsigned i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++)
        out = kz_put_unsigned(stpcpy(out, i == 0 ? "" : ","), wishes[i]);
    return kz_cell_word(out, "]\"");
}

static char *put_standing(char *out, const struct tables_writer *writer, uint64_t application,
                          const struct kz_machine_standing *standing)
{
    int32_t offset = (int32_t)kz_application_map_get(&writer->offsets, (uint32_t)application);

    out = kz_cell_word(out, kz_enum_name(&kz_application_state_names, standing->state));
    out = kz_cell_number(out, standing->queue.territory);
    out = kz_cell_number(out, standing->queue.birth_year);
    out = kz_cell_word(out, kz_enum_name(&kz_kind_names, standing->queue.kind));
    out = kz_cell_word(out, kz_enum_name(&kz_category_names, standing->category));
    out = kz_cell_time(out, standing->applied_at, offset);
    out = kz_cell_number(out, standing->owed);
    out = kz_cell_number(out, standing->unused);
    out = kz_cell_optional(out, kz_standing_kindergarten(standing));
    out = kz_cell_optional(out, standing->destination);
    out = kz_cell_number(out, standing->confirmed);
    out = kz_cell_date(out, standing->last_day);
    out = kz_cell_date(out, standing->until);
    out = put_wishes(out, standing->wishes);
    out = kz_cell_optional(out, standing->twin);
    return kz_cell_optional(out, standing->transfer);
}

/* ---- The rows of one entry ---- */

static char *put_changed(char *out, const struct kz_machine_change *change)
{
    unsigned columns = kz_change_columns(change);

    for (unsigned i = 0; i < KZ_COLUMN_END; i++)
        if ((columns >> i & 1) != 0)
            out = stpcpy(stpcpy(out, kz_change_column_names[i]), columns >> i == 1 ? "" : " ");
    return kz_cell_word(out, "");
}

static void write_change(struct tables_writer *writer, const struct kz_replay_step *step,
                         const struct kz_machine_change *change, uint32_t position)
{
    bool is_subject = change->application == kz_record_application(step->entry);
    char *out = kz_cell_number(writer->row, (int64_t)step->index);

    out = kz_cell_number(out, (int64_t)change->application);
    if (change->application == step->index) {
        int32_t offset = kz_entry_row_offset(step->machine, change->after.queue.territory);
        kz_application_map_set(&writer->offsets, (uint32_t)change->application, (uint32_t)offset);
        out = kz_cell_word(kz_cell_word(out, "new"), "");
    } else {
        out = put_changed(out, change);
        out = kz_cell_word(out, kz_enum_name(&kz_application_state_names, change->before.state));
    }
    out = put_standing(out, writer, change->application, &change->after);
    write_row(writer, KZ_TABLES_CHANGES, kz_cell_optional(out, is_subject ? position : 0));
}

static int compare_places(const void *a, const void *b)
{
    const struct kz_place_totals *one = a;
    const struct kz_place_totals *other = b;

    if (one->kindergarten != other->kindergarten)
        return one->kindergarten < other->kindergarten ? -1 : 1;
    if (one->queue.kind != other->queue.kind) return one->queue.kind - other->queue.kind;
    return one->queue.birth_year - other->queue.birth_year;
}

/* The state machine also lists totals that stayed the same, so the last written ones are kept. */
static void write_places(struct tables_writer *writer, uint64_t index,
                         const struct kz_place_totals *now)
{
    struct kz_place_totals **last = tfind(now, &writer->places, compare_places);

    if (last == NULL) {
        struct kz_place_totals *none = kz_alloc_zeroed(sizeof *none);
        *none = (struct kz_place_totals){.kindergarten = now->kindergarten, .queue = now->queue};
        last = tsearch(none, &writer->places, compare_places);
        if (last == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    }
    if ((*last)->free == now->free && (*last)->open == now->open) return;
    **last = *now;

    char *out = kz_cell_number(writer->row, (int64_t)index);
    out = kz_cell_number(out, now->kindergarten);
    out = kz_cell_number(out, now->queue.birth_year);
    out = kz_cell_word(out, kz_enum_name(&kz_kind_names, now->queue.kind));
    out = kz_cell_number(out, now->free);
    write_row(writer, KZ_TABLES_PLACE_CHANGES, kz_cell_number(out, now->open));
}

static void preview(void *context, const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct tables_writer *writer = context;
    kz_morning_positions_preview(&writer->positions, machine, entry);
}

static enum kz_status write_step(void *context, const struct kz_replay_step *step,
                                 struct kz_error *error)
{
    struct tables_writer *writer = context;
    struct kz_place_totals totals;
    uint32_t position = kz_morning_positions_take(&writer->positions, step);

    KZ_ASSERT(error == writer->error);
    kz_entry_changes_read(&writer->changes, step->machine);
    write_row(writer, KZ_TABLES_ENTRIES,
              kz_entry_row_put(writer->row, &writer->entry_rows, step, &writer->changes));
    for (uint32_t i = 0; i < writer->changes.count; i++)
        write_change(writer, step, &writer->changes.items[i], position);
    for (uint32_t cursor = 0; kz_machine_next_changed_totals(step->machine, &cursor, &totals);)
        write_places(writer, step->index, &totals);
    return writer->status;
}

/* ---- The rows of the last state ---- */

static void write_applications(struct tables_writer *writer, const struct kz_machine *machine)
{
    struct kz_application_view view = {.number = 0};
    struct kz_machine_standing standing;

    while (
        kz_machine_application(machine, kz_machine_next_application(machine, view.number), &view) &&
        kz_machine_standing(machine, view.number, &standing)) {
        char *out = kz_cell_number(writer->row, (int64_t)view.number);
        out = kz_cell_hex(out, view.child, KZ_ID_SIZE);
        out = kz_cell_optional(out, view.position);
        write_row(writer, KZ_TABLES_APPLICATIONS,
                  put_standing(out, writer, view.number, &standing));
    }
}

static char *put_details(char *out, const struct kz_machine *machine, uint32_t territory,
                         uint32_t kindergarten)
{
    struct kz_text content = {"", 0};

    (void)kz_machine_details(machine, territory, kindergarten, &content);
    return kz_cell_text(out, content.bytes, content.size);
}

static void write_kindergartens(struct tables_writer *writer, const struct kz_machine *machine)
{
    struct kz_kindergarten_fields fields;

    for (uint32_t i = 1; kz_machine_kindergarten_at(machine, i, &fields); i++) {
        char *out = kz_cell_number(writer->row, fields.kindergarten);
        out = kz_cell_number(out, fields.territory);
        out = kz_cell_text(out, fields.name.bytes, fields.name.size);
        out = kz_cell_number(out, fields.open);
        write_row(writer, KZ_TABLES_KINDERGARTENS,
                  put_details(out, machine, fields.territory, fields.kindergarten));
    }
}

static void write_territories(struct tables_writer *writer, const struct kz_machine *machine)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &fields, &policy); i++) {
        char *out = kz_cell_number(writer->row, fields.territory);
        out = kz_cell_text(out, fields.name.bytes, fields.name.size);
        out = kz_cell_number(out, fields.utc_offset_minutes);
        out = put_details(out, machine, fields.territory, 0);
        write_row(writer, KZ_TABLES_TERRITORIES, kz_entry_row_put_settings(out, &policy));
    }
}

static void write_actors(struct tables_writer *writer, const struct kz_machine *machine)
{
    struct kz_actor_fields fields;

    for (uint32_t i = 1; kz_machine_actor_at(machine, i, &fields); i++) {
        char *out = kz_cell_number(writer->row, fields.number);
        out = kz_cell_word(out, kz_enum_name(&kz_role_names, fields.role));
        out = kz_cell_optional(out, fields.territory);
        out = kz_cell_optional(out, fields.kindergarten);
        write_row(writer, KZ_TABLES_ACTORS, kz_cell_hex(out, fields.key_hash, KZ_HASH_SIZE));
    }
}

static void write_verdict(struct tables_writer *writer, const struct kz_verdict *verdict,
                          uint64_t last)
{
    unsigned restore_count = 0;

    while (restore_count < verdict->restore_count && verdict->restores[restore_count].kept < last)
        restore_count++;
    char *out = kz_cell_number(writer->row, (int64_t)last);
    out = kz_cell_word(out, kz_verdict_level_name(verdict->level));
    out = kz_cell_number(out, verdict->has_former_keys);
    out = kz_cell_number(out, restore_count);
    out = kz_cell_word(out, kz_verdict_flaw_name(verdict->flaw));
    write_row(writer, KZ_TABLES_LEDGER, kz_cell_optional(out, (int64_t)verdict->flaw_index));
}

enum kz_status kz_tables_write(struct kz_log *log, const struct kz_verdict *verdict, uint64_t last,
                               FILE *const files[static KZ_TABLES_FILE_COUNT],
                               struct kz_error *error)
{
    struct tables_writer writer = {.files = files, .error = error};
    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {.log = log,
                                     .to = last,
                                     .verb = "written",
                                     .before_step = preview,
                                     .on_step = write_step,
                                     .context = &writer};

    kz_tables_write_headings(files);
    enum kz_status status = kz_replay_run(&replay, &machine, error);
    if (status == KZ_OK) {
        write_applications(&writer, machine);
        write_kindergartens(&writer, machine);
        write_territories(&writer, machine);
        write_actors(&writer, machine);
        write_verdict(&writer, verdict, last);
        kz_tables_write_script(files[KZ_TABLES_SCRIPT], writer.row_counts);
        status = writer.status;
    }
    kz_machine_destroy(machine);
    kz_entry_changes_finish(&writer.changes);
    kz_morning_positions_finish(&writer.positions);
    kz_application_map_finish(&writer.offsets);
    tdestroy(writer.places, free);
    return status;
}
