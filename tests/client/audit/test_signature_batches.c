/* SPDX-License-Identifier: Apache-2.0 */
/* An audit verifies every author's signature, however the work is divided among threads, and names
 * the first bad one (G9). Signatures are imitated. Unless a test asks for real threads, a thread
 * runs when it is joined. */
#include "client/audit/verification/signature_verification.h"
#include "client/common/crypto/signature.h"
#include "tests/statemachine/base/testing.h"

#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <unistd.h>

#define CORES_MAX   4
#define ENTRY_COUNT 7
#define KEY_COUNT   3
#define BATCH_COUNT 4096

static struct {
    long cores;
    unsigned failing_threads; /* Bit N is set if attempt N to create a thread fails. */
    unsigned attempts;
    struct {
        void *(*run)(void *);
        void *argument;
    } threads[CORES_MAX];
    bool has_real_threads;
    _Atomic unsigned verified;
    _Atomic unsigned key_changes;
    _Atomic uint8_t last_key;
} host;

static struct kz_signatures *signatures;
static struct kz_error error;

typeof(sysconf) fake_sysconf __asm__("__wrap_sysconf");
typeof(pthread_create) fake_create __asm__("__wrap_pthread_create");
typeof(pthread_join) fake_join __asm__("__wrap_pthread_join");
typeof(pthread_create) real_create __asm__("__real_pthread_create");
typeof(pthread_join) real_join __asm__("__real_pthread_join");
typeof(kz_signature_verify) fake_verify __asm__("__wrap_kz_signature_verify");

long fake_sysconf(int name)
{
    assert_int_equal(name, _SC_NPROCESSORS_ONLN);
    return host.cores;
}

int fake_create(pthread_t *out_thread, const pthread_attr_t *attributes, void *(*run)(void *),
                void *argument)
{
    if (host.has_real_threads) return real_create(out_thread, attributes, run, argument);
    unsigned number = host.attempts++;
    assert_true(number < CORES_MAX);
    if ((host.failing_threads >> number & 1) != 0) return EAGAIN;
    host.threads[number].run = run;
    host.threads[number].argument = argument;
    *out_thread = number;
    return 0;
}

int fake_join(pthread_t thread, void **out_result)
{
    if (host.has_real_threads) return real_join(thread, out_result);
    if (thread >= CORES_MAX || host.threads[thread].run == NULL) return ESRCH;
    (void)host.threads[thread].run(host.threads[thread].argument);
    host.threads[thread].run = NULL;
    return 0;
}

/* A valid signature begins with its key, which is one byte. */
bool fake_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                 const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    assert_int_equal(spki_size, 1);
    assert_int_equal(text_size, strlen(KZ_SIGNED_LINE) + KZ_ID_SIZE + KZ_RECORD_HEADER_SIZE);
    assert_memory_equal(text, KZ_SIGNED_LINE, strlen(KZ_SIGNED_LINE));
    host.verified++;
    host.key_changes += *spki != host.last_key;
    host.last_key = *spki;
    return signature[0] == *spki;
}

static int tear_down(void **state)
{
    (void)state;
    kz_signatures_destroy(signatures);
    return 0;
}

static void start(long cores, unsigned failing_threads)
{
    memset(&host, 0, sizeof host);
    host.cores = cores;
    host.failing_threads = failing_threads;
    error = (struct kz_error){.status = KZ_OK};
    kz_signatures_destroy(signatures);
    signatures = kz_signatures_create();
}

/* Adds entry INDEX. The keys take turns. */
static enum kz_status add(uint64_t index, bool is_valid)
{
    static const uint8_t cluster[KZ_ID_SIZE];
    uint8_t record[KZ_RECORD_SIZE_MAX];
    const uint8_t key = (uint8_t)(1 + index % KEY_COUNT);
    const uint8_t bytes[KZ_SIGNATURE_SIZE] = {is_valid ? key : 0};
    struct kz_entry entry = {.type = KZ_BARRIER, .signature = {1, &key, sizeof key, bytes}};
    size_t size = kz_record_encode(&entry, record, sizeof record);
    assert_int_equal(kz_record_decode(record, size, &entry), KZ_OK);
    return kz_signatures_add(signatures, index, &entry, cluster, &error);
}

