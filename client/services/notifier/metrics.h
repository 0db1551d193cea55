/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier's condition and Prometheus metrics. The notifier has no HTTP server, so the gateway
 * asks for them every second and appends them to its own. */
#ifndef KZ_NOTIFIER_METRICS_H
#define KZ_NOTIFIER_METRICS_H

#include "client/services/notifier/dispatch/dispatcher.h"
#include "client/services/shared/ipc/server.h"

/* Writes a JSON object with these members to OUT:
 *
 *   "metrics"   the metrics in Prometheus's text format
 *   "obstacle"  PROBLEM, which says why the notifier cannot work, or null
 *   "channels"  for each channel's name, {"accepted": COUNT, "refusal": TEXT or null}
 */
void kz_notifier_metrics_write(const struct kz_dispatcher *dispatcher,
                               const struct kz_subscription_store *store,
                               uint64_t image_age_seconds, const char *problem,
                               char out[KZ_IPC_RESPONSE_SIZE]);

#endif
