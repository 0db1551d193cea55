/* SPDX-License-Identifier: Apache-2.0 */
/* Assertions, which are enabled in every build. A failed KZ_ASSERT indicates a bug and aborts the
 * process. Never assert on data from a disk, a peer or a client: report invalid data with a status
 * or a result instead. */
#ifndef KZ_BASE_ASSERT_H
#define KZ_BASE_ASSERT_H

#define KZ_ASSERT(condition)                                                             \
    do {                                                                                 \
        if (__builtin_expect(!(condition), 0)) kz_panic(__FILE__, __LINE__, #condition); \
    } while (0)

/* Writes "FILE:LINE: MESSAGE" to standard error and aborts the process. */
[[noreturn]] void kz_panic(const char *file, int line, const char *message);

#endif
