/* SPDX-License-Identifier: Apache-2.0 */
/* qsort() as a stable merge sort, like the one in glibc. The smoothsort of wasi-libc would order
 * equal items differently from kezek-audit. The depth of recursion is at most 32. */
#include "statemachine/base/infallible_allocation.h"

static void sort(char *items, size_t count, size_t size, int (*compare)(const void *, const void *),
                 char *scratch)
{
    if (count < 2) return;
    size_t left_size = count / 2 * size;
    char *right = items + left_size;
    const char *end = items + count * size;

    sort(items, count / 2, size, compare, scratch);
    sort(right, count - count / 2, size, compare, scratch);
    if (compare(right - size, right) <= 0) return;

    char *left = memcpy(scratch, items, left_size);
    for (; left < scratch + left_size; items += size) {
        char **least = right == end || compare(left, right) <= 0 ? &left : &right;
        memcpy(items, *least, size);
        *least += size;
    }
}

void qsort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *))
{
    if (count < 2) return;
    char *scratch = kz_alloc_resize(NULL, count / 2 * size);
    sort(items, count, size, compare, scratch);
    free(scratch);
}
