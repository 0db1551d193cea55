/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the notifier for its metrics every second, which also shows whether it responds. Each change
 * of that is logged once. */
#ifndef KZ_API_NOTIFIER_PROBE_H
#define KZ_API_NOTIFIER_PROBE_H

#include "client/gateway/ipc/client.h"

#include <stdbool.h>

struct kz_notifier_probe *kz_notifier_probe_open(uv_loop_t *loop, struct kz_ipc_client *notifier);

/* Stops the checks. Close the notifier's client in the same turn of the event loop, which frees
 * PROBE later. */
void kz_notifier_probe_close(struct kz_notifier_probe *probe);

/* Returns true if the notifier responded to the last check. */
bool kz_notifier_probe_is_up(const struct kz_notifier_probe *probe);

/* Returns the metrics of the last response in Prometheus's text format, or "" if it had none. The
 * text is valid until control returns to the event loop. */
const char *kz_notifier_probe_metrics(const struct kz_notifier_probe *probe);

#endif
