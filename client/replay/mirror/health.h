/* SPDX-License-Identifier: Apache-2.0 */
/* Decides once a second whether a mirror can do its work, and logs the beginning and the end of
 * each lasting problem. */
#ifndef KZ_MIRROR_HEALTH_H
#define KZ_MIRROR_HEALTH_H

#include "client/replay/mirror/ledger_writer.h"
#include "client/replay/mirror/receiver.h"

/* If there are several problems, the first in this list is reported. */
enum kz_mirror_condition {
    KZ_MIRROR_HEALTHY,
    KZ_MIRROR_DISK_STALLED,
    KZ_MIRROR_DISK_FULL,
    KZ_MIRROR_REFUSED,
    KZ_MIRROR_UNCONFIRMED,
};

struct kz_mirror_health {
    enum kz_mirror_condition condition;
    char text[1024]; /* The cause and its remedy, unless the mirror is healthy. */
};

/* Updates HEALTH from WRITER and RECEIVER, and reports a change to `on_event` in OPTIONS. */
void kz_mirror_health_update(struct kz_mirror_health *health,
                             const struct kz_mirror_options *options,
                             const struct kz_mirror_writer *writer,
                             const struct kz_receiver *receiver);

#endif
