/* SPDX-License-Identifier: Apache-2.0 */
/* The facts that `GET applications/N/forecast` returns. They include no waiting time, and they are
 * public, so they must not depend on the family's wishes. */
#ifndef KZ_VIEWS_FORECAST_H
#define KZ_VIEWS_FORECAST_H

#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/gateway/views/views.h"

/* Returns the facts about APPLICATION as JSON in the schema Forecast of openapi.json. APPLICATION
 * must be in the waiting state. STEPS is the history of its queue. */
json_t *kz_view_forecast(const struct kz_view *view, const struct kz_application_view *application,
                         struct kz_queue_history steps);

#endif
