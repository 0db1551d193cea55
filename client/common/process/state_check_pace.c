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

uint64_t kz_state_check_pace_run(struct kz_machine *machine)
{
    uint64_t begin_us = now_us();

    do {
        enum kz_state_check result = kz_machine_check(machine, RECORDS_AT_ONCE);
        if (result != KZ_STATE_CHECKING) return result == KZ_STATE_INTACT ? PASS_INTERVAL_MS : 0;
    } while (now_us() - begin_us < SLICE_US);
    return SLICE_INTERVAL_MS;
}
