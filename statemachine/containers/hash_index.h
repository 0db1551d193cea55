/* SPDX-License-Identifier: Apache-2.0 */
/* A hash index, which maps a hash to the slots of the table records that may have that hash. With
 * each slot the index stores 32 bits of the hash, called the tag. The index can therefore grow, and
 * can detect that a hash is absent, without reading any record.
 *
 * The index is divided into pages by the lowest bits of the tag, using linear hashing (Litwin,
 * 1980). A page is an array of lines, and a line is one CPU cache line of eight cells:
 *
 *   pages:  [0][1][2][3] | [4]               page 1 will be split next, into pages 1 and 5
 *   a page: [a b c ·] [d · · ·] [e f · ·]    lines, drawn here with only four cells
 *
 * The range of tags is spread evenly over a page's lines, which gives each tag a home line. A tag's
 * cell is in its home line, or in a later line if the home line was full. Most searches therefore
 * read a single cache line.
 *
 * The most expensive step of any operation is to copy one page, either into a larger page or into
 * two pages.
 */
#ifndef KZ_CONTAINERS_HASH_INDEX_H
#define KZ_CONTAINERS_HASH_INDEX_H

#include "statemachine/containers/record_table.h"

#include <stdint.h>

struct kz_index {
    struct kz_table pages;
    uint64_t cell_bytes; /* The number of bytes allocated for cells. */
    /* The index grows in rounds, each of which splits every page once. The current round began with
     * 2^level pages. */
    uint32_t level;
    uint32_t split; /* The number of the next page to split. */
    uint32_t count;
};

/* The state of a search for one hash. Each call of kz_index_next() returns the slot of another
 * record that may have this hash. */
struct kz_index_search {
    const uint64_t *line;
    uint32_t tag;
    /* A bit mask of the cells in the current cache line, LINE, that match the tag and have not been
     * returned yet. */
    uint32_t matches;
};

void kz_index_init(struct kz_index *index, const struct kz_allocator *allocator);
void kz_index_finish(struct kz_index *index);

/* Adds the record at SLOT to the index, under HASH. SLOT must not be in the index already. Takes
 * O(1) time, but one call in several hundred copies a page of the index, which takes about ten
 * microseconds. */
void kz_index_add(struct kz_index *index, uint64_t hash, uint32_t slot);

/* Adds the record at SLOT to the index, at the position where SEARCH ended. This saves the second
 * lookup that kz_index_add() would make. SEARCH must be a search for the record's hash, for which
 * kz_index_next() has returned KZ_NO_SLOT. The index must not have changed since then. */
void kz_index_add_at(struct kz_index *index, const struct kz_index_search *search, uint32_t slot);

/* Removes SLOT, which must have been added under HASH. */
void kz_index_remove(struct kz_index *index, uint64_t hash, uint32_t slot);

/* Prefetches ADDRESS into the CPU cache. The empty asm statement prevents GCC from optimizing away
 * calls to functions that only prefetch. */
static inline void kz_prefetch(const void *address)
{
    __builtin_prefetch(address);
    __asm__ volatile("" : : "r"(address));
}

/* Prefetches the cache lines that a search for HASH will read. */
void kz_index_prefetch(const struct kz_index *index, uint64_t hash);

/* Starts a search for HASH. The search is valid until the index is modified. */
struct kz_index_search kz_index_begin_search(const struct kz_index *index, uint64_t hash);

/* Returns the slot of the next candidate record, or KZ_NO_SLOT if there are no more. The index
 * compares only 32 bits of the hash, so the caller must compare the record's key. */
uint32_t kz_index_next(struct kz_index_search *search);

/* Writes the index to a state image. Takes O(count) time. */
void kz_index_save(const struct kz_index *index, struct kz_image_writer *writer);

/* Loads a saved index into INDEX, which must be newly initialized. The pages are used in place, so
 * the image's memory must outlive the index. Returns the reader's status. After a failure, the only
 * valid operation on INDEX is kz_index_finish(). */
enum kz_status kz_index_open(struct kz_index *index, struct kz_image_reader *reader);

/* Returns the number of bytes allocated. Pages that are used in place in a loaded state image are
 * not counted. */
uint64_t kz_index_bytes(const struct kz_index *index);

#endif
