/* SPDX-License-Identifier: Apache-2.0 */
/* Creates a libuv event loop whose allocator prints a message before it aborts for lack of
 * memory, and ends that loop's handling of signals. */
#include "client/replay/mirror/libuv_loop_setup.h"

#include "statemachine/base/infallible_allocation.h"

#include <signal.h>

static void *allocate(size_t size)
{
    return kz_alloc_resize(NULL, size);
}

static void *allocate_zeroed(size_t count, size_t size)
{
    return kz_alloc_zeroed(count * size);
}

enum kz_status kz_event_loop_init(uv_loop_t *loop, struct kz_error *error)
{
    (void)uv_replace_allocator(allocate, kz_alloc_resize, allocate_zeroed, free);
    int failed = uv_loop_init(loop);
    if (failed == 0) return KZ_OK;
    return kz_error_set(error, KZ_IO, "cannot create an event loop: %s", uv_strerror(failed));
}

void kz_event_loop_close_signals(uv_signal_t *handles, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        int number = handles[i].signum;
        uv_close((uv_handle_t *)&handles[i], NULL);
        (void)signal(number, SIG_IGN);
    }
}
