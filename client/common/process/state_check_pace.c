/* SPDX-License-Identifier: Apache-2.0 */
/* Limits each slice of the state check by the monotonic clock. */
#include "client/common/process/state_check_pace.h"

#include <time.h>

#define PASS_INTERVAL_MS  10000
#define SLICE_INTERVAL_MS 40
#define SLICE_US          500
#define RECORDS_AT_ONCE   32

static uint64_t now_us(void)
{
    struct timespec now = {0};

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

uint64_t kz_state_check_pace_run(struct kz_machine *machine, uint64_t *pass_due_ms)
{
    uint64_t begin_us = now_us();
    uint64_t next_ms = begin_us / 1000 + SLICE_INTERVAL_MS;
    enum kz_state_check result = KZ_STATE_CHECKING;

    if (*pass_due_ms == 0) *pass_due_ms = begin_us / 1000 + PASS_INTERVAL_MS;
    do
        result = kz_machine_check(machine, RECORDS_AT_ONCE);
    while (result == KZ_STATE_CHECKING && now_us() - begin_us < SLICE_US);
    if (result != KZ_STATE_INTACT) return result == KZ_STATE_DAMAGED ? 0 : SLICE_INTERVAL_MS;

    if (*pass_due_ms > next_ms) next_ms = *pass_due_ms;
    *pass_due_ms = 0;
    return next_ms - begin_us / 1000;
}
