/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that the files in statemachine/rules share. This header is private to that folder
 * and its tests.
 *
 * The sections are ordered by layer, lowest first, and a file calls only into earlier sections.
 * Records are identified by their slots, which are their indexes in their tables. Unless stated
 * otherwise, a slot argument must refer to an existing record. R1 to R41 are the rules in
 * docs/reference/rules.md.
 */
#ifndef KZ_RULES_INTERNAL_H
#define KZ_RULES_INTERNAL_H

#include "statemachine/rules/state.h"

/* ---- machine_lifecycle.c: growable arrays ---- */

/* Ensures that VECTOR has capacity for COUNT items of ITEM_SIZE bytes. Returns its items, which may
 * have moved. */
void *kz_vector_reserve(const struct kz_allocator *allocator, struct kz_vector *vector,
                        size_t item_size, uint32_t count);

/* Appends an item of ITEM_SIZE bytes to VECTOR and returns a pointer to it, for the caller to
 * fill. */
void *kz_vector_push(const struct kz_allocator *allocator, struct kz_vector *vector,
                     size_t item_size);

/* ---- application_slot_map.c: the mapping from application numbers to slots ---- */

/* Extends the mapping from application IDs to table slots so that it covers INDEX, the ledger index
 * of the entry that is about to be applied. */
void kz_number_extend(struct kz_machine *machine, uint32_t index);

/* Records that the ledger entry at INDEX created the application that was last added to the table.
 * INDEX must be the index that was last passed to kz_number_extend(). */
void kz_number_set(struct kz_machine *machine, uint32_t index);

/* Returns the table slot of the application with the ID NUMBER, or KZ_NO_SLOT if there is no such
 * application. Takes O(1) time. */
uint32_t kz_number_find(const struct kz_machine *machine, uint64_t number);

/* Prefetches the memory that kz_number_find() will read for NUMBER. */
void kz_number_prefetch(const struct kz_machine *machine, uint64_t number);

/* Returns how many applications have an ID less than or equal to NUMBER. Takes O(1) time. */
uint32_t kz_number_rank(const struct kz_machine *machine, uint64_t number);

/* ---- object_lookup.c: finding records by their keys ---- */

/* Each of these functions returns the table slot of the record with the given key, or KZ_NO_SLOT if
 * there is none. The parameters KINDERGARTEN, QUEUE and APPLICATION are themselves slots. If QUEUE
 * is KZ_NO_SLOT, kz_place_find() returns KZ_NO_SLOT. */
uint32_t kz_territory_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_kindergarten_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_actor_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_queue_find(const struct kz_machine *machine, struct kz_queue_id id);
uint32_t kz_place_find(const struct kz_machine *machine, uint32_t kindergarten, uint32_t queue);
uint32_t kz_preferences_find(const struct kz_machine *machine, uint32_t application);

/* Returns the application's preferred kindergartens and its link to a sibling, or a zeroed struct
 * if it has neither. */
const struct kz_preferences *kz_preferences_of(const struct kz_machine *machine,
                                               uint32_t application);

/* Returns the hash of NUMBER, for the hash indexes whose key is a single 32-bit integer. */
uint64_t kz_lookup_hash(const struct kz_machine *machine, uint32_t number);

/* These functions return the slot of a queue, or of the record that counts a kindergarten's free
 * places. They create the record if it does not exist. A new record has no applications or places,
 * so creating it changes neither any result nor the state digest. */
uint32_t kz_queue_find_or_add(struct kz_machine *machine, uint32_t territory, uint16_t birth_year,
                              uint8_t kind);
uint32_t kz_place_find_or_add(struct kz_machine *machine, uint32_t kindergarten,
                              uint16_t birth_year, uint8_t kind);

/* Returns the slot of the queue at RANK, counted from 0, among the queues of the territory with the
 * ID NUMBER. Returns KZ_NO_SLOT if RANK is past the last one. Queues are ordered by birth year, and
 * then by kind, with `correctional` before `ordinary`. */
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

/* The state digest is the sum of the hashes of all objects. To keep it current, call
 * kz_digest_touch() before each change to an object. It subtracts the object's old hash from the
 * sum, but only once per object and entry. MARKS points to the object's `marks` field, which
 * records that this was done. After the entry has been applied, kz_digest_settle() adds the new
 * hashes of all these objects. */
void kz_digest_touch(struct kz_machine *machine, enum kz_object object, uint32_t slot,
                     uint8_t *marks);
void kz_digest_settle(struct kz_machine *machine);

/* Calendar days and remembered requests cannot use kz_digest_touch(), because they have no `marks`
 * field. Code that changes them uses these functions instead, to subtract the old hash from the
 * state digest and add the new one. */
