/* SPDX-License-Identifier: Apache-2.0 */
/* Loads a directory tree into a sorted array in memory, and looks up files by their URL path. */
#include "client/services/gateway/static_files.h"

#include "log/files/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/enums.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define PATH_SIZE 512

struct kz_files {
    struct kz_file *items; /* The files, sorted by path. */
    size_t count;
    size_t capacity;
    size_t bytes;
};

static const char *type_of(const char *path)
{
    static const struct {
        const char *ending;
        const char *type;
    } types[] = {
        {".html", "text/html; charset=utf-8"},
        {".css", "text/css; charset=utf-8"},
        {".js", "text/javascript; charset=utf-8"},
        {".json", "application/json"},
        {".webmanifest", "application/manifest+json"},
        {".svg", "image/svg+xml"},
        {".png", "image/png"},
        {".ico", "image/x-icon"},
        {".txt", "text/plain; charset=utf-8"},
        {".wasm", "application/wasm"},
    };
    const char *ending = strrchr(path, '.');
    for (size_t i = 0; ending != NULL && i < sizeof types / sizeof types[0]; i++)
        if (strcmp(types[i].ending, ending) == 0) return types[i].type;
    return "application/octet-stream";
}

/* ---- Loading ---- */

static enum kz_status read_bytes(const char *path, size_t size, struct kz_file_bytes *out,
                                 struct kz_error *error)
{
    FILE *file = fopen(path, "re");

    if (file == NULL) return kz_file_fail("open", path, error);
    out->bytes = kz_allocator_system.allocate(NULL, size + 1);
    out->size = fread(out->bytes, 1, size, file);
    enum kz_status status = ferror(file) == 0 ? KZ_OK : kz_file_fail("read", path, error);
    (void)fclose(file);
    if (status != KZ_OK || out->size == size) return status;
    return kz_error_set(error, KZ_IO, "%s changed while it was read", path);
}

static struct kz_file *add(struct kz_files *files)
{
    if (files->count == files->capacity) {
        size_t capacity = files->capacity == 0 ? 64 : 2 * files->capacity;
        struct kz_file *items = kz_allocator_system.allocate(NULL, capacity * sizeof *items);
        if (files->count > 0) memcpy(items, files->items, files->count * sizeof *items);
        free(files->items);
        files->items = items;
        files->capacity = capacity;
    }
    return &files->items[files->count++];
}

static enum kz_status load_file(struct kz_files *files, const char *path, size_t size,
                                size_t root_size, struct kz_error *error)
{
    files->bytes += size;
    if (files->bytes > KZ_FILES_SIZE_MAX)
        return kz_error_set(error, KZ_TOO_LARGE, "the portal's files exceed 64 MiB");

    struct kz_file *file = add(files);
    file->path = strdup(path + root_size);
    if (file->path == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "out of memory for the portal's files");
    file->type = type_of(file->path);
    enum kz_status status = read_bytes(path, size, &file->plain, error);
    if (status == KZ_OK) file->hash = kz_hash64(file->plain.bytes, file->plain.size, 0);
    return status;
}

/* A directory that is being read, linked to its parent directories. The chain is used to detect
 * cycles of symbolic links. */
struct ancestor {
    const struct stat *file;
    const struct ancestor *parent;
};

static bool is_cycle(const struct stat *file, const struct ancestor *ancestor)
{
    for (; ancestor != NULL; ancestor = ancestor->parent)
        if (ancestor->file->st_dev == file->st_dev && ancestor->file->st_ino == file->st_ino)
            return true;
    return false;
}

/* Returns true if the errno value CODE means a broken link or an inaccessible directory. */
static bool is_skipped(int code)
{
    return kz_file_classify(code) == KZ_USAGE || code == EPERM;
}

/* Recursively loads all files below the directory PATH, following symbolic links. Skips hidden
 * files, broken links, cycles, and inaccessible subdirectories such as lost+found. The maximum path
 * length, KZ_PATH_SIZE, bounds the recursion.
 *
 * fts(3) and nftw(3) are not used, because they mistake a failed readdir() for the end of a
 * directory.
 */
static enum kz_status load_tree(struct kz_files *files, const char *path,
                                const struct ancestor *self, size_t root_size,
                                struct kz_error *error)
{
    DIR *directory = opendir(path);
    if (directory == NULL && self->parent != NULL && is_skipped(errno)) return KZ_OK;
    if (directory == NULL) return kz_file_fail("open", path, error);

