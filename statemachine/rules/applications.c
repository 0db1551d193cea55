/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that create, change or withdraw an application (R14 to R16a, R18a, R18b, R38, R51,
 * R52, R57). The entries that reserve a place are in claims_and_referrals.c. */
#include "statemachine/rules/internal.h"

#include <string.h>

#define POSTPONED_DAYS_MAX 1100 /* A rest's end date is at most this many days from today. */

/* The states in which an application's birth year, kind or date can be corrected (R15a, R38). */
#define CORRECTABLE_STATES (KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING) | KZ_IN(KZ_PAUSED))

/* Returns which other applications of a child make a new live one in TERRITORY a `duplicate`: a
 * live one (R14) and, while `transfers` is set, one that attends an open kindergarten (R46). */
static unsigned duplicates_in(const struct kz_machine *machine, uint32_t territory)
{
    bool has_transfers = kz_territory_at(machine, territory)->policy.transfers == KZ_SETTING_ON;
    return KZ_MATCH_LIVE | (has_transfers ? KZ_MATCH_ATTENDS_OPEN : 0U);
}

uint64_t kz_machine_find_child(const struct kz_machine *machine, uint32_t territory, uint8_t kind,
                               const uint8_t child[static KZ_ID_SIZE], enum kz_child_query query)
{
    struct kz_child_key key = {child, kz_territory_find(machine, territory), kind, KZ_NO_SLOT};
    if (key.territory == KZ_NO_SLOT) return 0;

    unsigned matches =
        query == KZ_CHILD_ATTENDS ? KZ_MATCH_ATTENDS_OPEN : duplicates_in(machine, key.territory);
    uint32_t slot = kz_child_find(machine, key, matches & KZ_MATCH_ATTENDS, NULL);
    if (slot == KZ_NO_SLOT) slot = kz_child_find(machine, key, matches, NULL);
    return slot == KZ_NO_SLOT ? 0 : kz_application_at(machine, slot)->number;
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

/* Refuses a further live application of KEY if the child has another one. The search for that one
 * is kept in CONTEXT. */
static enum kz_result validate_child(const struct kz_machine *machine,
                                     struct kz_rule_context *context, struct kz_child_key key)
{
    unsigned matches = duplicates_in(machine, key.territory);

    if (kz_child_find(machine, key, matches, &context->child_search) == KZ_NO_SLOT)
        return KZ_RESULT_OK;
    if (kz_child_find(machine, key, matches & KZ_MATCH_ATTENDS, NULL) == KZ_NO_SLOT)
        return KZ_RESULT_DUPLICATE;
    return KZ_REFUSE(context, KZ_RESULT_DUPLICATE, KZ_BECAUSE_HAS_PLACE);
}

/* An `application` entry adds a child to a queue (R14). */
enum kz_result kz_validate_application(const struct kz_machine *machine,
                                       struct kz_rule_context *context)
{
    const struct kz_application_fields *fields = &context->entry->application;

    int64_t applied_at = fields->has_applied_at ? fields->applied_at : context->entry->time;
    if (applied_at > context->entry->time)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_FUTURE_DATE);
    if (is_before_birth(machine, context->territory, applied_at, fields->birth_year))
        return KZ_REFUSE(context, KZ_RESULT_INVALID,
                         fields->has_applied_at ? KZ_BECAUSE_BEFORE_BIRTH
                                                : KZ_BECAUSE_FUTURE_BIRTH);
    struct kz_child_key key = {fields->child, context->territory, fields->kind, KZ_NO_SLOT};
    return validate_child(machine, context, key);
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

/* Ends the grant, the referral or the owed call that an application got on wrong facts (R57). */
static void cancel_offer(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_application *application = kz_application_at(machine, slot);

    if (application->state == KZ_REFERRED) kz_place_give_back(machine, application->held);
    if (kz_is_in(application, KZ_IN(KZ_CALLED) | KZ_IN(KZ_REFERRED)))
        kz_application_enter(machine, slot, KZ_WAITING);
    kz_application_unlink(machine, slot)->flags &= (uint8_t)~KZ_FLAG_OWED;
    kz_application_link(machine, slot);
}

/* Refuses a correction that APPLICATION's state does not allow. IS_ADVERSE is true if the entry may
 * set `cancel`, with which every live state allows it (R57). */
static enum kz_result refuse_correction(const struct kz_machine *machine,
                                        struct kz_rule_context *context,
                                        const struct kz_application *application, bool is_adverse)
{
    if (!is_adverse || machine->rules < KZ_RULES_WITH_RENEWAL || !kz_is_in(application, KZ_IN_LIVE))
        return KZ_RESULT_WRONG_STATE;
    return KZ_REFUSE(context, KZ_RESULT_WRONG_STATE, KZ_BECAUSE_NEEDS_CANCEL, application->state);
}

/* A `reclassify` entry changes an application's category and keeps its date (R15). */
enum kz_result kz_validate_reclassify(const struct kz_machine *machine,
                                      struct kz_rule_context *context)
{
    const struct kz_reclassify_fields *fields = &context->entry->reclassify;
    const struct kz_application *application = kz_application_at(machine, context->application);
    unsigned states = fields->cancel ? KZ_IN_LIVE : KZ_IN_LIVE & ~KZ_IN(KZ_REFERRED);
    /* A lower category has a higher number. */
    bool is_lower = fields->category > application->category;

    if (fields->cancel && !is_lower)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_NEEDLESS_CANCEL);
    if (kz_is_in(application, states)) return KZ_RESULT_OK;
    return refuse_correction(machine, context, application, is_lower);
}

