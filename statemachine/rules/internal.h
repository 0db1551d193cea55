/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that the files in statemachine/rules share. This header is private to that folder
 * and its tests.
 *
 * The sections are ordered by layer, lowest first, and a file calls only into earlier sections.
 * Records are identified by their slots. Unless stated otherwise, a slot argument must refer to an
 * existing record.
 */
#ifndef KZ_RULES_INTERNAL_H
#define KZ_RULES_INTERNAL_H

#include "statemachine/rules/state.h"

/* ---- machine_memory.c: growable arrays ---- */

/* Ensures that VECTOR has capacity for COUNT items of ITEM_SIZE bytes. Returns its items, which may
 * have moved. */
void *kz_vector_reserve(const struct kz_allocator *allocator, struct kz_vector *vector,
                        size_t item_size, uint32_t count);

/* Appends an item of ITEM_SIZE bytes to VECTOR and returns a pointer to it, for the caller to
 * fill. */
void *kz_vector_push(const struct kz_allocator *allocator, struct kz_vector *vector,
                     size_t item_size);

/* ---- application_numbers.c: the mapping from application numbers to slots ---- */

/* Extends the mapping to cover INDEX, the index of the entry that is about to be applied. */
void kz_number_extend(struct kz_machine *machine, uint32_t index);

/* Records that the entry at INDEX created the application in the newest slot. INDEX must be the
 * newest index in the mapping. */
void kz_number_set(struct kz_machine *machine, uint32_t index);

/* Returns the slot of application NUMBER, or KZ_NO_SLOT if there is no such application. Takes O(1)
 * time. */
uint32_t kz_number_find(const struct kz_machine *machine, uint64_t number);

/* Prefetches the memory that kz_number_find() will read for NUMBER. */
void kz_number_prefetch(const struct kz_machine *machine, uint64_t number);

/* Returns how many applications have a number less than or equal to NUMBER. Takes O(1) time. */
uint32_t kz_number_rank(const struct kz_machine *machine, uint64_t number);

/* ---- lookup.c: finding records by their keys ---- */

/* Each of these functions returns the slot of the record with the given key, or KZ_NO_SLOT if there
 * is none. The parameters KINDERGARTEN, QUEUE and APPLICATION are slots. QUEUE may be KZ_NO_SLOT,
 * and then no place is found. */
uint32_t kz_territory_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_kindergarten_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_actor_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_queue_find(const struct kz_machine *machine, struct kz_queue_id id);
uint32_t kz_place_find(const struct kz_machine *machine, uint32_t kindergarten, uint32_t queue);
uint32_t kz_preferences_find(const struct kz_machine *machine, uint32_t application);

/* Returns the application's wishes and twin, or an empty struct if it has neither. */
const struct kz_preferences *kz_preferences_of(const struct kz_machine *machine,
                                               uint32_t application);

/* Returns the hash of NUMBER for the indexes whose key is a single number. */
uint64_t kz_lookup_hash(const struct kz_machine *machine, uint32_t number);

/* These functions return the slot of a queue or a place record, and create the record if it does
 * not exist. A new record is empty, so creating it affects neither the rules nor the digest. */
uint32_t kz_queue_find_or_add(struct kz_machine *machine, uint32_t territory, uint16_t birth_year,
                              uint8_t kind);
uint32_t kz_place_find_or_add(struct kz_machine *machine, uint32_t kindergarten,
                              uint16_t birth_year, uint8_t kind);

/* Returns the slot of the queue at RANK, counted from 0, among the queues of territory NUMBER, or
 * KZ_NO_SLOT if RANK is past the last one. Queues are ordered by birth year, with correctional
 * before ordinary. */
uint32_t kz_queue_in_order(const struct kz_machine *machine, uint32_t number, uint32_t rank);

/* ---- digest.c: the incremental state digest ---- */

enum kz_object {
    KZ_OBJECT_TERRITORY = 1,
    KZ_OBJECT_KINDERGARTEN,
    KZ_OBJECT_ACTOR,
    KZ_OBJECT_APPLICATION,
    KZ_OBJECT_QUEUE,
    KZ_OBJECT_PLACE,
    KZ_OBJECT_BULLETIN,
    KZ_OBJECT_SHARE,
    KZ_OBJECT_DAY,
    KZ_OBJECT_REQUEST,
    KZ_OBJECT_MACHINE,
};

