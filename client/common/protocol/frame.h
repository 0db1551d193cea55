/* SPDX-License-Identifier: Apache-2.0 */
/* The frame format, which carries every message between clients and nodes, and between nodes.
 *
 *   OFFSET SIZE FIELD
 *        0    4 size of the whole frame, from 24 to the connection's limit
 *        4    1 protocol version (1)
 *        5    1 message type
 *        6    2 reserved, zero
 *        8    8 tag; a response has the tag of its request
 *       16    8 XXH3-64 of bytes 0 to 15, xor XXH3-64 of the body
 *       24    … body
 *
 * After an invalid frame, the receiver can no longer find the frame boundaries reliably. It sends a
 * response that describes the error, and closes the connection.
 */
#ifndef KZ_PROTOCOL_FRAME_H
#define KZ_PROTOCOL_FRAME_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_FRAME_VERSION         1
#define KZ_FRAME_HEADER_SIZE     24
#define KZ_CLIENT_FRAME_SIZE_MAX (64u * 1024)   /* The largest frame that a client sends. */
#define KZ_NODE_FRAME_SIZE_MAX   (1024u * 1024) /* The largest frame sent to a client. */
#define KZ_PEER_FRAME_SIZE_MAX   (1024u * 1024) /* The largest frame between nodes. */

struct kz_frame {
    uint8_t type;
    uint64_t tag;
    const uint8_t *body; /* Points into the buffer that was parsed. */
    size_t body_size;
};

/* Parses the first frame in the SIZE bytes at BYTES. On success, OUT_SIZE is the size of the whole
 * frame.
 * Errors:
 *   KZ_NOT_FOUND  The frame is incomplete, so more bytes are needed.
 *   KZ_TOO_LARGE  The frame is larger than LIMIT.
 *   KZ_NEWER      The frame has a different protocol version.
 *   KZ_MALFORMED  The size is less than 24, a reserved byte is not zero, or the checksum is wrong.
 */
enum kz_status kz_frame_parse(const uint8_t *bytes, size_t size, size_t limit,
                              struct kz_frame *out_frame, size_t *out_size);

/* Changes the tag, which matches a response to its request, in the finished FRAME. The checksum is
 * updated without reading the body. */
void kz_frame_retag(uint8_t *frame, uint64_t tag);

/* Writes the header of a frame whose body of BODY_SIZE bytes is already at FRAME + 24. */
void kz_frame_seal(uint8_t *frame, uint8_t type, uint64_t tag, size_t body_size);

#endif
