/* SPDX-License-Identifier: Apache-2.0 */
/* The file format of state images. A state image stores the state machine's arrays in their
 * in-memory layout, so that they can be used in place after loading.
 *
 *   header  | block | block | … | closing block
 *
 *   HEADER: OFFSET SIZE FIELD              BLOCK: OFFSET SIZE FIELD
 *                0    8 "KZIMAGE1"                     0    4 tag, chosen by the caller
 *                8    4 format version (4)             4    4 sequence number, from 0
 *               12    4 reserved, zero                 8    8 size of the contents
 *               16    8 seed of the hash tables       16    8 checksum
 *               24    8 XXH3 of bytes 0 to 23         24    … contents, zero-padded to 8 bytes
 *
 * A block's checksum is the XXH3 of its contents, seeded with the XXH3 of the block's first 16
 * bytes. The contents are in the host's byte order, which must be little-endian.
 *
 * Invariants:
 * 1. A reader verifies a block's checksum before it returns the block.
 * 2. Failure is sticky in both writers and readers, so callers check only once, at the end.
 *
 * The checksums detect files that are corrupted, truncated or mixed up with other files. They do
 * not detect forgery: an image is only as trustworthy as the directory that contains it.
 */
#ifndef KZ_IMAGE_IMAGE_H
#define KZ_IMAGE_IMAGE_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

/* A reader cannot tell a block of another size from a damaged one, so this version must change
 * whenever the size of a fixed block does. */
#define KZ_IMAGE_VERSION 4

struct kz_image_writer {
    void *context;
    enum kz_status (*write)(void *context, const void *bytes, size_t size);
    enum kz_status status;
    uint32_t block_count;
    uint64_t size; /* The number of bytes written so far. */
};

/* Starts an image by writing its header. The callback WRITE receives the image's bytes in order. If
 * it fails, the writer records its status and writes nothing more. */
void kz_image_writer_init(struct kz_image_writer *writer, void *context,
                          enum kz_status (*write)(void *context, const void *bytes, size_t size),
                          uint64_t seed);

/* Writes a block with SIZE bytes of contents. TAG must not be 0. */
void kz_image_write(struct kz_image_writer *writer, uint32_t tag, const void *bytes, size_t size);

/* Completes the image by writing the closing block. Returns KZ_OK, or the status of the first
 * failed write, in which case the image is unusable. */
enum kz_status kz_image_writer_finish(struct kz_image_writer *writer);

struct kz_image_reader {
    uint8_t *next;
    uint8_t *end;
    enum kz_status status;
    uint32_t block_count;
};

/* Opens the image in the SIZE bytes at AREA, which must be aligned to 8 bytes. Objects that are
 * loaded from the image use and modify AREA in place, so AREA must outlive them.
 *
 * Errors:
 *   KZ_NEWER    This build does not support the image's format version.
 *   KZ_CORRUPT  AREA does not begin with a valid image header.
 */
enum kz_status kz_image_reader_init(struct kz_image_reader *reader, void *area, size_t size,
                                    uint64_t *out_seed);

/* Reads the next block and returns a pointer to its contents inside the image's memory. If the
 * block is corrupted or does not have the expected TAG and SIZE, returns NULL and sets the reader's
 * status to KZ_CORRUPT. */
void *kz_image_read(struct kz_image_reader *reader, uint32_t tag, size_t size);

/* Reads the closing block. Returns KZ_OK if all blocks were read and were valid, and otherwise the
 * status of the first failure. */
enum kz_status kz_image_reader_finish(struct kz_image_reader *reader);

#endif
