/* SPDX-License-Identifier: Apache-2.0 */
/* The table of transitions. For each type of ledger entry, and each change that such an entry can
 * make to an application's state or outlook, it names the notification that the family gets. A test
 * walks the rules and fails if they make a change that the table lacks, or the other way round. */
#ifndef KZ_NOTIFIER_CONTENT_TRANSITIONS_H
#define KZ_NOTIFIER_CONTENT_TRANSITIONS_H

#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/notifier/content/notification.h"

#include <stddef.h>

/* A set of states has the bit 1 << enum kz_application_state for each. A waiting application that
 * is owed a call has the bit of this pseudo-state instead of KZ_WAITING. */
#define KZ_STATE_OWED (KZ_NOT_HERE + 1)
/* After a step that changes only the attendance or the transfer of an enrolled application, the
 * pseudo-state of that enum kz_attendance_event takes the place of KZ_ENROLLED. */
#define KZ_STATE_AFTER(event) (KZ_STATE_OWED + (event))

struct kz_transition_row {
    enum kz_entry_type type;
    /* The sets of states before and after the entry. Both are 0 if the entry changes nothing for
     * any family. `after` alone is 0 if the state stays and only the outlook changes, which
     * due_notification.c finds by comparing the application with what its family knows. */
    unsigned before;
    unsigned after;
    enum kz_notification notification;
};

extern const struct kz_transition_row kz_transitions[];
extern const size_t kz_transition_count;

/* Returns the row for STEP, or NULL if the step is not a transition: it changes only the queue's
 * ratio or the application's outlook, or is the first half of a move to another queue or date and
 * cancels nothing. */
const struct kz_transition_row *kz_transition_of_step(const struct kz_step *step);

#endif
