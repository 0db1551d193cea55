/* SPDX-License-Identifier: Apache-2.0 */
/* The subcommand `keys`, which runs the pseudonym server or prepares its key file. */
#ifndef KZ_PSEUDONYMS_COMMAND_H
#define KZ_PSEUDONYMS_COMMAND_H

#include "client/services/shared/options/service_options.h"

extern const struct kz_subcommand kz_keys_command;

#endif
