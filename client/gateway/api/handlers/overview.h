/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /api/v1/territories/N/overview. The overview is computed for each request, in slices
 * of a few milliseconds between which the event loop serves other requests. Only one is computed
 * at a time, which bounds the memory.
 */
#ifndef KZ_HANDLERS_OVERVIEW_H
#define KZ_HANDLERS_OVERVIEW_H

#include "client/gateway/api/call.h"

struct kz_overviews;

struct kz_overviews *kz_overviews_open(uv_loop_t *loop);

/* Closes and frees OVERVIEWS. All requests must have had their responses. */
void kz_overviews_close(struct kz_overviews *overviews);

void kz_get_overview(struct kz_call *call);

#endif
