/* SPDX-License-Identifier: Apache-2.0 */
/* Describes what an entry changed, by comparing the states before and after it. */
#ifndef KZ_JOURNAL_STATE_DIFFERENCE_H
#define KZ_JOURNAL_STATE_DIFFERENCE_H

#include "client/replay/report/phrase.h"

/* Each function appends the changed values of one object to two phrases, and nothing if none
 * changed. The machine of SIDES[0] has the state just before an accepted entry, and that of
 * SIDES[1] has just applied it. For example:
 *
 *   application 9 — state: waiting; position: 1 | kindergarten 7, 2021 ordinary — free places: 1
 *
 * An object that the entry created appears only in the second phrase. */
void kz_state_difference_application(struct kz_phrase sides[static 2], uint64_t number);
void kz_state_difference_territory(struct kz_phrase sides[static 2], uint32_t number);
void kz_state_difference_places(struct kz_phrase sides[static 2], uint32_t kindergarten,
                                struct kz_queue_id queue);

/* Compares the object that ENTRY names, unless that is an application or a group of places. */
void kz_state_difference_named_object(struct kz_phrase sides[static 2],
                                      const struct kz_entry *entry);

#endif
