/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why `kezek load` could not import a second application for the same child. The command
 * remembers each child that it has imported. When a child appears again, the command prints the
 * dates of both applications.
 *
 * The refused application may have the earlier date, which is often the correct one. The user must
 * notice this before ending the import of the territory's old waiting list, because backdated
 * applications are refused after that.
 */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/record/date.h"

#include <inttypes.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An imported child. The fields `child`, `territory` and `kind` form the search key, because a
 * child may have only one live application per territory and kind of queue (rule R14). The other
 * fields describe the application. */
struct loaded_child {
    uint8_t child[KZ_ID_SIZE];
    uint32_t territory;
    uint8_t kind;
    uint64_t line;
    uint64_t application;
    int64_t applied_at;
};

static int compare(const void *a, const void *b)
{
    const struct loaded_child *first = a;
    const struct loaded_child *second = b;
    int order = memcmp(first->child, second->child, KZ_ID_SIZE);
    if (order != 0) return order;
    if (first->territory != second->territory) return first->territory < second->territory ? -1 : 1;
    return first->kind - second->kind;
}

/* Fills OUT with the child and the application in OUTCOME. Returns false if the command is not an
 * application, or has no explicit date. Only applications imported from an old waiting list have
 * such a date. */
static bool read_child(const struct kezek_outcome *outcome, struct loaded_child *out)
{
    struct kz_entry entry;
    if (kz_record_decode(outcome->record, outcome->record_size, &entry) != KZ_OK ||
        entry.type != KZ_APPLICATION || !entry.application.has_applied_at)
        return false;
    *out = (struct loaded_child){.territory = entry.application.territory,
                                 .kind = entry.application.kind,
                                 .application = outcome->index,
                                 .applied_at = entry.application.applied_at};
    memcpy(out->child, entry.application.child, KZ_ID_SIZE);
    return true;
}

void kz_load_note_child(struct load *load, uint64_t line, const struct kezek_outcome *outcome)
{
    struct loaded_child child;
    if (!read_child(outcome, &child)) return;
    child.line = line;
    struct loaded_child *copy = malloc(sizeof *copy);
    if (copy == NULL) return; /* Harmless: the copy only adds detail to an error message. */
    *copy = child;
    void *const *found = tsearch(copy, &load->children, compare);
    if (found == NULL || *found != copy) free(copy);
}

static const char *date_of(const struct load *load, int64_t time,
                           char out[static KZ_DATE_TEXT_SIZE])
{
    int32_t minutes = 0;
    kz_date_format(kz_date_at(time, load->utc_offset_minutes, &minutes), out);
    return out;
}

bool kz_load_explain_duplicate(const struct load *load, const struct kezek_outcome *outcome,
                               char out[static LOAD_REASON_SIZE])
{
    char now[KZ_DATE_TEXT_SIZE];
    char before[KZ_DATE_TEXT_SIZE];
    struct loaded_child child;
    if (!read_child(outcome, &child)) return false;
    void *const *found = tfind(&child, &load->children, compare);
    if (found == NULL) {
        (void)snprintf(out, LOAD_REASON_SIZE,
                       "the child already has a live application of this kind in the territory, or "
                       "attends a kindergarten there. "
                       "The date on this line is %s. To compare the dates, find the child's "
                       "pseudonym in the output of `kezek-audit table`",
                       date_of(load, child.applied_at, now));
        return true;
    }
    const struct loaded_child *first = *found;
    bool is_same_day =
        strcmp(date_of(load, first->applied_at, before), date_of(load, child.applied_at, now)) == 0;
    bool is_earlier = child.applied_at < first->applied_at;
    const char *difference = !is_same_day ? "but this line has "
                             : is_earlier ? "but this line has an earlier time on that day"
                                          : "and this line repeats the child and the date";
    int size = snprintf(out, LOAD_REASON_SIZE,
                        "line %" PRIu64 " imported this child with the date %s, %s%s", first->line,
                        before, difference, is_same_day ? "" : now);
    if (is_earlier)
        (void)snprintf(out + size, LOAD_REASON_SIZE - (size_t)size,
                       ". If the earlier date is correct, run `kezek withdraw %" PRIu64
                       "` and load this line with a new request id, before the register is closed",
                       first->application);
    return true;
}

void kz_load_forget_children(struct load *load)
{
    while (load->children != NULL) {
        struct loaded_child *child = *(struct loaded_child **)load->children;
        (void)tdelete(child, &load->children, compare);
        free(child);
    }
}
