/* SPDX-License-Identifier: Apache-2.0 */
/* Lets `kezek` wait for the name servers before the timeout of its first request starts. */
#ifndef KZ_LIB_LOOKUP_WAIT_H
#define KZ_LIB_LOOKUP_WAIT_H

#include <kezek/kezek_client.h>

/* Waits until one of CLIENT's endpoints has an IP address, or all their lookups have failed.
 * Returns false after TIMEOUT_MS. */
bool kz_lookup_wait(const struct kezek_client *client, uint32_t timeout_ms);

#endif
