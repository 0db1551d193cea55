/* SPDX-License-Identifier: Apache-2.0 */
/* The portal's static files. They are all loaded into memory, so a request never waits for the
 * disk, and no request path can escape from their directory. */
#ifndef KZ_GATEWAY_STATIC_FILES_H
#define KZ_GATEWAY_STATIC_FILES_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_FILES_SIZE_MAX (64 * 1024 * 1024) /* The limit for all files together, in bytes. */

struct kz_file_bytes {
    char *bytes; /* The content, or NULL if the file does not exist in this encoding. */
    size_t size;
};

struct kz_file {
    char *path; /* The URL path, such as "/kk/index.html". */
    const char *type;
    uint64_t hash;
    struct kz_file_bytes plain;
    struct kz_file_bytes gzip;   /* The content of the sibling file PATH.gz, if any. */
    struct kz_file_bytes brotli; /* The content of the sibling file PATH.br, if any. */
};

struct kz_files;

/* Loads all files in DIRECTORY and its subdirectories, except hidden files.
 *
 * Errors:
 * - KZ_IO: a file or directory cannot be read.
 * - KZ_NOT_FOUND: the directory is missing or contains no files.
 * - KZ_TOO_LARGE: the files exceed KZ_FILES_SIZE_MAX.
 */
enum kz_status kz_files_open(const char *directory, struct kz_files **out_files,
                             struct kz_error *error);
void kz_files_close(struct kz_files *files); /* Frees FILES, which may be NULL. */

/* Returns the file for the URL path PATH, or NULL if there is none. Tries PATH, PATH.html and
 * PATH/index.html.
 *
 * A path may end with parameters for the page's JavaScript, which are ignored here. A segment is
 * such a parameter if it begins with a digit or names a kind of queue, such as "ordinary". For
 * example, "/kk/places/1" finds the page "/kk/places".
 */
const struct kz_file *kz_files_find(const struct kz_files *files, const char *path);

#endif
