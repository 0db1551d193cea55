/* SPDX-License-Identifier: Apache-2.0 */
/* What the operating system tells: its clocks, and how much memory there is. */
#ifndef KZ_BASE_SYSTEM_INFO_H
#define KZ_BASE_SYSTEM_INFO_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

int64_t kz_system_real_us(void);

/* Returns: what CLOCK of a thread or the process has counted. */
double kz_system_cpu_seconds(clockid_t clock);

/* Returns: whether the machine's wall clock is synchronized, by the word of the kernel. */
bool kz_system_is_synchronized(void);

/* Returns: how many bytes this process may use: the machine's, or less when a control group (of a
 * container or a systemd unit) has a limit. */
uint64_t kz_system_memory(void);

/* Finds the smallest limit of a control group (version 2) and of all groups that it is in.
 * MEMBERSHIP: the file that names the group, /proc/self/cgroup. ROOT: where groups are mounted,
 * /sys/fs/cgroup. Returns: bytes; UINT64_MAX: no limit. A file that cannot be read is logged and
 * skipped. */
uint64_t kz_system_memory_limit(const char *membership, const char *root);

#endif
