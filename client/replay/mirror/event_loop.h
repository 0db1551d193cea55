/* SPDX-License-Identifier: Apache-2.0 */
/* The libuv event loop of kezek-gateway's processes and of `kezek-audit follow`. */
#ifndef KZ_MIRROR_EVENT_LOOP_H
#define KZ_MIRROR_EVENT_LOOP_H

#include "statemachine/base/status.h"

#include <uv.h>

/* Initializes LOOP. libuv aborts without a message when some of its allocations fail, so this also
 * gives it an allocator that prints the reason first. That affects the whole process: only a
 * program may call this, before it starts threads. Errors: KZ_IO. */
enum kz_status kz_event_loop_init(uv_loop_t *loop, struct kz_error *error);

#endif
