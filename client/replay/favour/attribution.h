/* SPDX-License-Identifier: Apache-2.0 */
/* Decides who the author of an entry is, and records the facts that the entry changed. */
#ifndef KZ_FAVOUR_ATTRIBUTION_H
#define KZ_FAVOUR_ATTRIBUTION_H

#include "client/replay/favour/change_log.h"

/* Returns true if MACHINE will accept ENTRY as its next entry. */
bool kz_attribution_is_acceptable(const struct kz_machine *machine, const struct kz_entry *entry);

/* Reads the facts that ENTRY is about to change. Returns its act, or NULL if it has no author or
 * will be refused. An import or a portal's step can still add an act to LOG. */
struct kz_act *kz_attribution_prepare(struct kz_change_log *log, const struct kz_machine *machine,
                                      const struct kz_entry *entry);

/* Records the changes of ENTRY, which MACHINE has just accepted. ACT is the result of
 * kz_attribution_prepare(). */
void kz_attribution_record(struct kz_change_log *log, const struct kz_machine *machine,
                           const struct kz_entry *entry, struct kz_act *act);

#endif
