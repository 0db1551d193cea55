/* SPDX-License-Identifier: Apache-2.0 */
/* Finds who ended an application, whether that was part of an operation of the department
 * (client/replay/history/classifier.h), and where the child continues. */
#ifndef KZ_VIEWS_ENDING_H
#define KZ_VIEWS_ENDING_H

#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/shared/views/view.h"

enum kz_ending_reason {
    KZ_ENDING_NONE,       /* The application has not ended, or not through such an operation. */
    KZ_ENDING_MOVED,      /* The child's application continues in another territory. */
    KZ_ENDING_SCHOOL_AGE, /* Its birth year was closed at school age. */
    KZ_ENDING_IMPORT_UNDONE,
};

struct kz_ending {
    enum kz_ending_reason reason;
    /* The author of kz_ending_step(). It is KZ_AUTHOR_UNKNOWN for a live application, and for an
     * import. */
    enum kz_author author;
    /* The remaining fields describe the application that continues this one. They are set for
     * KZ_ENDING_MOVED, and for KZ_ENDING_IMPORT_UNDONE once the child was imported again. */
    uint32_t territory;
    uint64_t successor;
    /* True if the successor has the same family code. Otherwise the child had an application of its
     * own in that territory, or has got a new code, and only staff may learn the number. */
    bool has_same_code;
};

/* Returns the step that withdrew or enrolled APPLICATION, or later recorded or ended its
 * attendance. Returns NULL if the application is live. */
const struct kz_step *kz_ending_step(const struct kz_view *view,
                                     const struct kz_application_view *application);

/* Returns the reason that families read for a `withdraw` or `leave` that belongs to OPERATION. */
enum kz_ending_reason kz_ending_reason_of(enum kz_operation operation);

/* Returns how APPLICATION has ended. If it has, the cost is that of kz_last_step_find(). */
struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application);

/* Does the same for a caller that needs only the successor of a move. If the child has no
 * application in another territory, it returns zeros in O(log n) time. */
struct kz_ending kz_ending_find_move(const struct kz_view *view,
                                     const struct kz_application_view *application);

/* Returns the name of REASON in the HTTP API and the message catalogue, or NULL for
 * KZ_ENDING_NONE. */
const char *kz_ending_name(enum kz_ending_reason reason);

#endif
