/* SPDX-License-Identifier: Apache-2.0 */
/* Parallel verification of signatures. The caller copies the signed data into a batch, and the
 * other cores verify it while it grows. When the batch ends, the caller helps them to finish.
 *
 * The answers are read only then, so the entry at which a bad signature stops a replay does not
 * depend on the threads. */
#include "client/audit/verification/signature_verification.h"

#include "client/common/crypto/signature.h"
#include "statemachine/base/assert.h"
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
#define SHARE       32 /* The number of signatures that a thread takes at once. */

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
    uint32_t size;      /* The number of bytes used in `bytes`. */
    uint64_t bad_index; /* The first entry whose signature was invalid, or 0. */
    struct signature list[COUNT_MAX];
    uint8_t bytes[BYTES_MAX];
    uint32_t thread_count;
    pthread_t threads[THREADS_MAX];

    pthread_mutex_t mutex; /* Protects the members below. */
    pthread_cond_t changed;
    uint32_t offered; /* The threads may take this many signatures from the front of `list`. */
    uint32_t taken;
    bool is_complete; /* True if no further signature will be offered. */
};

struct kz_signatures *kz_signatures_create(void)
{
    struct kz_signatures *signatures = calloc(1, sizeof *signatures);
    if (signatures == NULL) return NULL;

    (void)pthread_mutex_init(&signatures->mutex, NULL);
    (void)pthread_cond_init(&signatures->changed, NULL);
    return signatures;
}

void kz_signatures_destroy(struct kz_signatures *signatures)
{
    if (signatures == NULL) return;
    KZ_ASSERT(signatures->count == 0);
    (void)pthread_cond_destroy(&signatures->changed);
    (void)pthread_mutex_destroy(&signatures->mutex);
    free(signatures);
}

/* Waits for a share of the batch. Returns its size, which is 0 if nothing is left. */
static uint32_t take_share(struct kz_signatures *signatures, struct signature **out_first)
{
    (void)pthread_mutex_lock(&signatures->mutex);
    while (signatures->taken == signatures->offered && !signatures->is_complete)
        (void)pthread_cond_wait(&signatures->changed, &signatures->mutex);
    uint32_t count = signatures->offered - signatures->taken;
    if (count > SHARE) count = SHARE;
    *out_first = signatures->list + signatures->taken;
    signatures->taken += count;
    (void)pthread_mutex_unlock(&signatures->mutex);
    return count;
}

static void *check_shares(void *argument)
{
    struct kz_signatures *signatures = argument;
    struct signature *share = NULL;
    for (uint32_t count; (count = take_share(signatures, &share)) > 0;) {
        for (struct signature *pending = share; pending < share + count; pending++) {
            const uint8_t *text = signatures->bytes + pending->offset;
            const uint8_t *key = text + pending->text_size;
            pending->is_valid = kz_signature_verify(key, pending->key_size, text,
                                                    pending->text_size, key + pending->key_size);
        }
    }
    return NULL;
}

/* If a thread fails to start, the others and the caller do its work. */
static void start_threads(struct kz_signatures *signatures)
{
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
    for (long i = 1; i < cores && i < THREADS_MAX; i++) {
        pthread_t *thread = &signatures->threads[signatures->thread_count];
        if (pthread_create(thread, NULL, check_shares, signatures) == 0) signatures->thread_count++;
    }
}

static int compare_keys(const void *left, const void *right)
{
    const struct signature *a = left;
    const struct signature *b = right;
    return (a->key_hash > b->key_hash) - (a->key_hash < b->key_hash);
}

/* Offers the new signatures to the threads, unless these still have work. A longer wait gives more
 * signatures to sort, and kz_signature_verify() prepares a key only once for consecutive ones. */
static void offer(struct kz_signatures *signatures, bool is_complete)
{
    (void)pthread_mutex_lock(&signatures->mutex);
    if (is_complete || signatures->taken == signatures->offered) {
        qsort(signatures->list + signatures->offered, signatures->count - signatures->offered,
              sizeof signatures->list[0], compare_keys);
        signatures->offered = signatures->count;
        signatures->is_complete = is_complete;
        (void)pthread_cond_broadcast(&signatures->changed);
    }
    (void)pthread_mutex_unlock(&signatures->mutex);
}

uint64_t kz_signatures_find_bad(struct kz_signatures *signatures, struct kz_error *error)
{
    offer(signatures, true);
    (void)check_shares(signatures);
    while (signatures->thread_count > 0)
        (void)pthread_join(signatures->threads[--signatures->thread_count], NULL);
    for (uint32_t i = 0; i < signatures->count; i++) {
        const struct signature *checked = &signatures->list[i];
        bool is_first = signatures->bad_index == 0 || checked->index < signatures->bad_index;
        if (!checked->is_valid && is_first) signatures->bad_index = checked->index;
    }
    signatures->count = signatures->size = signatures->offered = signatures->taken = 0;
    signatures->is_complete = false;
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
    if (signatures->count == 1) start_threads(signatures);
    if (signatures->count % SHARE == 0) offer(signatures, false);

    bool has_space = signatures->count < COUNT_MAX &&
                     signatures->size + KZ_SIGNED_TEXT_SIZE_MAX + KZ_TRAILER_SIZE_MAX <= BYTES_MAX;
    return has_space || kz_signatures_find_bad(signatures, error) == 0 ? KZ_OK : KZ_CORRUPT;
}
