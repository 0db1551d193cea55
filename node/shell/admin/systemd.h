/* SPDX-License-Identifier: Apache-2.0 */
/* Status notifications to systemd (sd_notify(3)). They are sent only if NOTIFY_SOCKET is set. */
#ifndef KZ_ADMIN_SYSTEMD_H
#define KZ_ADMIN_SYSTEMD_H

#include "node/core/core.h"

struct kz_systemd {
    bool is_new; /* True if the node started with an empty ledger. */
    /* The number of seconds that the node has waited to become ready, counted from the end of its
     * ledger replay. */
    unsigned waited_s;
    char last_message[KZ_HEALTH_SIZE_MAX + 32]; /* The last message that was sent. */
};

/* Sends the text of HEALTH as the service's status line if it has changed. Call this once a second;
 * a message that could not be sent is retried by the next call. HAS_APPLIED is true once the node
 * has replayed its ledger.
 *
 * The message includes READY=1 when the node accepts writes, so that `systemctl restart` returns
 * when it is safe to restart the next node.
 *
 * However, a node may be unable to accept writes until the operator starts other nodes. If the
 * operator is waiting for systemctl to return, both would wait forever. READY=1 is therefore sent
 * early in two cases. A node that started with an empty ledger sends it at once. Any other node
 * sends it if it is still not ready some seconds after its replay.
 */
void kz_systemd_notify(struct kz_systemd *systemd, const struct kz_health *health,
                       bool has_applied);

void kz_systemd_notify_stopping(void);

/* Sets the service's last status line to REASON, which explains why the process exits. */
void kz_systemd_notify_exit(const char *reason);

#endif
