/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a date or a privilege from one application of a child to another. It compares pseudonyms
 * and values, and ignores the marks of a move, which anybody can write. */
#ifndef KZ_FAVOUR_COPIES_H
#define KZ_FAVOUR_COPIES_H

#include "client/replay/favour/change_log.h"

/* Takes ENTRY, which MACHINE will accept next, and sets the sources of its ACT. An application
 * without an act is passed with NULL, once it is accepted. */
void kz_copies_take(struct kz_change_log *log, const struct kz_machine *machine,
                    const struct kz_entry *entry, struct kz_act *act);

#endif
