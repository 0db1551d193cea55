/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier process, `kezek-gateway messages`. It mirrors the ledger and notifies families when
 * it is their turn to get a kindergarten place. It is a separate process because it stores
 * families' addresses, which must never be in the ledger. Browsers cannot connect to it, and the
 * cluster never waits for it. */
#ifndef KZ_NOTIFIER_PROCESS_H
#define KZ_NOTIFIER_PROCESS_H

#include "client/services/notifier/options.h"

/* Runs the notifier until it receives SIGTERM or SIGINT. Returns the exit code of the process. */
int kz_notifier_run(const struct kz_notifier_options *options);

#endif
