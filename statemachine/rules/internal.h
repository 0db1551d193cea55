/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of this folder offer each other, from the lowest floor up: a file calls only those
 * before it. Private to statemachine/rules (and its tests). Slots name records; one that is given
 * is that of a living record unless said otherwise. */
#ifndef KZ_RULES_INTERNAL_H
#define KZ_RULES_INTERNAL_H

#include "statemachine/rules/state.h"

/* ---- machine_memory.c ---- */

/* Returns: the items of WORK, with room for COUNT of ITEM_SIZE bytes. */
void *kz_work_room(const struct kz_allocator *allocator, struct kz_work *work, size_t item_size,
                   uint32_t count);

/* Returns: room for one more item of ITEM_SIZE bytes at the end of WORK. */
void *kz_work_push(const struct kz_allocator *allocator, struct kz_work *work, size_t item_size);

/* ---- application_numbers.c: application numbers to slots ---- */

/* Makes INDEX, the next entry's, known as a number that may be an application's. */
void kz_number_extend(struct kz_machine *machine, uint32_t index);

/* Notes that INDEX, the newest one known, is the application at the newest slot. */
void kz_number_set(struct kz_machine *machine, uint32_t index);

/* Returns: the slot of application NUMBER, or KZ_NO_SLOT. O(1). */
uint32_t kz_number_find(const struct kz_machine *machine, uint64_t number);

/* Asks the memory for what kz_number_find(NUMBER) will look at. */
void kz_number_prefetch(const struct kz_machine *machine, uint64_t number);

/* Returns: how many applications have a number ≤ NUMBER. O(1). */
uint32_t kz_number_rank(const struct kz_machine *machine, uint64_t number);

/* ---- lookup.c: finding records by their public numbers ---- */

/* Each find returns a slot, or KZ_NO_SLOT for an unknown number; a place also for no QUEUE. */
uint32_t kz_territory_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_kindergarten_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_actor_find(const struct kz_machine *machine, uint32_t number);
uint32_t kz_queue_find(const struct kz_machine *machine, struct kz_queue_id id);
uint32_t kz_place_find(const struct kz_machine *machine, uint32_t kindergarten, uint32_t queue);
uint32_t kz_plan_find(const struct kz_machine *machine, uint32_t application);

/* Returns: what was said in advance for the application; an empty plan for nothing. */
const struct kz_plan *kz_plan_of(const struct kz_machine *machine, uint32_t application);

/* Returns: the hash of a number in the indexes by one number. */
uint64_t kz_directory_hash(const struct kz_machine *machine, uint32_t number);

/* Each of these finds the record, or makes an empty one (which no rule can tell from none). */
uint32_t kz_queue_of(struct kz_machine *machine, uint32_t territory, uint16_t birth_year,
                     uint8_t kind);
uint32_t kz_place_of(struct kz_machine *machine, uint32_t kindergarten, uint16_t birth_year,
                     uint8_t kind);

/* Returns: the queue at PLACE, from 0, of territory NUMBER, in order of (year, correctional first);
 * KZ_NO_SLOT behind the last one. */
uint32_t kz_queue_in_order(const struct kz_machine *machine, uint32_t number, uint32_t place);

/* ---- digest.c: the state's digest, kept incrementally ---- */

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

/* Takes the object's hash, as it is now, out of the sum; at the end of the entry its new one is
 * added. Call before each change; only the first call in an entry costs. MARKS are the record's. */
void kz_digest_touch(struct kz_machine *machine, enum kz_object object, uint32_t slot,
                     uint8_t *marks);
void kz_digest_settle(struct kz_machine *machine);

/* Adds to and takes out of the sum a day of the calendar and a remembered request, which have no
 * marks. */
void kz_digest_add(struct kz_machine *machine, struct kz_hash128 hash);
void kz_digest_subtract(struct kz_machine *machine, struct kz_hash128 hash);
struct kz_hash128 kz_digest_of_day(const struct kz_machine *machine, int32_t date);
struct kz_hash128 kz_digest_of_request(const struct kz_request *request);

