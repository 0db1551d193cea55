/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/disk/metrics.h"

#include "client/common/process/logger.h"
#include "node/core/limits.h"

#include <inttypes.h>
#include <uv.h>

void kz_disk_metrics_note_sync(struct kz_disk_figures *figures, const char *what, uint64_t took_ns)
{
    uint64_t now_ms = uv_hrtime() / 1000000;
    uint64_t took_ms = took_ns / 1000000;

    if (took_ms < figures->election_timeout_ms / 2) return;
    figures->slow_syncs++;
    if (figures->slow_told_ms != 0 && now_ms - figures->slow_told_ms < KZ_SLOW_SYNC_AGAIN_MS)
        return;
    figures->slow_told_ms = now_ms;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "slow_sync what=%s took_ms=%" PRIu64 " election_timeout_ms=%" PRIu64
                    " hint=\"where a majority's disks need so long, nobody is elected: raise "
                    "--election-timeout on all nodes, or find out why the disk is slow\"",
                    what, took_ms, figures->election_timeout_ms);
}

void kz_disk_metrics_note_warnings(struct kz_disk_figures *figures,
                                   const struct kz_log_warnings *warnings)
{
    if (warnings->count == 0) return;
    figures->failures += warnings->count;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "disk_error count=%" PRIu64
                    " reason=\"%s\" hint=\"no entry was lost, but the disk "
                    "may be failing or full: check it, and read the kernel's log\"",
                    warnings->count, warnings->last.text);
}

void kz_disk_metrics_note_readers(struct kz_disk_figures *figures, const struct kz_readers *found)
{
    figures->held_bytes = found->held_bytes;
    if (figures->holder != 0 && found->process != figures->holder) {
        kz_logger_write(KZ_LEVEL_INFO, "pages_released process=%" PRId64, figures->holder);
        figures->holder = 0;
    }
    if (found->held_bytes < KZ_HELD_PAGES_SIZE) return;

    uint64_t now_ms = uv_hrtime() / 1000000;
    if (figures->holder != 0 && now_ms - figures->holder_told_ms < KZ_HELD_PAGES_AGAIN_MS) return;
    figures->holder = found->process;
    figures->holder_told_ms = now_ms;
    kz_logger_write(
        KZ_LEVEL_WARNING,
        "pages_held process=%" PRId64 " bytes=%" PRIu64
        " hint=\"it reads the ledger's file in a transaction that does not end, and each "
        "write makes the file longer: end it\"",
        found->process, found->held_bytes);
}
