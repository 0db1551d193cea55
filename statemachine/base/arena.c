/* SPDX-License-Identifier: Apache-2.0 */
/* The arena allocator, implemented with mmap() and a free list for each size class. */
#include "statemachine/base/arena.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define HUGE_SIZE  ((size_t)2 << 20)
#define CHUNK_SIZE ((size_t)32 << 20)
#define BLOCK_MIN  ((size_t)512)

#ifndef MADV_POPULATE_WRITE
#define MADV_POPULATE_WRITE 23 /* Available since Linux 5.14. */
#endif

static size_t round_up(size_t size, size_t step)
{
    return (size + step - 1) & ~(step - 1);
}

/* Maps SIZE bytes at an address that is aligned to HUGE_SIZE. SIZE must be a multiple of
 * HUGE_SIZE. */
static uint8_t *map_aligned(size_t size)
{
    uint8_t *all =
        mmap(NULL, size + HUGE_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (all == MAP_FAILED) return NULL;

    size_t before = -(uintptr_t)all % HUGE_SIZE;
    if (before > 0) (void)munmap(all, before);
    (void)munmap(all + before + size, HUGE_SIZE - before);
    /* If this call fails, the chunk uses normal pages, which is slower but still correct. */
    (void)madvise(all + before, size, MADV_HUGEPAGE);
    return all + before;
}

void *kz_arena_map(struct kz_arena *arena, size_t size)
{
    unsigned count = atomic_load(&arena->chunk_count);
    size_t mapped_size = round_up(size, HUGE_SIZE);

    if (count == KZ_ARENA_CHUNKS_MAX) return NULL;
    uint8_t *bytes = map_aligned(mapped_size);
    if (bytes == NULL) return NULL;
    arena->chunks[count] = (struct kz_arena_chunk){bytes, mapped_size};
    atomic_store(&arena->chunk_count, count + 1);
    return bytes;
}

void kz_arena_reset(struct kz_arena *arena)
{
    unsigned count = atomic_load(&arena->chunk_count);

    for (unsigned i = 0; i < count; i++)
        (void)munmap(arena->chunks[i].bytes, arena->chunks[i].size);
    atomic_store(&arena->chunk_count, 0);
    arena->next = NULL;
    arena->end = NULL;
    memset(arena->free, 0, sizeof arena->free);
}

bool kz_arena_touch(struct kz_arena *arena, struct kz_arena_touched *touched)
{
    if (touched->chunks == atomic_load(&arena->chunk_count)) return false;

    const struct kz_arena_chunk *chunk = &arena->chunks[touched->chunks];
    (void)madvise(chunk->bytes + touched->size, HUGE_SIZE, MADV_POPULATE_WRITE);
    touched->size += HUGE_SIZE;
    if (touched->size == chunk->size) *touched = (struct kz_arena_touched){touched->chunks + 1, 0};
    return true;
}

/* Returns the size class of a block of SIZE bytes, and stores the block's rounded size in
 * OUT_ROUNDED. */
static unsigned class_of(size_t size, size_t *out_rounded)
{
    if (size < BLOCK_MIN) size = BLOCK_MIN;
    /* There are eight size classes between one power of two and the next. */
    unsigned shift = 60 - (unsigned)__builtin_clzll(size - 1);
    size_t rounded = round_up(size, (size_t)1 << shift);

    *out_rounded = rounded;
    return 8 * shift + (unsigned)(rounded >> shift) - 8;
}

/* Allocates a new block of SIZE bytes from the current chunk, or maps another chunk if the block
 * does not fit. Returns NULL if there is not enough memory. After such a failure, the arena must
 * not be used again. */
static uint8_t *take_block(struct kz_arena *arena, size_t size)
{
    if ((size_t)(arena->end - arena->next) < size) {
        if (size > CHUNK_SIZE / 4) return kz_arena_map(arena, size);
        arena->next = kz_arena_map(arena, CHUNK_SIZE);
        if (arena->next == NULL) return NULL;
        arena->end = arena->next + CHUNK_SIZE;
    }
    uint8_t *block = arena->next;
    arena->next += size;
    return block;
}

static void *allocate(void *context, size_t size)
{
    struct kz_arena *arena = context;
    size_t rounded;
    unsigned number = class_of(size, &rounded);

    struct kz_arena_block *freed = arena->free[number];
    if (freed != NULL) {
        arena->free[number] = freed->next;
        return memset(freed, 0, rounded);
    }
    void *block = take_block(arena, rounded);
    if (block == NULL) kz_panic(__FILE__, __LINE__, "no memory is left for the state machine");
    return block;
}

static void release(void *context, void *memory, size_t size)
{
    struct kz_arena *arena = context;
    struct kz_arena_block *freed = memory;
    size_t rounded;

    if (memory == NULL) return;
    unsigned number = class_of(size, &rounded);
    freed->next = arena->free[number];
    arena->free[number] = freed;
}

struct kz_arena *kz_arena_create(void)
{
    struct kz_arena *arena = kz_alloc_zeroed(sizeof *arena);
    arena->allocator = (struct kz_allocator){arena, allocate, release};
    return arena;
}

void kz_arena_destroy(struct kz_arena *arena)
{
    if (arena == NULL) return;
    kz_arena_reset(arena);
    free(arena);
}
