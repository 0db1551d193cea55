/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory table of fixed-size records. The index of a record in the table is called its slot.
 * The table grows by adding segments of n records, so records never move, and applying a ledger
 * entry never has to wait for a large array to be copied.
 *
 *   segments:  [ 0 … n−1 ][ n … 2n−1 ][ … ]      record(slot) = segments[slot / n] + slot % n
 *
 * Removed records form a free list: the first four bytes of each hold the next free slot.
 *
 * Invariants:
 * 1. A new record takes the most recently freed slot or, if there is none, the lowest slot that has
 *    never been used. Nodes with the same history therefore use the same slots.
 * 2. Slots that have never been used are filled with zeros.
 * 3. Records refer to each other by slot, never by pointer. KZ_NO_SLOT is the null reference.
 */
#ifndef KZ_CONTAINERS_RECORD_TABLE_H
#define KZ_CONTAINERS_RECORD_TABLE_H

#include "statemachine/base/allocator.h"
#include "statemachine/image/image.h"

#include <stdint.h>

#define KZ_NO_SLOT UINT32_MAX

struct kz_table {
    const struct kz_allocator *allocator;
    uint8_t **segments;
    uint32_t segment_count;    /* The number of segments in the table. */
    uint32_t segment_capacity; /* The number of pointers that `segments` can hold. */
    /* The number of leading segments that are used in place in a loaded state image, and so must
     * not be freed. */
    uint32_t mapped_count;
    uint32_t record_size;  /* The size of a record in bytes, a positive multiple of 4. */
    uint8_t segment_shift; /* Each segment holds 2^segment_shift records. */
    uint32_t used;         /* The number of slots that have ever been used. */
    uint32_t count;        /* The current number of records. */
    uint32_t free_slot;    /* The head of the free list, or KZ_NO_SLOT if it is empty. */
};

void kz_table_init(struct kz_table *table, const struct kz_allocator *allocator,
                   uint32_t record_size, uint8_t segment_shift);
void kz_table_finish(struct kz_table *table);

/* Adds a record that is filled with zeros, and returns its slot. */
uint32_t kz_table_add(struct kz_table *table);

/* Removes the record at SLOT. A later record may reuse the slot. */
void kz_table_remove(struct kz_table *table, uint32_t slot);

/* Returns the number of bytes allocated. Segments that are used in place in a loaded state image
 * are not counted. */
uint64_t kz_table_bytes(const struct kz_table *table);

/* Writes the table to a state image: one block with `used`, `count` and `free_slot`, followed by
 * one block for each segment. Takes O(used) time. */
void kz_table_save(const struct kz_table *table, struct kz_image_writer *writer);

/* Loads a saved table into TABLE, which must be newly initialized with the same record size and
 * segment shift. Full segments are used in place, so the image's memory must outlive the table. A
 * partly filled last segment is copied. Verifying the checksums takes O(used) time. Returns the
 * reader's status. After a failure, TABLE is still empty. */
enum kz_status kz_table_open(struct kz_table *table, struct kz_image_reader *reader);

/* Returns the record at SLOT, which must be less than `used`. The pointer stays valid until
 * kz_table_finish() is called. */
static inline void *kz_table_at(const struct kz_table *table, uint32_t slot)
{
    uint32_t mask = (UINT32_C(1) << table->segment_shift) - 1;
    return table->segments[slot >> table->segment_shift] +
           (uint64_t)(slot & mask) * table->record_size;
}

#endif
