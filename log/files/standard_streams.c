/* SPDX-License-Identifier: Apache-2.0 */
#include "log/files/standard_streams.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void kz_streams_hold(void)
{
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) {
        if (fcntl(stream, F_GETFD) >= 0) continue;
        /* open() gives the lowest free number. The stream stays open after an exec(), since a child
         * needs it too. */
        if (open("/dev/null", O_RDWR) != stream) _exit(EXIT_FAILURE);
    }
}

int kz_streams_finish(const char *program, int code)
{
    errno = 0;
    if (fflush(stdout) == 0 && ferror(stdout) == 0) return code;
    int reason = errno; /* 0 when it was an earlier part */
    (void)fprintf(stderr, "%s: cannot write to standard output%s%s\n", program,
                  reason == 0 ? "" : ": ", reason == 0 ? "" : strerror(reason));
    return code == 0 ? EXIT_FAILURE : code;
}
