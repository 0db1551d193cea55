/* SPDX-License-Identifier: Apache-2.0 */
/* The router, which dispatches each HTTP request to the handler of its endpoint. */
#ifndef KZ_API_ROUTER_H
#define KZ_API_ROUTER_H

#include "client/services/gateway/api/call/call.h"

/* The callbacks `classify`, `on_request` and `on_refused` of struct kz_http_options. Their first
 * argument is a struct kz_gateway. */
struct kz_request_priority kz_router_classify(void *context, const struct kz_exchange *exchange);
void kz_router_dispatch(void *gateway, struct kz_exchange *exchange);
void kz_router_refuse(void *gateway, struct kz_exchange *exchange, unsigned status);

#endif