/* kz_digest_touch() must be called before each change to an object. It subtracts the object's
 * current hash from the digest's sum, and does nothing if it has already been called for the object
 * during this entry. MARKS points to the record's `marks` member. At the end of the entry,
 * kz_digest_settle() adds the new hashes of all touched objects. */
void kz_digest_touch(struct kz_machine *machine, enum kz_object object, uint32_t slot,
                     uint8_t *marks);
void kz_digest_settle(struct kz_machine *machine);

/* Calendar days and remembered requests have no `marks` member, so their hashes are added to the
 * digest's sum and subtracted from it directly, with these functions. */
void kz_digest_add(struct kz_machine *machine, struct kz_hash128 hash);
void kz_digest_subtract(struct kz_machine *machine, struct kz_hash128 hash);
struct kz_hash128 kz_digest_of_day(const struct kz_machine *machine, int32_t date);
struct kz_hash128 kz_digest_of_request(const struct kz_request *request);

/* Activates version RULES of the rules. Version 1 hashes applications differently from later
 * versions, so an upgrade from version 1 rehashes all applications, in linear time. */
void kz_digest_begin_rules(struct kz_machine *machine, uint32_t rules);

/* Returns the object's current hash, or 0 if the object is equivalent to an absent one. */
struct kz_hash128 kz_digest_of(const struct kz_machine *machine, enum kz_object object,
                               uint32_t slot);

/* ---- calendar.c: local time and working days (R2, R3) ---- */

int32_t kz_local_date(int64_t time, int32_t utc_offset_minutes);

/* Returns the time, in milliseconds since 1970 UTC, that is MINUTES after local midnight on
 * DATE. */
int64_t kz_local_instant(int32_t date, int32_t minutes, int32_t utc_offset_minutes);

bool kz_calendar_is_working(const struct kz_machine *machine, int32_t date);

/* Returns the COUNT-th working day on or after DATE. COUNT must be at least 1. */
int32_t kz_calendar_working_day(const struct kz_machine *machine, int32_t date, int32_t count);

/* ---- deduplication.c: duplicate requests (R29) ---- */

/* Removes a bounded number of the remembered requests that have expired at time NOW. */
void kz_request_expire(struct kz_machine *machine, int64_t now);

/* Returns true if ENTRY is subject to deduplication (R29): it has a request id, and is neither a
 * clock entry nor a cluster entry. */
bool kz_request_is_tracked(const struct kz_entry *entry);

/* Works like kz_machine_is_duplicate(). If ENTRY is subject to deduplication and is not a
 * duplicate, OUT_SEARCH can be passed to kz_request_remember(). */
bool kz_request_is_duplicate(const struct kz_machine *machine, const struct kz_entry *entry,
                             int64_t now, struct kz_index_search *out_search,
                             struct kz_outcome *out_outcome);

/* Remembers the request id of ENTRY, with the entry's INDEX and RESULT. SEARCH must come from
 * kz_request_is_duplicate() for the same entry. */
void kz_request_remember(struct kz_machine *machine, const struct kz_index_search *search,
                         uint32_t index, const struct kz_entry *entry, enum kz_result result);

/* ---- queues.c: the order of a queue, and positions (R5 to R8) ---- */

struct kz_rank_key kz_queue_key(const struct kz_application *application, uint32_t slot);

/* Returns the set in which the application waits: KZ_OWED if it is owed a call, and otherwise its
 * category. */
unsigned kz_queue_set(const struct kz_application *application);

bool kz_queue_is_by_wishes(const struct kz_machine *machine, const struct kz_queue *queue);

/* Returns true if places in QUEUE go by wishes and a waiting application wishes one of its open
 * places, so that a grant is due (R25b). */
bool kz_queue_has_sought_places(const struct kz_machine *machine, const struct kz_queue *queue);

/* Updates the queue's membership in the machine's set `calling`, according to whether a grant is
 * currently due in the queue. */
void kz_queue_update_calling(struct kz_machine *machine, uint32_t slot);

/* Marks the queue so that its bulletins and their calls due are rechecked at the end of the entry
 * (R25a). Call this after changing anything on which the queue's calls depend. */
void kz_queue_unsettle(struct kz_machine *machine, uint32_t slot);

