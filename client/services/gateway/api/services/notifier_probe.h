/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the notifier for its condition and its metrics every second, which also shows whether it
 * responds. Each change of that is logged once. */
#ifndef KZ_API_NOTIFIER_PROBE_H
#define KZ_API_NOTIFIER_PROBE_H

#include "client/services/shared/ipc/client.h"

/* NOTIFIER is the client for SOCKET_PATH. */
struct kz_notifier_probe *kz_notifier_probe_open(uv_loop_t *loop, struct kz_ipc_client *notifier,
                                                 const char *socket_path);

/* Stops the checks. Close the notifier's client in the same turn of the event loop, which frees
 * PROBE later. */
void kz_notifier_probe_close(struct kz_notifier_probe *probe);

/* Returns true if the notifier responded to the last check. */
bool kz_notifier_probe_is_up(const struct kz_notifier_probe *probe);

/* Returns why the notifier cannot work, or NULL if it has reported that it can. */
const char *kz_notifier_probe_problem(const struct kz_notifier_probe *probe);

/* Returns the notifier's problem, or else the refusal that CHANNEL is failing with. If there is
 * neither, it returns NULL and sets OUT_ACCEPTED to the number of accepted notifications. */
const char *kz_notifier_probe_channel_problem(const struct kz_notifier_probe *probe,
                                              const char *channel, uint64_t *out_accepted);

/* Returns the metrics of the last response in Prometheus's text format, or "" if it had none. The
 * text is valid until control returns to the event loop. */
const char *kz_notifier_probe_metrics(const struct kz_notifier_probe *probe);

#endif
