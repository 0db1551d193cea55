/* SPDX-License-Identifier: Apache-2.0 */
/* What families do under other settings. Nobody knows, so this is assumed:
 *
 * 1. Who is called answers as it did: it takes a place after as long, or lets its turn pass. It
 *    takes the kindergarten that it took, else one that it wished, else any that is free.
 * 2. Who gets a place enrols after as long, gives it back, or forgets it, as it did.
 * 3. Who got a place looks for it from that moment on, and takes it when it is open to all.
 * 4. Who was never called answers like the family before it.
 * 5. If only the other settings give places by wishes, a family that told none wants the
 *    kindergarten that it got.
 *
 * With the settings that the town had, all do exactly what they did. */
#ifndef KZ_WHATIF_FAMILY_MODEL_H
#define KZ_WHATIF_FAMILY_MODEL_H

#include "client/gateway/whatif/child_timelines.h"
#include "client/gateway/whatif/renumbering.h"

enum kz_doing { KZ_TELLS_ITS_WISH, KZ_TAKES_ITS_TURN, KZ_ENROLS, KZ_GIVES_BACK, KZ_LOOKS };

/* What a family is going to do. */
struct kz_act {
    int64_t time;
    uint32_t index;        /* of the entry with which it did so; orders what has one time */
    uint32_t application;  /* in the town's own ledger */
    uint32_t kindergarten; /* 0: any */
    enum kz_doing doing;
};

struct kz_family_model {
    const struct kz_timelines *lives;
    const struct kz_renumbering *numbers;
    bool tell_wishes;    /* assumption 5 */
    uint32_t actor;      /* who writes for them; 0: there are no actors */
    struct kz_act *acts; /* a heap, the earliest first */
    uint32_t count;
    uint32_t capacity;
    struct kz_timeline_event *call; /* the last one whose answer is known; NULL: none yet */
    struct kz_timeline_event *referral;
};

/* Begins where the town stood before LIVES: MACHINE is its state. BY_WISHES: the other settings
 * give places so. LIVES and NUMBERS outlive it. */
void kz_family_model_begin(struct kz_family_model *families, const struct kz_timelines *lives,
                           const struct kz_renumbering *numbers, const struct kz_machine *machine,
                           bool by_wishes);

/* Takes a new APPLICATION, whose number is that in the town's own ledger. */
void kz_family_model_join(struct kz_family_model *families, uint64_t application, int64_t now);

/* Families see what the last entry of MACHINE did to them, and decide what they do. */
void kz_family_model_look(struct kz_family_model *families, const struct kz_machine *machine);

/* Returns: the next act; NULL when nobody has anything to do. */
const struct kz_act *kz_family_model_next(const struct kz_family_model *families);

/* Does it. Returns: whether it is an entry, in OUT_ENTRY with its time. */
bool kz_family_model_act(struct kz_family_model *families, const struct kz_machine *machine,
                         struct kz_entry *out_entry);

void kz_family_model_finish(struct kz_family_model *families);

#endif
