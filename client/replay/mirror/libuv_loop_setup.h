/* SPDX-License-Identifier: Apache-2.0 */
/* The libuv event loop of kezek-gateway's processes and of `kezek-audit follow`. */
#ifndef KZ_MIRROR_LIBUV_LOOP_SETUP_H
#define KZ_MIRROR_LIBUV_LOOP_SETUP_H

#include "statemachine/base/status.h"

#include <uv.h>

/* Initializes LOOP. libuv aborts without a message when some of its allocations fail, so this also
 * installs an allocator that prints the reason first. The allocator affects the whole process, so
 * only a program's startup code may call this, before it starts any thread.
 * Errors: KZ_IO if the loop cannot be created. */
enum kz_status kz_event_loop_init(uv_loop_t *loop, struct kz_error *error);

/* Closes the COUNT started HANDLES, and ignores their signals from then on. libuv would restore the
 * default action, so a second Ctrl-C would kill the program before it has closed its mirror. */
void kz_event_loop_close_signals(uv_signal_t *handles, size_t count);

#endif
