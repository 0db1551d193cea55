/* SPDX-License-Identifier: Apache-2.0 */
/* Error reporting for `kezek-audit`, and the mapping of statuses to exit codes. */
#include "client/audit/audit.h"

#include <stdarg.h>
#include <stdio.h>

void kz_report(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)fputs("kezek-audit: ", stderr);
    (void)vfprintf(stderr, format, arguments);
    (void)fputc('\n', stderr);
    va_end(arguments);
}

int kz_report_error(const struct kz_error *error)
{
    kz_report("%s", error->text);
    switch (error->status) {
    case KZ_MISMATCH:
    case KZ_CORRUPT: return KZ_EXIT_NOT_VERIFIED;
    case KZ_USAGE: return KZ_EXIT_USAGE;
    default: return KZ_EXIT_FAILED;
    }
}
