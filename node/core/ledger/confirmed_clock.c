/* SPDX-License-Identifier: Apache-2.0 */
/* Holds back forward steps of this node's wall clock until they are confirmed. */
#include "node/core/ledger/confirmed_clock.h"

#include "node/core/diagnostics.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

#define STEP_MS_MAX  900000 /* The largest forward step that needs no confirmation. */
#define CONFIRM_MS   300000
#define SAME_STEP_MS 60000 /* A smaller change of the origin does not restart the confirmation. */
#define BOOT_WAIT_MS 180000
#define SETTLE_MS    2000 /* A time service may report synchronization before it sets the clock. */

static void start(struct kz_core *core, int64_t origin)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    const struct kz_clock_record *record = &core->options.clock;

    /* After a reboot, the recorded origin is too early. The ledger's time then raises it. */
    if (record->held_origin_ms != 0) {
        origin = record->held_origin_ms;
    } else if (record->expects_synchronization) {
        origin = 0;
        clock->wait_until_ms = core->now_ms + BOOT_WAIT_MS;
    }
    clock->origin_ms = clock->confirmed_origin_ms = clock->latest_origin_ms = origin;
    clock->stepped_ms = core->now_ms;
    clock->is_started = true;
}

/* Returns true once, when the wait for synchronization ends. After a gap of more than 24 hours,
 * timestamps.c waits instead. */
static bool ends_wait(struct kz_core *core, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    if (clock->wait_until_ms == 0) return false;
    if (core->clock.own.synchronized && clock->wait_until_ms > core->now_ms + SETTLE_MS)
        clock->wait_until_ms = core->now_ms + SETTLE_MS;
    bool is_long_gap = core->phase == KZ_RUNNING && core->wall_ms - last > KZ_TIME_GAP_MS_MAX;
    if (!is_long_gap && core->now_ms < clock->wait_until_ms) return false;
    clock->wait_until_ms = 0;
    return true;
}

static void log_change(struct kz_core *core)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    long long held_ms = core->clock.own.held_ms;
    if (core->phase != KZ_RUNNING || clock->is_logged == (held_ms > 0)) return;

    clock->is_logged = held_ms > 0;
    if (held_ms == 0) {
        kz_core_log(core, KZ_LEVEL_INFO, "clock_hold_ended now=%lld", (long long)core->wall_ms);
        return;
    }
    kz_core_log(core, KZ_LEVEL_WARNING,
                "clock_unconfirmed ahead_s=%lld hint=\"%s. Until then, the ledger's time does not "
                "follow this clock: run `kezek clock show`\"",
                held_ms / 1000,
                clock->wait_until_ms != 0
                    ? "the node waits for a synchronized clock, for at most 3 minutes"
                    : "the clock stepped forward, and the step must last for 5 minutes");
}

void kz_confirmed_clock_run(struct kz_core *core, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    uint32_t confirm_ms = core->options.clock_confirm_ms;
    int64_t origin = core->wall_ms - (int64_t)core->now_ms;
    int64_t ledger_origin = last - (int64_t)core->now_ms;

    if (core->options.demo_clock) return;
    if (!clock->is_started) start(core, origin);
    if (llabs(origin - clock->latest_origin_ms) > SAME_STEP_MS) {
        clock->latest_origin_ms = origin;
        clock->stepped_ms = core->now_ms;
    }
    bool has_lasted =
        core->now_ms - clock->stepped_ms >= (confirm_ms > 0 ? confirm_ms : CONFIRM_MS);
    if (ends_wait(core, last) || has_lasted) clock->confirmed_origin_ms = origin;
    if (clock->origin_ms < clock->confirmed_origin_ms)
        clock->origin_ms = clock->confirmed_origin_ms;
    /* Only a time beyond this node's own confirms anything, or small steps could add up. */
    if (ledger_origin > clock->origin_ms + KZ_CLOCK_AGREE_MS &&
        origin - clock->confirmed_origin_ms > STEP_MS_MAX) {
        clock->origin_ms = ledger_origin < origin ? ledger_origin : origin;
        clock->confirmed_origin_ms = clock->origin_ms;
    }
    if (origin - clock->confirmed_origin_ms <= STEP_MS_MAX) clock->origin_ms = origin;
    KZ_ASSERT(clock->origin_ms <= origin);
    core->clock.own.held_ms = origin - clock->origin_ms;
    log_change(core);
}

struct kz_clock_record kz_confirmed_clock_record(const struct kz_core *core)
{
    const struct kz_confirmed_clock *clock = &core->confirmed_clock;
    bool waits = clock->wait_until_ms != 0;
    return (struct kz_clock_record){
        .held_origin_ms = core->clock.own.held_ms > 0 && !waits ? clock->origin_ms : 0,
        .expects_synchronization = waits || core->clock.own.synchronized,
    };
}
