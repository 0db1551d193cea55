/* SPDX-License-Identifier: Apache-2.0 */
/* A flat array of records of one size. A record's number in it is its slot. The array grows by
 * whole segments, so records never move, and no entry has to wait while a large array is copied.
 *
 *   segments:  [ 0 … n−1 ][ n … 2n−1 ][ … ]      record(slot) = segments[slot / n] + slot % n
 *   free list: a removed record's first four bytes hold the next free slot
 *
 * Invariants:
 * 1. A new record takes the slot that was freed last; if none is free, the lowest that was never
 *    used. So nodes with the same history use the same slots.
 * 2. Slots that were never used are zero.
 * 3. Records refer to each other by slot, never by pointer. KZ_NO_SLOT means none. */
#ifndef KZ_CONTAINERS_RECORD_TABLE_H
#define KZ_CONTAINERS_RECORD_TABLE_H

#include "statemachine/base/allocator.h"
#include "statemachine/image/image.h"

#include <stdint.h>

#define KZ_NO_SLOT UINT32_MAX

struct kz_table {
    const struct kz_allocator *allocator;
    uint8_t **segments;
    uint32_t segment_count;    /* segments that exist */
    uint32_t segment_capacity; /* pointers that `segments` has room for */
    uint32_t mapped_count;     /* the first segments, which are part of an image: not released */
    uint32_t record_size;      /* bytes, a multiple of 4, at least 4 */
    uint8_t segment_shift;     /* 2^shift records a segment */
    uint32_t used;             /* slots ever given out */
    uint32_t count;            /* records now */
    uint32_t free_slot;        /* head of the free list, or KZ_NO_SLOT */
};

void kz_table_init(struct kz_table *table, const struct kz_allocator *allocator,
                   uint32_t record_size, uint8_t segment_shift);
void kz_table_finish(struct kz_table *table);

/* Returns: the slot of a new record, all zero bytes. */
uint32_t kz_table_add(struct kz_table *table);

/* Removes the record at SLOT, which may be used again. */
void kz_table_remove(struct kz_table *table, uint32_t slot);

/* Returns: bytes allocated (segments in an image do not count). */
uint64_t kz_table_bytes(const struct kz_table *table);

/* Writes the table to an image: used, count and free slot, then each segment. O(used). */
void kz_table_save(const struct kz_table *table, struct kz_image_writer *writer);

/* Reads a saved table into TABLE, which was just initialised with the same record size and shift.
 * Full segments are used where they are in the image's area, which must outlive the table. A last
 * segment that is not full is copied. O(used) for the checksums.
 * Returns: the reader's status; TABLE is still empty unless it is KZ_OK. */
enum kz_status kz_table_open(struct kz_table *table, struct kz_image_reader *reader);

/* Returns: the record at SLOT < used. It does not move until the table is finished. */
static inline void *kz_table_at(const struct kz_table *table, uint32_t slot)
{
    uint32_t mask = (UINT32_C(1) << table->segment_shift) - 1;
    return table->segments[slot >> table->segment_shift] +
           (uint64_t)(slot & mask) * table->record_size;
}

#endif
