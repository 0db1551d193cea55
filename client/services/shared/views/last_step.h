/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry that last did something to an application, in the queue change index. */
#ifndef KZ_VIEWS_LAST_STEP_H
#define KZ_VIEWS_LAST_STEP_H

#include "client/replay/history/change_index.h"

typedef bool kz_step_filter(const struct kz_step *step, const void *context);

/* Returns the newest step of APPLICATION that MATCHES accepts, or NULL. It is valid until the next
 * entry is applied. The cost is linear in the number of later steps in the application's queues. */
const struct kz_step *kz_last_step_find(const struct kz_change_index *changes,
                                        const struct kz_application_view *application,
                                        kz_step_filter *matches, const void *context);

/* Does the same, but skips the steps after the entry TO in logarithmic time. APPLICATION must have
 * no step among those. */
const struct kz_step *kz_last_step_find_up_to(const struct kz_change_index *changes,
                                              const struct kz_application_view *application,
                                              uint64_t to, kz_step_filter *matches,
                                              const void *context);

/* Returns the index of the newest `wish` entry of APPLICATION, or 0, as kz_last_step_find() does.
 */
uint64_t kz_last_step_wish_index(const struct kz_change_index *changes,
                                 const struct kz_application_view *application);

#endif
