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

/* Returns true if nobody answers for a fact that a join copies from FIRST, which may be NULL. A
 * recent import counts if the town's own import had ended before it. Otherwise a false date could
 * enter the town through a village that was made up for the purpose. */
static bool is_inherited(struct kz_change_log *log, const struct kz_act *first)
{
    uint32_t import_end = kz_change_log_territory(log, log->part.town)->import_end;
    return first == NULL || (first->is_import && (!kz_change_log_is_recent(log, first) ||
                                                  import_end == 0 || first->index < import_end));
}

bool kz_copies_prepare_join(const struct kz_change_log *log, const struct kz_machine *machine,
                            struct kz_act *act)
{
    struct kz_machine_standing standing;
    enum kz_entry_type type = act->type;

    if (type == KZ_APPLICATION || type == KZ_REDATE || type == KZ_RECLASSIFY) {
        act->is_import = true; /* Until give() finds a source that somebody answers for. */
    } else if (type == KZ_WITHDRAW) {
        /* A join never ends a call or a referral. */
        (void)kz_machine_standing(machine, act->application, &standing);
        if (standing.state == KZ_CALLED || standing.state == KZ_REFERRED)
            act->reorganising = KZ_REORGANISING_NONE;
    } else if (type == KZ_TWIN || type == KZ_REST || type == KZ_POSTPONE) {
        const struct kz_fact_change *change =
            kz_change_log_last(log, kz_change_log_find(log, &log->applications, log->part.original),
                               type == KZ_TWIN ? KZ_FACT_TWIN : KZ_FACT_STANDING);
        if (change == NULL || change->act->is_step) return false;
        act->original = act->sources[KZ_COPIED_OTHER] = kz_act_original(change->act);
        act->time = act->original->time;
    } else {
        return false;
    }
    return true;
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
    bool is_join = act->reorganising == KZ_REORGANISING_JOIN;
    if (is_join && is_inherited(log, first)) {
        act->inherited |= 1U << (fact == KZ_COPIED_DATE ? KZ_FACT_DATE : KZ_FACT_CATEGORY);
        return;
    }
    if (first == NULL) return;
    if (first != act) act->sources[fact] = first;
    if (act->original == NULL || act->original->index < first->index) act->original = first;
    act->is_import &= first->is_import && !is_join;
    /* A join does not make a change recent again. */
    if (is_join) act->time = act->original->time;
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
