/* SPDX-License-Identifier: Apache-2.0 */
/* A hash index finds the slots that belong to a hash. Beside each slot it keeps 32 bits of the
 * hash, the tag. So it needs no record to grow, or to see that a hash is not there.
 *
 *   pages:  [0][1][2][3] | [4]        linear hashing (Litwin, 1980) by the tag's lowest bits: the
 *                                     next page to be split is 1, into 1 and 5
 *   a page: [a b c ·] [d · · ·] [e f · ·]  lines of eight cells (here of four). A tag's home is the
 *                                     line at which it would stand if all were spread evenly; its
 *                                     cell is there, or behind it if that line was full
 *
 * So most searches read one line of the processor's cache. A page is copied into a longer one, or
 * into two. No operation costs more than that. */
#ifndef KZ_CONTAINERS_HASH_INDEX_H
#define KZ_CONTAINERS_HASH_INDEX_H

#include "statemachine/containers/record_table.h"

#include <stdint.h>

struct kz_index {
    struct kz_table pages;
    uint64_t cell_bytes; /* allocated for cells */
    uint32_t level;      /* 2^level pages before this round of splits */
    uint32_t split;      /* the next page to split */
    uint32_t count;
};

/* A search. kz_index_next() returns the slots that may have the hash, one after the other. */
struct kz_index_search {
    const uint64_t *line;
    uint32_t tag;
    uint32_t matches; /* bits of the line's cells that were not returned yet */
};

void kz_index_init(struct kz_index *index, const struct kz_allocator *allocator);
void kz_index_finish(struct kz_index *index);

/* Adds SLOT, which is not in the index, with HASH. O(1). One call in some hundreds copies a page,
 * which takes some ten microseconds. */
void kz_index_add(struct kz_index *index, uint64_t hash, uint32_t slot);

/* Adds SLOT, as kz_index_add() does, where SEARCH ended: it found no more slots, and the index did
 * not change since. */
void kz_index_add_at(struct kz_index *index, const struct kz_index_search *search, uint32_t slot);

/* Removes SLOT, which was added with HASH. */
void kz_index_remove(struct kz_index *index, uint64_t hash, uint32_t slot);

/* Asks the memory for ADDRESS. The empty statement keeps GCC from dropping the calls of functions
 * that do nothing but this. */
static inline void kz_prefetch(const void *address)
{
    __builtin_prefetch(address);
    __asm__ volatile("" : : "r"(address));
}

/* Asks the memory for what a search for HASH will read. */
void kz_index_prefetch(const struct kz_index *index, uint64_t hash);

/* Begins a search for HASH. It is valid until the index changes. */
struct kz_index_search kz_index_look(const struct kz_index *index, uint64_t hash);

/* Returns: the next slot with the tag of the hash, or KZ_NO_SLOT. Another hash may have the same
 * tag, so the caller compares the keys. */
uint32_t kz_index_next(struct kz_index_search *search);

/* Writes the index to an image. O(count). */
void kz_index_save(const struct kz_index *index, struct kz_image_writer *writer);

/* Reads a saved index into INDEX, which was just initialised. Its pages are used in the image's
 * area, which must outlive it. Returns: the reader's status; INDEX may only be finished unless it
 * is KZ_OK. */
enum kz_status kz_index_open(struct kz_index *index, struct kz_image_reader *reader);

/* Returns: bytes allocated (pages in an image do not count). */
uint64_t kz_index_bytes(const struct kz_index *index);

#endif
