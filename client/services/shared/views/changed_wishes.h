/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the wishes whose meaning has changed since the family sent them. Wishes are never
 * rewritten, so a wish for a kindergarten that gets sections becomes a wish for one language. */
#ifndef KZ_VIEWS_CHANGED_WISHES_H
#define KZ_VIEWS_CHANGED_WISHES_H

#include "client/replay/history/change_index.h"

/* Fills OUT_KINDERGARTENS with those wishes of APPLICATION that became a section, or changed their
 * language, after its last `wish` entry. They keep their order, and unused elements are 0. A
 * special queue has none, and neither has a referred application.
 *
 * The history of the queue is read only if a wished section is newer than the application. The cost
 * is then linear in the number of lists that the queue has received since both the section and the
 * application's own list. For an enrolled child, it is linear in the steps since its list. */
void kz_changed_wishes_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                            const struct kz_application_view *application,
                            uint32_t out_kindergartens[static KZ_WISHES_MAX]);

#endif
