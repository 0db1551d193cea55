/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD that makes realloc() fail inside uv_loop_init(). libuv allocates its
 * table of watchers there, and calls abort() if that fails. */
#include <dlfcn.h>
#include <stddef.h>
#include <stdint.h>

void *__libc_realloc(void *memory, size_t size);
void *realloc(void *memory, size_t size);
int uv_loop_init(void *loop);

static thread_local bool is_in_loop_init;

void *realloc(void *memory, size_t size)
{
    return is_in_loop_init ? NULL : __libc_realloc(memory, size);
}

int uv_loop_init(void *loop)
{
    int (*next)(void *) = (int (*)(void *))(uintptr_t)dlsym(RTLD_NEXT, "uv_loop_init");

    is_in_loop_init = true;
    int result = next(loop);
    is_in_loop_init = false;
    return result;
}
