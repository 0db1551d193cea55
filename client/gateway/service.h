/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway from its start to its end. */
#ifndef KZ_GATEWAY_SERVICE_H
#define KZ_GATEWAY_SERVICE_H

#include "client/gateway/options.h"

/* Serves until SIGTERM or SIGINT. Returns: the exit code of the process. */
int kz_serve(const struct kz_gateway_options *options);

#endif
