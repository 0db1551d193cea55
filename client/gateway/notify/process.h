/* SPDX-License-Identifier: Apache-2.0 */
/* `kezek-gateway messages`: follows the ledger, and tells families when it is their turn. It keeps
 * what never may be in the ledger: where they want to be told. So it is a process of its own, which
 * no browser reaches, and the queue never waits for it. */
#ifndef KZ_NOTIFY_PROCESS_H
#define KZ_NOTIFY_PROCESS_H

#include "client/gateway/options.h"

/* Serves until SIGTERM or SIGINT. Returns: the exit code of the process. */
int kz_messages_run(const struct kz_gateway_options *options);

#endif
