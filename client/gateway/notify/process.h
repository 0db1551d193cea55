/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier process, `kezek-gateway messages`. It mirrors the ledger and notifies families when
 * their turn comes. It stores families' addresses, which must never be in the ledger. It is
 * therefore a separate process, which browsers cannot reach and which the queue never waits for. */
#ifndef KZ_NOTIFY_PROCESS_H
#define KZ_NOTIFY_PROCESS_H

#include "client/gateway/options.h"

/* Runs the notifier until it receives SIGTERM or SIGINT. Returns the exit code of the process. */
int kz_notifier_run(const struct kz_gateway_options *options);

#endif
