/* SPDX-License-Identifier: Apache-2.0 */
/* How long a child may still wait, by the places that its category got in the last 12 months. */
#ifndef KZ_VIEWS_FORECAST_H
#define KZ_VIEWS_FORECAST_H

#include "client/gateway/views/view.h"
#include "client/replay/explain/queue_steps.h"

/* STEPS are the COUNT steps of the application's queue, in the order of the ledger. The application
 * waits. Returns: the schema Forecast. */
json_t *kz_view_forecast(const struct kz_view *view, const struct kz_application_view *application,
                         const struct kz_step *steps, size_t count);

#endif
