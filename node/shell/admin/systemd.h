/* SPDX-License-Identifier: Apache-2.0 */
/* Tells systemd how the node is (sd_notify(3)), when NOTIFY_SOCKET is set. */
#ifndef KZ_ADMIN_SYSTEMD_H
#define KZ_ADMIN_SYSTEMD_H

#include "node/core/core.h"

struct kz_systemd {
    bool is_new;                        /* the node began without a ledger */
    unsigned waited_s;                  /* for its health, since it applied its ledger */
    char told[KZ_HEALTH_SIZE_MAX + 32]; /* the last message */
};

/* Called once a second. Sends the sentence of HEALTH as the status line when it changed, and again
 * a second later if it could not be sent.
 *
 * Says READY=1 too when the node takes writes. So `systemctl restart` returns when the next node
 * may be restarted. A new node, and one that is not healthy some seconds after it HAS_APPLIED its
 * ledger, say it as well: they wait for other machines or for a person, who may be the one that
 * started this node. */
void kz_systemd_tell(struct kz_systemd *systemd, const struct kz_health *health, bool has_applied);

void kz_systemd_tell_stopping(void);

/* Leaves the REASON of the process's end as its status. */
void kz_systemd_tell_end(const char *reason);

#endif
