/* SPDX-License-Identifier: Apache-2.0 */
/* A model of how families behave under different settings. Their real behaviour cannot be known, so
 * the model makes these assumptions:
 *
 * 1. A family that is called to choose a kindergarten responds as it did in the real ledger: it
 *    claims a place after the same delay, or lets its turn pass. It claims the kindergarten that it
 *    really got, or else one of its wishes (preferred kindergartens), or else any that has a free
 *    place.
 * 2. A family that gets a place does what it really did, after the same delay: it enrols, declines
 *    the place, or lets the deadline pass.
 * 3. A family that got a place in the real ledger starts to look for that place at the time when it
 *    really got it. It claims the place once it is open to all.
 * 4. A family that was never called in the real ledger has no response to repeat. If the simulation
 *    calls it, it imitates the last family that had a real response.
 * 5. The simulated settings may assign places by wishes although the real settings did not. In that
 *    case, a family that stated no wishes wants the kindergarten that it really got.
 *
 * With the territory's real settings, every family does exactly what it did.
 */
#ifndef KZ_WHATIF_FAMILY_MODEL_H
#define KZ_WHATIF_FAMILY_MODEL_H

#include "client/services/gateway/whatif/recorded_timelines.h"
#include "client/services/gateway/whatif/renumbering.h"

enum kz_family_action_kind {
    KZ_FAMILY_WISHES,
    KZ_FAMILY_CLAIMS,
    KZ_FAMILY_ENROLS,
    KZ_FAMILY_DECLINES,
    KZ_FAMILY_LOOKS_FOR_PLACE
};

/* A planned action of a family. */
struct kz_family_action {
    int64_t time;
    /* The index of the entry in the real ledger that this action repeats. Actions with the same
     * time are performed in the order of this index. */
    uint32_t index;
    uint32_t application;  /* The application's ID in the real ledger. */
    uint32_t kindergarten; /* The preferred kindergarten, or 0 for any. */
    enum kz_family_action_kind kind;
};

struct kz_family_model {
    const struct kz_timelines *timelines;
    const struct kz_renumbering *numbers;
    /* True if the model must invent families' preferred kindergartens, because the simulated
     * settings assign places by preference and the real ones did not. */
    bool adds_wishes;
    /* The actor that writes the families' entries, or 0 if the ledger has no actors. */
    uint32_t actor;
    struct kz_family_action *acts; /* The planned actions, as a heap with the earliest first. */
    uint32_t count;
    uint32_t capacity;
    /* The real events that the model replayed most recently, or NULL if there is none yet. In
     * `call`, a family was invited to choose a kindergarten. In `referral`, a family got a place. A
     * family that has no real response to repeat imitates the response that followed one of these
     * events. */
    struct kz_timeline_event *call;
    struct kz_timeline_event *referral;
};

/* Initializes the model of families' behaviour. TIMELINES holds what each family really did, and
 * MACHINE must hold the state from just before those events. NUMBERS maps real application IDs to
 * simulated ones. BY_WISHES is true if the simulated settings assign places by families' preferred
 * kindergartens. TIMELINES and NUMBERS must outlive the model. */
void kz_family_model_begin(struct kz_family_model *families, const struct kz_timelines *timelines,
                           const struct kz_renumbering *numbers, const struct kz_machine *machine,
                           bool by_wishes);

/* Adds an application to the model. APPLICATION is its ID in the real ledger. */
void kz_family_model_join(struct kz_family_model *families, uint64_t application, int64_t now);

/* Plans the responses of the families that were offered or given a kindergarten place by the last
 * entry that MACHINE applied. */
void kz_family_model_observe(struct kz_family_model *families, const struct kz_machine *machine);

/* Returns the earliest planned action, or NULL if there is none. */
const struct kz_family_action *kz_family_model_next(const struct kz_family_model *families);

/* Removes and performs the earliest planned action. Returns true if the action results in an entry,
 * which is written to OUT_ENTRY with its time set. */
bool kz_family_model_act(struct kz_family_model *families, const struct kz_machine *machine,
                         struct kz_entry *out_entry);

void kz_family_model_finish(struct kz_family_model *families);

#endif