void kz_digest_add(struct kz_machine *machine, struct kz_hash128 hash);
void kz_digest_subtract(struct kz_machine *machine, struct kz_hash128 hash);
struct kz_hash128 kz_digest_of_day(const struct kz_machine *machine, int32_t date);
struct kz_hash128 kz_digest_of_request(const struct kz_request *request);

/* Activates version RULES of the rules. Version 1 hashes applications differently from later
 * versions, so an upgrade from version 1 rehashes all applications, in linear time. */
void kz_digest_begin_rules(struct kz_machine *machine, uint32_t rules);

/* Returns the hash that the object contributes to the state digest. It is 0 for an object that is
 * in its initial, empty state or has been removed. */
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

/* Returns true if ENTRY is subject to deduplication (R29): it has a request id, and is of a type
 * that clients submit. */
bool kz_request_is_tracked(const struct kz_entry *entry);

/* Works like kz_machine_is_duplicate(). If ENTRY is subject to deduplication and is not a
 * duplicate, OUT_SEARCH records where its request id belongs in the index, for
 * kz_request_remember(). */
bool kz_request_is_duplicate(const struct kz_machine *machine, const struct kz_entry *entry,
                             int64_t now, struct kz_index_search *out_search,
                             struct kz_outcome *out_outcome);

/* Remembers the request id of ENTRY, with the entry's INDEX and RESULT. SEARCH must come from
 * kz_request_is_duplicate() for the same entry. */
void kz_request_remember(struct kz_machine *machine, const struct kz_index_search *search,
                         uint32_t index, const struct kz_entry *entry, enum kz_result result);

/* ---- queue_ranking.c: the order of a queue, and positions (R5 to R8) ---- */

struct kz_rank_key kz_queue_key(const struct kz_application *application, uint32_t slot);

/* Returns which of its queue's four waiting sets the application belongs to. This is KZ_OWED if it
 * is owed an offer ahead of everybody else, and otherwise its category. */
unsigned kz_queue_set(const struct kz_application *application);

bool kz_queue_is_by_wishes(const struct kz_machine *machine, const struct kz_queue *queue);

/* Returns true if QUEUE assigns places by the families' wishes, and a waiting application wants a
 * kindergarten that has a place open to anybody. A `grant` entry is then due to assign that place
 * (R25b). */
bool kz_queue_has_sought_places(const struct kz_machine *machine, const struct kz_queue *queue);

/* Inserts the queue into the state machine's set `calling` if a `grant` entry is due in the queue,
 * and otherwise removes it from that set. */
void kz_queue_update_calling(struct kz_machine *machine, uint32_t slot);

/* Marks the queue, so that kz_bulletin_settle() rechecks its bulletins after the current entry
 * (R25a). Use it after changing the queue's waiting applications, free places or policy. */
void kz_queue_unsettle(struct kz_machine *machine, uint32_t slot);

/* Returns the position (R8) of the application at SLOT, counted from 1, or 0 if it is not
 * waiting. */
uint32_t kz_queue_position(const struct kz_machine *machine, uint32_t slot);

/* ---- free_place_counts.c: the counts of free places ---- */

/* Frees a kindergarten place that was reserved for an application, so that it is published again
 * the next evening. If the kindergarten is closed, the place disappears instead (R24). */
void kz_place_give_back(struct kz_machine *machine, uint32_t slot);

/* Returns true if at least one waiting application lists the kindergarten of PLACE among its
 * wishes. */
bool kz_place_is_wanted(const struct kz_place *place);

/* Inserts the place record into its queue's set `sought` if it has places that are open to anybody
 * and a waiting application wants its kindergarten. Otherwise removes it from that set. */
void kz_place_update_sought(struct kz_machine *machine, uint32_t slot);

/* These functions add CHANGE, which may be negative, to a kindergarten's count of free places that
 * are `reported` (not yet published) or `open` (available to anybody). */
void kz_place_add_reported(struct kz_machine *machine, uint32_t slot, int64_t change);
void kz_place_add_open(struct kz_machine *machine, uint32_t slot, int64_t change);

/* Returns how many free places the kindergarten of PLACE has in those bulletins (published batches)
 * that are at STAGE. The cost is linear in the number of its bulletins that have not ended. */
uint64_t kz_place_free(const struct kz_machine *machine, const struct kz_place *place,
                       enum kz_stage stage);

/* ---- wish_and_twin_state.c: wishes and twins (R31, R32, R35) ---- */

#define KZ_TWINS_MAX 2

/* If ENTERS is true, inserts a waiting application into the sorted sets of its queue and of each
 * kindergarten that it wants. Otherwise removes it from them. */
void kz_preferences_update_sets(struct kz_machine *machine, uint32_t application, bool enters);

