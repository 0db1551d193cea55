/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the entries that give a place, and starts a comparison for the places on offer. */
#ifndef KZ_FAVOUR_OFFERS_H
#define KZ_FAVOUR_OFFERS_H

#include "client/replay/favour/comparison.h"

struct kz_offers {
    struct kz_change_log *log;
    struct kz_outcomes *outcomes;
};

/* Examines ENTRY, which MACHINE will apply next. ACT is its act, or NULL. Returns the index of the
 * comparison that the entry belongs to. */
uint32_t kz_offers_examine(struct kz_offers *offers, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_act *act);

#endif
