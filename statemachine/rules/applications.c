/* SPDX-License-Identifier: Apache-2.0 */
/* The state transitions of applications, and the entries that create, change or withdraw an
 * application (R14 to R16a, R18a, R18b, R27, R38). The entries that reserve a place are in
 * claims_and_referrals.c.
 *
 * An application's state determines which sorted sets (state.h) contain it:
 *
 *   state         sets
 *   waiting       the sets of its queue and of each kindergarten that it wants
 *   called        `grants` of the bulletin from which it may choose a place
 *   referred      `referrals` of its territory
 *   paused        `pauses` of its territory
 *   other states  none
 *
 * Code that changes a field by which these sets are sorted must call kz_application_unlink() before
 * the change and kz_application_link() after it. The hash index `child_index` contains all
 * applications that are neither enrolled nor withdrawn.
 */
#include "statemachine/rules/internal.h"

#include <string.h>

/* The states in which an application's birth year, kind or date can be corrected (R15a, R38). */
#define CORRECTABLE_STATES (KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING) | KZ_IN(KZ_PAUSED))

/* For each state, the set of states from which an application may enter it. */
static const uint8_t entered_from[KZ_APPLICATION_STATE_END] = {
    [KZ_WAITING] = KZ_IN_ANY & ~KZ_IN(KZ_WAITING),
    [KZ_CALLED] = KZ_IN(KZ_WAITING),
    [KZ_RESTING] = KZ_IN_LIVE & ~KZ_IN(KZ_RESTING),
    [KZ_REFERRED] = KZ_IN(KZ_WAITING) | KZ_IN(KZ_CALLED) | KZ_IN(KZ_RESTING),
    [KZ_PAUSED] = KZ_IN(KZ_REFERRED),
    [KZ_ENROLLED] = KZ_IN(KZ_REFERRED),
    [KZ_WITHDRAWN] = KZ_IN_LIVE,
};
#define OWED_FROM (KZ_IN(KZ_WAITING) | KZ_IN(KZ_CALLED) | KZ_IN(KZ_REFERRED))

/* Inserts the application into the sorted sets for its current state. If INSERT is false, the
 * application is removed from these sets instead. */
static void update_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_application *application = kz_application_at(machine, slot);

    if (application->state == KZ_WAITING) {
        machine->waiting = insert ? machine->waiting + 1 : machine->waiting - 1;
        kz_preferences_update_sets(machine, slot, insert);
    } else if (application->state == KZ_CALLED) {
        struct kz_rank_key key = {application->since, application->number, slot};
        kz_set_change(machine, &kz_bulletin_at(machine, application->held)->grants, key, insert);
    } else if (application->state == KZ_REFERRED || application->state == KZ_PAUSED) {
        struct kz_territory *territory = kz_queue_territory(machine, application->queue);
        struct kz_rank_key key = {application->last_day, application->number, slot};
        bool is_paused = application->state == KZ_PAUSED;
        kz_set_change(machine, is_paused ? &territory->pauses : &territory->referrals, key, insert);
    }
}

struct kz_application *kz_application_unlink(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    update_sets(machine, slot, false);
    kz_queue_schedule_bulletin_check(machine, application->queue);
    return application;
}

void kz_application_link(struct kz_machine *machine, uint32_t slot)
{
    update_sets(machine, slot, true);
}

void kz_application_move(struct kz_machine *machine, uint32_t slot, struct kz_transition to)
{
    struct kz_application *application = kz_application_unlink(machine, slot);
    KZ_ASSERT(kz_is_in(application, to.flags == KZ_FLAG_OWED ? OWED_FROM : entered_from[to.state]));

    application->state = to.state;
    application->flags = (application->flags & KZ_FLAG_HAS_PREFERENCES) | to.flags;
    application->held = to.held;
    application->since = to.since;
    application->last_day = to.last_day;
    kz_application_link(machine, slot);
}

void kz_application_enter(struct kz_machine *machine, uint32_t slot, uint8_t state)
{
    KZ_ASSERT(state == KZ_WAITING || state == KZ_RESTING);
    kz_application_move(machine, slot, (struct kz_transition){.state = state});
}

