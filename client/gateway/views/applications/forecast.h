/* SPDX-License-Identifier: Apache-2.0 */
/* A forecast of an application's remaining waiting time. It is based on the number of kindergarten
 * places that children of the same category and queue received in the last 12 months. */
#ifndef KZ_VIEWS_FORECAST_H
#define KZ_VIEWS_FORECAST_H

#include "client/gateway/views/view.h"
#include "client/replay/explain/entry_queue_changes.h"

/* Returns an estimate of how long APPLICATION will still wait, as JSON in the schema Forecast of
 * openapi.json. APPLICATION must be in the waiting state. STEPS is the history of its queue. */
json_t *kz_view_forecast(const struct kz_view *view, const struct kz_application_view *application,
                         struct kz_queue_history steps);

#endif