/* Makes RULES the version that holds. Version 1 hashes applications in another way than the later
 * ones, so leaving it is O(applications). */
void kz_digest_begin_rules(struct kz_machine *machine, uint32_t rules);

/* Returns: the hash of the object as it is now; 0 for one that the rules can not tell from none. */
struct kz_hash128 kz_digest_of(const struct kz_machine *machine, enum kz_object object,
                               uint32_t slot);

/* ---- calendar.c: R2, R3 ---- */

int32_t kz_local_date(int64_t time, int32_t utc_offset_minutes);

/* Returns: the time at which the local clock shows DATE and MINUTES. */
int64_t kz_local_instant(int32_t date, int32_t minutes, int32_t utc_offset_minutes);

bool kz_calendar_is_working(const struct kz_machine *machine, int32_t date);

/* Returns: the COUNT-th (from 1) working day from DATE on, DATE included if it is one. */
int32_t kz_calendar_working_day(const struct kz_machine *machine, int32_t date, int32_t count);

/* ---- deduplication.c: R29 ---- */

/* Forgets some of the requests that are too old for an entry of time NOW. */
void kz_request_forget(struct kz_machine *machine, int64_t now);

/* Whether R29 looks at ENTRY: it has a request id, and is not the clock's or the cluster's. */
bool kz_request_counts(const struct kz_entry *entry);

/* As kz_machine_repeats(). OUT_SEARCH is where ENTRY will be remembered, if it counts and repeats
 * none. */
bool kz_request_repeats(const struct kz_machine *machine, const struct kz_entry *entry, int64_t now,
                        struct kz_index_search *out_search, struct kz_outcome *out_outcome);

/* Remembers ENTRY, for which SEARCH was made. */
void kz_request_remember(struct kz_machine *machine, const struct kz_index_search *search,
                         uint32_t index, const struct kz_entry *entry, enum kz_result result);

/* ---- queues.c: R5 to R8 ---- */

struct kz_rank_key kz_queue_key(const struct kz_application *application, uint32_t slot);

/* Returns: the set in which the application waits. */
unsigned kz_queue_set(const struct kz_application *application);

bool kz_queue_is_by_wishes(const struct kz_machine *machine, const struct kz_queue *queue);

/* R25. Returns: whether somebody who waits chooses one of the open places, by wishes. */
bool kz_queue_is_seeking(const struct kz_machine *machine, const struct kz_queue *queue);

/* Puts the queue among the machine's calling ones, or takes it out, as it is now. */
void kz_queue_fit_calling(struct kz_machine *machine, uint32_t slot);

/* R25a: the entry changed something on which the queue's calls depend. */
void kz_queue_unsettle(struct kz_machine *machine, uint32_t slot);

/* R8. Returns: the position, from 1, of the application at SLOT; 0 when it is not waiting. */
uint32_t kz_queue_position(const struct kz_machine *machine, uint32_t slot);

/* ---- places.c ---- */

/* R24: the place of a referral goes back. */
void kz_place_give_back(struct kz_machine *machine, uint32_t slot);

/* Returns: whether anybody who waits wishes it. */
bool kz_place_is_wanted(const struct kz_place *place);

/* Puts the place among its queue's sought ones, or takes it out, as it is now. */
void kz_place_seek(struct kz_machine *machine, uint32_t slot);

/* Change a count by CHANGE. */
void kz_place_add_reported(struct kz_machine *machine, uint32_t slot, int64_t change);
void kz_place_add_open(struct kz_machine *machine, uint32_t slot, int64_t change);

/* Returns: how many free places it has in bulletins at STAGE. O(living bulletins). */
uint64_t kz_place_free(const struct kz_machine *machine, const struct kz_place *place,
                       enum kz_stage stage);

/* ---- preferences.c: wishes and twins, R31, R32, R35 ---- */

#define KZ_TWINS_MAX 2

