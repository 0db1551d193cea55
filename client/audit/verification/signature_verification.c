/* SPDX-License-Identifier: Apache-2.0 */
/* Parallel verification of signatures. The signed data is copied into a batch, which is divided
 * among one thread per core. */
#include "client/audit/verification/signature_verification.h"

#include "client/common/crypto/signature.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define COUNT_MAX 4096
/* The size of the buffer for a batch's signed data, keys and signatures. The signed data of one
 * entry has about 150 bytes. */
#define BYTES_MAX   ((size_t)2 << 20)
#define THREADS_MAX 64

/* A pending signature. Its signed text, key and signature are stored consecutively in `bytes`,
 * starting at `offset`. */
struct signature {
    uint64_t index;
    uint64_t key_hash;
    uint32_t offset;
    uint16_t text_size;
    uint8_t key_size;
    bool is_valid;
};

struct kz_signatures {
    uint32_t count;
    uint32_t size; /* The number of bytes used in `bytes`. */
    uint32_t thread_count;
    uint64_t bad_index; /* The first entry whose signature was invalid, or 0. */
    struct signature list[COUNT_MAX];
    uint8_t bytes[BYTES_MAX];
};

/* One thread's share of the batch: every `thread_count`-th signature, starting at `first`. */
struct share {
    struct kz_signatures *signatures;
    uint32_t first;
};

struct kz_signatures *kz_signatures_create(void)
{
    struct kz_signatures *signatures = malloc(sizeof *signatures);
    if (signatures == NULL) return NULL;

    long cores = sysconf(_SC_NPROCESSORS_ONLN);
    signatures->thread_count = cores < 1 ? 1 : cores > THREADS_MAX ? THREADS_MAX : (uint32_t)cores;
    signatures->count = 0;
    signatures->size = 0;
    signatures->bad_index = 0;
    return signatures;
}

void kz_signatures_destroy(struct kz_signatures *signatures)
{
    free(signatures);
}

static void *check_share(void *argument)
{
    const struct share *share = argument;
    struct kz_signatures *signatures = share->signatures;
    for (uint32_t i = share->first; i < signatures->count; i += signatures->thread_count) {
        struct signature *pending = &signatures->list[i];
        const uint8_t *text = signatures->bytes + pending->offset;
        const uint8_t *key = text + pending->text_size;
        pending->is_valid = kz_signature_verify(key, pending->key_size, text, pending->text_size,
                                                key + pending->key_size);
    }
    return NULL;
}

/* Verifies the batch of signatures, which is split into one share per thread. The calling thread
 * verifies the first share itself, and also any share whose thread fails to start. */
static void check_all(struct kz_signatures *signatures)
{
    struct share shares[THREADS_MAX];
    pthread_t threads[THREADS_MAX];
    bool started[THREADS_MAX] = {false};

    for (uint32_t i = 0; i < signatures->thread_count; i++) {
        shares[i] = (struct share){signatures, i};
        started[i] = i > 0 && pthread_create(&threads[i], NULL, check_share, &shares[i]) == 0;
    }
    for (uint32_t i = 0; i < signatures->thread_count; i++) {
        if (started[i])
            (void)pthread_join(threads[i], NULL);
        else
            (void)check_share(&shares[i]);
    }
}

static int compare_keys(const void *left, const void *right)
{
    const struct signature *a = left;
    const struct signature *b = right;
    return (a->key_hash > b->key_hash) - (a->key_hash < b->key_hash);
}

uint64_t kz_signatures_find_bad(struct kz_signatures *signatures, struct kz_error *error)
{
    /* kz_signature_verify() prepares a key only once for consecutive signatures. */
    qsort(signatures->list, signatures->count, sizeof signatures->list[0], compare_keys);
    check_all(signatures);
    for (uint32_t i = 0; i < signatures->count; i++) {
        const struct signature *checked = &signatures->list[i];
        bool is_first = signatures->bad_index == 0 || checked->index < signatures->bad_index;
        if (!checked->is_valid && is_first) signatures->bad_index = checked->index;
    }
    signatures->count = 0;
    signatures->size = 0;
    if (signatures->bad_index > 0)
        (void)kz_error_set(error, KZ_CORRUPT,
                           "entry %" PRIu64 " is bad: its signature does not match its content",
                           signatures->bad_index);
    return signatures->bad_index;
}

enum kz_status kz_signatures_add(struct kz_signatures *signatures, uint64_t index,
                                 const struct kz_entry *entry,
                                 const uint8_t cluster[static KZ_ID_SIZE], struct kz_error *error)
{
    const struct kz_signature *signature = &entry->signature;
    struct signature *pending = &signatures->list[signatures->count++];
    uint8_t *text = signatures->bytes + signatures->size;
    size_t text_size =
        kz_record_signed_text(entry->record, entry->record_size - kz_record_signature_size(entry),
                              cluster, signature->signed_at, text);
    uint8_t *key = text + text_size;

    *pending = (struct signature){.index = index,
                                  .key_hash = kz_hash128(signature->key, signature->key_size).low,
                                  .offset = signatures->size,
                                  .text_size = (uint16_t)text_size,
                                  .key_size = signature->key_size};
    memcpy(key, signature->key, signature->key_size);
    memcpy(key + signature->key_size, signature->bytes, KZ_SIGNATURE_SIZE);
    signatures->size += (uint32_t)(text_size + signature->key_size + KZ_SIGNATURE_SIZE);

    bool has_space = signatures->count < COUNT_MAX &&
                     signatures->size + KZ_SIGNED_TEXT_SIZE_MAX + KZ_TRAILER_SIZE_MAX <= BYTES_MAX;
    return has_space || kz_signatures_find_bad(signatures, error) == 0 ? KZ_OK : KZ_CORRUPT;
}
