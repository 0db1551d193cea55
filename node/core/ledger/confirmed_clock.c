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

static int64_t origin_of(const struct kz_core *core, int64_t time)
{
    return time - (int64_t)core->now_ms;
}

void kz_confirmed_clock_accept(struct kz_core *core)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    clock->origin_ms = clock->confirmed_origin_ms = origin_of(core, core->wall_ms);
    core->clock.own.is_booting = false;
}

/* ---- The wait after a boot ---- */

static void begin_wait(struct kz_core *core)
{
    core->confirmed_clock.wait_until_ms = core->now_ms + BOOT_WAIT_MS;
    core->clock.own.is_booting = true;
    core->clock.own.held_ms = 0;
}

static void run_wait(struct kz_core *core, int64_t origin, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    if (core->clock.own.synchronized && clock->wait_until_ms > core->now_ms + SETTLE_MS)
        clock->wait_until_ms = core->now_ms + SETTLE_MS;
    if (core->now_ms >= clock->wait_until_ms) clock->wait_until_ms = 0;

    /* During the replay, LAST belongs to an earlier entry. */
    bool is_near = core->phase == KZ_RUNNING && llabs(core->wall_ms - last) <= STEP_MS_MAX;
    if (clock->wait_until_ms == 0 || is_near || kz_clock_matches_peer(&core->clock, core->now_ms))
        kz_confirmed_clock_accept(core);
    else if (origin - clock->confirmed_origin_ms > STEP_MS_MAX)
        core->clock.own.is_booting = true;
}

/* ---- Steps ---- */

static void hold_steps(struct kz_core *core, int64_t origin, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    uint32_t confirm_ms = core->options.clock_confirm_ms;
    int64_t ledger_origin = origin_of(core, last);

    if (core->now_ms - clock->stepped_ms >= (confirm_ms > 0 ? confirm_ms : CONFIRM_MS))
        clock->confirmed_origin_ms = origin;
    if (clock->origin_ms < clock->confirmed_origin_ms)
        clock->origin_ms = clock->confirmed_origin_ms;
    /* Only a time beyond this node's own confirms anything, or small steps could add up. */
    if (ledger_origin > clock->origin_ms + KZ_CLOCK_AGREE_MS &&
        origin - clock->confirmed_origin_ms > STEP_MS_MAX) {
        /* The recorded origin is too early if the monotonic clock has started again. */
        if (!clock->is_replayed && clock->origin_ms == core->options.clock.held_origin_ms) {
            begin_wait(core);
            return;
        }
        clock->origin_ms = ledger_origin < origin ? ledger_origin : origin;
        clock->confirmed_origin_ms = clock->origin_ms;
    }
    if (origin - clock->confirmed_origin_ms <= STEP_MS_MAX) clock->origin_ms = origin;
    KZ_ASSERT(clock->origin_ms <= origin);
    core->clock.own.held_ms = origin - clock->origin_ms;
}

/* ---- The check in each step ---- */

static void start(struct kz_core *core, int64_t origin)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    const struct kz_clock_record *record = &core->options.clock;

    /* A recorded origin means nothing after a boot, when the monotonic clock starts again. */
    if (record->expects_synchronization)
        begin_wait(core);
    else if (record->held_origin_ms != 0)
        origin = record->held_origin_ms;
    clock->origin_ms = clock->confirmed_origin_ms = clock->latest_origin_ms = origin;
    clock->stepped_ms = core->now_ms;
    clock->is_started = true;
}

static void log_change(struct kz_core *core, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    bool is_booting = core->clock.own.is_booting && last > 0;
    bool is_unconfirmed = is_booting || core->clock.own.held_ms > 0;
    if (core->phase != KZ_RUNNING || clock->is_logged == is_unconfirmed) return;

    clock->is_logged = is_unconfirmed;
    if (!is_unconfirmed) {
        kz_core_log(core, KZ_LEVEL_INFO, "clock_hold_ended now=%lld", (long long)core->wall_ms);
        return;
    }
    long long ahead_ms = is_booting ? core->wall_ms - last : core->clock.own.held_ms;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "clock_unconfirmed ahead_s=%lld hint=\"%s. Until then, the ledger's time does not "
                "follow this clock: run `kezek clock show`\"",
                ahead_ms / 1000,
                is_booting ? "the node waits for a synchronized clock, for at most 3 minutes"
                           : "the clock stepped forward, and the step must last for 5 minutes");
}

void kz_confirmed_clock_run(struct kz_core *core, int64_t last)
{
    struct kz_confirmed_clock *clock = &core->confirmed_clock;
    int64_t origin = origin_of(core, core->wall_ms);

    if (core->options.demo_clock) return;
    if (!clock->is_started) start(core, origin);
    if (llabs(origin - clock->latest_origin_ms) > SAME_STEP_MS) {
        clock->latest_origin_ms = origin;
        clock->stepped_ms = core->now_ms;
    }
    if (clock->wait_until_ms == 0) hold_steps(core, origin, last);
    if (clock->wait_until_ms != 0) run_wait(core, origin, last);
    clock->is_replayed = core->phase == KZ_RUNNING;
    log_change(core, last);
}

struct kz_clock_record kz_confirmed_clock_record(const struct kz_core *core)
{
    const struct kz_confirmed_clock *clock = &core->confirmed_clock;
    return (struct kz_clock_record){
        .held_origin_ms = core->clock.own.held_ms > 0 ? clock->origin_ms : 0,
        .expects_synchronization = clock->wait_until_ms != 0 || core->clock.own.synchronized,
    };
}
