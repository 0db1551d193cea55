/* SPDX-License-Identifier: Apache-2.0 */
#include "log/store/fault_guard.h"

#include "log/store/bus_error.h"

#include <errno.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ROW_SIZE_MAX 8192 /* of all tables */

static _Thread_local sigjmp_buf *begin; /* of this thread's read; NULL: it reads nothing */

enum jump { JUMP_NONE, JUMP_CORRUPT, JUMP_UNREADABLE };

static struct sigaction before_segv;
static struct sigaction before_bus;

static void jump_back(enum jump reason)
{
    sigjmp_buf *place = begin;
    begin = NULL;
    if (place != NULL) siglongjmp(*place, (int)reason);
}

/* If this returns, LMDB prints the text and aborts. */
static void on_assertion(MDB_env *environment, const char *text)
{
    (void)environment;
    (void)text;
    jump_back(JUMP_CORRUPT);
}

/* Returns if ADDRESS is beyond the end of its file. Otherwise the disk has failed or is full. */
static void check_disk(const void *address)
{
    struct kz_bus_error error;
    kz_bus_error_examine(address, &error);
    if (error.cause == KZ_BUS_BEYOND_END) return;
    jump_back(JUMP_UNREADABLE);
    kz_bus_error_exit(&error);
}

/* Outside a guarded read, the wrong address is used again, and the previous handler gets the
 * signal. It also gets a signal that a process sent, which says nothing about the pages. */
static void on_signal(int number, siginfo_t *info, void *context)
{
    const struct sigaction *before = number == SIGSEGV ? &before_segv : &before_bus;
    bool is_sent = info->si_code <= 0;

    (void)context;
    if (number == SIGBUS && info->si_code == BUS_ADRERR) check_disk(info->si_addr);
    if (!is_sent) jump_back(JUMP_CORRUPT);
    (void)sigaction(number, before, NULL);
    if (is_sent) (void)syscall(SYS_rt_tgsigqueueinfo, getpid(), gettid(), number, info);
}

/* Takes the signal NUMBER over from whoever has it. */
static void take(int number, struct sigaction *out_before)
{
    struct sigaction before;
    const struct sigaction action = {.sa_sigaction = on_signal,
                                     .sa_flags = SA_NODEFER | SA_SIGINFO};
    (void)sigaction(number, &action, &before);
    if (before.sa_sigaction != on_signal) *out_before = before;
}

void kz_guard_watch(MDB_env *environment)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    (void)pthread_mutex_lock(&mutex);
    take(SIGSEGV, &before_segv);
    take(SIGBUS, &before_bus);
    (void)pthread_mutex_unlock(&mutex);
    (void)mdb_env_set_assert(environment, on_assertion);
}

/* Reads a byte from each page of VALUE, whose place a damaged page may state wrongly: it may
 * end behind its page, which the sanitizer must not mind. Nobody reads a row that is too large. */
__attribute__((no_sanitize("address"))) static void touch(const MDB_val *value)
{
    const volatile uint8_t *bytes = value->mv_data;
    if (value->mv_size > 0 && value->mv_size <= ROW_SIZE_MAX)
        (void)(bytes[0] + bytes[value->mv_size / 2] + bytes[value->mv_size - 1]);
}

int kz_guarded_get(MDB_cursor *cursor, MDB_val *key, MDB_val *value, MDB_cursor_op operation)
{
    sigjmp_buf place;
    switch (sigsetjmp(place, 0)) {
    case JUMP_NONE: break;
    case JUMP_UNREADABLE: return EIO;
    default: return MDB_CORRUPTED;
    }
    begin = &place;
    int code = mdb_cursor_get(cursor, key, value, operation);
    if (code == MDB_SUCCESS) touch(value);
    begin = NULL;
    return code;
}

int kz_guarded_open(MDB_txn *txn, const char *name, unsigned flags, MDB_dbi *out_table)
{
    sigjmp_buf place;
    switch (sigsetjmp(place, 0)) {
    case JUMP_NONE: break;
    case JUMP_UNREADABLE: return EIO;
    default: return MDB_CORRUPTED;
    }
    begin = &place;
    int code = mdb_dbi_open(txn, name, flags, out_table);
    begin = NULL;
    return code;
}
