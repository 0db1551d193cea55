/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the facts about past entries that the state machine does not keep: the activity of
 * actors and the irregular applications.
 *
 * A worker thread scans the mirror's ledger. The first request scans all of it, at about a million
 * entries per second. Later requests scan only the new entries. An entry is scanned once the mirror
 * has stored it, which is a moment after it was applied.
 *
 * Invariant: the gateway's `devices` and `irregular` belong to the worker thread, except during a
 * callback of kz_ledger_scan_run().
 */
#ifndef KZ_API_LEDGER_SCAN_H
#define KZ_API_LEDGER_SCAN_H

#include "client/services/gateway/api/call/reply.h"

struct kz_ledger_scan;

struct kz_ledger_scan *kz_ledger_scan_create(struct kz_gateway *gateway);
void kz_ledger_scan_destroy(struct kz_ledger_scan *scan);

/* Scans the entries that were stored since the last scan, and then calls RESPOND with CALL. If the
 * ledger cannot be read, it sends the error response `busy` instead. */
void kz_ledger_scan_run(struct kz_call *call, void (*respond)(struct kz_call *call));

#endif
