/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the system's clocks, and the memory limits of Linux control groups. */
#include "node/shell/base/clocks_and_memory.h"

#include "client/common/process/logger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/timex.h>
#include <uv.h>

#define GROUP_SIZE_MAX    4096
#define UNSYNCHRONIZED_US 16000000 /* The maximum error of a clock that no time server has set. */
#define ERROR_US_PER_S    500      /* The kernel adds this to the maximum error every second. */
#define NTPSEC_START_US   16

int64_t kz_system_real_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

double kz_system_cpu_seconds(clockid_t clock)
{
    struct timespec used = {0};
    clock_gettime(clock, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

/* At its start, ntpsec 1.2.2 (Debian 12) sets both errors to 16, meaning seconds: see
 * start_kern_loop() in ntpd/ntp_loopfilter.c. Its first update from a server sets STA_NANO, which
 * also outlasts a restart of the service. */
static bool is_ntpsec_starting(const struct timex *clock)
{
    return clock->esterror == NTPSEC_START_US && clock->offset == 0 &&
           ((clock->status & STA_NANO) == 0 || clock->maxerror % ERROR_US_PER_S == NTPSEC_START_US);
}

/* At its start, chrony clears the maximum error for a moment: see test_step_offset() in
 * sys_linux.c. */
static bool is_chrony_starting(const struct timex *clock)
{
    return clock->maxerror == 0 && clock->esterror >= UNSYNCHRONIZED_US &&
           (clock->status & STA_UNSYNC) != 0;
}

bool kz_system_is_synchronized(void)
{
    struct timex clock = {.modes = 0}; /* Read the status without changing the clock. */
    /* Only the maximum error is common to all time services. STA_UNSYNC stays set if the hardware
     * clock has local time, and OpenNTPD never sets the estimated error. */
    return adjtimex(&clock) >= 0 && clock.maxerror < UNSYNCHRONIZED_US &&
           !is_ntpsec_starting(&clock) && !is_chrony_starting(&clock);
}

/* Logs that PATH could not be read. A missing file is not logged, because it means that there is no
 * limit. */
static void warn_unreadable(const char *path)
{
    if (errno == ENOENT) return;
    kz_logger_write(
        KZ_LEVEL_WARNING,
        "memory_limit_unknown reason=\"cannot read %s: %s\" hint=\"the node may use more "
        "memory than its control group allows: correct the cause, and restart it\"",
        path, strerror(errno));
}

static uint64_t read_limit(const char *root, const char *group)
{
    char path[2 * GROUP_SIZE_MAX];
    uint64_t limit = UINT64_MAX;

    (void)snprintf(path, sizeof path, "%s%s/memory.max", root, group);
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        warn_unreadable(path);
        return UINT64_MAX;
    }
    if (fscanf(file, "%" SCNu64, &limit) != 1) limit = UINT64_MAX; /* "max" means no limit. */
    if (ferror(file) != 0) warn_unreadable(path);
    (void)fclose(file);
    return limit;
}

uint64_t kz_system_memory_limit(const char *membership, const char *root)
{
    char line[GROUP_SIZE_MAX];
    uint64_t least = UINT64_MAX;
    FILE *file = fopen(membership, "re");

    if (file == NULL) {
        warn_unreadable(membership);
        return UINT64_MAX;
    }
    while (fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, "0::/", 4) != 0) continue;
        char *group = line + 3;
        for (char *end = strchrnul(group, '\n'); end != NULL; end = strrchr(group, '/')) {
            *end = '\0';
            uint64_t limit = read_limit(root, group);
            if (limit < least) least = limit;
        }
    }
    if (ferror(file) != 0) warn_unreadable(membership);
    (void)fclose(file);
    return least;
}

uint64_t kz_system_memory(void)
{
    uint64_t memory = uv_get_total_memory();
    uint64_t limit = kz_system_memory_limit("/proc/self/cgroup", "/sys/fs/cgroup");
    return limit < memory ? limit : memory;
}
