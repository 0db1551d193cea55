/* SPDX-License-Identifier: Apache-2.0 */
/* The classifier, which says to which operation (explain/operation.h) an entry belongs. Histories,
 * figures and notifications all use it, so they agree on what happened. */
#ifndef KZ_HISTORY_CLASSIFIER_H
#define KZ_HISTORY_CLASSIFIER_H

#include "client/replay/history/change_index.h"

/* Returns the operation of STEP as of the last entry that MACHINE applied, which CHANGES must
 * include. For a `leave` or an `attend`, the cost is that of kz_reassignments_find(), and otherwise
 * it is at most O(log rows). */
enum kz_operation kz_classify(const struct kz_change_index *changes,
                              const struct kz_machine *machine, const struct kz_step *step);

/* Does the same as of the entry TO, for a reader without a state machine. Sections are not known
 * then, so it never returns KZ_OPERATION_REASSIGNMENT. */
enum kz_operation kz_classify_at(const struct kz_change_index *changes, uint64_t to,
                                 const struct kz_step *step);

/* Returns the step in which a move ended APPLICATION, unless it was taken up again by the entry TO.
 * Its `detail` is the new number. Returns NULL if there is none. The cost is linear in the rows. */
const struct kz_step *kz_classify_find_move_out(const struct kz_change_index *changes, uint64_t to,
                                                uint32_t application);

/* Returns the first step after AFTER, up to the entry TO, in which a move ended another application
 * in favour of APPLICATION, or NULL. */
const struct kz_step *kz_classify_next_move_in(const struct kz_change_index *changes, uint64_t to,
                                               uint32_t application, const struct kz_step *after);

/* Returns true if APPLICATION has ended with KZ_OPERATION_UNDO as of the entry TO. */
bool kz_classify_is_undone(const struct kz_change_index *changes, uint64_t to,
                           uint32_t application);

/* Returns true if an import has ended APPLICATION, and was still ending others of its file a few
 * seconds before NOW, but has not ended enough of them to be an undo. */
bool kz_classify_may_become_undo(const struct kz_change_index *changes, uint32_t application,
                                 int64_t now);

#endif
