/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's main service: startup, the event loop and shutdown. */
#ifndef KZ_GATEWAY_SERVICE_H
#define KZ_GATEWAY_SERVICE_H

#include "client/services/gateway/options.h"

/* Runs the gateway until it receives SIGTERM or SIGINT. Returns the exit code of the process. */
int kz_serve(const struct kz_gateway_options *options);

#endif
