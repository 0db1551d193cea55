/* SPDX-License-Identifier: Apache-2.0 */
/* The checks that keep a command from overwriting a private key, or a file that it also uses. */
#include "client/audit/audit.h"
#include "log/files/private_keys.h"

#include <sys/stat.h>

enum kz_status kz_audit_parse_output(const struct kz_option *option, const char *text,
                                     struct kz_error *error)
{
    if (kz_private_keys_protect(text, error) == KZ_OK) return kz_option_text(option, text, error);
    return kz_option_prefix_error(option->name, error);
}

bool kz_audit_is_same_file(const char *path, const char *other_path)
{
    struct stat one;
    struct stat other;
    return stat(path, &one) == 0 && stat(other_path, &other) == 0 && S_ISREG(one.st_mode) &&
           one.st_dev == other.st_dev && one.st_ino == other.st_ino;
}

bool kz_audit_check_output(const char *output, const char *input)
{
    if (output == NULL || input == NULL || !kz_audit_is_same_file(output, input)) return true;
    kz_report("the output %s would replace the input %s: choose another name", output, input);
    return false;
}
