/* SPDX-License-Identifier: Apache-2.0 */
/* The files with images of the state (statemachine/image) beside a ledger. What is in them is their
 * owner's.
 *
 *   DIR/state/image-N   the state after entry N, durable
 *   DIR/state/new       one that is being written */
#ifndef KZ_FILES_IMAGE_FILES_H
#define KZ_FILES_IMAGE_FILES_H

#include "statemachine/base/arena.h"
#include "statemachine/base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_STATE_FILES_MAX 64 /* looked at; more can only be foreign */

/* Lists the images there are, the newest first. Returns: how many. An image only shortens a
 * replay of the ledger, so one that cannot be listed is left out, and no caller may conclude
 * anything from its absence. A failed listing sets ERROR, which may be NULL. */
unsigned kz_state_files_list(const char *directory, uint64_t out_indexes[static KZ_STATE_FILES_MAX],
                             struct kz_error *error);

struct kz_state_file {
    uint8_t *area;
    size_t size;
    double time_seconds; /* when it was saved, since 1970 UTC */
};

/* Reads the image of entry INDEX into a piece of ARENA: not a mapping of the file, whose pages
 * would be small (see arena.h), and whose disk could fail at any time later. Errors: KZ_IO,
 * KZ_CORRUPT, KZ_NO_MEMORY, with half a sentence about it. */
enum kz_status kz_state_files_read(const char *directory, uint64_t index, struct kz_arena *arena,
                                   struct kz_state_file *out_file, struct kz_error *error);

/* Returns: whether the disk has room for SIZE bytes and as many again, and for ROOM bytes more. */
bool kz_state_files_have_room(const char *directory, uint64_t size, uint64_t room);

/* Makes an empty DIR/state/new. Errors: KZ_NO_SPACE, KZ_IO. */
enum kz_status kz_state_files_create(const char *directory, int *out_file, struct kz_error *error);

/* Makes DIR/state/new, which is whole and synced, the image of entry INDEX. Errors: KZ_IO,
 * KZ_NO_SPACE. */
enum kz_status kz_state_files_keep(const char *directory, uint64_t index, uint64_t *out_bytes,
                                   struct kz_error *error);

/* Remove a file, if it is there. */
void kz_state_files_remove(const char *directory, uint64_t index);
void kz_state_files_remove_new(const char *directory);

#endif
