/* SPDX-License-Identifier: Apache-2.0 */
/* The child process that writes memory to a file. It runs after a multithreaded process has forked,
 * so every function that it calls must be async-signal-safe. */
#include "client/replay/mirror/forked_memory_dump.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BUFFER_SIZE ((size_t)1 << 20)
/* The child syncs after this many bytes, and then sleeps for as long as they took to write. The
 * ledger's own syncs therefore find the disk free at least half of the time, and never wait for
 * more than this amount of data. */
#define SYNC_SIZE  ((size_t)4 << 20)
#define CHILD_FILE 3 /* The file's descriptor in the child. All higher ones are closed. */
/* The child's nice value. It is not the lowest priority, because the child should finish soon:
 * while it runs, every page that the parent modifies is copied and takes twice the memory. */
#define LOW_NICE 10

static struct child_output {
    size_t size; /* The number of bytes in the buffer. */
    size_t unsynced;
    int64_t begun_ns; /* The time at which writing of the unsynced bytes began. */
    uint8_t buffer[BUFFER_SIZE];
} output;

static enum kz_status status_of_errno(void)
{
    return errno == ENOSPC || errno == EDQUOT || errno == EFBIG ? KZ_NO_SPACE : KZ_IO;
}

static int64_t now_ns(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

/* Syncs the bytes written since the previous sync, and then sleeps for as long as writing and
 * syncing them took, to leave the disk free for others. */
static enum kz_status sync_and_sleep(void)
{
    if (fdatasync(CHILD_FILE) != 0) return status_of_errno();
    int64_t took_ns = now_ns() - output.begun_ns;
    struct timespec rest = {took_ns / 1000000000, took_ns % 1000000000};
    (void)nanosleep(&rest, NULL);
    output.unsynced = 0;
    output.begun_ns = now_ns();
    return KZ_OK;
}

static enum kz_status write_all(const uint8_t *bytes, size_t size)
{
    while (size > 0) {
        ssize_t written = write(CHILD_FILE, bytes, size < SYNC_SIZE ? size : SYNC_SIZE);
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return status_of_errno();
        bytes += written;
        size -= (size_t)written;
        output.unsynced += (size_t)written;
        if (output.unsynced < SYNC_SIZE) continue;
        enum kz_status status = sync_and_sleep();
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

static enum kz_status flush(void)
{
    size_t size = output.size;
    output.size = 0;
    return write_all(output.buffer, size);
}

static enum kz_status write_buffered(void *context, const void *bytes, size_t size)
{
    (void)context;
    if (size > BUFFER_SIZE - output.size) {
        enum kz_status status = flush();
        if (status != KZ_OK) return status;
    }
    if (size > BUFFER_SIZE) return write_all(bytes, size);
    memcpy(output.buffer + output.size, bytes, size);
    output.size += size;
    return KZ_OK;
}

/* Makes the kernel kill the child when its parent exits, and closes the inherited descriptors. If
 * the child kept them, the parent's locks and sockets could stay open after the parent has
 * exited. */
static void detach(int file, int parent)
{
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) _exit(KZ_IO);
    if (file != CHILD_FILE && dup2(file, CHILD_FILE) != CHILD_FILE) _exit(KZ_IO);
    if (syscall(SYS_close_range, CHILD_FILE + 1, ~0U, 0) != 0) _exit(KZ_IO);
}

/* Lowers the child's CPU priority, and makes it the first victim of the out-of-memory killer. */
static void lower_priority(void)
{
    (void)setpriority(PRIO_PROCESS, 0, LOW_NICE);
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file < 0) return;
    (void)!write(file, "1000", 4);
    (void)close(file);
}

static _Noreturn void run(int file, int parent, kz_memory_dump_save *save, const void *what)
{
    detach(file, parent);
    lower_priority();
    output.begun_ns = now_ns();
    enum kz_status status = save(what, NULL, write_buffered);
    if (status == KZ_OK) status = flush();
    if (status == KZ_OK && fsync(CHILD_FILE) != 0) status = status_of_errno();
    _exit((int)status);
}

/* All signals stay blocked in the child, because the inherited handlers would write to the parent's
 * pipes. */
pid_t kz_memory_dump_begin(int file, kz_memory_dump_save *save, const void *what)
{
    sigset_t all;
    sigset_t before;
    pid_t parent = getpid();

    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_BLOCK, &all, &before);
    pid_t child = fork();
    if (child == 0) run(file, parent, save, what);
    int code = errno;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    errno = code;
    return child;
}
