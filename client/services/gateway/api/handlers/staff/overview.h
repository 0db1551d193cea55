/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the requests for the overview of a territory, a district, a region or the country. An
 * overview is computed for each request, in slices of a few milliseconds between which the event
 * loop serves other requests. One territory and one area are computed at a time, which bounds the
 * memory, and a territory never waits for an area. The longest slice is the one that copies an area
 * from the state machine, which is linear in its numbers of kindergartens and queues.
 */
#ifndef KZ_HANDLERS_OVERVIEW_H
#define KZ_HANDLERS_OVERVIEW_H

#include "client/services/gateway/api/call/reply.h"

struct kz_overviews;

struct kz_overviews *kz_overviews_open(uv_loop_t *loop);

/* Closes and frees OVERVIEWS. All requests must have had their responses. */
void kz_overviews_close(struct kz_overviews *overviews);

void kz_get_overview(struct kz_call *call);
void kz_get_district_overview(struct kz_call *call);
void kz_get_region_overview(struct kz_call *call);
void kz_get_country_overview(struct kz_call *call);

#endif
