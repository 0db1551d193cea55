/* SPDX-License-Identifier: Apache-2.0 */
/* Reopens closed standard streams at the start of a program, and checks standard output at its
 * end. */
#include "log/files/standard_streams.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void kz_streams_ensure_open(void)
{
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) {
        if (fcntl(stream, F_GETFD) >= 0) continue;
        /* open() returns the lowest free descriptor, which is STREAM because all lower ones are
         * open. O_CLOEXEC is not set, because child processes must inherit the stream. */
        if (open("/dev/null", O_RDWR) != stream) _exit(EXIT_FAILURE);
    }
}

int kz_streams_finish(const char *program, int code)
{
    errno = 0;
    if (fflush(stdout) == 0 && ferror(stdout) == 0) return code;
    int reason = errno; /* This is 0 if an earlier write failed, rather than the flush. */
    (void)fprintf(stderr, "%s: cannot write to standard output%s%s\n", program,
                  reason == 0 ? "" : ": ", reason == 0 ? "" : strerror(reason));
    return code == 0 ? EXIT_FAILURE : code;
}
