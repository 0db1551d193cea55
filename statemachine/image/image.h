/* SPDX-License-Identifier: Apache-2.0 */
/* An image holds the arrays of the state machine as they are in memory, so they can be used where
 * they are.
 *
 *   header  | block | block | … | closing block
 *
 *   HEADER: OFFSET SIZE FIELD              BLOCK: OFFSET SIZE FIELD
 *                0    8 "KZIMAGE1"                     0    4 tag, chosen by its owner
 *                8    4 format version (3)             4    4 number, from 0
 *               12    4 reserved, zero                 8    8 size of the contents
 *               16    8 seed of the hash tables       16    8 checksum
 *               24    8 XXH3 of the 24 bytes before   24    … contents, zeros up to a multiple of 8
 *
 * A block's checksum is the XXH3 of its contents with the XXH3 of the 16 bytes before it as seed.
 * Contents are in the byte order of the machine, which is little-endian.
 *
 * Invariants:
 * 1. A reader compares a block's checksum before it returns the block.
 * 2. Failure is sticky, in writers and in readers. Callers check once, at the end.
 *
 * Checksums find damaged, cut and mixed files. They do not stop someone who forges an image: an
 * image is as trustworthy as the directory that it is in. */
#ifndef KZ_IMAGE_IMAGE_H
#define KZ_IMAGE_IMAGE_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_IMAGE_VERSION 3

struct kz_image_writer {
    void *context;
    enum kz_status (*write)(void *context, const void *bytes, size_t size);
    enum kz_status status;
    uint32_t block_count;
    uint64_t size; /* bytes written so far */
};

/* Begins an image. WRITE receives its bytes in order; its status is kept if it fails. */
void kz_image_writer_init(struct kz_image_writer *writer, void *context,
                          enum kz_status (*write)(void *context, const void *bytes, size_t size),
                          uint64_t seed);

/* Writes a block of SIZE bytes; TAG is not 0. */
void kz_image_write(struct kz_image_writer *writer, uint32_t tag, const void *bytes, size_t size);

/* Ends the image. Returns: KZ_OK; else the first failure of `write`, and the image is useless. */
enum kz_status kz_image_writer_finish(struct kz_image_writer *writer);

struct kz_image_reader {
    uint8_t *next;
    uint8_t *end;
    enum kz_status status;
    uint32_t block_count;
};

/* Opens the image in the SIZE bytes at AREA. The memory is 8-byte aligned. What is opened from it
 * uses and changes it, so it must outlive that.
 * Returns: KZ_OK; KZ_NEWER for a format that this build does not know; KZ_CORRUPT if AREA does not
 * begin with an image. */
enum kz_status kz_image_reader_init(struct kz_image_reader *reader, void *area, size_t size,
                                    uint64_t *out_seed);

/* Reads the next block.
 * Returns: its contents, inside the area; NULL (status KZ_CORRUPT) if it has another TAG or SIZE,
 * or is damaged. */
void *kz_image_read(struct kz_image_reader *reader, uint32_t tag, size_t size);

/* Ends reading. Returns: KZ_OK if all blocks were read and sound; else the first failure. */
enum kz_status kz_image_reader_finish(struct kz_image_reader *reader);

#endif
