/* SPDX-License-Identifier: Apache-2.0 */
/* The first authors of the applications' dates and privileges, in one linked list for each child.
 */
#include "client/replay/favour/copies.h"

#include "statemachine/base/xxh3_hash.h"

static uint32_t key_of(const uint8_t child[static KZ_ID_SIZE])
{
    return (uint32_t)kz_checksum(child, KZ_ID_SIZE) | 1;
}

/* Returns the record of APPLICATION under the pseudonym CHILD, and creates it if necessary. */
static struct kz_provenance *provenance_of(struct kz_change_log *log, uint32_t application,
                                           const uint8_t child[static KZ_ID_SIZE])
{
    const struct kz_provenance added = {
        application, .older = kz_application_map_get(&log->children, key_of(child))};
    for (uint32_t link = added.older; link != 0; link = log->provenances.items[link - 1].older)
        if (log->provenances.items[link - 1].application == application)
            return &log->provenances.items[link - 1];
    KZ_ARRAY_PUSH(log->provenances, added);
    kz_application_map_set(&log->children, key_of(child), log->provenances.count);
    return &log->provenances.items[log->provenances.count - 1];
}

/* Records that ACT gives VALUE to FACT of its application, which belongs to CHILD. */
static void give(struct kz_change_log *log, const struct kz_machine *machine, struct kz_act *act,
                 const uint8_t child[static KZ_ID_SIZE], enum kz_copied_fact fact, int64_t value)
{
    struct kz_application_view view;
    const struct kz_act *first = act;
    if (fact == KZ_COPIED_PRIVILEGE && value == KZ_GENERAL) return;

    for (uint32_t link = kz_application_map_get(&log->children, key_of(child)); link != 0;) {
        const struct kz_provenance *other = &log->provenances.items[link - 1];
        link = other->older;
        if (!kz_machine_application(machine, other->application, &view) ||
            memcmp(view.child, child, KZ_ID_SIZE) != 0 ||
            value != (fact == KZ_COPIED_DATE ? view.applied_at : view.category))
            continue;
        if (other->application == act->application) return; /* The entry repeats the value. */
        first = other->firsts[fact];
    }
    provenance_of(log, act->application, child)->firsts[fact] = first;
    if (first == NULL) return;
    if (first != act) act->sources[fact] = first;
    if (act->original == NULL || act->original->index < first->index) act->original = first;
    act->is_import &= first->is_import;
}

/* An `identify` is the first entry that gives the application's facts to the new child. Otherwise
 * a borrowed pseudonym could shift the blame to the author of another child's facts. */
static void change_child(struct kz_change_log *log, struct kz_act *act, const uint8_t *old_child,
                         const uint8_t *new_child)
{
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, act->application);
    for (struct kz_fact_change *change = subject->newest; change != NULL; change = change->older)
        change->act->original = NULL;
    for (int fact = 0; fact < KZ_COPIED_END; fact++) {
        act->sources[fact] = provenance_of(log, act->application, old_child)->firsts[fact];
        provenance_of(log, act->application, new_child)->firsts[fact] = act;
    }
}

void kz_copies_take(struct kz_change_log *log, const struct kz_machine *machine,
                    const struct kz_entry *entry, struct kz_act *act)
{
    struct kz_application_view view;
    if (entry->type == KZ_APPLICATION) {
        const struct kz_application_fields *fields = &entry->application;
        (void)provenance_of(log, (uint32_t)log->index, fields->child);
        if (act == NULL) return;
        if (fields->has_applied_at)
            give(log, machine, act, fields->child, KZ_COPIED_DATE, fields->applied_at);
        give(log, machine, act, fields->child, KZ_COPIED_PRIVILEGE, fields->category);
    }
    if (!kz_machine_application(machine, act->application, &view)) return;
    if (entry->type == KZ_REDATE)
        give(log, machine, act, view.child, KZ_COPIED_DATE, entry->redate.applied_at);
    if (entry->type == KZ_RECLASSIFY)
        give(log, machine, act, view.child, KZ_COPIED_PRIVILEGE, entry->reclassify.category);
    if (entry->type == KZ_IDENTIFY && memcmp(view.child, entry->identify.child, KZ_ID_SIZE) != 0)
        change_child(log, act, view.child, entry->identify.child);
}
