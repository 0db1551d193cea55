/* SPDX-License-Identifier: Apache-2.0 */
/* A growable FIFO byte buffer. Bytes are appended at the end and consumed from the start. */
#ifndef KZ_LIB_BUFFER_H
#define KZ_LIB_BUFFER_H

#include <stddef.h>
#include <stdint.h>

struct kz_buffer {
    uint8_t *bytes;
    size_t first; /* The offset of the first byte that has not been consumed. */
    size_t end;
    size_t capacity;
};

void kz_buffer_finish(struct kz_buffer *buffer);

/* Returns a pointer to SIZE writable bytes at the end of the buffer, or NULL if memory runs out.
 * Call kz_buffer_added() afterwards with the number of bytes that were written. */
uint8_t *kz_buffer_reserve(struct kz_buffer *buffer, size_t size);
void kz_buffer_added(struct kz_buffer *buffer, size_t size);

/* Appends SIZE bytes. Returns false if memory runs out. */
bool kz_buffer_add(struct kz_buffer *buffer, const void *bytes, size_t size);

void kz_buffer_consume(struct kz_buffer *buffer, size_t size);

static inline size_t kz_buffer_size(const struct kz_buffer *buffer)
{
    return buffer->end - buffer->first;
}

static inline uint8_t *kz_buffer_start(const struct kz_buffer *buffer)
{
    return buffer->end == 0 ? buffer->bytes : buffer->bytes + buffer->first; /* Avoids NULL + 0. */
}

#endif
