/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the settings that the C programs read from the configuration on standard input. */
#include "client/common/process/config_file.h"

static enum kz_status print_setting(void *context, const struct kz_config_setting *setting,
                                    struct kz_error *error)
{
    (void)context, (void)error;
    (void)printf("%u %s %s\n", setting->line, setting->key, setting->value);
    return KZ_OK;
}

int main(void)
{
    struct kz_error error;

    return kz_config_file_parse(stdin, "FILE", print_setting, NULL, &error) == KZ_OK ? 0 : 1;
}