void kz_execute_reclassify(struct kz_machine *machine, const struct kz_rule_context *context)
{
    if (context->entry->reclassify.cancel) cancel_offer(machine, context->application);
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
    bool is_moved = fields->birth_year != queue->id.birth_year || fields->kind != queue->id.kind;

    if (fields->birth_year != queue->id.birth_year &&
        is_before_birth(machine, territory, application->applied_at, fields->birth_year))
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_BEFORE_BIRTH);
    if (fields->cancel && !is_moved)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_NEEDLESS_CANCEL);
    if (!kz_is_in(application, fields->cancel ? KZ_IN_LIVE : CORRECTABLE_STATES))
        return refuse_correction(machine, context, application, is_moved);
    if (fields->kind == queue->id.kind) return KZ_RESULT_OK;

    struct kz_child_key key = {application->child, territory, fields->kind, context->application};
    return validate_child(machine, context, key);
}

void kz_execute_correct(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_correct_fields *fields = &context->entry->correct;
    if (fields->cancel) cancel_offer(machine, context->application);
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
    if (kz_is_in_transfer(kz_application_at(machine, context->application)))
        return KZ_RESULT_WRONG_STATE;
    return validate_child(machine, context, kz_child_key_of(machine, context->application));
}

void kz_execute_reinstate(struct kz_machine *machine, const struct kz_rule_context *context)
{
    uint32_t slot = context->application;
    const struct kz_application *application = kz_application_at(machine, slot);

    if (kz_attends(application)) kz_application_stop_attending(machine, slot);
    kz_index_add(&machine->child_index, kz_id_hash(machine, application->child), slot);
    kz_application_enter(machine, slot, KZ_WAITING);
}

/* A `ready` entry returns a suspended (`resting`) application to the queue, and resets its count of
 * unused offers (R18a). */
void kz_execute_ready(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_application_ready(machine, context->application);
}

/* A `secret` entry replaces the hash of the secret code with which a family accesses its
 * application (R15b). */
enum kz_result kz_validate_secret(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    if (kz_entry_voids_code(machine, context->entry)) return KZ_RESULT_OK;
    return kz_is_live_or_attends(application) ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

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

    if (fields->applied_at > context->entry->time)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_FUTURE_DATE);
    if (is_before_birth(machine, queue->territory, fields->applied_at, queue->id.birth_year))
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_BEFORE_BIRTH);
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
    if (kz_application_at(machine, context->application)->state != KZ_RESTING)
        kz_application_enter(machine, context->application, KZ_RESTING);
    kz_application_forget_lapse(machine, context->application);
}

/* A `postpone` entry starts a rest that ends by itself, or sets the end date of a rest (R51). */
enum kz_result kz_validate_postpone(const struct kz_machine *machine,
                                    struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    int32_t today = kz_local_date(context->entry->time, territory->utc_offset_minutes);
    int32_t until = context->entry->postpone.until;

    if (until <= today || until > today + POSTPONED_DAYS_MAX)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_END_DATE, (uint32_t)today + 1,
                         (uint32_t)today + POSTPONED_DAYS_MAX);
    if (!kz_is_in(application, KZ_IN(KZ_WAITING) | KZ_IN(KZ_CALLED) | KZ_IN(KZ_RESTING)))
        return KZ_RESULT_WRONG_STATE;
    return KZ_RESULT_OK;
}

void kz_execute_postpone(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_execute_rest(machine, context);
    kz_application_unlink(machine, context->application)->last_day = context->entry->postpone.until;
    kz_application_link(machine, context->application);
}

/* An `identify` entry corrects the child's pseudonym, and must include the hash of a document that
 * proves the correction (R52). */
enum kz_result kz_validate_identify(const struct kz_machine *machine,
                                    struct kz_rule_context *context)
{
    const struct kz_identify_fields *fields = &context->entry->identify;
    const struct kz_application *application = kz_application_at(machine, context->application);

    if (!kz_is_live_or_attends(application)) return KZ_RESULT_WRONG_STATE;
    if (memcmp(fields->child, application->child, KZ_ID_SIZE) == 0) return KZ_RESULT_OK;

    struct kz_child_key key = kz_child_key_of(machine, context->application);
    key.child = fields->child;
    uint32_t other = kz_child_find(machine, key, KZ_MATCH_LIVE | KZ_MATCH_ATTENDS, NULL);
    return other == KZ_NO_SLOT ? KZ_RESULT_OK : KZ_RESULT_DUPLICATE;
}

void kz_execute_identify(struct kz_machine *machine, const struct kz_rule_context *context)
{
    uint32_t slot = context->application;
    struct kz_application *application = kz_application_at(machine, slot);

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    kz_index_remove(&machine->child_index, kz_id_hash(machine, application->child), slot);
    memcpy(application->child, context->entry->identify.child, KZ_ID_SIZE);
    kz_index_add(&machine->child_index, kz_id_hash(machine, application->child), slot);
}
