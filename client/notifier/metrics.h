/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier's Prometheus metrics. The notifier has no HTTP server, so the gateway asks for them
 * every second and appends them to its own. */
#ifndef KZ_NOTIFIER_METRICS_H
#define KZ_NOTIFIER_METRICS_H

#include "client/gateway/ipc/server.h"
#include "client/notifier/dispatcher.h"

/* Writes the response {"metrics": TEXT} to OUT, where TEXT is in Prometheus's text format. */
void kz_notifier_metrics_write(const struct kz_dispatcher *dispatcher,
                               const struct kz_subscription_store *store,
                               char out[KZ_IPC_RESPONSE_SIZE]);

#endif
