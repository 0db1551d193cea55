/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the imports in the queue change index, to find out which were undone.
 *
 * An undo and a later file's correction end an application with the same entry, whose request id
 * says which it is. Earlier releases did not state that, so their entries are told apart by their
 * number: a correction removes a few children of a file, whereas an undo removes all that nobody
 * has touched.
 *
 * An application is *untouched* while only imports have written about it. A *removal* is an
 * import's ending of an untouched application. A *series* is the removals from one file without a
 * pause of three days or a new application of that file. It becomes an undo once it has removed at
 * least as many untouched applications as the file has left, and more than a tenth as many as
 * others have touched. The second condition excludes a correction of the last few children of an
 * old file.
 *
 * Nothing is stored, so the index passes all its steps when it is opened. The functions abort the
 * process if memory runs out. */
#ifndef KZ_HISTORY_IMPORTS_H
#define KZ_HISTORY_IMPORTS_H

#include "client/replay/explain/application_map.h"
#include "client/replay/explain/entry_queue_changes.h"

/* A zeroed struct is the state before the first entry. Ordinals count from 1. */
struct kz_imports {
    struct kz_imported_file *files;
    uint32_t file_count;
    uint32_t file_capacity;
    struct kz_import_removal *removals;
    uint32_t removal_count;
    uint32_t removal_capacity;
    struct kz_application_map file_ordinals; /* By kz_operation_read_file(). */
    struct kz_application_map untouched;     /* The file of each untouched application. */
    struct kz_application_map last_removals; /* The latest removal of each application. */
};

/* Takes the next STEP of the ledger. Returns true if it is the `rest` with which an import keeps a
 * child from being called. The gateway writes that with the family's code, so it has no mark. */
bool kz_imports_take(struct kz_imports *imports, const struct kz_step *step);

/* Returns the index of the entry that undid the import of APPLICATION, as of the entry TO. Returns
 * 0 if there is none, or if the application was restored. */
uint32_t kz_imports_find_undo(const struct kz_imports *imports, uint32_t application, uint64_t to);

/* Returns the time of the latest removal in the series that has removed APPLICATION, or 0. */
int64_t kz_imports_series_time(const struct kz_imports *imports, uint32_t application);

void kz_imports_finish(struct kz_imports *imports);

#endif
