/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why the position of one application changed (docs/reference/explanations.md).
 *
 * The explainer processes the changes to the application's queue (the steps of
 * entry_queue_changes.h) in order. For each category, it counts the waiting applications, and how
 * many of them applied earlier than this one. The position can be computed directly from these
 * counts (rule R8), so a step costs the same in a queue of any size.
 */
#ifndef KZ_EXPLAIN_POSITION_CHANGE_CAUSES_H
#define KZ_EXPLAIN_POSITION_CHANGE_CAUSES_H

#include "client/replay/explain/entry_queue_changes.h"

/* The reason why an application's position changed. The values form three groups, in this order:
 * 1. Something happened to another application in the same queue.
 * 2. KZ_CAUSE_RATIO: the ratio in which the categories are offered places changed.
 * 3. KZ_CAUSE_OWN_…: something happened to the application itself. */
enum kz_cause {
    KZ_CAUSE_CALLED,
    KZ_CAUSE_TOOK_OPEN,
    KZ_CAUSE_WITHDREW,
    KZ_CAUSE_RESTED,
    /* A new application joined ahead because of its category. These three causes must stay in the
     * order of enum kz_category, because the code adds the category to the first one. */
    KZ_CAUSE_JOINED_OUT_OF_TURN,
    KZ_CAUSE_JOINED_FIRST_PRIORITY,
    KZ_CAUSE_JOINED_GENERAL,
    KZ_CAUSE_JOINED_EARLIER,
    KZ_CAUSE_RECLASSIFIED,
    KZ_CAUSE_CORRECTED,
    KZ_CAUSE_REINSTATED,
    KZ_CAUSE_DECLINED,
    KZ_CAUSE_UNUSED,
    KZ_CAUSE_LAPSED,
    KZ_CAUSE_PAUSE_OVER,
    KZ_CAUSE_READY,
    KZ_CAUSE_OWED,
    KZ_CAUSE_PLACED,
    KZ_CAUSE_TWIN,
    KZ_CAUSE_REVOKED,
    KZ_CAUSE_REDATED,
    KZ_CAUSE_ATTENDED,
    KZ_CAUSE_REST_OVER,
    KZ_CAUSE_RENEWED,
    /* The explainer never returns the causes of bulk operations (kz_move_merge_bulk()). */
    KZ_CAUSE_IMPORTED,
    KZ_CAUSE_MOVED_IN,
    KZ_CAUSE_RATIO,
    KZ_CAUSE_OWN_JOINED,
    KZ_CAUSE_OWN_IMPORTED,
    KZ_CAUSE_OWN_MOVED_IN,
    KZ_CAUSE_OWN_CALLED,
    KZ_CAUSE_OWN_CLAIMED,
    KZ_CAUSE_OWN_ENROLLED,
    KZ_CAUSE_OWN_DECLINED,
    KZ_CAUSE_OWN_UNUSED,
    KZ_CAUSE_OWN_LAPSED,
    KZ_CAUSE_OWN_PAUSED,
    KZ_CAUSE_OWN_PAUSE_OVER,
    KZ_CAUSE_OWN_RESTING,
    KZ_CAUSE_OWN_READY,
    KZ_CAUSE_OWN_OWED,
    KZ_CAUSE_OWN_RECLASSIFIED,
    KZ_CAUSE_OWN_CORRECTED,
    KZ_CAUSE_OWN_WITHDREW,
    KZ_CAUSE_OWN_REINSTATED,
    KZ_CAUSE_OWN_PLACED,
    KZ_CAUSE_OWN_TWIN,
    KZ_CAUSE_OWN_REVOKED,
    KZ_CAUSE_OWN_REDATED,
    KZ_CAUSE_OWN_RESTED,
    KZ_CAUSE_OWN_ON_HOLD,
    KZ_CAUSE_OWN_ATTENDED,
    KZ_CAUSE_OWN_POSTPONED,
    KZ_CAUSE_OWN_REST_OVER,
    KZ_CAUSE_OWN_RENEWED,
    KZ_CAUSE_OWN_LAPSE_UNDONE,
    KZ_CAUSE_OWN_LAPSE_UNDONE_OWED,
    /* The remaining causes change neither a state nor a position (kz_cause_is_note()). */
    KZ_CAUSE_OWN_EXTENDED,
    KZ_CAUSE_OWN_LAST_DAY_MOVED,
    KZ_CAUSE_OWN_OUTAGE,
    KZ_CAUSE_OWN_JOINED_TWIN,
    KZ_CAUSE_OWN_PARTED_TWIN,
    KZ_CAUSE_OWN_WISHED,
    KZ_CAUSE_OWN_WISHES_REMOVED,
    KZ_CAUSE_OWN_NEW_CODE,
    KZ_CAUSE_OWN_CODE_VOIDED,
    KZ_CAUSE_OWN_START_DATE_SET,
    KZ_CAUSE_OWN_IDENTIFIED,
    KZ_CAUSE_OWN_PLACE_RECORDED,
    KZ_CAUSE_OWN_LEFT,
    KZ_CAUSE_OWN_REASSIGNED, /* Only the gateway finds it (reassignments.h). */
    KZ_CAUSE_OWN_CALL_CANCELLED,
    KZ_CAUSE_OWN_REFERRAL_CANCELLED,
    /* The entries of the remaining causes can name other applications (kz_cause_is_shared()). */
    KZ_CAUSE_OWN_ENROLLED_ELSEWHERE,
    KZ_CAUSE_OWN_TRANSFER_BEGAN,
    KZ_CAUSE_OWN_TRANSFER_CONFIRMED,
    KZ_CAUSE_OWN_TRANSFER_EXTENDED,
    KZ_CAUSE_OWN_TRANSFER_LAST_DAY_MOVED,
    KZ_CAUSE_OWN_TRANSFER_OUTAGE,
    KZ_CAUSE_OWN_TRANSFER_COMPLETED,
    KZ_CAUSE_OWN_TRANSFER_DECLINED,
    KZ_CAUSE_OWN_TRANSFER_LAPSED,
    KZ_CAUSE_OWN_TRANSFER_REVOKED,
    KZ_CAUSE_OWN_TRANSFER_CLOSED,
    KZ_CAUSE_OWN_TRANSFER_CANCELLED,
    KZ_CAUSE_END,
};

