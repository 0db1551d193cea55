/* SPDX-License-Identifier: Apache-2.0 */
/* Describes what an entry changed, by comparing the states before and after it. */
#ifndef KZ_JOURNAL_STATE_DIFFERENCE_H
#define KZ_JOURNAL_STATE_DIFFERENCE_H

#include "client/replay/report/phrase.h"

/* Appends the values that the accepted ENTRY changed to two phrases. The machine of SIDES[0] has
 * the state just before the entry, and that of SIDES[1] has just applied it. For example:
 *
 *   application 9 — state: waiting; position: 1 | kindergarten 7, 2021 ordinary — free places: 1
 *
 * An object that the entry created appears only in the second phrase. The shifted positions of
 * other applications are not listed. If the text would not fit into a spreadsheet's cell, it ends
 * with the number of omitted objects. */
void kz_state_difference_describe(struct kz_phrase sides[static 2], const struct kz_entry *entry);

#endif
