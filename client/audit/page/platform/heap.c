/* SPDX-License-Identifier: Apache-2.0 */
/* The source of memory for malloc(). It differs from wasi-libc's sbrk() in two ways:
 *
 * 1. Memory grows in large steps, because each growth can start a garbage collection.
 * 2. A lack of memory ends the command, so that it can never be reported as a fault of the ledger.
 */
#include "client/audit/page/platform/host.h"
#include "statemachine/base/assert.h"

#include <unistd.h>

#define WASM_PAGE_SIZE 65536
#define STEP_PAGES     512

void *sbrk(intptr_t increment)
{
    static uint64_t end; /* The end of the memory that malloc() has received. */
    uint64_t size = (uint64_t)__builtin_wasm_memory_size(0) * WASM_PAGE_SIZE;

    KZ_ASSERT(increment >= 0);
    uint64_t start = end == 0 ? size : end;
    end = start + (uint64_t)increment;
    if (end > UINT32_MAX) kz_host_out_of_memory();
    if (end > size) {
        size_t pages = (size_t)((end - size) / WASM_PAGE_SIZE) + STEP_PAGES;
        if (__builtin_wasm_memory_grow(0, pages) == SIZE_MAX) kz_host_out_of_memory();
    }
    return (void *)(uintptr_t)start;
}
