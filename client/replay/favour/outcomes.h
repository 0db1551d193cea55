/* SPDX-License-Identifier: Apache-2.0 */
/* The differences that comparisons found, and what became of their children afterwards. */
#ifndef KZ_FAVOUR_OUTCOMES_H
#define KZ_FAVOUR_OUTCOMES_H

#include "client/replay/favour/change_log.h"
#include "client/replay/favour/favours.h"

#define KZ_FAVOUR_SOON_MS (7 * KZ_FAVOUR_DAY_MS)

enum kz_effect_stage {
    KZ_GAIN_EXPECTED, /* The entry that gives the place has not been seen. */
    KZ_GAIN_HELD,
    KZ_GAIN_RECORDED, /* By `attend`, which `reinstate` takes back. */
    KZ_GAIN_FINAL,
    KZ_GAIN_LAPSED, /* It is held again if the lapse is undone with a referral (R56). */
    KZ_GAIN_GIVEN_UP,
    KZ_LOSS_OPEN,
    KZ_LOSS_FINAL,
};

/* The gain or the loss of one child. */
struct kz_effect {
    struct kz_difference *difference;
    struct kz_effect *older; /* The previous effect on the same application. */
    struct kz_favour_child child;
    enum kz_effect_stage stage;
    int64_t ended_at;  /* When a gain was last held, or a passed child got a place or left. */
    uint32_t place;    /* A positive number that the gains of one child at one entry share. */
    uint32_t leap;     /* The positions by which the author moved a child that gained. */
    bool is_mover;     /* True if a passed child wanted to leave a kindergarten. */
    bool was_halted;   /* True for a gain in a territory that had stopped publishing places. */
    bool is_unopposed; /* True for the gain of a mover in a queue in which nobody waited. */
    bool was_referred; /* True if the author ended a passed child's referral. */
    bool is_direct;    /* True if the author changed a passed child's own application. */
};

/* Returns true if EFFECT is a gain that stands, and was not given before the entry FROM. */
static inline bool kz_effect_is_listed_gain(const struct kz_effect *effect, uint64_t from)
{
    return effect->stage >= KZ_GAIN_HELD && effect->stage <= KZ_GAIN_FINAL &&
           effect->child.index >= from;
}

/* The result of one comparison that counts. */
struct kz_difference {
    struct kz_queue_id queue;
    uint32_t index; /* The entry before which the comparison was made. */
    uint32_t standing_gains;
    bool has_final_gain;
    bool is_exchange;
    bool is_joint;     /* True if the changes of all authors were undone together. */
    bool needs_ending; /* True if it counts only once one of `old_changes` has ended soon. */
    const struct kz_fact_change *ending; /* The first that did, after kz_outcomes_conclude(). */
    KZ_ARRAY(const struct kz_fact_change *) old_changes;
    int64_t time;
    KZ_ARRAY(const struct kz_act *) acts;
    KZ_ARRAY(struct kz_effect *) effects;
};

/* Records never move. */
struct kz_outcomes {
    struct kz_table differences;
    struct kz_table effects;
    struct kz_application_map newest; /* The slot, plus 1, of each application's last effect. */
};

void kz_outcomes_init(struct kz_outcomes *outcomes);
void kz_outcomes_finish(struct kz_outcomes *outcomes);

/* Adds a difference for the entry with this INDEX and TIME. */
struct kz_difference *kz_outcomes_add(struct kz_outcomes *outcomes, uint32_t index,
                                      struct kz_queue_id queue, int64_t time);
struct kz_effect *kz_outcomes_add_effect(struct kz_outcomes *outcomes,
                                         struct kz_difference *difference,
                                         enum kz_effect_stage stage, uint32_t application,
                                         uint32_t kindergarten);

/* Follows the children that MACHINE's last entry, of this TYPE, changed. If that entry gives a
 * place, COMPARED_AT is the index of the comparison that it belongs to. */
void kz_outcomes_take(struct kz_outcomes *outcomes, const struct kz_machine *machine,
                      enum kz_entry_type type, uint32_t compared_at);

/* Lets the gains and losses of the application OLD follow its SUCCESSOR from now on. */
void kz_outcomes_continue(struct kz_outcomes *outcomes, uint32_t old, uint32_t successor);

/* Finds the ending of each difference that needs one, and drops the acts of those without. */
void kz_outcomes_conclude(struct kz_outcomes *outcomes);

#endif
