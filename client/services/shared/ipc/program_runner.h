/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a program that the operator supplies. The program reads one line of JSON from its standard
 * input, and answers with its exit code.
 *
 * Invariants:
 * 1. The input reaches the program only through a pipe. The program gets no arguments, none of the
 *    process's files, and the process's environment without any addition.
 * 2. The event loop never waits for the program to read, write or exit. The start does not copy the
 *    process's page tables, so its cost does not grow with the ledger.
 * 3. Each run has its own process group, which is killed at the timeout.
 */
#ifndef KZ_IPC_PROGRAM_RUNNER_H
#define KZ_IPC_PROGRAM_RUNNER_H

#include <jansson.h>
#include <uv.h>

/* The end of one run. */
struct kz_run_result {
    int exit_code; /* It is -1 if the program did not start, was killed or timed out. */
    int signal;    /* The signal that ended the program, or 0. */
    /* How the run ended, for the log. It contains nothing of the program's input or output. */
    char reason[96];
};

/* Reports RESULT, which is valid only during the call. */
typedef void (*kz_run_callback)(void *data, const struct kz_run_result *result);

struct kz_runner;

/* Creates a runner for the executable at PATH. The program's standard output is discarded. Its
 * standard error goes to the process's log if LOGS_ERRORS is true, and is otherwise discarded. */
struct kz_runner *kz_runner_create(uv_loop_t *loop, const char *path, bool logs_errors);

/* Frees RUNNER, which may be NULL, after the event loop has ended. */
void kz_runner_destroy(struct kz_runner *runner);

/* Starts the program with INPUT, which is borrowed and must be shorter than 4096 bytes as text.
 * CALLBACK is called exactly once, after this function has returned and within TIMEOUT_MS. */
void kz_runner_run(struct kz_runner *runner, const json_t *input, uint64_t timeout_ms,
                   kz_run_callback callback, void *data);

/* Begins the shutdown: running programs get at most two more seconds, and later runs fail without
 * starting the program. */
void kz_runner_stop(struct kz_runner *runner);

#endif
