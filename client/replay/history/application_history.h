/* SPDX-License-Identifier: Apache-2.0 */
/* The history of one application: its own changes, and the events that moved its position. It is
 * read from the queue change index. */
#ifndef KZ_HISTORY_APPLICATION_HISTORY_H
#define KZ_HISTORY_APPLICATION_HISTORY_H

#include "client/replay/explain/position_change_causes.h"
#include "client/replay/history/change_index.h"

/* The callback that receives each position change, MOVE, in order. STEP describes the ledger entry
 * that caused MOVE: it supplies the entry's index, its time and the territory's UTC offset. Both
 * pointers are valid only during the call. */
typedef void (*kz_application_history_visit)(void *context, const struct kz_step *step,
                                             const struct kz_move *move);

/* Calls VISIT for each position change of APPLICATION in the entries up to the index TO. The cost
 * is linear in the whole history of the queues that the application has been in, because each is
 * read from its beginning. Returns false if the application does not exist, if the rules refused
 * it, or if memory runs out. */
bool kz_application_history_read(const struct kz_change_index *changes, uint64_t application,
                                 uint64_t to, kz_application_history_visit visit, void *context);

#endif
