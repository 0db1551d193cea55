/* SPDX-License-Identifier: Apache-2.0 */
/* Error reporting, the library's version, and the copying of public structs whose first field is
 * their size. */
#include "client/lib/client.h"

#include "statemachine/base/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define RETRY_MS 1000 /* The retry delay if the node does not suggest one. */
/* The upper limit for the `size` field of a caller's struct. No libkezek struct is this large, so a
 * larger value is an error. */
#define SIZED_MAX 4096

#define TEXT(number)          #number
#define EXPANDED_TEXT(number) TEXT(number)
#define VERSION                        \
    EXPANDED_TEXT(KEZEK_VERSION_MAJOR) \
    "." EXPANDED_TEXT(KEZEK_VERSION_MINOR) "." EXPANDED_TEXT(KEZEK_VERSION_PATCH)

const char *kezek_version(void)
{
    return VERSION;
}

uint32_t kz_retry_ms(enum kezek_code code)
{
    bool is_retryable = code == KEZEK_BUSY || code == KEZEK_UNAVAILABLE || code == KEZEK_UNKNOWN;
    return is_retryable ? RETRY_MS : 0;
}

const char *kz_reason_text_or_null(uint8_t reason)
{
    return reason == KZ_REASON_NONE ? NULL : kz_reason_text(reason);
}

enum kezek_code kz_fail_null(struct kezek_error *error)
{
    return kz_fail(error, KEZEK_USAGE, "a required argument is NULL");
}

enum kezek_code kz_fail_misuse(struct kezek_error *error, enum kz_misuse misuse)
{
    return kz_fail(error, KEZEK_USAGE, "%s", kz_misuse_text(misuse));
}

enum kezek_code kz_fail(struct kezek_error *error, enum kezek_code code, const char *format, ...)
{
    if (error == NULL) return code;

    va_list arguments;
    va_start(arguments, format);
    *error = (struct kezek_error){.code = code};
    error->retry_ms = kz_retry_ms(code);
    (void)vsnprintf(error->text, sizeof error->text, format, arguments);
    va_end(arguments);
    kz_utf8_repair(error->text);
    return code;
}

enum kezek_code kz_copy_sized(void *out, size_t size, const void *given, struct kezek_error *error)
{
    size_t given_size;
    memcpy(&given_size, given, sizeof given_size);
    if (given_size < sizeof given_size || given_size > SIZED_MAX) {
        return kz_fail(error, KEZEK_USAGE,
                       "a struct's size is %zu, which is invalid; set its first member, as in "
                       "{.size = sizeof options, …}",
                       given_size);
    }
    const uint8_t *bytes = given;
    for (size_t i = size; i < given_size; i++) {
        if (bytes[i] == 0) continue;
        return kz_fail(error, KEZEK_USAGE,
                       "a struct member is set that libkezek %s does not support", kezek_version());
    }
    memset(out, 0, size);
    memcpy(out, given, given_size < size ? given_size : size);
    return KEZEK_OK;
}
