/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why the position of one application changed.
 *
 * It follows the queue in which the application stands. There it counts how many wait, and how many
 * of them go before the application by date. R8 makes the position of these numbers, so a step
 * costs the same in a queue of any size. */
#ifndef KZ_EXPLAIN_EXPLAINER_H
#define KZ_EXPLAIN_EXPLAINER_H

#include "client/replay/explain/queue_steps.h"

/* Those of others, then the application's own. */
enum kz_cause {
    KZ_CAUSE_CALLED,
    KZ_CAUSE_TOOK_OPEN,
    KZ_CAUSE_WITHDREW,
    KZ_CAUSE_RESTED,
    KZ_CAUSE_JOINED_OUT_OF_TURN, /* these three in the order of enum kz_category */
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
    KZ_CAUSE_RATIO,
    KZ_CAUSE_OWN_JOINED,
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
    KZ_CAUSE_END,
};

/* Returns: its name in the message catalogue: "called", "own_joined" … */
const char *kz_cause_name(enum kz_cause cause);

/* One line of an explanation: what one cause did in one entry. */
struct kz_move {
    enum kz_cause cause;
    uint32_t before; /* positions; 0: not waiting */
    uint32_t after;
    uint32_t count;   /* the applications that moved it, one by one; own_resting: unused turns */
    uint8_t category; /* own_reclassified: the new one */
    uint32_t old_first_priority; /* the ratio before it, and after */
    uint32_t old_general;
    uint32_t first_priority;
    uint32_t general;
};

/* Returns: whether fewer applications moved it than it has places more or less. Between two of them
 * others are called, which wants a sentence of its own. */
bool kz_move_has_between(const struct kz_move *move);

/* Of one entry: the three stages of a morning, and what becomes of the application. */
#define KZ_MOVES_MAX 8

struct kz_explainer;

/* Returns: NULL without memory. */
struct kz_explainer *kz_explainer_create(uint64_t application);
void kz_explainer_destroy(struct kz_explainer *explainer); /* NULL is fine */

/* The application comes into a queue with the step COMING. All steps of that queue are taken next,
 * from its first one on. */
void kz_explainer_enter(struct kz_explainer *explainer, const struct kz_step *coming);

/* Takes the next STEP of the queue. Returns: whether the application left it, for another one or
 * for another date; it then has to enter again. */
bool kz_explainer_take(struct kz_explainer *explainer, const struct kz_step *step);

/* Tells what moved the application, or happened to it, in the steps taken since the last time:
 * those of one entry. OUT_MOVES is valid until the next step. Returns: how many moves, at most
 * KZ_MOVES_MAX. */
uint32_t kz_explainer_tell(struct kz_explainer *explainer, const struct kz_move **out_moves);

#endif