/* Returns the position (R8) of the application at SLOT, counted from 1, or 0 if it is not
 * waiting. */
uint32_t kz_queue_position(const struct kz_machine *machine, uint32_t slot);

/* ---- places.c: the counts of free places ---- */

/* Returns the place of a referral to its kindergarten as a reported place, unless the kindergarten
 * is closed (R24). */
void kz_place_give_back(struct kz_machine *machine, uint32_t slot);

/* Returns true if at least one waiting application wishes PLACE. */
bool kz_place_is_wanted(const struct kz_place *place);

/* Updates the place's membership in its queue's set `sought`, according to whether it currently has
 * open places that a waiting application wishes. */
void kz_place_update_sought(struct kz_machine *machine, uint32_t slot);

/* These functions add CHANGE, which may be negative, to the number of reported or open places. */
void kz_place_add_reported(struct kz_machine *machine, uint32_t slot, int64_t change);
void kz_place_add_open(struct kz_machine *machine, uint32_t slot, int64_t change);

/* Returns the number of free places that PLACE has in bulletins at STAGE. The cost is linear in the
 * number of bulletins that have not ended. */
uint64_t kz_place_free(const struct kz_machine *machine, const struct kz_place *place,
                       enum kz_stage stage);

/* ---- preferences.c: wishes and twins (R31, R32, R35) ---- */

#define KZ_TWINS_MAX 2

/* Inserts a waiting application into the sets of its queue and of the places that it wishes if
 * ENTERS is true, and otherwise removes it from them. */
void kz_preferences_update_sets(struct kz_machine *machine, uint32_t application, bool enters);

/* These functions change an application's preferences. If its wishes change, the application must
 * not be in the waiting sets during the call.
 * - kz_preferences_set() replaces the preferences. The new ones may be empty.
 * - kz_preferences_decline() removes PLACE from the wishes (R18).
 * - kz_preferences_move() updates the wishes after the application has moved to another queue, so
 * that they refer to the same kindergartens there (R15a). */
void kz_preferences_set(struct kz_machine *machine, uint32_t application,
                        struct kz_preferences preferences);
void kz_preferences_decline(struct kz_machine *machine, uint32_t application, uint32_t place);
void kz_preferences_move(struct kz_machine *machine, uint32_t application);

/* Stores the slots of the application's twins (R35) in OUT_TWINS, and returns their number. The
 * twin that the application itself names comes first. */
unsigned kz_preferences_twins(const struct kz_machine *machine, uint32_t application,
                              uint32_t out_twins[static KZ_TWINS_MAX]);

/* Returns the index, counted from 0, of the wish that the application chooses (R32). FREE holds the
 * number of free places for each wish. At least one wish must have a free place. */
unsigned kz_preferences_choose(const struct kz_machine *machine, uint32_t application,
                               const uint64_t free[static KZ_WISHES_MAX]);

/* ---- calling_order.c: selecting the next applications to call (R7, R25) ---- */

/* The free places of one kindergarten that waiting applications may choose. */
struct kz_offer {
    uint64_t free;
    uint32_t place;
    /* The slot of the bulletin's share, or KZ_NO_SLOT for open places. */
    uint32_t share;
    /* For each waiting set, how many applications that wish this place have been called in the
     * simulation. */
    uint32_t called[KZ_WAITING_SETS];
};

/* An iterator that simulates the successive calls in one queue. Only one iterator can be in use at
 * a time, because all of them share the machine's scratch space. */
struct kz_turns {
    const struct kz_machine *machine;
    const struct kz_queue *queue;
    /* The slot of the current bulletin, or KZ_NO_SLOT while open places are being granted. */
    uint32_t bulletin;
    uint32_t next_bulletin; /* The rank of the next bulletin among the queue's bulletins. */
    uint32_t left;          /* The number of calls that are still due for the current bulletin. */
    uint32_t cycle;
    bool by_wishes;
    /* For each waiting set, how many applications have been called in the simulation. If BY_WISHES
     * is true, only applications without wishes are counted. */
    uint32_t called[KZ_WAITING_SETS];
};

/* Initializes TURNS at the next call of QUEUE. Returns true if a call is due. */
bool kz_turns_begin(struct kz_turns *turns, const struct kz_machine *machine,
                    const struct kz_queue *queue);

