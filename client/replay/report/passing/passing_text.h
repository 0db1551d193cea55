/* SPDX-License-Identifier: Apache-2.0 */
/* Prints how one application passed another. */
#ifndef KZ_PASSING_PASSING_TEXT_H
#define KZ_PASSING_PASSING_TEXT_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/report/passing/pair_history.h"

#include <stdio.h>

/* Prints, in ledger order and with their reasons: each call or place that the passing application
 * got first, the last entry that put it ahead, its last return after that, each change of its child
 * while it led, and a later entry that put it behind again. Entries before the index FROM appear
 * only as reasons. Names are taken from the current state of MACHINE. */
void kz_passing_text_print(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                           const struct kz_pair_history *history, uint64_t from, FILE *out);

#endif
