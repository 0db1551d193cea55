/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the disk metrics, and logs warnings about slow syncs, disk errors and long-running
 * readers. */
#include "node/shell/disk/metrics.h"

#include "client/common/process/logger.h"
#include "node/core/limits.h"

#include <inttypes.h>
#include <uv.h>

void kz_disk_metrics_note_sync(struct kz_disk_metrics *metrics, const char *what, uint64_t took_ns)
{
    uint64_t now_ms = uv_hrtime() / 1000000;
    uint64_t took_ms = took_ns / 1000000;

    if (took_ms < metrics->election_timeout_ms / 2) return;
    metrics->slow_syncs++;
    if (metrics->slow_logged_ms != 0 && now_ms - metrics->slow_logged_ms < KZ_SLOW_SYNC_AGAIN_MS)
        return;
    metrics->slow_logged_ms = now_ms;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "slow_sync what=%s took_ms=%" PRIu64 " election_timeout_ms=%" PRIu64
                    " hint=\"writes and elections are slow if most nodes' disks are: find out why "
                    "the disk is slow\"",
                    what, took_ms, metrics->election_timeout_ms);
}

void kz_disk_metrics_note_warnings(struct kz_disk_metrics *metrics,
                                   const struct kz_log_warnings *warnings)
{
    if (warnings->count == 0) return;
    metrics->failures += warnings->count;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "disk_error count=%" PRIu64
                    " reason=\"%s\" hint=\"no entry was lost, but the disk "
                    "may be failing or full: check it, and read the kernel's log\"",
                    warnings->count, warnings->last.text);
}

void kz_disk_metrics_note_readers(struct kz_disk_metrics *metrics, const struct kz_readers *readers)
{
    metrics->held_bytes = readers->held_bytes;
    if (metrics->holder != 0 && readers->process != metrics->holder) {
        kz_logger_write(KZ_LEVEL_INFO, "pages_released process=%" PRId64, metrics->holder);
        metrics->holder = 0;
    }
    if (readers->held_bytes < KZ_HELD_PAGES_SIZE) return;

    uint64_t now_ms = uv_hrtime() / 1000000;
    if (metrics->holder != 0 && now_ms - metrics->holder_logged_ms < KZ_HELD_PAGES_AGAIN_MS) return;
    metrics->holder = readers->process;
    metrics->holder_logged_ms = now_ms;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "pages_held process=%" PRId64 " bytes=%" PRIu64
                    " hint=\"this process keeps a read transaction open on the ledger, so every "
                    "write makes the file grow: stop the process\"",
                    readers->process, readers->held_bytes);
}
