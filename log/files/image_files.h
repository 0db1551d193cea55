/* SPDX-License-Identifier: Apache-2.0 */
/* The files that hold state images (statemachine/image) next to a ledger. This module manages the
 * files and does not interpret their content. Only reading an image allocates memory.
 *
 *   DIR/state/image-N   the state after entry N, complete and durable
 *   DIR/state/new       an image that is being written
 */
#ifndef KZ_FILES_IMAGE_FILES_H
#define KZ_FILES_IMAGE_FILES_H

#include "statemachine/base/arena.h"
#include "statemachine/base/status.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

/* The most images that are listed. Kezek itself never keeps this many in one directory. */
#define KZ_IMAGE_FILES_MAX 64
/* The index that stands for DIR/state/new. */
#define KZ_IMAGE_NEW 0

/* Lists the ledger indexes of the existing state images, newest first, and returns how many there
 * are. If the directory cannot be read, this sets ERROR (which may be NULL) and returns the images
 * found so far. That is harmless, because an image only shortens the replay of the ledger. A caller
 * must therefore not assume that the list is complete. */
unsigned kz_image_files_list(const char *directory, uint64_t out_indexes[static KZ_IMAGE_FILES_MAX],
                             struct kz_error *error);

struct kz_image_file {
    uint8_t *area;
    size_t size;
    /* The time at which the image was saved, in seconds since the Unix epoch. */
    double time_seconds;
};

/* Reads the state image of entry INDEX into memory from ARENA. The file is not mapped, because a
 * file mapping cannot use huge pages (see statemachine/base/arena.h), and a later disk error would
 * crash the process.
 * Errors: KZ_NOT_FOUND, KZ_IO, KZ_CORRUPT, KZ_NO_MEMORY. ERROR holds only the reason, such as "it
 * is damaged", so the caller must name the image. */
enum kz_status kz_image_files_read(const char *directory, uint64_t index, struct kz_arena *arena,
                                   struct kz_image_file *out_file, struct kz_error *error);

/* Returns the time since the image of entry INDEX was saved, or 0 if that is unknown. */
int64_t kz_image_files_age_seconds(const char *directory, uint64_t index);

/* Returns true if the disk has free space for twice SIZE bytes, plus RESERVE bytes. */
bool kz_image_files_have_space(const char *directory, uint64_t size, uint64_t reserve);

/* Creates an empty DIR/state/new and opens it for writing. Errors: KZ_NO_SPACE, KZ_IO. */
enum kz_status kz_image_files_create(const char *directory, int *out_file, struct kz_error *error);

/* Renames DIR/state/new, which must be complete and synced, to the image of entry INDEX. OUT_BYTES
 * receives its size. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_image_files_commit(const char *directory, uint64_t index, uint64_t *out_bytes,
                                     struct kz_error *error);

/* Removes the image of entry INDEX, or KZ_IMAGE_NEW, and ignores errors. Unless STEP_COUNT is NULL,
 * the file's blocks are freed in small, synced steps, which are counted there. A file system that
 * frees a gigabyte at once can delay the syncs of all other files by hundreds of milliseconds. */
void kz_image_files_remove(const char *directory, uint64_t index, atomic_uint *step_count);

#endif
