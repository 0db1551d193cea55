/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of an overview as CSV. Their columns are named after the members of its JSON. */
#ifndef KZ_OVERVIEW_OVERVIEW_CSV_H
#define KZ_OVERVIEW_OVERVIEW_CSV_H

#include "client/replay/report/csv.h"

#include <jansson.h>

#define KZ_OVERVIEW_TABLES                                                          \
    "queue, category, district, district-queue, kindergarten, kindergarten-queue, " \
    "section-queue or month"
#define KZ_OVERVIEW_AREA_TABLES "queue, category, part, part-queue or month"

struct kz_overview_table;

/* Returns the table that has one row for each NAME, or NULL if NAME is not one of
 * KZ_OVERVIEW_TABLES or, if IS_AREA, of KZ_OVERVIEW_AREA_TABLES. */
const struct kz_overview_table *kz_overview_csv_find(const char *name, bool is_area);

/* Writes TABLE of OVERVIEW, which is a result of kz_overview_to_json() or, for a table of
 * an area, of kz_area_overview_to_json(). */
void kz_overview_csv_write(struct kz_csv *csv, const struct kz_overview_table *table,
                           const json_t *overview);

#endif
