/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the call that a request is for. */
#ifndef KZ_API_ROUTER_H
#define KZ_API_ROUTER_H

#include "client/gateway/api/call.h"

/* Both belong to struct kz_http_options; their context is the gateway. */
void kz_router_take(void *gateway, struct kz_exchange *exchange);
void kz_router_refuse(void *gateway, struct kz_exchange *exchange, unsigned status);

#endif
