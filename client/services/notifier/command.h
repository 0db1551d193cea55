/* SPDX-License-Identifier: Apache-2.0 */
/* The subcommands `messages`, which runs the notifier, and `mail`, which sends one e-mail. */
#ifndef KZ_NOTIFIER_COMMAND_H
#define KZ_NOTIFIER_COMMAND_H

#include "client/services/shared/options/service_options.h"

extern const struct kz_subcommand kz_messages_command;
extern const struct kz_subcommand kz_mail_command;

#endif
