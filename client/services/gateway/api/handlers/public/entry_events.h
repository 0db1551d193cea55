/* SPDX-License-Identifier: Apache-2.0 */
/* The public event that describes a ledger entry. */
#ifndef KZ_API_ENTRY_EVENTS_H
#define KZ_API_ENTRY_EVENTS_H

#include "client/services/gateway/api/state/recent_entries.h"

#define KZ_ENTRY_EVENT_SIZE 400

/* Writes the event for the entry SUMMARY to OUT, without what is private, and returns its length.
 */
size_t kz_entry_event_write(const struct kz_mirror *mirror, struct kz_entry_summary summary,
                            const char *id, char out[static KZ_ENTRY_EVENT_SIZE]);

#endif
