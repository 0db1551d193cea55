/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the two meta pages of an LMDB data file directly, and checks that their fields are
 * consistent. */
#include "log/store/meta_page_validation.h"

#include "statemachine/base/bytes.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define META_SIZE     152
#define PAGE_META     8
#define MAGIC         0xBEEFC0DEu
#define VERSION       1
#define INTEGER_KEYS  8
#define DEPTH_MAX     32
#define NO_ROOT       UINT64_MAX
#define PAGE_SIZE_MIN 512
#define PAGE_SIZE_MAX 65536

static bool tree_is_valid(const uint8_t *meta, size_t depth_offset, size_t root_offset)
{
    uint16_t depth = kz_get_u16(meta + depth_offset);
    uint64_t root = kz_get_u64(meta + root_offset);
    if (root == NO_ROOT) return depth == 0;
    return depth > 0 && depth <= DEPTH_MAX && root > 1 && root <= kz_get_u64(meta + 136);
}

/* Returns true if the fields of META are plausible for LMDB's meta page NUMBER, which is 0 or 1. */
static bool meta_is_valid(const uint8_t *meta, uint64_t number, uint32_t page_size)
{
    return kz_get_u64(meta) == number && kz_get_u16(meta + 10) == PAGE_META &&
           kz_get_u32(meta + 16) == MAGIC && kz_get_u32(meta + 20) == VERSION &&
           kz_get_u64(meta + 24) == 0 && kz_get_u32(meta + 40) == page_size &&
           kz_get_u16(meta + 44) == INTEGER_KEYS && kz_get_u16(meta + 92) == 0 &&
           kz_get_u64(meta + 144) % 2 == number;
}

/* Returns the newer of LMDB's two meta pages, or NULL if their transaction ids are not consecutive.
 * Only the newer page's B-tree roots are validated afterwards, because a failed write can leave the
 * older page half updated. */
static const uint8_t *newer_page(const uint8_t *even, const uint8_t *odd)
{
    uint64_t even_transaction = kz_get_u64(even + 144);
    uint64_t odd_transaction = kz_get_u64(odd + 144);
    if (even_transaction + 1 == odd_transaction) return odd;
    return odd_transaction + 1 == even_transaction ? even : NULL;
}

struct pages {
    uint8_t even[META_SIZE];
    uint8_t odd[META_SIZE];
};

static enum kz_status read_meta(int file, const char *path, off_t offset,
                                uint8_t out_meta[static META_SIZE], struct kz_error *error)
{
    for (size_t done = 0; done < META_SIZE;) {
        ssize_t size = pread(file, out_meta + done, META_SIZE - done, offset + (off_t)done);
        if (size < 0 && errno == EINTR) continue;
        if (size < 0)
            return kz_error_set(error, KZ_IO, "cannot read %s: %s", path, strerror(errno));
        if (size == 0) return kz_error_set(error, KZ_CORRUPT, "%s is truncated", path);
        done += (size_t)size;
    }
    return KZ_OK;
}

/* Returns the page size that the first meta page states, or 0 if the page or the size is
 * invalid. */
static uint32_t page_size_of(const uint8_t *even)
{
    uint32_t size = kz_get_u32(even + 40);
    bool is_power = (size & (size - 1)) == 0;
    bool is_lmdb = kz_get_u32(even + 16) == MAGIC && kz_get_u32(even + 20) == VERSION;
    return is_lmdb && is_power && size >= PAGE_SIZE_MIN && size <= PAGE_SIZE_MAX ? size : 0;
}

/* Validates both meta pages. Another process may be writing them, so they are read repeatedly until
 * two consecutive reads are equal. */
static enum kz_status check(int file, const char *path, struct kz_error *error)
{
    struct pages before;
    struct pages pages = {.even = {0}};
    uint32_t page_size = 0;
    do {
        before = pages;
        enum kz_status status = read_meta(file, path, 0, pages.even, error);
        if (status != KZ_OK) return status;
        page_size = page_size_of(pages.even);
        if (page_size == 0) {
            return kz_error_set(error, KZ_MALFORMED,
                                "%s is not a ledger, or its first page is damaged", path);
        }
        status = read_meta(file, path, (off_t)page_size, pages.odd, error);
        if (status != KZ_OK) return status;
    } while (memcmp(&before, &pages, sizeof before) != 0);

    const uint8_t *last = newer_page(pages.even, pages.odd);
    if (!meta_is_valid(pages.even, 0, page_size) || !meta_is_valid(pages.odd, 1, page_size) ||
        last == NULL || !tree_is_valid(last, 46, 80) || !tree_is_valid(last, 94, 128)) {
        return kz_error_set(error, KZ_CORRUPT, "%s is damaged in its first two pages", path);
    }
    return KZ_OK;
}

enum kz_status kz_meta_pages_check(const char *path, struct kz_error *error)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return kz_error_set(error, KZ_IO, "cannot open %s: %s", path, strerror(errno));
    enum kz_status status = check(file, path, error);
    (void)close(file);
    return status;
}