void kz_application_owe(struct kz_machine *machine, uint32_t slot)
{
    kz_application_move(machine, slot, (struct kz_transition){KZ_WAITING, .flags = KZ_FLAG_OWED});
}

void kz_application_end(struct kz_machine *machine, uint32_t slot, uint8_t state)
{
    KZ_ASSERT(state == KZ_ENROLLED || state == KZ_WITHDRAWN);
    const struct kz_application *application = kz_application_at(machine, slot);
    kz_application_move(machine, slot, (struct kz_transition){.state = state});
    struct kz_preferences preferences = *kz_preferences_of(machine, slot);
    preferences.count = 0;
    kz_preferences_set(machine, slot, preferences);
    kz_index_remove(&machine->child_index, kz_id_hash(machine, application->child), slot);
}

/* Counts one more occasion on which the family was offered a place and did not use it (R27). */
void kz_application_count_unused(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    if (application->unused < KZ_UNUSED_MAX) application->unused++;
}

void kz_application_wait_or_rest(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    int32_t limit = kz_queue_territory(machine, application->queue)->policy.unused_limit;
    bool rests = limit != 0 && application->unused >= limit;
    kz_application_enter(machine, slot, rests ? KZ_RESTING : KZ_WAITING);
}

/* Returns true if CHILD already has a live application of this KIND in TERRITORY (R14). The
 * application that the entry itself refers to does not count.
 *
 * If there is no such duplicate, CONTEXT remembers where the search of the child index ended. The
 * child can later be inserted there without a second search.
 */
static bool is_duplicate(const struct kz_machine *machine, struct kz_rule_context *context,
                         const uint8_t child[static KZ_ID_SIZE], uint32_t territory, uint8_t kind)
{
    context->child_search =
        kz_index_begin_search(&machine->child_index, kz_id_hash(machine, child));
    uint32_t slot = kz_index_next(&context->child_search);
    for (; slot != KZ_NO_SLOT; slot = kz_index_next(&context->child_search)) {
        const struct kz_application *other = kz_application_at(machine, slot);
        if (slot == context->application || memcmp(other->child, child, KZ_ID_SIZE) != 0) continue;
        const struct kz_queue *queue = kz_queue_at(machine, other->queue);
        if (queue->territory == territory && queue->id.kind == kind) return true;
    }
    return false;
}

/* Returns true if an application is dated before the child's BIRTH_YEAR. APPLIED_AT is converted to
 * a date in the territory's time zone. Versions 1 to 3 of the rules allow such dates, so the
 * function always returns false under them. */
static bool is_before_birth(const struct kz_machine *machine, uint32_t territory,
                            int64_t applied_at, uint16_t birth_year)
{
    int32_t offset = kz_territory_at(machine, territory)->utc_offset_minutes;
    return machine->rules >= 4 &&
           kz_local_date(applied_at, offset) < kz_date_from_civil(birth_year, 1, 1);
}

/* An `application` entry adds a child to a queue (R14). */
enum kz_result kz_validate_application(const struct kz_machine *machine,
                                       struct kz_rule_context *context)
{
    const struct kz_application_fields *fields = &context->entry->application;

    int64_t applied_at = fields->has_applied_at ? fields->applied_at : context->entry->time;
    if (applied_at > context->entry->time) return KZ_RESULT_INVALID;
    if (is_before_birth(machine, context->territory, applied_at, fields->birth_year))
        return KZ_RESULT_INVALID;
    if (is_duplicate(machine, context, fields->child, context->territory, fields->kind))
        return KZ_RESULT_DUPLICATE;
    return KZ_RESULT_OK;
}

void kz_execute_application(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application_fields *fields = &context->entry->application;
    uint32_t slot = kz_table_add(&machine->applications);
    struct kz_application *application = kz_application_at(machine, slot);

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    memcpy(application->child, fields->child, KZ_ID_SIZE);
    application->applied_at = fields->has_applied_at ? fields->applied_at : context->entry->time;
    application->number = context->index;
    application->queue =
        kz_queue_find_or_add(machine, context->territory, fields->birth_year, fields->kind);
    application->category = fields->category;
    application->state = KZ_WAITING;
    memcpy(application->secret, fields->secret_hash, sizeof application->secret);
    kz_slot_map_set(machine, context->index);
    kz_index_add_at(&machine->child_index, &context->child_search, slot);
    kz_application_link(machine, slot);
}

