/* SPDX-License-Identifier: Apache-2.0 */
/* The pieces of JSON that the overviews of a territory and of an area share. overview_json.c
 * implements them. This header is private to its folder. */
#ifndef KZ_OVERVIEW_JSON_PARTS_H
#define KZ_OVERVIEW_JSON_PARTS_H

#include "client/replay/report/overview/figures.h"

/* These return new objects in the schemas OverviewWaiting, OverviewSupply and OverviewReferrals. */
json_t *kz_overview_json_waiting(const struct kz_waiting_figures *waiting);
json_t *kz_overview_json_supply(const struct kz_overview *overview,
                                const struct kz_supply_figures *supply);
json_t *kz_overview_json_referrals(const uint32_t counts[static KZ_REFERRAL_EVENT_END]);

/* Appends to LIST an object with the birth year and kind of QUEUE, SUPPLY and the number WAITING,
 * and returns it. If there is neither supply nor a waiting child, it only returns NULL. */
json_t *kz_overview_json_append_demand(json_t *list, const struct kz_overview *overview,
                                       const struct kz_overview_queue *queue,
                                       const struct kz_supply_figures *supply, uint32_t waiting);

/* Adds to OBJECT the members from `date` to `queues`, which describe the whole OVERVIEW. MISSING is
 * NULL, or has the number of missing places for each of the KZ_OVERVIEW_QUEUES. */
void kz_overview_json_add_totals(json_t *object, const struct kz_overview *overview,
                                 const uint32_t *missing);

#endif
