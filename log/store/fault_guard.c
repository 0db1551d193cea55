/* SPDX-License-Identifier: Apache-2.0 */
/* The signal and assertion handlers that abandon an LMDB read of a corrupted or unreadable page. */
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

#define ROW_SIZE_MAX 8192 /* An upper bound on the size of a row in any table, in bytes. */

/* The jump target of this thread's current guarded read, or NULL outside such a read. */
static thread_local sigjmp_buf *current_guard;

enum jump { JUMP_NONE, JUMP_CORRUPT, JUMP_UNREADABLE };

static struct sigaction previous_segv;
static struct sigaction previous_bus;

static void jump_back(enum jump reason)
{
    sigjmp_buf *target = current_guard;
    current_guard = NULL;
    if (target != NULL) siglongjmp(*target, (int)reason);
}

/* Handles a failed assertion in LMDB. If this function returns, LMDB prints TEXT and aborts. */
static void on_assertion(MDB_env *environment, const char *text)
{
    (void)environment;
    (void)text;
    jump_back(JUMP_CORRUPT);
}

/* Handles a SIGBUS at ADDRESS that a failed or full disk caused. It abandons the current guarded
 * LMDB read, or exits the process if there is none. If the cause is instead an access beyond the
 * end of the file, the function just returns. */
static void check_disk(const void *address)
{
    struct kz_bus_error error;
    kz_bus_error_examine(address, &error);
    if (error.cause == KZ_BUS_BEYOND_END) return;
    jump_back(JUMP_UNREADABLE);
    kz_bus_error_exit(&error);
}

/* Handles SIGSEGV and SIGBUS. There are three cases:
 * - A fault during a guarded LMDB read abandons that read.
 * - After a fault elsewhere, the previous handler is restored. The instruction then faults again
 *   and reaches that handler.
 * - A signal sent with kill() does not indicate corruption, and is resent to the previous
 *   handler. */
static void on_signal(int number, siginfo_t *info, void *context)
{
    const struct sigaction *previous = number == SIGSEGV ? &previous_segv : &previous_bus;
    bool is_sent = info->si_code <= 0;

    (void)context;
    if (number == SIGBUS && info->si_code == BUS_ADRERR) check_disk(info->si_addr);
    if (!is_sent) jump_back(JUMP_CORRUPT);
    (void)sigaction(number, previous, NULL);
    if (is_sent) (void)syscall(SYS_rt_tgsigqueueinfo, getpid(), gettid(), number, info);
}

/* Installs on_signal() for the signal NUMBER, and saves the previous handler in OUT_PREVIOUS. */
static void install_handler(int number, struct sigaction *out_previous)
{
    struct sigaction previous;
    const struct sigaction action = {.sa_sigaction = on_signal,
                                     .sa_flags = SA_NODEFER | SA_SIGINFO};
    (void)sigaction(number, &action, &previous);
    if (previous.sa_sigaction != on_signal) *out_previous = previous;
}

void kz_guard_install(MDB_env *environment)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    (void)pthread_mutex_lock(&mutex);
    install_handler(SIGSEGV, &previous_segv);
    install_handler(SIGBUS, &previous_bus);
    (void)pthread_mutex_unlock(&mutex);
    (void)mdb_env_set_assert(environment, on_assertion);
}

/* Reads a byte from each memory page of VALUE, so that any fault happens now, while it can still be
 * turned into an error. AddressSanitizer is disabled here, because a corrupted LMDB page can
 * describe a value that is out of bounds. A value larger than any valid row is skipped, because
 * callers reject it without reading it. */
__attribute__((no_sanitize("address"))) static void touch(const MDB_val *value)
{
    const volatile uint8_t *bytes = value->mv_data;
    if (value->mv_size > 0 && value->mv_size <= ROW_SIZE_MAX)
        (void)(bytes[0] + bytes[value->mv_size / 2] + bytes[value->mv_size - 1]);
}

int kz_guarded_get(MDB_cursor *cursor, MDB_val *key, MDB_val *value, MDB_cursor_op operation)
{
    sigjmp_buf target;
    switch (sigsetjmp(target, 0)) {
    case JUMP_NONE: break;
    case JUMP_UNREADABLE: return EIO;
    default: return MDB_CORRUPTED;
    }
    current_guard = &target;
    int code = mdb_cursor_get(cursor, key, value, operation);
    if (code == MDB_SUCCESS) touch(value);
    current_guard = NULL;
    return code;
}

int kz_guarded_open(MDB_txn *txn, const char *name, unsigned flags, MDB_dbi *out_table)
{
    sigjmp_buf target;
    switch (sigsetjmp(target, 0)) {
    case JUMP_NONE: break;
    case JUMP_UNREADABLE: return EIO;
    default: return MDB_CORRUPTED;
    }
    current_guard = &target;
    int code = mdb_dbi_open(txn, name, flags, out_table);
    current_guard = NULL;
    return code;
}
