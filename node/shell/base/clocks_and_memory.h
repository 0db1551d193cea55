/* SPDX-License-Identifier: Apache-2.0 */
/* Information from the operating system: its clocks and the amount of memory. */
#ifndef KZ_BASE_CLOCKS_AND_MEMORY_H
#define KZ_BASE_CLOCKS_AND_MEMORY_H

#include <stdint.h>
#include <time.h>

int64_t kz_system_real_us(void);

/* Returns the value of CLOCK, which is the CPU-time clock of a thread or process, in seconds. */
double kz_system_cpu_seconds(clockid_t clock);

/* Returns true if the kernel's clock status shows that a time server has answered. */
bool kz_system_is_synchronized(void);

/* Returns the number of bytes of memory that this process may use. This is the machine's memory, or
 * the limit of the control group (of a container or a systemd unit) if that is lower. */
uint64_t kz_system_memory(void);

/* Returns the lowest memory limit, in bytes, of a control group (version 2) and its ancestors, or
 * UINT64_MAX if there is no limit. MEMBERSHIP is the file that names the group, normally
 * /proc/self/cgroup. ROOT is the mount point of the groups, normally /sys/fs/cgroup. A file that
 * cannot be read is logged and skipped. */
uint64_t kz_system_memory_limit(const char *membership, const char *root);

#endif
