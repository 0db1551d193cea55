/* SPDX-License-Identifier: Apache-2.0 */
/* OpenSSL's allocation hooks, and the self-test at a program's start. */
#include "client/common/crypto/program_start.h"

#include "statemachine/base/assert.h"

#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>

static void *heap_realloc(void *memory, size_t size, const char *file, int line)
{
    (void)file, (void)line;
    if (size == 0) {
        free(memory);
        return NULL;
    }
    void *resized = realloc(memory, size);
    if (resized == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    return resized;
}

static void *heap_malloc(size_t size, const char *file, int line)
{
    return heap_realloc(NULL, size, file, line);
}

static void heap_free(void *memory, const char *file, int line)
{
    (void)file, (void)line;
    free(memory);
}

bool kz_crypto_start(const char *program, enum kz_crypto_use use)
{
    struct kz_error error;
    int is_installed = CRYPTO_set_mem_functions(heap_malloc, heap_realloc, heap_free);
    KZ_ASSERT(is_installed == 1);

    if (kz_crypto_self_test(use, &error) == KZ_OK) return true;
    (void)fprintf(stderr, "%s: %s\n", program, error.text);
    return false;
}
