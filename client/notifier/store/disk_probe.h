/* SPDX-License-Identifier: Apache-2.0 */
/* Checks on libuv's thread pool that the store's disk answers and has room. An idle store writes
 * nothing, so it would not notice a hung or full disk before a family needs it. */
#ifndef KZ_NOTIFIER_STORE_DISK_PROBE_H
#define KZ_NOTIFIER_STORE_DISK_PROBE_H

#include <stdbool.h>
#include <uv.h>

/* DIRECTORY must outlive the probe. */
struct kz_store_probe *kz_store_probe_open(uv_loop_t *loop, const char *directory);

/* Stops the checks. Destroy PROBE after the event loop has ended. */
void kz_store_probe_close(struct kz_store_probe *probe);
void kz_store_probe_destroy(struct kz_store_probe *probe);

/* Returns true if a check is overdue. Using the store would then block the event loop. */
bool kz_store_probe_is_hung(const struct kz_store_probe *probe);

/* Returns what is wrong with the disk, or NULL if a recent check has succeeded. */
const char *kz_store_probe_problem(const struct kz_store_probe *probe);

#endif