/* These functions change an application's preferences: the kindergartens that it wants, and its
 * link to a sibling. Code that changes the kindergartens must first remove a waiting application
 * from its sorted sets, with kz_application_unlink().
 * - kz_preferences_set() replaces the preferences. The new ones may be empty.
 * - kz_preferences_decline() removes the kindergarten of PLACE from the wishes (R18).
 * - kz_preferences_move() updates the wishes after the application has moved to another queue, so
 *   that they refer to the same kindergartens there (R15a). */
void kz_preferences_set(struct kz_machine *machine, uint32_t application,
                        struct kz_preferences preferences);
void kz_preferences_decline(struct kz_machine *machine, uint32_t application, uint32_t place);
void kz_preferences_move(struct kz_machine *machine, uint32_t application);

/* Finds the application's twins, which are the linked applications of siblings in the same queue
 * (R35). Stores their slots in OUT_TWINS, and returns how many there are. The directly linked twin
 * comes first. */
unsigned kz_preferences_twins(const struct kz_machine *machine, uint32_t application,
                              uint32_t out_twins[static KZ_TWINS_MAX]);

/* Chooses one of the kindergartens that the application wants (R32), and returns its index in the
 * list of wishes, counted from 0. FREE holds the count of free places for each wish, and at least
 * one count must be positive. */
unsigned kz_preferences_choose(const struct kz_machine *machine, uint32_t application,
                               const uint64_t free[static KZ_WISHES_MAX]);

/* ---- calling_order.c: selecting the next applications to be offered a place (R7, R25) ---- */

/* The free places of one kindergarten that waiting applications may choose. */
struct kz_offer {
    uint64_t free;
    uint32_t place;
    /* The slot of this kindergarten's share of the bulletin, or KZ_NO_SLOT if the places are open
     * to anybody. */
    uint32_t share;
    /* For each of the queue's waiting sets, how many applications that want this kindergarten have
     * already been selected in the simulation. */
    uint32_t called[KZ_WAITING_SETS];
};

/* An iterator that predicts which applications of one queue will be offered a place next, in order.
 * Only one iterator can be in use at a time, because all of them share the state machine's scratch
 * space. */
struct kz_turns {
    const struct kz_machine *machine;
    const struct kz_queue *queue;
    /* The slot of the bulletin whose places are being offered, or KZ_NO_SLOT while places that are
     * open to anybody are being assigned. */
    uint32_t bulletin;
    uint32_t next_bulletin; /* The rank of the next bulletin among the queue's bulletins. */
    /* How many more applications are to be offered a place from the current bulletin. */
    uint32_t left;
    uint32_t cycle;
    bool by_wishes;
    /* For each of the queue's waiting sets, how many applications the iterator has already
     * selected. If BY_WISHES is true, only applications without preferred kindergartens are
     * counted. */
    uint32_t called[KZ_WAITING_SETS];
};

/* Initializes the iterator TURNS for QUEUE. Returns true if an application in that queue is due to
 * be offered a place. */
bool kz_turns_begin(struct kz_turns *turns, const struct kz_machine *machine,
                    const struct kz_queue *queue);

/* Returns the value of the field `bulletin` for the next `grant` entry. This is the ledger index of
 * the bulletin whose places are being offered, or 0 for a place that is open to anybody. */
uint64_t kz_turns_bulletin(const struct kz_turns *turns);

/* Stores the next application to be offered a place in OUT_TURN, and advances the iterator. Returns
 * false if no further application can be predicted. */
bool kz_turns_next(struct kz_turns *turns, struct kz_turn *out_turn);

/* Returns true if at least one waiting application could be offered a place from BULLETIN (R25a,
 * R25c). */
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

/* kz_application_unlink() removes the application from the sorted sets that contain it, and returns
 * it. The caller can then modify fields that determine its sets or its order in them.
 * kz_application_link() inserts it again according to the new values. */
struct kz_application *kz_application_unlink(struct kz_machine *machine, uint32_t slot);
void kz_application_link(struct kz_machine *machine, uint32_t slot);

/* A new state for an application, with the fields of struct kz_application that depend on the
 * state. */
struct kz_transition {
    uint8_t state;
    uint8_t flags;
    uint32_t held;
    uint32_t since;
    int32_t last_day;
};

/* Changes the application's state. All state changes go through this function. If the application
 * was `called`, it loses its offer. If it was `referred`, the caller must free the kindergarten
 * place that was reserved for it. */
void kz_application_move(struct kz_machine *machine, uint32_t slot, struct kz_transition to);

/* These functions perform common state changes. kz_application_enter() makes the application
 * `waiting` or `resting`. kz_application_owe() makes it `waiting` and owed an offer, which puts it
 * ahead of all categories. kz_application_end() makes it `enrolled` or `withdrawn`. */
void kz_application_enter(struct kz_machine *machine, uint32_t slot, uint8_t state);
void kz_application_owe(struct kz_machine *machine, uint32_t slot);
void kz_application_end(struct kz_machine *machine, uint32_t slot, uint8_t state);

