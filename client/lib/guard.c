/* SPDX-License-Identifier: Apache-2.0 */
/* The guard against forbidden uses of a client. */
#include "client/lib/guard.h"

#include "statemachine/base/assert.h"

#include <pthread.h>
#include <sys/mman.h>

struct kz_shared_count {
    _Atomic uint64_t count;
};

bool kz_guard_init(struct kz_guard *guard)
{
    void *page = mmap(NULL, sizeof *guard->shared, PROT_READ | PROT_WRITE,
                      MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    *guard = (struct kz_guard){.shared = page == MAP_FAILED ? NULL : page};
    return guard->shared != NULL;
}

void kz_guard_finish(struct kz_guard *guard)
{
    (void)munmap(guard->shared, sizeof *guard->shared);
}

/* Counts one call of this process. Returns false if another process has made a call instead. */
static bool claim_for_process(struct kz_guard *guard)
{
    uint64_t expected = guard->own_count;

    if (!atomic_compare_exchange_strong(&guard->shared->count, &expected, expected + 1))
        return false;
    guard->own_count++;
    return true;
}

static enum kz_misuse acquire(struct kz_guard *guard, enum kz_guard_need need)
{
    uintptr_t self = (uintptr_t)pthread_self();
    uintptr_t holder = atomic_load_explicit(&guard->thread, memory_order_relaxed);
    enum kz_misuse misuse = KZ_MISUSE_NONE;

    if (holder != self &&
        (holder != 0 || !atomic_compare_exchange_strong(&guard->thread, &holder, self)))
        return KZ_MISUSE_THREAD;
    atomic_store_explicit(&guard->idle_until_ms, 0, memory_order_relaxed);
    guard->depth++;
    if ((need & KZ_NEED_NO_CALLBACK) != 0 && guard->is_dispatching)
        misuse = KZ_MISUSE_CALLBACK;
    else if ((need & KZ_NEED_PROCESS) != 0 && !claim_for_process(guard))
        misuse = KZ_MISUSE_PROCESS;
    if (misuse != KZ_MISUSE_NONE) kz_guard_leave(guard);
    return misuse;
}

enum kz_misuse kz_guard_enter(struct kz_guard *guard, enum kz_guard_need need)
{
    enum kz_misuse misuse = acquire(guard, need);

    if (misuse != KZ_MISUSE_NONE) guard->last_misuse = misuse;
    return misuse;
}

void kz_guard_leave(struct kz_guard *guard)
{
    KZ_ASSERT(guard->depth > 0);
    if (--guard->depth == 0) atomic_store_explicit(&guard->thread, 0, memory_order_release);
}

void kz_guard_release_all(void *guard)
{
    struct kz_guard *held = guard;

    held->is_dispatching = false;
    held->depth = 1;
    kz_guard_leave(held);
}

bool kz_guard_is_taken(const struct kz_guard *guard)
{
    return guard->shared->count != guard->own_count;
}

const char *kz_misuse_text(enum kz_misuse misuse)
{
#define AS_IS(literal) literal
    static const char *const texts[KZ_MISUSE_END] = KZ_MISUSE_TEXTS(AS_IS);

    KZ_ASSERT(misuse != KZ_MISUSE_NONE);
    return texts[misuse];
}
