/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's main service: startup, the event loop and shutdown. */
#ifndef KZ_GATEWAY_SERVICE_H
#define KZ_GATEWAY_SERVICE_H

#include "client/common/crypto/ed25519_key.h"
#include "client/services/gateway/options.h"

/* Runs the gateway until it receives SIGTERM or SIGINT. Returns the exit code of the process. */
int kz_serve(const struct kz_gateway_options *options);

/* Reads the key that --log-key names. Unlike other keys it is never generated, because witnesses
 * would not know a new one. Errors: those of kz_key_read(). */
enum kz_status kz_log_key_read(const char *path, struct kz_key **out_key, struct kz_error *error);

#endif
