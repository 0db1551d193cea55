/* SPDX-License-Identifier: Apache-2.0 */
/* When each actor was allowed, and when it wrote last: an administrator who removes a lost tablet
 * has to know which one it is. The state keeps no times, so the ledger is read on a thread: all of
 * it for the first question (a million entries a second or so), then what is new. */
#ifndef KZ_API_DEVICE_ACTIVITY_H
#define KZ_API_DEVICE_ACTIVITY_H

#include "client/gateway/api/call.h"

struct kz_devices;

struct kz_devices *kz_devices_create(void);
void kz_devices_destroy(struct kz_devices *devices);

/* Reads the new entries, and then calls ANSWER with CALL. If the ledger cannot be read, it responds
 * with `busy` instead. */
void kz_devices_read(struct kz_call *call, void (*answer)(struct kz_call *call));

/* Tells the times of the actor NUMBER; 0: the ledger on disk has no such entry. Only for ANSWER. */
void kz_devices_tell(const struct kz_devices *devices, uint32_t number, int64_t *out_since,
                     int64_t *out_last);

#endif