/* Returns the bulletin of the next call as a `grant` entry names it: the bulletin's index, or 0 for
 * an open place. */
uint64_t kz_turns_bulletin(const struct kz_turns *turns);

/* Stores the next call in OUT_TURN and advances. Returns false if no further call can be
 * predicted. */
bool kz_turns_next(struct kz_turns *turns, struct kz_turn *out_turn);

/* Returns true if at least one waiting application could be called for BULLETIN (R25a, R25c). */
bool kz_turns_are_possible(const struct kz_machine *machine, const struct kz_queue *queue,
                           const struct kz_bulletin *bulletin);

/* ---- applications.c: the states of applications (R14 to R16a, R18a) ---- */

/* Sets of application states, as bit masks. */
#define KZ_IN(state) (1U << (state))
#define KZ_IN_ANY    (KZ_IN(KZ_APPLICATION_STATE_END) - 1)
#define KZ_IN_ENDED  (KZ_IN(KZ_ENROLLED) | KZ_IN(KZ_WITHDRAWN))
#define KZ_IN_LIVE   (KZ_IN_ANY & ~KZ_IN_ENDED)

static inline bool kz_is_in(const struct kz_application *application, unsigned states)
{
    return (states >> application->state & 1) != 0;
}

/* kz_application_unlink() removes the application from the sets of its state and returns it, so
 * that the caller can modify it. kz_application_link() then inserts it into the sets of its new
 * state. */
struct kz_application *kz_application_unlink(struct kz_machine *machine, uint32_t slot);
void kz_application_link(struct kz_machine *machine, uint32_t slot);

/* A new state for an application, with the members of struct kz_application that depend on the
 * state. */
struct kz_transition {
    uint8_t state;
    uint8_t flags;
    uint32_t held;
    uint32_t since;
    int32_t last_day;
};

/* Changes the application's state. All state changes go through this function. If the application
 * held a grant, the grant ends. If it held a place, the caller is responsible for returning that
 * place. */
void kz_application_move(struct kz_machine *machine, uint32_t slot, struct kz_transition to);

/* These functions perform common state changes. kz_application_enter() makes the application
 * `waiting` or `resting`. kz_application_owe() makes it `waiting` and owed a call.
 * kz_application_end() makes it `enrolled` or `withdrawn`. */
void kz_application_enter(struct kz_machine *machine, uint32_t slot, uint8_t state);
void kz_application_owe(struct kz_machine *machine, uint32_t slot);
void kz_application_end(struct kz_machine *machine, uint32_t slot, uint8_t state);

/* These functions handle an unused grant (R27). The first increments the application's count of
 * unused grants. The second makes the application `resting` if the count has reached the
 * territory's limit, and `waiting` otherwise. */
void kz_application_count_unused(struct kz_machine *machine, uint32_t slot);
void kz_application_wait_or_rest(struct kz_machine *machine, uint32_t slot);

/* ---- bulletins.c: the life cycle of bulletins (R22, R23, R25a) ---- */

/* Moves the reported places of PLACE into the bulletin that the current `publish` entry creates for
 * its queue (R22). */
void kz_bulletin_publish(struct kz_machine *machine, uint32_t place,
                         const struct kz_rule_context *context);

/* Removes COUNT free places from SHARE, which must have at least that many. */
void kz_bulletin_take(struct kz_machine *machine, uint32_t share, uint64_t count);

void kz_bulletin_set_calls_due(struct kz_machine *machine, uint32_t slot, uint32_t calls_due);

/* Handles the change of DATE from a working day to a non-working day (R26). For each of TERRITORY's
 * bulletins in priority, a last day on or after DATE moves to the next working day. */
void kz_bulletin_move_last_days(struct kz_machine *machine, const struct kz_territory *territory,
                                int32_t date);

/* Adjusts a bulletin after some of its places were retracted (R20). It reduces the calls due, and
 * then ends the most recent grants, until the remaining free places are sufficient. */
void kz_bulletin_reduce_calls(struct kz_machine *machine, uint32_t slot);

/* Ends a bulletin in priority (R23 c). Its grants end unused, its calls due are cancelled, and its
 * free places become open. */
void kz_bulletin_end(struct kz_machine *machine, uint32_t slot);

