/* SPDX-License-Identifier: Apache-2.0 */
/* Status notifications to systemd (sd_notify(3)). They are sent only if NOTIFY_SOCKET is set. */
#ifndef KZ_ADMIN_SYSTEMD_H
#define KZ_ADMIN_SYSTEMD_H

#include "node/core/core.h"

struct kz_systemd {
    bool is_new; /* True if the node started with an empty ledger. */
    /* The seconds that the node has not been ready since it finished replaying its ledger. */
    unsigned waited_s;
    char last_message[KZ_HEALTH_SIZE_MAX + 32]; /* The last message that was sent. */
};

/* Sends the text of HEALTH as the service's status line if it has changed. Call this once a second;
 * a message that could not be sent is retried by the next call. HAS_APPLIED is true once the node
 * has replayed its ledger.
 *
 * The message includes READY=1 when the node accepts writes, so that `systemctl restart` returns
 * when it is safe to restart the next node. A node that started with an empty ledger reports
 * READY=1 at once, and any other node does so at the latest some seconds after its replay. Such
 * nodes may be waiting for an operator to start other nodes, while the operator is waiting for
 * systemctl.
 */
void kz_systemd_notify(struct kz_systemd *systemd, const struct kz_health *health,
                       bool has_applied);

void kz_systemd_notify_stopping(void);

/* Sets the service's last status line to REASON, which explains why the process exits. */
void kz_systemd_notify_exit(const char *reason);

#endif
