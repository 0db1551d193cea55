/* SPDX-License-Identifier: Apache-2.0 */
/* This node's confirmed time: its wall clock, without a forward step that may still be undone.
 *
 * A step changes the clock's "origin", which is the wall-clock time minus the monotonic time. If
 * the origin rises by more than 15 minutes, at once or in several steps, the rise is held back, and
 * the confirmed time keeps its former pace. The step is confirmed when it has lasted for five
 * minutes, or when the ledger's time reaches it. A backward step applies at once, but the former
 * origin remains valid for five minutes, so that a return to it is no forward step.
 *
 * After a boot, the node waits until the kernel reports a synchronized clock, for at most three
 * minutes. During that wait it is "booting", and has no confirmed time, until its clock is within
 * 15 minutes of the last entry or agrees with a peer's confirmed time. Such evidence does not end
 * the wait, because the time server may still correct the clock. A forward correction must not be
 * held back like a step, so it makes the node booting again.
 *
 * Invariant: the confirmed time is never ahead of the wall clock.
 */
#ifndef KZ_LEDGER_CONFIRMED_CLOCK_H
#define KZ_LEDGER_CONFIRMED_CLOCK_H

#include "node/core/core.h"

struct kz_confirmed_clock {
    int64_t origin_ms;           /* The origin of the confirmed time. */
    int64_t confirmed_origin_ms; /* The origin from which steps are measured. */
    int64_t latest_origin_ms;    /* The origin after the latest step, and the time of that step. */
    uint64_t stepped_ms;
    uint64_t wait_until_ms; /* The end of the wait for synchronization, or 0 if there is none. */
    bool is_started;
    bool is_replayed; /* True once the stored ledger was compared with the recorded origin. */
    bool is_logged;   /* True if the start of the present hold was logged. */
};

/* Updates `held_ms` and `is_booting` in `core->clock.own` for this step. LAST is the timestamp of
 * the last entry. */
void kz_confirmed_clock_run(struct kz_core *core, int64_t last);
/* Makes the wall clock's present time the confirmed time. */
void kz_confirmed_clock_accept(struct kz_core *core);
/* Returns what the node must remember for its next start. */
struct kz_clock_record kz_confirmed_clock_record(const struct kz_core *core);

#endif
