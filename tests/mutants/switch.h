/* SPDX-License-Identifier: Apache-2.0 */
/* The switches with which operators.py compiles all mechanical mutants into one build.
 *
 * KZ_MUTANT is the number of the mutant that is switched on. KZ_MUTANT_NOTES names a file with a
 * byte for each mutant, which is set to 1 when the mutant would have changed a value. A test that
 * never sets a mutant's byte cannot catch that mutant. */
#ifndef KZ_TESTS_MUTANTS_SWITCH_H
#define KZ_TESTS_MUTANTS_SWITCH_H

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static long kz_mutant_active = -1;
static unsigned char *kz_mutant_notes;

/* This uses system calls directly, because tests replace the C library's functions. */
__attribute__((constructor)) static void kz_mutant_start(void)
{
    const char *active = getenv("KZ_MUTANT");
    const char *notes = getenv("KZ_MUTANT_NOTES");
    if (active != NULL) kz_mutant_active = strtol(active, NULL, 10);
    long file = notes != NULL ? syscall(SYS_openat, AT_FDCWD, notes, O_RDWR) : -1;
    if (file < 0) return;
    long size = syscall(SYS_lseek, file, 0L, SEEK_END);
    long address = syscall(SYS_mmap, NULL, size, PROT_WRITE, MAP_SHARED, file, 0L);
    if (address == -1) abort();
    kz_mutant_notes = (unsigned char *)address;
    (void)syscall(SYS_close, file);
}

static inline bool kz_mutant(long number, bool original, bool mutated)
{
    if (kz_mutant_notes != NULL && original != mutated) kz_mutant_notes[number] = 1;
    return number == kz_mutant_active ? mutated : original;
}

__attribute__((unused)) static inline bool kz_mutant_negate(long number, bool original)
{
    return kz_mutant(number, original, !original);
}

/* Each operand is evaluated once. Adding 0 promotes a bit field, which __auto_type refuses. */
#define KZ_MUTANT_SHIFT(number, original, mutated, left, right)                 \
    __extension__({                                                             \
        __auto_type kz_left = (left) + 0;                                       \
        __auto_type kz_right = (right) + 0;                                     \
        kz_mutant(number, kz_left original kz_right, kz_left mutated kz_right); \
    })

#endif
