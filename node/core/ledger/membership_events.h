/* SPDX-License-Identifier: Apache-2.0 */
/* The log events `membership` and `restored`, from which an operator learns when the cluster
 * changed. */
#ifndef KZ_CORE_MEMBERSHIP_EVENTS_H
#define KZ_CORE_MEMBERSHIP_EVENTS_H

#include "node/core/core.h"

/* Logs the committed `membership` ENTRY, unless an earlier run of this node has applied it. Call it
 * while the core still has the previous membership. */
void kz_membership_events_log(struct kz_core *core, uint64_t index, const struct kz_entry *entry);

#endif
