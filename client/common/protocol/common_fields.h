/* SPDX-License-Identifier: Apache-2.0 */
/* Parts that messages of clients and of nodes have in common. */
#ifndef KZ_PROTOCOL_COMMON_FIELDS_H
#define KZ_PROTOCOL_COMMON_FIELDS_H

#include "client/common/protocol/frame.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/record.h"

/* Begins a frame. Returns: where its header will stand; NULL without room. */
static inline uint8_t *kz_parts_begin(struct kz_writer *writer)
{
    return kz_write_room(writer, KZ_FRAME_HEADER_SIZE);
}

/* Ends the frame that began at FRAME and reaches to the writer's place. */
static inline void kz_parts_seal(struct kz_writer *writer, uint8_t *frame, uint8_t type,
                                 uint64_t tag)
{
    if (writer->failed) return;
    kz_frame_seal(frame, type, tag, (size_t)(writer->next - frame) - KZ_FRAME_HEADER_SIZE);
}

/* Returns: a reader of FRAME's body, which has failed if the frame is of another TYPE. */
static inline struct kz_reader kz_parts_open(const struct kz_frame *frame, uint8_t type)
{
    struct kz_reader reader = kz_reader_init(frame->body, frame->body_size);
    reader.failed = frame->type != type;
    return reader;
}

/* Reads a byte below END; else the reader has failed. */
static inline uint8_t kz_parts_read_below(struct kz_reader *reader, unsigned end)
{
    uint8_t value = kz_read_u8(reader);
    if (value >= end) reader->failed = true;
    return value;
}

/* Reads SIZE bytes of printable UTF-8, at most SIZE_MAX; else the reader has failed. */
static inline struct kz_text kz_parts_read_text(struct kz_reader *reader, size_t size,
                                                size_t size_max)
{
    const char *bytes = (const char *)kz_read_bytes(reader, size);
    if (bytes == NULL || size > size_max || !kz_utf8_is_printable(bytes, size)) {
        reader->failed = true;
        return (struct kz_text){NULL, 0};
    }
    return (struct kz_text){bytes, (uint16_t)size};
}

/* An address: a u8 and so many bytes. */
static inline struct kz_text kz_parts_read_address(struct kz_reader *reader)
{
    return kz_parts_read_text(reader, kz_read_u8(reader), KZ_ADDRESS_SIZE_MAX);
}

static inline void kz_parts_write_address(struct kz_writer *writer, struct kz_text address)
{
    KZ_ASSERT(address.size <= KZ_ADDRESS_SIZE_MAX);
    kz_write_u8(writer, (uint8_t)address.size);
    kz_write_bytes(writer, address.bytes, address.size);
}

#endif
