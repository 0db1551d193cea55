/* SPDX-License-Identifier: Apache-2.0 */
/* `kezek-gateway` without a subcommand, which runs the HTTP gateway. */
#ifndef KZ_GATEWAY_COMMAND_H
#define KZ_GATEWAY_COMMAND_H

#include "client/services/shared/options/service_options.h"

extern const struct kz_subcommand kz_gateway_command;

#endif
