/* SPDX-License-Identifier: Apache-2.0 */
/* The portal's files, all in memory: so a request never waits for the disk, and no path can lead
 * out of their folder. */
#ifndef KZ_GATEWAY_STATIC_FILES_H
#define KZ_GATEWAY_STATIC_FILES_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_FILES_SIZE_MAX (64 * 1024 * 1024) /* of all of them */

struct kz_file_bytes {
    char *bytes; /* NULL: there is none */
    size_t size;
};

struct kz_file {
    char *path; /* "/kk/index.html" */
    const char *type;
    uint64_t hash;
    struct kz_file_bytes plain;
    struct kz_file_bytes gzip;   /* FILE.gz beside it */
    struct kz_file_bytes brotli; /* FILE.br */
};

struct kz_files;

/* Reads the folder DIRECTORY and those in it. Hidden files are left out. Errors: KZ_IO,
 * KZ_NOT_FOUND when there is no file, KZ_TOO_LARGE. */
enum kz_status kz_files_open(const char *directory, struct kz_files **out_files,
                             struct kz_error *error);
void kz_files_close(struct kz_files *files); /* NULL is fine */

/* Finds the file of a page: PATH itself, PATH.html or PATH/index.html. Parts at the end of PATH
 * that begin with a digit, or name a kind of queue, are for the page's script: "/kk/places/1" is
 * the page
 * "/kk/places". Returns: NULL without one. */
const struct kz_file *kz_files_find(const struct kz_files *files, const char *path);

#endif
