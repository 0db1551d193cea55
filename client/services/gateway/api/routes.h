/* SPDX-License-Identifier: Apache-2.0 */
/* The table of routes. */
#ifndef KZ_API_ROUTES_H
#define KZ_API_ROUTES_H

#include "client/services/gateway/api/call/call.h"

struct kz_route_match {
    const struct kz_route *route; /* It is NULL if no route has the request's method and path. */
    /* If there is no route, these say whether the path has one with another method. */
    bool allows_get;
    bool allows_post;
    uint64_t numbers[KZ_CALL_PARAMETERS_MAX]; /* The path's parameters, as in struct kz_call. */
    const char *texts[KZ_CALL_PARAMETERS_MAX];
};

/* Returns the first route that matches REQUEST, or NULL. HEAD matches the routes of GET. */
const struct kz_route *kz_routes_find(const struct kz_http_request *request);

/* Reads the parameters of REQUEST, for which kz_routes_find() has returned ROUTE. */
struct kz_route_match kz_routes_read(const struct kz_route *route,
                                     const struct kz_http_request *request);

#endif
