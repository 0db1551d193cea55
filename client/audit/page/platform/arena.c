/* SPDX-License-Identifier: Apache-2.0 */
/* An arena that passes allocations to the C library, because WebAssembly cannot map memory.
 * Destroying it does not release its blocks. The instance outlives a command, so the command must
 * destroy its state machines. */
#include "statemachine/base/arena.h"

#include "statemachine/base/infallible_allocation.h"

struct kz_arena *kz_arena_create(void)
{
    struct kz_arena *arena = kz_alloc_zeroed(sizeof *arena);
    arena->allocator = kz_allocator_system;
    return arena;
}

void kz_arena_destroy(struct kz_arena *arena)
{
    free(arena);
}
