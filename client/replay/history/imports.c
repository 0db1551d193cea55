/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the untouched applications of each imported file, and groups their removals in series. */
#include "client/replay/history/imports.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/import_request.h"

#define SERIES_PAUSE_MS \
    (3 * INT64_C(86400000)) /* An interrupted undo may resume after a weekend. */
#define TOUCHED_PER_REMOVED 10

struct kz_imported_file {
    int64_t entered_time; /* The time of its latest application. */
    uint32_t remaining;   /* Its untouched applications that are live or attend. */
    uint32_t touched;
    uint32_t series;  /* The first removal of its open series, or 0. */
    uint32_t removed; /* The applications that this series has removed. */
};

struct kz_import_removal {
    uint32_t index;
    uint32_t restored_index; /* The entry that restored the application, or 0. */
    uint32_t previous;       /* The application's previous removal, or 0. */
    uint32_t series;         /* The first removal of its series, which has the next two fields. */
    int64_t series_time;
    uint32_t undo_index; /* The entry with which the series became an undo, or 0. */
};

static struct kz_import_removal *removal_at(const struct kz_imports *imports, uint32_t ordinal)
{
    return ordinal == 0 ? NULL : &imports->removals[ordinal - 1];
}

static struct kz_import_removal *last_removal(const struct kz_imports *imports,
                                              uint32_t application)
{
    return removal_at(imports, kz_application_map_get(&imports->last_removals, application));
}

static void take_application(struct kz_imports *imports, const struct kz_step *step)
{
    uint32_t ordinal = kz_application_map_get(&imports->file_ordinals, step->detail);

    if (ordinal == 0) {
        imports->files = kz_alloc_reserve(imports->files, imports->file_count,
                                          &imports->file_capacity, sizeof *imports->files);
        imports->files[imports->file_count] = (struct kz_imported_file){.remaining = 0};
        ordinal = ++imports->file_count;
        kz_application_map_set(&imports->file_ordinals, step->detail, ordinal);
    }
    struct kz_imported_file *file = &imports->files[ordinal - 1];
    file->entered_time = step->time;
    file->remaining++;
    file->series = 0;
    kz_application_map_set(&imports->untouched, step->application, ordinal);
}

/* Appends the removal that STEP is, as a member of the series whose first removal is SERIES. */
static void add_removal(struct kz_imports *imports, const struct kz_step *step, uint32_t series)
{
    imports->removals = kz_alloc_reserve(imports->removals, imports->removal_count,
                                         &imports->removal_capacity, sizeof *imports->removals);
    imports->removals[imports->removal_count++] = (struct kz_import_removal){
        .index = step->index,
        .previous = kz_application_map_get(&imports->last_removals, step->application),
        .series = series,
        .undo_index = step->detail == KZ_IMPORT_UNDO ? step->index : 0,
    };
    kz_application_map_set(&imports->last_removals, step->application, imports->removal_count);
}

static void take_removal(struct kz_imports *imports, struct kz_imported_file *file,
                         const struct kz_step *step)
{
    uint32_t ordinal = imports->removal_count + 1;

    KZ_ASSERT(file->remaining > 0);
    file->remaining--;
    if (step->detail != KZ_IMPORT_UNSTATED) {
        add_removal(imports, step, ordinal); /* It is a series of its own, which never grows. */
        return;
    }
    if (file->series == 0 ||
        step->time - removal_at(imports, file->series)->series_time >= SERIES_PAUSE_MS) {
        file->series = ordinal;
        file->removed = 0;
    }
    add_removal(imports, step, file->series);

    struct kz_import_removal *series = removal_at(imports, file->series);
    file->removed++;
    series->series_time = step->time;
    if (series->undo_index == 0 && file->removed >= file->remaining &&
        file->removed > file->touched / TOUCHED_PER_REMOVED)
        series->undo_index = step->index;
}

/* Takes a STEP of an application that REMOVAL has ended. */
static void take_after_removal(struct kz_imported_file *file, struct kz_import_removal *removal,
                               const struct kz_step *step)
{
    if (step->type != KZ_REINSTATE && step->type != KZ_ATTEND) return;
    removal->restored_index = step->index;
    file->remaining++;
    file->removed -= removal->series == file->series;
}

bool kz_imports_take(struct kz_imports *imports, const struct kz_step *step)
{
    bool is_import = step->operation == KZ_OPERATION_IMPORT;

    if (step->type == KZ_APPLICATION) {
        if (is_import) take_application(imports, step);
        return false;
    }
    if (step->application == 0) return false;
    uint32_t ordinal = kz_application_map_get(&imports->untouched, step->application);
    if (ordinal == 0) return false;

    struct kz_imported_file *file = &imports->files[ordinal - 1];
    struct kz_import_removal *removal = last_removal(imports, step->application);
    if (step->type == KZ_REST && step->author == KZ_AUTHOR_FAMILY &&
        step->time - file->entered_time < KZ_IMPORT_REST_MS)
        return true;
    if (removal != NULL && removal->restored_index == 0) {
        take_after_removal(file, removal, step);
        if (removal->restored_index == 0) return false;
    }
    if (!is_import) {
        file->remaining--;
        file->touched++;
        kz_application_map_set(&imports->untouched, step->application, 0);
    } else if (kz_type_is_ending(step->type)) {
        take_removal(imports, file, step);
    }
    return false;
}

uint32_t kz_imports_find_undo(const struct kz_imports *imports, uint32_t application, uint64_t to)
{
    const struct kz_import_removal *removal = last_removal(imports, application);

    while (removal != NULL && removal->index > to)
        removal = removal_at(imports, removal->previous);
    if (removal == NULL || (removal->restored_index != 0 && removal->restored_index <= to))
        return 0;
    uint32_t undo_index = removal_at(imports, removal->series)->undo_index;
    return undo_index != 0 && undo_index <= to ? removal->index : 0;
}

int64_t kz_imports_series_time(const struct kz_imports *imports, uint32_t application)
{
    const struct kz_import_removal *removal = last_removal(imports, application);

    return removal == NULL || removal->restored_index != 0
               ? 0
               : removal_at(imports, removal->series)->series_time;
}

void kz_imports_finish(struct kz_imports *imports)
{
    free(imports->files);
    free(imports->removals);
    kz_application_map_finish(&imports->file_ordinals);
    kz_application_map_finish(&imports->untouched);
    kz_application_map_finish(&imports->last_removals);
    *imports = (struct kz_imports){.file_count = 0};
}
