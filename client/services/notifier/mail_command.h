/* SPDX-License-Identifier: Apache-2.0 */
/* `kezek-gateway mail`, which sends one e-mail with the notifier's code. It needs no notifier and
 * no store, so that kezek-setup can use it on every machine for tests and alerts. */
#ifndef KZ_NOTIFIER_MAIL_COMMAND_H
#define KZ_NOTIFIER_MAIL_COMMAND_H

#include "client/services/notifier/options.h"

/* Returns the exit code of the process. */
int kz_mail_command_run(const struct kz_notifier_options *options);

#endif
