/* SPDX-License-Identifier: Apache-2.0 */
/* Tables of fixed-size records: segment allocation, the free list, and saving to state images. */
#include "statemachine/containers/record_table.h"

#include "statemachine/base/assert.h"

#include <string.h>

#define HEADER_TAG  UINT32_C(0x4c424154) /* "TABL" */
#define SEGMENT_TAG UINT32_C(0x4d474553) /* "SEGM" */

static uint64_t segment_size(const struct kz_table *table)
{
    return (uint64_t)table->record_size << table->segment_shift;
}

void kz_table_init(struct kz_table *table, const struct kz_allocator *allocator,
                   uint32_t record_size, uint8_t segment_shift)
{
    KZ_ASSERT(record_size >= 4 && record_size % 4 == 0);
    KZ_ASSERT(segment_shift < 32);
    *table = (struct kz_table){
        .allocator = allocator,
        .record_size = record_size,
        .segment_shift = segment_shift,
        .free_slot = KZ_NO_SLOT,
    };
}

void kz_table_finish(struct kz_table *table)
{
    const struct kz_allocator *allocator = table->allocator;

    for (uint32_t i = table->mapped_count; i < table->segment_count; i++) {
        allocator->release(allocator->context, table->segments[i], segment_size(table));
    }
    allocator->release(allocator->context, table->segments,
                       table->segment_capacity * sizeof *table->segments);
    kz_table_init(table, allocator, table->record_size, table->segment_shift);
}

/* Appends SEGMENT to the table. This may reallocate the array of segment pointers, but it never
 * moves a segment. */
static void push_segment(struct kz_table *table, uint8_t *segment)
{
    const struct kz_allocator *allocator = table->allocator;

    if (table->segment_count == table->segment_capacity) {
        uint8_t **old = table->segments;
        size_t old_size = table->segment_count * sizeof *old;
        table->segment_capacity = old == NULL ? 4 : 2 * table->segment_capacity;
        table->segments =
            allocator->allocate(allocator->context, table->segment_capacity * sizeof *old);
        if (old != NULL) memcpy(table->segments, old, old_size);
        allocator->release(allocator->context, old, old_size);
    }
    table->segments[table->segment_count++] = segment;
}

static void add_segment(struct kz_table *table)
{
    const struct kz_allocator *allocator = table->allocator;

    push_segment(table, allocator->allocate(allocator->context, segment_size(table)));
}

uint32_t kz_table_add(struct kz_table *table)
{
    uint32_t slot = table->free_slot;

    if (slot != KZ_NO_SLOT) {
        void *record = kz_table_at(table, slot);
        memcpy(&table->free_slot, record, sizeof table->free_slot);
        memset(record, 0, table->record_size);
    } else {
        slot = table->used;
        KZ_ASSERT(slot != KZ_NO_SLOT);
        if (slot >> table->segment_shift == table->segment_count) add_segment(table);
        table->used++;
    }
    table->count++;
    KZ_ASSERT(table->count <= table->used);
    return slot;
}

void kz_table_remove(struct kz_table *table, uint32_t slot)
{
    KZ_ASSERT(slot < table->used && table->count > 0);
    memcpy(kz_table_at(table, slot), &table->free_slot, sizeof table->free_slot);
    table->free_slot = slot;
    table->count--;
}

uint64_t kz_table_bytes(const struct kz_table *table)
{
    return (table->segment_count - table->mapped_count) * segment_size(table) +
           table->segment_capacity * sizeof *table->segments;
}

/* Returns the number of bytes in segment I that have ever been used. */
static uint64_t filled_size(const struct kz_table *table, uint32_t i)
{
    uint64_t first = (uint64_t)i << table->segment_shift;
    uint64_t records = table->used - first;
    uint64_t per_segment = UINT64_C(1) << table->segment_shift;
    return (records < per_segment ? records : per_segment) * table->record_size;
}

void kz_table_save(const struct kz_table *table, struct kz_image_writer *writer)
{
    const uint32_t header[] = {table->used, table->count, table->free_slot};
    kz_image_write(writer, HEADER_TAG, header, sizeof header);
    for (uint32_t i = 0; i < table->segment_count; i++) {
        kz_image_write(writer, SEGMENT_TAG, table->segments[i], filled_size(table, i));
    }
}

enum kz_status kz_table_open(struct kz_table *table, struct kz_image_reader *reader)
{
    KZ_ASSERT(table->segment_count == 0);
    const uint32_t *header = kz_image_read(reader, HEADER_TAG, 3 * sizeof *header);
    if (header == NULL) return reader->status;

    table->used = header[0];
    table->count = header[1];
    table->free_slot = header[2];
    while ((uint64_t)table->segment_count << table->segment_shift < table->used) {
        uint64_t size = filled_size(table, table->segment_count);
        void *segment = kz_image_read(reader, SEGMENT_TAG, size);
        if (segment == NULL) {
            kz_table_finish(table);
            return reader->status;
        }
        if (size == segment_size(table)) {
            push_segment(table, segment);
            table->mapped_count++;
        } else {
            add_segment(table);
            memcpy(table->segments[table->segment_count - 1], segment, size);
        }
    }
    return KZ_OK;
}
