/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the applications that a department ended when it reorganized its queues.
 *
 * The rules have no entry for a move to another territory or for the closing of a birth year. Both
 * are written as `withdraw` or `leave` (docs/using/reorganising.md), so the reason is inferred from
 * the present state. It is the same on every gateway and in the notifier.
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
    /* The remaining fields are set for KZ_ENDING_MOVED. They describe the application that
     * continues this one. */
    uint32_t territory;
    uint64_t successor;
    /* True if the successor has the same family code. Otherwise the child had an application of its
     * own in that territory, or has got a new code, and only staff may learn the number. */
    bool has_same_code;
};

/* Returns why APPLICATION has ended. Takes O(log n) time. */
struct kz_ending kz_ending_find(const struct kz_view *view,
                                const struct kz_application_view *application);

/* Returns the name of REASON in the HTTP API and the message catalogue, or NULL for
 * KZ_ENDING_NONE. */
const char *kz_ending_name(enum kz_ending_reason reason);

#endif
