/* SPDX-License-Identifier: Apache-2.0 */
/* An arena allocator for the state machine, which uses huge pages where the system provides them.
 * Huge pages make a large state machine faster, because they cause fewer TLB misses.
 *
 * The arena maps large chunks of memory, aligned to 2 MiB, and divides them into blocks:
 *
 *   a chunk:   [ block | block | …      not used yet ]
 *
 * A block's size is rounded up to a size class, with eight classes between one power of two and the
 * next. Each class has a free list of released blocks, which are reused.
 *
 * Invariants:
 * 1. A new block is aligned to 64 bytes and filled with zeros.
 * 2. All chunks are unmapped together.
 *
 * Only one thread may use an arena, except that another thread may call kz_arena_touch().
 */
#ifndef KZ_BASE_ARENA_H
#define KZ_BASE_ARENA_H

#include "statemachine/base/allocator.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_ARENA_CHUNKS_MAX 16384
#define KZ_ARENA_CLASSES    512

struct kz_arena_chunk {
    uint8_t *bytes;
    size_t size;
};

/* A released block in a free list. */
struct kz_arena_block {
    struct kz_arena_block *next;
};

struct kz_arena {
    /* The allocator of blocks. It aborts the process when memory runs out. */
    struct kz_allocator allocator;
    struct kz_arena_chunk chunks[KZ_ARENA_CHUNKS_MAX];
    atomic_uint chunk_count;
    uint8_t *next; /* The start of the unused part of the current chunk. */
    uint8_t *end;
    struct kz_arena_block *free[KZ_ARENA_CLASSES];
};

struct kz_arena *kz_arena_create(void);
void kz_arena_destroy(struct kz_arena *arena); /* ARENA may be NULL. */

/* Maps a separate, zero-filled chunk of at least SIZE bytes. SIZE must be positive. Returns the
 * chunk, or NULL if there is not enough memory. */
void *kz_arena_map(struct kz_arena *arena, size_t size);

/* Releases all blocks and chunks. The caller must not use any of them afterwards. */
void kz_arena_reset(struct kz_arena *arena);

/* The progress of kz_arena_touch(), which pre-faults the arena's memory chunk by chunk. Initialize
 * it with zeros. */
struct kz_arena_touched {
    unsigned chunks; /* The number of chunks that have been pre-faulted completely. */
    size_t size;     /* The bytes pre-faulted so far in the first incomplete chunk. */
};

/* Pre-faults the next huge page, so that the thread that uses the page later does not have to wait
 * for the kernel to zero it. Any thread may call this function. Returns false if all pages have
 * already been touched. */
bool kz_arena_touch(struct kz_arena *arena, struct kz_arena_touched *touched);

#endif