/* Puts the application, which waits, into the sets of its queue and its wishes; or takes it out. */
void kz_plan_stand(struct kz_machine *machine, uint32_t application, bool enters);

/* The application stands in no set while these change its plan: to PLAN, which may be empty; R18, a
 * PLACE less; R15a, the same kindergartens in another queue. */
void kz_plan_set(struct kz_machine *machine, uint32_t application, struct kz_plan plan);
void kz_plan_decline(struct kz_machine *machine, uint32_t application, uint32_t place);
void kz_plan_move(struct kz_machine *machine, uint32_t application);

/* R35. Returns: how many twins it has: the one that it names before the other. */
unsigned kz_plan_twins(const struct kz_machine *machine, uint32_t application,
                       uint32_t out_twins[static KZ_TWINS_MAX]);

/* R32. FREE tells how many places each of its wishes has, at least one in all.
 * Returns: the number of the chosen wish, from 0. */
unsigned kz_plan_choose(const struct kz_machine *machine, uint32_t application,
                        const uint64_t free[static KZ_WISHES_MAX]);

/* ---- calling_order.c: R7, R25 ---- */

/* A place that somebody who waits may choose. */
struct kz_offer {
    uint64_t free;
    uint32_t place;
    uint32_t share;                   /* KZ_NO_SLOT: it is open */
    uint32_t called[KZ_WAITING_SETS]; /* so many of those who want it */
};

/* Calls in one queue, one after the other. Only one such play at a time: the machine has room for
 * the offers of one. */
struct kz_turns {
    const struct kz_machine *machine;
    const struct kz_queue *queue;
    uint32_t bulletin;      /* KZ_NO_SLOT: open places */
    uint32_t next_bulletin; /* its rank in the queue */
    uint32_t left;          /* calls due in BULLETIN */
    uint32_t cycle;
    bool by_wishes;
    uint32_t called[KZ_WAITING_SETS]; /* in this play, of each set; by wishes only those without */
};

/* Begins with the next call. Returns: whether one is due. */
bool kz_turns_begin(struct kz_turns *turns, const struct kz_machine *machine,
                    const struct kz_queue *queue);

/* Returns: the bulletin of the next call, as a `grant` names it; 0 for open places. */
uint64_t kz_turns_bulletin(const struct kz_turns *turns);

/* Returns: false when no more calls can be foreseen. */
bool kz_turns_next(struct kz_turns *turns, struct kz_turn *out_turn);

/* R25, R25a. Returns: whether anybody could be called for BULLETIN. */
bool kz_turns_are_possible(const struct kz_machine *machine, const struct kz_queue *queue,
                           const struct kz_bulletin *bulletin);

/* ---- applications.c: states, R14 to R16a, R18a ---- */

/* Sets of states. */
#define KZ_IN(state) (1U << (state))
#define KZ_IN_ANY    (KZ_IN(KZ_APPLICATION_STATE_END) - 1)
#define KZ_IN_ENDED  (KZ_IN(KZ_ENROLLED) | KZ_IN(KZ_WITHDRAWN))
#define KZ_IN_LIVE   (KZ_IN_ANY & ~KZ_IN_ENDED)

static inline bool kz_is_in(const struct kz_application *application, unsigned states)
{
    return (states >> application->state & 1) != 0;
}

/* Takes the application out of the set of its state, so that it may be changed; and puts it into
 * the one that its state names then. */
struct kz_application *kz_application_lift(struct kz_machine *machine, uint32_t slot);
void kz_application_put(struct kz_machine *machine, uint32_t slot);

/* A state, and what belongs to it in struct kz_application. */
struct kz_transition {
    uint8_t state;
    uint8_t flags;
    uint32_t held;
    uint32_t since;
    int32_t last_day;
};

/* Every change of state. A grant that it held ends; a place that it held is the caller's to move.
 */
void kz_application_move(struct kz_machine *machine, uint32_t slot, struct kz_transition to);

