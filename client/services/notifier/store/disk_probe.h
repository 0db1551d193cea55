/* SPDX-License-Identifier: Apache-2.0 */
/* Checks on libuv's thread pool that the store's disk answers and has room. An idle store writes
 * nothing, so it would not notice a hung or full disk before a family needs it.
 *
 * A hung disk can block the notifier's event loop inside SQLite. The probe therefore has its own
 * thread, which logs the hang and reports it on a second socket. */
#ifndef KZ_NOTIFIER_STORE_DISK_PROBE_H
#define KZ_NOTIFIER_STORE_DISK_PROBE_H

#include "statemachine/base/status.h"

struct kz_store_probe;

/* DIRECTORY must outlive the probe. SOCKET_PATH is the notifier's main socket.
 * Errors: KZ_IO (cannot create an event loop or a thread). */
enum kz_status kz_store_probe_open(const char *directory, const char *socket_path,
                                   struct kz_store_probe **out_probe, struct kz_error *error);

/* Waits for a running check, and frees PROBE. */
void kz_store_probe_close(struct kz_store_probe *probe);

/* Returns true if a check is overdue. Using the store would then block the event loop. */
bool kz_store_probe_is_hung(const struct kz_store_probe *probe);

/* Returns what is wrong with the disk, or NULL if a recent check has succeeded. */
const char *kz_store_probe_problem(struct kz_store_probe *probe);

#endif
