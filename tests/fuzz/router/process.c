/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's scratch directory, translations, signals and log. */
#include "client/common/process/logger.h"
#include "tests/fuzz/router/harness.h"

#include <ftw.h>
#include <limits.h>
#include <stdarg.h>

WRAP(kz_catalogue_close);
WRAP(kz_catalogue_open);
WRAP(uv_signal_start);

static uv_signal_t *termination;

static void remove_directory(void)
{
    process_remove("");
}

/* The directory is in memory, because each input creates and syncs a new mirror. */
const char *process_path(const char *name)
{
    static char directory[] = "/dev/shm/kezek-fuzz-XXXXXX";
    static char path[PATH_MAX];

    if (path[0] == '\0') KZ_ASSERT(mkdtemp(directory) != NULL && atexit(remove_directory) == 0);
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    return path;
}

void process_write_file(const char *name, const char *text)
{
    FILE *file = fopen(process_path(name), "we");

    KZ_ASSERT(file != NULL && fchmod(fileno(file), 0600) == 0);
    KZ_ASSERT(fputs(text, file) >= 0 && fclose(file) == 0);
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk)
{
    (void)status, (void)type, (void)walk;
    return remove(path);
}

void process_remove(const char *name)
{
    KZ_ASSERT(nftw(process_path(name), remove_entry, 8, FTW_DEPTH | FTW_PHYS) == 0);
}

/* The real signals stay with libFuzzer. */
int __wrap_uv_signal_start(uv_signal_t *handle, uv_signal_cb callback, int number)
{
    handle->signal_cb = callback;
    if (number == SIGTERM) termination = handle;
    return 0;
}

void process_terminate(void)
{
    termination->signal_cb(termination, SIGTERM);
}

bool process_is_verbose(void)
{
    return getenv("KZ_VERBOSE") != NULL;
}

/* A line is always formatted, so that the sanitizer checks its arguments. */
__attribute__((format(printf, 1, 0))) static void write_line(const char *format, va_list arguments)
{
    char line[1024];

    (void)vsnprintf(line, sizeof line, format, arguments);
    if (process_is_verbose()) (void)fprintf(stderr, "log: %s\n", line);
}

void kz_logger_write(enum kz_logger_level level, const char *format, ...)
{
    va_list arguments;

    (void)level;
    va_start(arguments, format);
    write_line(format, arguments);
    va_end(arguments);
}

void kz_logger_write_untrusted(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    write_line(format, arguments);
    va_end(arguments);
}

/* All inputs share the translations, because parsing them takes longer than most inputs. */
struct kz_catalogue *__wrap_kz_catalogue_open(const char *language)
{
    static struct kz_catalogue *catalogues[KZ_LANGUAGE_END];
    unsigned i = 0;

    while (strcmp(kz_languages[i], language) != 0)
        i++;
    if (catalogues[i] == NULL) catalogues[i] = __real_kz_catalogue_open(language);
    return catalogues[i];
}

void __wrap_kz_catalogue_close(struct kz_catalogue *catalogue)
{
    (void)catalogue;
}