static void every_signature_is_verified_once_even_if_threads_fail_to_start(void **state)
{
    (void)state;
    for (long cores = 1; cores <= CORES_MAX; cores++) {
        for (unsigned failing = 0; failing < 1U << (cores - 1); failing++) {
            start(cores, failing);
            for (uint64_t index = 1; index <= ENTRY_COUNT; index++)
                assert_int_equal(add(index, true), KZ_OK);
            assert_int_equal(kz_signatures_find_bad(signatures, &error), 0);
            assert_int_equal(error.status, KZ_OK);
            assert_int_equal(host.verified, ENTRY_COUNT);
            assert_int_equal(host.attempts, cores - 1);
            for (unsigned i = 0; i < CORES_MAX; i++)
                assert_true(host.threads[i].run == NULL);
        }
    }
}

static void the_first_bad_signature_is_named_whichever_key_and_thread_it_has(void **state)
{
    char expected[32];
    (void)state;
    for (unsigned first = 1; first <= ENTRY_COUNT; first++) {
        for (unsigned second = first; second <= ENTRY_COUNT; second++) {
            start(2, 0);
            for (uint64_t index = 1; index <= ENTRY_COUNT; index++)
                assert_int_equal(add(index, index != first && index != second), KZ_OK);
            assert_int_equal(kz_signatures_find_bad(signatures, &error), first);
            assert_int_equal(error.status, KZ_CORRUPT);
            (void)snprintf(expected, sizeof expected, "entry %u is bad", first);
            assert_non_null(strstr(error.text, expected));
        }
    }
}

static void a_bad_signature_in_a_full_batch_fails_at_once_and_is_remembered(void **state)
{
    (void)state;
    start(1, 0);
    for (uint64_t index = 1; index < 2 * BATCH_COUNT; index++)
        assert_int_equal(add(index, index != BATCH_COUNT + 1), KZ_OK);
    assert_int_equal(add(2 * BATCH_COUNT, true), KZ_CORRUPT);
    assert_int_equal(kz_signatures_find_bad(signatures, &error), BATCH_COUNT + 1);
    assert_int_equal(host.verified, 2 * BATCH_COUNT);
}

static void the_signatures_of_one_key_are_verified_together(void **state)
{
    (void)state;
    start(1, 0);
    for (uint64_t index = 1; index <= ENTRY_COUNT; index++)
        assert_int_equal(add(index, true), KZ_OK);
    assert_int_equal(kz_signatures_find_bad(signatures, &error), 0);
    assert_int_equal(host.key_changes, KEY_COUNT);
}

static void signatures_are_verified_while_their_batch_grows(void **state)
{
    (void)state;
    start(2, 0);
    host.has_real_threads = true;
    for (uint64_t index = 1; index <= BATCH_COUNT / 2; index++)
        assert_int_equal(add(index, true), KZ_OK);
    while (host.verified == 0)
        (void)sched_yield();
    assert_int_equal(kz_signatures_find_bad(signatures, &error), 0);
    assert_int_equal(host.verified, BATCH_COUNT / 2);
}

/* A failed verdict describes the ledger up to the entry at which the replay stopped. */
static void with_real_threads_a_bad_signature_stops_the_replay_at_the_end_of_its_batch(void **state)
{
    static const uint64_t bad_indexes[] = {1, 32, 33, 2000, 4096, 4097, 8191, 8192, 8193, 8200};
    const uint64_t last = 8200;
    (void)state;
    for (size_t i = 0; i < COUNT_OF(bad_indexes) * CORES_MAX; i++) {
        uint64_t bad = bad_indexes[i / CORES_MAX];
        uint64_t batch_end = (bad + BATCH_COUNT - 1) / BATCH_COUNT * BATCH_COUNT;
        uint64_t index = 0;
        start(1 + (long)(i % CORES_MAX), 0);
        host.has_real_threads = true;
        for (enum kz_status status = KZ_OK; status == KZ_OK && index < last;) {
            index++;
            status = add(index, index != bad && index != bad + 100);
        }
        assert_int_equal(kz_signatures_find_bad(signatures, &error), bad);
        assert_int_equal(index, batch_end < last ? batch_end : last);
        assert_int_equal(host.verified, index);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_signature_is_verified_once_even_if_threads_fail_to_start),
        cmocka_unit_test(the_first_bad_signature_is_named_whichever_key_and_thread_it_has),
        cmocka_unit_test(a_bad_signature_in_a_full_batch_fails_at_once_and_is_remembered),
        cmocka_unit_test(the_signatures_of_one_key_are_verified_together),
        cmocka_unit_test(signatures_are_verified_while_their_batch_grows),
        cmocka_unit_test(
            with_real_threads_a_bad_signature_stops_the_replay_at_the_end_of_its_batch),
    };
    return cmocka_run_group_tests(tests, NULL, tear_down);
}
