/* SPDX-License-Identifier: Apache-2.0 */
/* Formats log lines, applies their rate limit, and writes them without blocking. */
#include "client/common/process/logger.h"

#include "statemachine/base/utf8.h"

#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define LINE_SIZE 1024 /* Less than PIPE_BUF, so that a write to a pipe is atomic. */

/* The lines that this thread has written and dropped in the current second. */
static thread_local struct budget {
    time_t second;
    unsigned written;
    unsigned long omitted;
} budget;

/* Returns the priority prefix of sd-daemon(3) if standard error is the systemd journal, and an
 * empty string otherwise. */
static const char *priority_text(enum kz_logger_level level)
{
    static const char *const priorities[] = {"<6>", "<4>", "<3>"};
    const char *stream = getenv("JOURNAL_STREAM");
    unsigned long long device;
    unsigned long long inode;
    struct stat status;

    if (stream == NULL || sscanf(stream, "%llu:%llu", &device, &inode) != 2) return "";
    if (fstat(STDERR_FILENO, &status) != 0) return "";
    return status.st_dev == device && status.st_ino == inode ? priorities[level] : "";
}

static void write_line(char *line)
{
    struct pollfd writable = {.fd = STDERR_FILENO, .events = POLLOUT};
    size_t size = strlen(kz_utf8_repair(line));

    for (size_t i = 0; i < size; i++)
        if (line[i] == '\n' || line[i] == '\r') line[i] = ' ';
    line[size] = '\n';
    if (poll(&writable, 1, 0) != 1 || (writable.revents & POLLOUT) == 0 ||
        write(STDERR_FILENO, line, size + 1) < 0) {
        budget.omitted++;
    }
}

/* Writes a log line, unless LINES_MAX lines have already been written in the current second. Errors
 * are exempt from this limit. */
__attribute__((format(printf, 3, 0))) static void
write_event(enum kz_logger_level level, unsigned lines_max, const char *format, va_list arguments)
{
    static const char *const levels[] = {"info", "warning", "error"};
    char line[LINE_SIZE];
    char time[32];
    struct timespec now;
    struct tm parts;

    clock_gettime(CLOCK_REALTIME, &now);
    if (now.tv_sec != budget.second) {
        unsigned long omitted = budget.omitted;
        budget = (struct budget){.second = now.tv_sec};
        if (omitted > 0) kz_logger_write(KZ_LEVEL_WARNING, "lines_omitted count=%lu", omitted);
    }
    if (budget.written >= lines_max && level != KZ_LEVEL_ERROR) {
        budget.omitted++;
        return;
    }
    if (level != KZ_LEVEL_ERROR) budget.written++;

    strftime(time, sizeof time, "%Y-%m-%dT%H:%M:%S", gmtime_r(&now.tv_sec, &parts));
    size_t size = (size_t)snprintf(line, LINE_SIZE, "%s%s.%03ldZ %s ", priority_text(level), time,
                                   now.tv_nsec / 1000000, levels[level]);
    if (vsnprintf(line + size, LINE_SIZE - size, format, arguments) > 0) write_line(line);
}

void kz_logger_write(enum kz_logger_level level, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    write_event(level, KZ_LOGGER_LINES_PER_SECOND, format, arguments);
    va_end(arguments);
}

void kz_logger_write_untrusted(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    write_event(KZ_LEVEL_WARNING, KZ_LOGGER_UNTRUSTED_LINES_PER_SECOND, format, arguments);
    va_end(arguments);
}
