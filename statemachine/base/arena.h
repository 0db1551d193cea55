/* SPDX-License-Identifier: Apache-2.0 */
/* Memory for a state machine of any size, in huge pages where the system has them. The machine is
 * faster there, since the processor finds each page's address in its cache.
 *
 *   a piece:   [ block | block | …      not used yet ]      2 MiB aligned
 *   a block:   its size is rounded up to eighths of a power of two; released blocks of one
 *              size form a list and are used again
 *
 * Invariants:
 * 1. A new block is 64-byte aligned and zero.
 * 2. All pieces are unmapped together.
 *
 * Only one thread may use an arena. kz_arena_touch() may run beside it. */
#ifndef KZ_BASE_ARENA_H
#define KZ_BASE_ARENA_H

#include "statemachine/base/allocator.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_ARENA_PIECES_MAX 16384
#define KZ_ARENA_CLASSES    512

struct kz_arena_piece {
    uint8_t *bytes;
    size_t size;
};

/* A released block. */
struct kz_arena_block {
    struct kz_arena_block *next;
};

struct kz_arena {
    struct kz_allocator allocator; /* of blocks; without memory it ends the process */
    struct kz_arena_piece pieces[KZ_ARENA_PIECES_MAX];
    atomic_uint piece_count;
    uint8_t *next; /* in the piece that blocks are cut from */
    uint8_t *end;
    struct kz_arena_block *free[KZ_ARENA_CLASSES];
};

struct kz_arena *kz_arena_create(void);
void kz_arena_destroy(struct kz_arena *arena); /* NULL is fine */

/* Returns: a piece of its own with room for SIZE > 0 bytes, all zero; NULL without memory. */
void *kz_arena_map(struct kz_arena *arena, size_t size);

/* Releases all blocks and pieces. None may be used any more. */
void kz_arena_reset(struct kz_arena *arena);

/* How far the pieces were touched. All zero: not at all. */
struct kz_arena_touched {
    unsigned pieces; /* whole ones */
    size_t size;     /* of the next one */
};

/* Touches the next huge page, so that whoever uses it does not wait for the system to clear it. Any
 * thread may call it. Returns: false if all are touched. */
bool kz_arena_touch(struct kz_arena *arena, struct kz_arena_touched *touched);

#endif