    enum kz_status status = KZ_OK;
    while (status == KZ_OK) {
        char inner[KZ_PATH_SIZE];
        struct stat file;
        const char *name = NULL;
        status = kz_directory_next(directory, path, &name, error);
        if (status != KZ_OK || name == NULL) break;
        if (name[0] == '.') continue;
        status = kz_path_join(path, name, inner, error);
        if (status != KZ_OK) break;
        if (stat(inner, &file) != 0) {
            if (!is_skipped(errno)) status = kz_file_fail("read", inner, error);
        } else if (S_ISDIR(file.st_mode) && !is_cycle(&file, self)) {
            status = load_tree(files, inner, &(struct ancestor){&file, self}, root_size, error);
        } else if (S_ISREG(file.st_mode)) {
            status = load_file(files, inner, (size_t)file.st_size, root_size, error);
        }
    }
    (void)closedir(directory);
    return status;
}

static enum kz_status read_all(struct kz_files *files, const char *directory,
                               struct kz_error *error)
{
    char root[PATH_SIZE];
    size_t size = strlen(directory);

    while (size > 1 && directory[size - 1] == '/')
        size--;
    if (size >= sizeof root)
        return kz_error_set(error, KZ_USAGE, "the path %s is too long", directory);
    memcpy(root, directory, size);
    root[size] = '\0';

    struct stat file;
    enum kz_status status =
        stat(root, &file) == 0
            ? load_tree(files, root, &(struct ancestor){&file, NULL}, size, error)
            : kz_file_fail("open", root, error);
    if ((status == KZ_OK || status == KZ_NOT_FOUND) && files->count == 0)
        return kz_error_set(
            error, KZ_NOT_FOUND,
            "there are no pages in %s; the build writes them to its subdirectory portal",
            directory);
    return status;
}

/* ---- Lookup ---- */

static int compare(const void *a, const void *b)
{
    return strcmp(((const struct kz_file *)a)->path, ((const struct kz_file *)b)->path);
}

static struct kz_file *find_exact(const struct kz_files *files, char *path)
{
    const struct kz_file key = {.path = path};
    return bsearch(&key, files->items, files->count, sizeof key, compare);
}

/* Returns the content of FILE's compressed copy, whose path is FILE's path plus SUFFIX (".gz" or
 * ".br"). If there is no such copy, the result's `bytes` is NULL. */
static struct kz_file_bytes find_compressed(const struct kz_files *files,
                                            const struct kz_file *file, const char *suffix)
{
    char path[PATH_SIZE];
    int size = snprintf(path, sizeof path, "%s%s", file->path, suffix);
    const struct kz_file *found = size < PATH_SIZE ? find_exact(files, path) : NULL;
    static const struct kz_file_bytes none;
    return found == NULL ? none : found->plain;
}

enum kz_status kz_files_open(const char *directory, struct kz_files **out_files,
                             struct kz_error *error)
{
    struct kz_files *files = kz_allocator_system.allocate(NULL, sizeof *files);
    enum kz_status status = read_all(files, directory, error);

    if (status != KZ_OK) {
        kz_files_close(files);
        return status;
    }
    qsort(files->items, files->count, sizeof *files->items, compare);
    for (size_t i = 0; i < files->count; i++) {
        files->items[i].gzip = find_compressed(files, &files->items[i], ".gz");
        files->items[i].brotli = find_compressed(files, &files->items[i], ".br");
    }
    *out_files = files;
    return KZ_OK;
}

void kz_files_close(struct kz_files *files)
{
    if (files == NULL) return;
    for (size_t i = 0; i < files->count; i++) {
        free(files->items[i].path);
        free(files->items[i].plain.bytes);
    }
    free(files->items);
    free(files);
}

/* Returns true if the URL path segment PART is not a file name but a parameter that the page's
 * JavaScript reads: a number or a kind of queue. */
static bool is_for_script(const char *part)
{
    uint8_t kind;
    return (*part >= '0' && *part <= '9') ||
           kz_enum_name_find(&kz_kind_names, part, strlen(part), &kind);
}

const struct kz_file *kz_files_find(const struct kz_files *files, const char *path)
{
    static const char *const endings[] = {"", ".html", "/index.html"};
    char base[PATH_SIZE];
    char tried[PATH_SIZE + 16];
    size_t size = strlen(path);

    if (size >= sizeof base) return NULL;
    memcpy(base, path, size + 1);
    for (;;) {
        if (size > 0 && base[size - 1] == '/') base[--size] = '\0';
        for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
            (void)snprintf(tried, sizeof tried, "%s%s", base, endings[i]);
            const struct kz_file *file = find_exact(files, tried);
            if (file != NULL) return file;
        }
        char *part = strrchr(base, '/');
        if (part == NULL || !is_for_script(part + 1)) return NULL;
        *part = '\0';
        size = (size_t)(part - base);
    }
}
