/* SPDX-License-Identifier: Apache-2.0 */
/* The data with which a department edits and closes its kindergartens. */
#ifndef KZ_VIEWS_KINDERGARTEN_MANAGEMENT_H
#define KZ_VIEWS_KINDERGARTEN_MANAGEMENT_H

#include "client/gateway/views/view.h"

/* Returns the kindergartens of TERRITORY with their stored details, and an unused number, in the
 * schema StoredKindergartens. The cost is linear in the number of all kindergartens. */
json_t *kz_view_stored_kindergartens(const struct kz_view *view, uint32_t territory);

/* Returns what closing KINDERGARTEN would affect (R13), in the schema Closure. The groups are those
 * that `kezek kindergarten set` reports. The cost is linear in the number of all applications. */
json_t *kz_view_closure(const struct kz_view *view, uint32_t kindergarten);

#endif
