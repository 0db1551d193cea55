/* SPDX-License-Identifier: Apache-2.0 */
/* Draws a progress line on the terminal, and overwrites it in place. */
#include "log/backup/progress_line.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define PROGRESS_PERIOD_MS 200

static int64_t now_ms(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

struct kz_progress_line kz_progress_line_start(const char *verb, uint64_t total)
{
    bool on_terminal = isatty(STDERR_FILENO) == 1;
    return (struct kz_progress_line){verb, total, now_ms() + PROGRESS_PERIOD_MS, on_terminal};
}

void kz_progress_line_show(struct kz_progress_line *progress, uint64_t done)
{
    if (!progress->on_terminal) return;
    int64_t now = now_ms();
    if (now < progress->next_ms) return;
    progress->next_ms = now + PROGRESS_PERIOD_MS;
    (void)fprintf(stderr, "\r%s %" PRIu64, progress->verb, done);
    if (progress->total > 0) {
        (void)fprintf(stderr, " of %" PRIu64 " entries (%d %%)", progress->total,
                      (int)(done * 100 / progress->total));
    }
    (void)fputs("\033[K", stderr);
}

void kz_progress_line_end(const struct kz_progress_line *progress)
{
    if (progress->on_terminal) (void)fputs("\r\033[K", stderr);
}