/* A `reclassify` entry changes an application's category and keeps its date (R15). */
void kz_execute_reclassify(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_unlink(machine, context->application)->category =
        context->entry->reclassify.category;
    kz_application_link(machine, context->application);
}

/* A `correct` entry changes an application's birth year or kind (R15a). */
enum kz_result kz_validate_correct(const struct kz_machine *machine,
                                   struct kz_rule_context *context)
{
    const struct kz_correct_fields *fields = &context->entry->correct;
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    uint32_t territory = queue->territory;

    if (fields->birth_year != queue->id.birth_year &&
        is_before_birth(machine, territory, application->applied_at, fields->birth_year))
        return KZ_RESULT_INVALID;
    if (!kz_is_in(application, CORRECTABLE_STATES)) return KZ_RESULT_WRONG_STATE;
    if (is_duplicate(machine, context, application->child, territory, fields->kind))
        return KZ_RESULT_DUPLICATE;
    return KZ_RESULT_OK;
}

void kz_execute_correct(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_correct_fields *fields = &context->entry->correct;
    struct kz_application *application = kz_application_unlink(machine, context->application);
    uint32_t territory = kz_queue_at(machine, application->queue)->territory;

    application->queue = kz_queue_find_or_add(machine, territory, fields->birth_year, fields->kind);
    application->flags &= (uint8_t)~KZ_FLAG_OWED;
    kz_preferences_move(machine, context->application);
    kz_application_link(machine, context->application);
}

/* A `withdraw` entry ends an application. If a kindergarten place is reserved for it, that place
 * becomes free again (R16). */
void kz_execute_withdraw(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);

    if (application->state == KZ_REFERRED) kz_place_give_back(machine, application->held);
    kz_application_end(machine, context->application, KZ_WITHDRAWN);
}

/* A `reinstate` entry restores an application that was enrolled or withdrawn by mistake (R16a). */
enum kz_result kz_validate_reinstate(const struct kz_machine *machine,
                                     struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);

    if (is_duplicate(machine, context, application->child, queue->territory, queue->id.kind))
        return KZ_RESULT_DUPLICATE;
    return KZ_RESULT_OK;
}

void kz_execute_reinstate(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_index_add_at(&machine->child_index, &context->child_search, context->application);
    kz_application_enter(machine, context->application, KZ_WAITING);
}

/* A `ready` entry returns a suspended (`resting`) application to the queue, and resets its count of
 * unused offers (R18a). */
void kz_execute_ready(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_enter(machine, context->application, KZ_WAITING);
    kz_application_at(machine, context->application)->unused = 0;
}

/* A `secret` entry replaces the hash of the secret code with which a family accesses its
 * application (R15b). */
void kz_execute_secret(struct kz_machine *machine, const struct kz_rule_context *context)
{
    struct kz_application *application = kz_application_at(machine, context->application);
    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, context->application, &application->marks);
    memcpy(application->secret, context->entry->secret.secret_hash, sizeof application->secret);
}

/* A `redate` entry changes an application's date, and must include the hash of a document that
 * proves the new date (R38). */
enum kz_result kz_validate_redate(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_redate_fields *fields = &context->entry->redate;
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    static const uint8_t none[KZ_ID_SIZE];

    if (fields->applied_at > context->entry->time) return KZ_RESULT_INVALID;
    if (memcmp(fields->evidence, none, sizeof none) == 0) return KZ_RESULT_INVALID;
    if (is_before_birth(machine, queue->territory, fields->applied_at, queue->id.birth_year))
        return KZ_RESULT_INVALID;
    return kz_is_in(application, CORRECTABLE_STATES) ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_redate(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_unlink(machine, context->application)->applied_at =
        context->entry->redate.applied_at;
    kz_application_link(machine, context->application);
}

/* A `rest` entry suspends an application, so that it is offered no places until the family sends
 * `ready` (R18b). */
void kz_execute_rest(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_enter(machine, context->application, KZ_RESTING);
}
