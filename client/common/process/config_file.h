/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a configuration file in the INI format, and reports errors with their line numbers. */
#ifndef KZ_PROCESS_CONFIG_FILE_H
#define KZ_PROCESS_CONFIG_FILE_H

#include "statemachine/base/status.h"

#include <stdio.h>

/* One `key = value` line. The strings are valid only during the callback. */
struct kz_config_setting {
    const char *section; /* Empty before the first section heading. */
    const char *key;
    const char *value;
    unsigned line;
};

/* Handles one setting. To reject it, the function sets ERROR and returns KZ_USAGE. */
typedef enum kz_status kz_config_setting_fn(void *context, const struct kz_config_setting *setting,
                                            struct kz_error *error);

/* Calls ON_SETTING for each setting in FILE, until it rejects one. PATH is used only in messages.
 *
 * Errors:
 * - KZ_USAGE: a line is malformed, too long or rejected. The message begins with "PATH:LINE: " and
 *   describes the first such line.
 * - KZ_IO: a read failed. */
enum kz_status kz_config_file_parse(FILE *file, const char *path, kz_config_setting_fn *on_setting,
                                    void *context, struct kz_error *error);

/* Opens the file at PATH, and calls ON_SETTING for each setting in it, until one is rejected.
 *
 * Errors:
 * - KZ_USAGE: the path or its permissions are wrong, or a line is malformed, too long or rejected.
 * - KZ_IO: opening or reading the file failed for another reason.
 */
enum kz_status kz_config_file_read(const char *path, kz_config_setting_fn *on_setting,
                                   void *context, struct kz_error *error);

/* Refuses a value with a `#` comment, quotation marks or a no-break space, which inih leaves in it.
 * A path is accepted if the file or directory that has them in its name exists.
 * Errors: KZ_USAGE. */
enum kz_status kz_config_setting_check(const struct kz_config_setting *setting,
                                       struct kz_error *error);

/* Puts "PATH:LINE: " before the message in ERROR. Returns KZ_USAGE. */
enum kz_status kz_config_file_locate(const char *path, unsigned line, struct kz_error *error);

#endif
