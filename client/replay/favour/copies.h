/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a date or a privilege from one application of a child to another. It compares pseudonyms
 * and values, because anybody can write the mark of a move. */
#ifndef KZ_FAVOUR_COPIES_H
#define KZ_FAVOUR_COPIES_H

#include "client/replay/favour/change_log.h"

/* Prepares ACT, whose entry is the join's part `log->part`. Returns false if it has no author. */
bool kz_copies_prepare_join(const struct kz_change_log *log, const struct kz_machine *machine,
                            struct kz_act *act);

/* Takes ENTRY, which MACHINE will accept next, and sets the sources of its ACT. An application
 * without an act is passed with NULL, once it is accepted. */
void kz_copies_take(struct kz_change_log *log, const struct kz_machine *machine,
                    const struct kz_entry *entry, struct kz_act *act);

#endif