/* These functions handle a family that was offered a place and did not use it (R27). The first
 * increments the application's count of unused offers. The second suspends the application
 * (`resting`) if that count has reached the territory's limit, and makes it `waiting` otherwise. */
void kz_application_count_unused(struct kz_machine *machine, uint32_t slot);
void kz_application_wait_or_rest(struct kz_machine *machine, uint32_t slot);

/* ---- bulletins.c: the life cycle of bulletins (R22, R23, R25a) ---- */

/* Publishes a kindergarten's reported free places (R22). It moves them from the record PLACE into
 * the bulletin, or batch of places, that the current `publish` entry creates for their queue. */
void kz_bulletin_publish(struct kz_machine *machine, uint32_t place,
                         const struct kz_rule_context *context);

/* Removes COUNT free places from SHARE, which is one kindergarten's part of a bulletin. The share
 * must have at least that many. */
void kz_bulletin_take(struct kz_machine *machine, uint32_t share, uint64_t count);

void kz_bulletin_set_calls_due(struct kz_machine *machine, uint32_t slot, uint32_t calls_due);

/* Extends deadlines because DATE is no longer a working day (R26). For each of TERRITORY's
 * bulletins in the stage KZ_PRIORITY, a last day on or after DATE moves to the next working day. */
void kz_bulletin_move_last_days(struct kz_machine *machine, const struct kz_territory *territory,
                                int32_t date);

/* Adjusts a bulletin after a kindergarten took back some of its places, so that it has no more
 * offers than free places (R20). It first cancels offers that have not been made yet, and then
 * withdraws the most recent ones. */
void kz_bulletin_reduce_calls(struct kz_machine *machine, uint32_t slot);

/* Ends the period in which a bulletin's places are reserved for selected applications (R23 c).
 * Their offers count as unused, pending offers are cancelled, and the remaining free places become
 * open to anybody. */
void kz_bulletin_end(struct kz_machine *machine, uint32_t slot);

/* These functions run after an entry has been executed. The first rechecks the bulletins of all
 * queues that the entry changed, and ends those whose places are no longer reserved for anybody
 * (R25a). The second frees the records of the bulletins that ended. */
void kz_bulletin_settle(struct kz_machine *machine);
void kz_bulletin_free_ended(struct kz_machine *machine);

/* ---- claims_and_referrals.c: referrals, which reserve a place for a child ---- */

/* Reserves a place in the kindergarten of PLACE for the entry's application, which becomes
 * `referred` (R17). The place comes from SHARE, the kindergarten's part of a bulletin. If SHARE is
 * KZ_NO_SLOT, it comes from the places that are open to anybody. */
void kz_claim_take(struct kz_machine *machine, const struct kz_rule_context *context,
                   uint32_t place, uint32_t share);

/* ---- entry_authorization.c: authorization (R30), and the lookup of an entry's objects ---- */

/* The rule for one entry type. machine.c has the table of all rules. */
struct kz_rule {
    /* Performs the checks that are specific to the entry type, in the order of "Results" in
     * docs/reference/rules.md, without changing the state. NULL if the type has no such checks. */
    enum kz_result (*validate)(const struct kz_machine *machine, struct kz_rule_context *context);
    /* Applies an entry that has passed all checks. It cannot fail. */
    void (*execute)(struct kz_machine *machine, const struct kz_rule_context *context);
    /* The offset in struct kz_entry of the field that holds a territory ID, or 0 if the entry type
     * refers to no existing territory. The entry is refused if that territory does not exist. */
    uint16_t territory;
    /* The offset in struct kz_entry of the field that holds a kindergarten ID, or 0 if the entry
     * type refers to no existing kindergarten. The entry is refused if that kindergarten does not
     * exist. */
    uint16_t kindergarten;
    /* A bit mask of the states that the entry's application may be in. In any other state, the
     * result is `wrong_state`. The mask is KZ_IN_ANY if `validate` checks the state itself, and 0
     * if the entry type does not refer to an application. */
    uint8_t states;
    /* The roles that may write the entry, as a mask with one bit per enum kz_role. */
    uint8_t roles;
    /* True if only an administrator of all territories may write the entry. */
    bool everywhere;
    /* The version of the rules that introduced the type. In earlier versions, the entry is
     * `invalid`. */
    uint8_t since;
};

/* Authorizes ENTRY, and stores the objects that it refers to in OUT_CONTEXT. Returns KZ_RESULT_OK,
 * or the result of the first of these checks that fails:
 * 1. The actor's role may write this type of entry (`not_allowed`).
 * 2. The objects exist (`unknown_territory` and similar results).
 * 3. The objects are in the actor's own territory or kindergarten (`not_allowed`). */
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
