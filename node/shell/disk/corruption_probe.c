/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the ledger in a child process, and interprets how that process exits. */
#include "node/shell/disk/corruption_probe.h"

#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* The child exits with this code plus the status of kz_log_open(). */
#define EXIT_STATUS_BASE 100

static const int crash_signals[] = {SIGSEGV, SIGBUS, SIGABRT};
#define CRASH_SIGNAL_COUNT (sizeof crash_signals / sizeof crash_signals[0])

/* ---- The child ---- */

/* Handles a crash signal in the child process that test-opens the ledger. There are two cases:
 * - The child really crashed. The handler raises the same signal again, and the parent concludes
 *   that the ledger is corrupted.
 * - Another process sent the signal, which says nothing about the ledger. The handler raises
 *   SIGKILL instead, which the parent does not treat as corruption. */
static void on_crash(int number, siginfo_t *info, void *context)
{
    (void)context;
    bool is_sent = info->si_code <= 0 && info->si_pid != getpid();
    (void)raise(is_sent ? SIGKILL : number);
}

/* Opens the ledger and exits. All messages go to the descriptor OUTPUT. */
[[noreturn]] static void run_child(const char *directory, uint64_t map_size, int output)
{
    const struct sigaction action = {.sa_sigaction = on_crash,
                                     .sa_flags = (int)(SA_SIGINFO | SA_RESETHAND)};
    struct kz_error error = {.text = ""};
    struct kz_log *log = NULL;

    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)dup2(output, STDERR_FILENO);
    (void)close(output);
    for (size_t i = 0; i < CRASH_SIGNAL_COUNT; i++)
        (void)sigaction(crash_signals[i], &action, NULL);

    enum kz_status status = kz_log_open(directory, KZ_LOG_EXISTING, map_size, &log, &error);
    if (status == KZ_OK)
        kz_log_close(log);
    else
        (void)fputs(error.text, stderr);
    _exit(EXIT_STATUS_BASE + (int)status);
}

/* ---- The parent ---- */

static enum kz_status cannot_check(const char *directory, enum kz_status status, const char *reason,
                                   struct kz_error *error)
{
    return kz_error_set(error, status, "cannot check %s/ledger: %s", directory, reason);
}

/* Interprets the child's wait status RESULT and the MESSAGE that it wrote. */
static enum kz_status interpret(const char *directory, int result, const char *message,
                                struct kz_error *error)
{
    if (WIFEXITED(result)) {
        int status = WEXITSTATUS(result) - EXIT_STATUS_BASE;
        if (status == KZ_OK) return KZ_OK;
        if (status > KZ_OK) return kz_error_set(error, (enum kz_status)status, "%s", message);
        return cannot_check(directory, KZ_IO, message, error); /* The disk failed (SIGBUS). */
    }
    /* The child aborts both when it runs out of memory and when LMDB meets a corrupted page. The
     * two can be told apart, because only a failed allocation prints the message below (see
     * statemachine/base/infallible_allocation.h). */
    if (strstr(message, "no memory is left") != NULL)
        return cannot_check(directory, KZ_NO_MEMORY, "no memory is left", error);

    int number = WTERMSIG(result);
    for (size_t i = 0; i < CRASH_SIGNAL_COUNT; i++) {
        if (number != crash_signals[i]) continue;
        return kz_error_set(error, KZ_CORRUPT,
                            "%s/ledger: the file has corrupted pages (opening it crashes the "
                            "process with signal %d)",
                            directory, number);
    }
    return kz_error_set(error, KZ_IO,
                        "the check of %s/ledger was ended by signal %d: start the node again",
                        directory, number);
}

/* Waits for CHILD, and then reads its message from the pipe INPUT. */
static enum kz_status wait_for(pid_t child, int input, const char *directory,
                               struct kz_error *error)
{
    char message[sizeof error->text] = "";
    int result = 0;

    while (waitpid(child, &result, 0) < 0) {
        if (errno != EINTR) return cannot_check(directory, KZ_IO, strerror(errno), error);
    }
    if (read(input, message, sizeof message - 1) < 0 && errno != EAGAIN)
        return cannot_check(directory, KZ_IO, strerror(errno), error);
    message[strcspn(message, "\n")] = '\0';
    return interpret(directory, result, message, error);
}

enum kz_status kz_probe_ledger(const char *directory, uint64_t map_size, struct kz_error *error)
{
    int ends[2];

    /* The process may have inherited SIG_IGN for SIGCHLD, which would make waitpid() fail. */
    (void)signal(SIGCHLD, SIG_DFL);
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return cannot_check(directory, KZ_IO, strerror(errno), error);
    pid_t child = fork();
    if (child == 0) {
        (void)close(ends[0]);
        run_child(directory, map_size, ends[1]);
    }
    enum kz_status status = child < 0 ? cannot_check(directory, KZ_IO, strerror(errno), error)
                                      : wait_for(child, ends[0], directory, error);
    (void)close(ends[0]);
    (void)close(ends[1]);
    return status;
}