/* The moves to `waiting` or `resting`; to `waiting` and owed; to `enrolled` or `withdrawn`. */
void kz_application_enter(struct kz_machine *machine, uint32_t slot, uint8_t state);
void kz_application_owe(struct kz_machine *machine, uint32_t slot);
void kz_application_end(struct kz_machine *machine, uint32_t slot, uint8_t state);

/* R27: one more grant unused. The count alone; and the count and where it leads. */
void kz_application_count_unused(struct kz_machine *machine, uint32_t slot);
void kz_application_wait_or_rest(struct kz_machine *machine, uint32_t slot);

/* ---- bulletins.c: the life of a bulletin, R25a ---- */

/* R22. The reported places of PLACE come into a bulletin of its queue. */
void kz_bulletin_publish(struct kz_machine *machine, uint32_t place, const struct kz_case *it);

/* Takes COUNT of a share's free places, of which there are so many. */
void kz_bulletin_take(struct kz_machine *machine, uint32_t share, uint64_t count);

void kz_bulletin_set_calls_due(struct kz_machine *machine, uint32_t slot, uint32_t calls_due);

/* R26: a day that was a working day is free now. Moves the last days of TERRITORY's bulletins. */
void kz_bulletin_move_last_days(struct kz_machine *machine, const struct kz_territory *territory,
                                int32_t date);

/* R20: lowers calls due, then ends grants, until the free places suffice. */
void kz_bulletin_lower(struct kz_machine *machine, uint32_t slot);

/* R23 c: ends a bulletin's grants unused and its calls due, and opens what is left. */
void kz_bulletin_end(struct kz_machine *machine, uint32_t slot);

/* R25a, for all queues that an entry changed; then the tables forget the bulletins that ended. */
void kz_bulletin_settle(struct kz_machine *machine);
void kz_bulletin_bury(struct kz_machine *machine);

/* ---- claims.c ---- */

/* R17. The application takes a free place of PLACE: of its SHARE in a bulletin, by its grant; or,
 * if that is KZ_NO_SLOT, an open one. */
void kz_claim_take(struct kz_machine *machine, const struct kz_case *it, uint32_t place,
                   uint32_t share);

/* ---- permission.c: R30 and what an entry names ---- */

struct kz_rule {
    /* Looks for more reasons to refuse, in the order of docs/reference/rules.md's "Results";
     * changes nothing. NULL: there are none. */
    enum kz_result (*judge)(const struct kz_machine *machine, struct kz_case *it);
    /* Makes the change of an entry that was not refused. It can not fail. */
    void (*carry_out)(struct kz_machine *machine, const struct kz_case *it);
    uint16_t territory;    /* where struct kz_entry has the number of one that must be there; … */
    uint16_t kindergarten; /* … 0: the type names none */
    uint8_t states;        /* in which the application that it names may be, else `wrong_state`;
                              any, if judge() looks at it; 0: the type names none */
    uint8_t roles;         /* who may write it: bits of `enum kz_role` */
    bool everywhere;       /* only for an administrator of all territories */
    uint8_t since;         /* the version of the rules that brought it; `invalid` before */
};

/* Looks for `not_allowed` by role, `unknown_…` and `not_allowed` by scope, in this order, and finds
 * what ENTRY names. */
enum kz_result kz_permission_judge(const struct kz_machine *machine, const struct kz_rule *rule,
                                   const struct kz_entry *entry, struct kz_case *out_case);

/* ---- actors.c ---- */

/* Returns: where the actor stands in the order by key. */
struct kz_rank_key kz_actor_key(const struct kz_machine *machine, uint32_t slot);

/* ---- The rules, two functions for each entry type. What the case names is there, and who asks may
 * ask it. ---- */

#define KZ_RULE_OF(type)                                                                     \
    enum kz_result kz_validate_##type(const struct kz_machine *machine, struct kz_case *it); \
    void kz_execute_##type(struct kz_machine *machine, const struct kz_case *it);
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
KZ_RULE_OF(clock) /* judges the next two */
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
