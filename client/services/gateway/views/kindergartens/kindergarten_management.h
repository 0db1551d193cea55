/* SPDX-License-Identifier: Apache-2.0 */
/* The data with which a department edits, closes and divides its kindergartens. */
#ifndef KZ_VIEWS_KINDERGARTEN_MANAGEMENT_H
#define KZ_VIEWS_KINDERGARTEN_MANAGEMENT_H

#include "client/services/gateway/views/views.h"

/* Returns the kindergartens of TERRITORY with their stored details, and an unused number, in the
 * schema StoredKindergartens. The cost is linear in the number of all kindergartens. */
json_t *kz_view_stored_kindergartens(const struct kz_view *view, uint32_t territory);

struct kz_closure_scope {
    uint32_t kindergarten;
    bool has_all_sections; /* It covers the open sections of the whole kindergarten together. */
    bool is_ordinary_only; /* It omits the places and applications of special groups. */
};

/* Returns what closing SCOPE would affect (R13), in the schema Closure. The groups are those that
 * `kezek kindergarten set` reports. The cost is linear in the number of all applications. */
json_t *kz_view_closure(const struct kz_view *view, struct kz_closure_scope scope);

/* Returns the children who attend any section of the kindergarten that KINDERGARTEN belongs to, in
 * the schema Attendance. For each mover, it reads the history of its queue back to its `wish`. */
json_t *kz_view_attendance(const struct kz_view *view, uint32_t kindergarten);

#endif
