/* SPDX-License-Identifier: Apache-2.0 */
/* Finds who ended an application, and whether that was part of a reorganization.
 *
 * The rules have no entry for a move to another territory or for the closing of a birth year. Both
 * are a `details` entry, followed by a `withdraw` or `leave` for each application
 * (docs/using/reorganising.md). The reason therefore depends on the author of the entry that ended
 * the application, and on the details that were in force at that entry.
 */
#ifndef KZ_VIEWS_ENDING_H
#define KZ_VIEWS_ENDING_H

#include "client/gateway/views/view.h"

enum kz_ending_reason {
    KZ_ENDING_NONE,       /* The application has not ended, or not through a reorganization. */
    KZ_ENDING_MOVED,      /* The child's application continues in another territory. */
    KZ_ENDING_SCHOOL_AGE, /* It is withdrawn, and its birth year was closed at school age. */
};

struct kz_ending {
    enum kz_ending_reason reason;
    /* The author of kz_ending_step(). It is KZ_AUTHOR_UNKNOWN for a live application, and for an
     * import. */
    enum kz_author author;
    /* The remaining fields are set for KZ_ENDING_MOVED. They describe the application that
     * continues this one. */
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

/* Returns how APPLICATION has ended. If it has, the cost is that of kz_last_step_find(). */
struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application);

/* Does the same for a caller that needs only the successor. If the child has no application in
 * another territory, it returns zeros in O(log n) time. */
struct kz_ending kz_ending_find_move(const struct kz_view *view,
                                     const struct kz_application_view *application);

/* Returns the name of REASON in the HTTP API and the message catalogue, or NULL for
 * KZ_ENDING_NONE. */
const char *kz_ending_name(enum kz_ending_reason reason);

#endif
