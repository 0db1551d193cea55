/* SPDX-License-Identifier: Apache-2.0 */
/* Encoding and decoding helpers that the client protocol and the protocol between nodes share. */
#ifndef KZ_PROTOCOL_COMMON_FIELDS_H
#define KZ_PROTOCOL_COMMON_FIELDS_H

#include "client/common/protocol/frame.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/record.h"

/* Starts a frame by reserving its header. Returns the header's address, or NULL if WRITER is
 * full. */
static inline uint8_t *kz_wire_begin_frame(struct kz_writer *writer)
{
    return kz_write_reserve(writer, KZ_FRAME_HEADER_SIZE);
}

/* Completes the frame that starts at FRAME and ends at the writer's current position. */
static inline void kz_wire_seal_frame(struct kz_writer *writer, uint8_t *frame, uint8_t type,
                                      uint64_t tag)
{
    if (writer->failed) return;
    kz_frame_seal(frame, type, tag, (size_t)(writer->next - frame) - KZ_FRAME_HEADER_SIZE);
}

/* Returns a reader for the body of FRAME. The reader is marked as failed if the frame's type is not
 * TYPE. */
static inline struct kz_reader kz_wire_open_frame(const struct kz_frame *frame, uint8_t type)
{
    struct kz_reader reader = kz_reader_init(frame->body, frame->body_size);
    reader.failed = frame->type != type;
    return reader;
}

/* Reads one byte, and marks the reader as failed unless the value is less than END. */
static inline uint8_t kz_wire_read_below(struct kz_reader *reader, unsigned end)
{
    uint8_t value = kz_read_u8(reader);
    if (value >= end) reader->failed = true;
    return value;
}

/* Reads a string of SIZE bytes. Marks the reader as failed if the string exceeds the given maximum
 * size or is not printable UTF-8. */
static inline struct kz_text kz_wire_read_text(struct kz_reader *reader, size_t size,
                                               size_t size_max)
{
    const char *bytes = (const char *)kz_read_bytes(reader, size);
    if (bytes == NULL || size > size_max || !kz_utf8_is_printable(bytes, size)) {
        reader->failed = true;
        return (struct kz_text){NULL, 0};
    }
    return (struct kz_text){bytes, (uint16_t)size};
}

/* Reads an address, which is a u8 size followed by that many bytes. */
static inline struct kz_text kz_wire_read_address(struct kz_reader *reader)
{
    return kz_wire_read_text(reader, kz_read_u8(reader), KZ_ADDRESS_SIZE_MAX);
}

static inline void kz_wire_write_address(struct kz_writer *writer, struct kz_text address)
{
    KZ_ASSERT(address.size <= KZ_ADDRESS_SIZE_MAX);
    kz_write_u8(writer, (uint8_t)address.size);
    kz_write_bytes(writer, address.bytes, address.size);
}

#endif
