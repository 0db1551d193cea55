/* SPDX-License-Identifier: Apache-2.0 */
/* Every entry and result of a ledger file that opens can be read. A fuzzer cannot guess checksums,
 * so each input is tried again with correct ones. */
#include "log/files/file_io.h"
#include "log/ledger_file/reader.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_all(const struct kz_ledger_file *file)
{
    const struct kz_ledger_file_header *header = kz_ledger_file_describe(file);
    struct kz_batch *batch = NULL;
    uint64_t next = 1;
    uint32_t count = 0;
    uint8_t result = 0;
    while (kz_ledger_file_read(file, next, 3, 200, &batch, NULL) == KZ_OK) {
        KZ_ASSERT(batch->count == 1 || (batch->count <= 3 && batch->size <= 200));
        KZ_ASSERT((kz_ledger_file_read_results(file, next, 1, &result, NULL) == KZ_OK) ==
                  (next <= header->result_count));
        next = kz_batch_end(batch);
        kz_batch_release(batch);
    }
    KZ_ASSERT(next == header->entry_count + 1);
    const uint64_t *memberships = kz_ledger_file_memberships(file, &count);
    KZ_ASSERT(count == 0 || memberships[count - 1] < next);
}

static void try_file(const uint8_t *bytes, size_t size)
{
    char path[32];
    struct kz_ledger_file *file = NULL;
    int descriptor = memfd_create("ledger", MFD_CLOEXEC);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", descriptor);
    KZ_ASSERT(kz_file_write_at(descriptor, path, 0, bytes, size, NULL) == KZ_OK);
    if (kz_ledger_file_open(path, &file, NULL) == KZ_OK) read_all(file);
    kz_ledger_file_close(file);
    (void)close(descriptor);
}

static void correct_checksums(uint8_t *bytes, size_t size)
{
    size_t begin = 0;
    size_t end = KZ_LEDGER_FILE_HEADER_SIZE + (size_t)kz_get_u32(bytes + 12);
    for (uint64_t block = 0; end + KZ_SHA256_SIZE <= size; block++) {
        kz_sha256(bytes + begin, end - begin, bytes + end);
        begin = end;
        end += KZ_SHA256_SIZE + 4;
        if (end > size) return;
        end += (size_t)kz_get_u32(bytes + end - 4) +
               kz_ledger_file_count_in(block, kz_get_u64(bytes + 24));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    try_file(data, size);
    if (size < KZ_LEDGER_FILE_HEADER_SIZE) return 0;
    uint8_t *copy = memcpy(kz_alloc_resize(NULL, size), data, size);
    correct_checksums(copy, size);
    try_file(copy, size);
    free(copy);
    return 0;
}