/* These functions run at the end of an entry. The first rechecks the bulletins and calls due of all
 * queues that the entry changed (R25a). The second frees the records of the bulletins that
 * ended. */
void kz_bulletin_settle(struct kz_machine *machine);
void kz_bulletin_free_ended(struct kz_machine *machine);

/* ---- claims.c: referrals ---- */

/* Gives the entry's application a referral to PLACE (R17). The application takes a free place from
 * SHARE by its grant, or takes an open place if SHARE is KZ_NO_SLOT. */
void kz_claim_take(struct kz_machine *machine, const struct kz_rule_context *context,
                   uint32_t place, uint32_t share);

/* ---- permission.c: authorization (R30), and the lookup of the objects that an entry refers to
 * ---- */

/* The rule for one entry type. machine.c has the table of all rules. */
struct kz_rule {
    /* Performs the checks that are specific to the entry type, in the order of "Results" in
     * docs/reference/rules.md, without changing the state. NULL if the type has no such checks. */
    enum kz_result (*validate)(const struct kz_machine *machine, struct kz_rule_context *context);
    /* Applies an entry that has passed all checks. It cannot fail. */
    void (*execute)(struct kz_machine *machine, const struct kz_rule_context *context);
    /* The offset in struct kz_entry of the number of a territory that must exist, or 0 if the type
     * does not refer to one. */
    uint16_t territory;
    /* The offset in struct kz_entry of the number of a kindergarten that must exist, or 0 if the
     * type does not refer to one. */
    uint16_t kindergarten;
    /* The states in which the entry's application may be; any other gives `wrong_state`. It is
     * KZ_IN_ANY if the type's own checks test the state, and 0 if the type does not refer to an
     * application. */
    uint8_t states;
    /* The roles that may write the entry, as a mask with one bit per enum kz_role. */
    uint8_t roles;
    /* True if only an administrator of all territories may write the entry. */
    bool everywhere;
    /* The version of the rules that introduced the type. In earlier versions, the entry is
     * `invalid`. */
    uint8_t since;
};

/* Authorizes ENTRY, and stores the objects that it refers to in OUT_CONTEXT. It checks for
 * `not_allowed` by role, then for the `unknown_…` results, and then for `not_allowed` by scope.
 * Returns the first refusal, or KZ_RESULT_OK. */
enum kz_result kz_permission_check(const struct kz_machine *machine, const struct kz_rule *rule,
                                   const struct kz_entry *entry,
                                   struct kz_rule_context *out_context);

/* ---- actors.c: actors and their keys ---- */

/* Returns the actor's sort key in the machine's set `key_order`. */
struct kz_rank_key kz_actor_key(const struct kz_machine *machine, uint32_t slot);

/* ---- The rules for each entry type ---- */

/* Declares the validate function and the execute function of an entry type. Both can assume that
 * the actor is authorized and that the objects that the entry refers to exist. */
#define KZ_RULE_OF(type)                                                \
    enum kz_result kz_validate_##type(const struct kz_machine *machine, \
                                      struct kz_rule_context *context); \
    void kz_execute_##type(struct kz_machine *machine, const struct kz_rule_context *context);
KZ_RULE_OF(territory)
KZ_RULE_OF(policy)
KZ_RULE_OF(calendar)
KZ_RULE_OF(kindergarten)
KZ_RULE_OF(actor)
KZ_RULE_OF(application)
KZ_RULE_OF(reclassify)
KZ_RULE_OF(correct)
KZ_RULE_OF(withdraw)
KZ_RULE_OF(reinstate)
KZ_RULE_OF(claim)
KZ_RULE_OF(decline)
KZ_RULE_OF(ready)
KZ_RULE_OF(vacancy)
KZ_RULE_OF(retract)
KZ_RULE_OF(enrol)
KZ_RULE_OF(clock) /* kz_validate_clock() validates both `publish` and `morning`. */
KZ_RULE_OF(publish)
KZ_RULE_OF(morning)
KZ_RULE_OF(grant)
KZ_RULE_OF(secret)
KZ_RULE_OF(rest)
KZ_RULE_OF(wish)
KZ_RULE_OF(twin)
KZ_RULE_OF(extend)
KZ_RULE_OF(revoke)
KZ_RULE_OF(redate)
#undef KZ_RULE_OF

#endif
