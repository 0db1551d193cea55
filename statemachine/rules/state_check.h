/* SPDX-License-Identifier: Apache-2.0 */
/* The state check, which detects faulty memory. It recomputes the digest from the records, and
 * looks each record up in the indexes and sets that must contain it. */
#ifndef KZ_RULES_STATE_CHECK_H
#define KZ_RULES_STATE_CHECK_H

#include "statemachine/rules/machine.h"

#define KZ_STATE_DAMAGED_TEXT                                                                    \
    "the state in memory is damaged: its records do not match its digest or indexes. It is not " \
    "saved, and a restart rebuilds it from the ledger. Test this machine's memory"

enum [[nodiscard]] kz_state_check { KZ_STATE_CHECKING, KZ_STATE_INTACT, KZ_STATE_DAMAGED };

/* Checks the next COUNT records. Entries may be applied between two calls. After KZ_STATE_INTACT,
 * the next call begins another pass. */
enum kz_state_check kz_machine_check(struct kz_machine *machine, uint32_t count);

/* Makes a whole pass, in time proportional to the state's size. */
bool kz_machine_is_intact(const struct kz_machine *machine);

/* Makes a whole pass after kz_machine_save(), so that damage during the save is found too, and then
 * fails WRITER with KZ_CORRUPT. A long pass shows its progress by writing 0 bytes. */
void kz_machine_check_saved(const struct kz_machine *machine, struct kz_image_writer *writer);

/* Makes a whole pass if MACHINE was opened from an image whose saver made none. Returns false if
 * the image must not be used. */
bool kz_machine_check_opened(const struct kz_machine *machine);

#endif
