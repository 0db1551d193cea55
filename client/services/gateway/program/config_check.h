/* SPDX-License-Identifier: Apache-2.0 */
/* The option --check-config of kezek-gateway and its subcommands. */
#ifndef KZ_GATEWAY_CONFIG_CHECK_H
#define KZ_GATEWAY_CONFIG_CHECK_H

#include "client/services/gateway/options.h"

/* Reads the files that COMMAND reads at its start, and creates or changes nothing. The process may
 * become another user (see service_access.h), so it must exit afterwards.
 * Errors: those of the start. The message begins with the line of the configuration file. */
enum kz_status kz_config_check(enum kz_gateway_command command,
                               const struct kz_gateway_options *options, struct kz_error *error);

/* Reads the key that --log-key names. Unlike other keys it is never generated, because witnesses
 * would not know a new one. Errors: those of kz_key_read(). */
enum kz_status kz_log_key_read(const char *path, struct kz_key **out_key, struct kz_error *error);

#endif
