/* SPDX-License-Identifier: Apache-2.0 */
/* Hands the messages that are due to their channels. */
#ifndef KZ_NOTIFIER_DISPATCH_SENDING_H
#define KZ_NOTIFIER_DISPATCH_SENDING_H

#include "client/services/notifier/dispatch/jobs.h"

/* Sends the messages that OUTBOX allows now. Each job is examined again first. */
void kz_dispatch_send(struct kz_dispatcher *dispatcher, const struct kz_outbox *outbox,
                      const struct kz_machine *machine, int64_t now);

#endif
