/* SPDX-License-Identifier: Apache-2.0 */
/* The allocator interface through which the state machine gets its memory.
 *
 * An allocation never returns a failure. A state machine that cannot apply a committed entry cannot
 * continue, so an allocator that runs out of memory prints an error message and aborts the process.
 * No data is lost, because the ledger is durable and a restart replays it. The rules therefore need
 * no error paths.
 */
#ifndef KZ_BASE_ALLOCATOR_H
#define KZ_BASE_ALLOCATOR_H

#include <stddef.h>

struct kz_allocator {
    void *context;
    /* Returns SIZE zeroed bytes, aligned for any type. SIZE must be positive. The result is never
     * NULL. */
    void *(*allocate)(void *context, size_t size);
    /* Frees MEMORY, which was allocated with the same SIZE. MEMORY may be NULL. */
    void (*release)(void *context, void *memory, size_t size);
};

/* An allocator that uses calloc() and free(). When memory runs out, it prints the requested size
 * and aborts. */
extern const struct kz_allocator kz_allocator_system;

#endif