/* Returns the name of CAUSE in the message catalogue, for example "called" or "own_joined". */
const char *kz_cause_name(enum kz_cause cause);

/* Returns true if CAUSE concerns only details of the application, such as its wishes. */
bool kz_cause_is_note(enum kz_cause cause);

/* Returns true if the entry behind CAUSE can name or change other applications that must stay
 * unknown to the family, such as the other members of its transfer. The index and the time of such
 * an entry would lead to them. */
bool kz_cause_is_shared(enum kz_cause cause);

/* Returns the number of the rule that CAUSE follows from, such as "R25". */
const char *kz_cause_rule(enum kz_cause cause);

#define KZ_CAUSES_VERSION 3 /* The newest version of the list of causes. */

/* Returns CAUSE for a program that knows only VERSION of the list of causes: the cause itself, its
 * replacement, or KZ_CAUSE_END if the move must be omitted. */
enum kz_cause kz_cause_in_version(enum kz_cause cause, unsigned version);

/* A move, which is one line of an explanation: the change of an application's position that one
 * cause produced in one ledger entry. */
struct kz_move {
    enum kz_cause cause;
    /* The author of the entry. It is unknown if the cause is another application. */
    enum kz_author author;
    enum kz_operation operation; /* The operation of which the entry is a part. */
    /* The positions before and after the move. 0 means that the application is not waiting. */
    uint32_t before;
    uint32_t after;
    /* The number of other applications that caused this position change. For KZ_CAUSE_OWN_RESTING
     * (the application stopped receiving offers), it is instead the number of offers that the
     * family has left unused. */
    uint32_t count;
    /* The application's new category, if the cause is KZ_CAUSE_OWN_RECLASSIFIED (a change of
     * category). */
    uint8_t category;
    /* For KZ_CAUSE_OWN_REDATED and KZ_CAUSE_OWN_RECLASSIFIED, whether the new date is later or the
     * new category is lower. The positions do not show this if the application is not waiting. */
    bool is_down;
    /* The categories `first_priority` and `general` take turns to be offered places, in a fixed
     * ratio such as 1:3. The two `old_` fields hold that ratio before this position change, and the
     * other two hold it afterwards. */
    uint32_t old_first_priority;
    uint32_t old_general;
    uint32_t first_priority;
    uint32_t general;
};

/* Returns true if the position changed by more than the number of applications that caused MOVE.
 * The explanation that the family reads then includes a note about the difference.
 *
 * For example, one application ahead leaves the queue, but the position improves by two. This is
 * possible because two categories take turns in a fixed ratio. By moving up within its own
 * category, an application can reach an earlier turn, and so also pass applications of the other
 * category.
 */
bool kz_move_exceeds_count(const struct kz_move *move);

/* If MOVE is a part of a bulk operation, and is the arrival of the application or was caused by
 * another one, replaces its cause with that of the operation. */
void kz_move_merge_bulk(struct kz_move *move);

/* The maximum number of position changes (struct kz_move) that one ledger entry can produce for one
 * application. A `morning` entry produces the most, because it processes four kinds of expired
 * deadlines. Each kind can affect both the application itself and others in its queue. */
#define KZ_MOVES_MAX 8

struct kz_explainer;

/* Creates an explainer for APPLICATION. Returns NULL if memory runs out. */
struct kz_explainer *kz_explainer_create(uint64_t application);
/* Frees EXPLAINER, which may be NULL. */
void kz_explainer_destroy(struct kz_explainer *explainer);

/* Resets the explainer for the next queue in the application's history. ENTERING is the step (one
 * recorded queue change) in which the application enters that queue. The caller must then pass all
 * steps of that queue to kz_explainer_take(). This includes the steps before ENTERING, which are
 * needed to count the applications ahead. */
void kz_explainer_enter(struct kz_explainer *explainer, const struct kz_step *entering);

/* Processes STEP, the next change to the queue. Returns true if the application left the queue in
 * order to enter another queue, or the same one with a new application date. The caller must then
 * call kz_explainer_enter() again. */
bool kz_explainer_take(struct kz_explainer *explainer, const struct kz_step *step);

/* Points *OUT_MOVES to the position changes that were found since this function was last called,
 * and returns their number, which is at most KZ_MOVES_MAX. Call it after passing all steps of an
 * entry to kz_explainer_take(). The array is valid until the next step is passed. */
uint32_t kz_explainer_moves(struct kz_explainer *explainer, const struct kz_move **out_moves);

#endif
