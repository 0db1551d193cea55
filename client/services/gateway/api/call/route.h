/* SPDX-License-Identifier: Apache-2.0 */
/* What a route declares. The router applies all of it before the route's handler runs. */
#ifndef KZ_API_ROUTE_H
#define KZ_API_ROUTE_H

#include "client/services/gateway/http/server.h"

struct kz_call;

/* The callers that a route accepts. Each role must be held now, and in the route's scope. */
enum kz_caller {
    KZ_CALLER_ANYBODY = 1 << 0,
    KZ_CALLER_ANY_KEY = 1 << 1, /* A signature by any key, even one without a role. */
    KZ_CALLER_FAMILY = 1 << 2,  /* The holder of the application's code. */
    KZ_CALLER_PARTNER = 1 << 3,
    KZ_CALLER_HEAD = 1 << 4,
    KZ_CALLER_CLERK = 1 << 5, /* A clerk or an administrator. */
    KZ_CALLER_ADMINISTRATOR = 1 << 6,
    KZ_CALLER_AUDITOR = 1 << 7, /* The option open-entries opens a route for auditors alone. */
};

/* The object that a request is about. */
enum kz_route_scope {
    KZ_SCOPE_ANYWHERE,   /* There is none, and a role in any territory is enough. */
    KZ_SCOPE_EVERYWHERE, /* The whole ledger. The role must be for all territories. */
    /* The next three are named by the first number in the path. */
    KZ_SCOPE_TERRITORY,
    KZ_SCOPE_KINDERGARTEN,
    KZ_SCOPE_APPLICATION,
    KZ_SCOPE_RECORD, /* The territory or kindergarten that the signed record names. */
};

/* What a request uses up, apart from time and memory. budget.c maps each to its rate limits. */
enum kz_route_budget {
    KZ_BUDGET_NONE,
    KZ_BUDGET_APPLICATIONS,
    KZ_BUDGET_CLAIMS,
    KZ_BUDGET_CHANGES,
    KZ_BUDGET_SEARCHES,
    KZ_BUDGET_LIST_SEARCHES,
    KZ_BUDGET_COMPARISONS,
    KZ_BUDGET_PSEUDONYMS,
    KZ_BUDGET_LINKS,
    KZ_BUDGET_NOTIFIER,
};

/* How long a successful response may be reused. One to a family or to staff never may. */
enum kz_route_caching {
    KZ_CACHING_NEVER,
    KZ_CACHING_SHARED, /* For a second, by clients and by the gateway's own cache. */
    KZ_CACHING_SECOND,
    KZ_CACHING_HOUR,
    KZ_CACHING_FOREVER,
};

enum kz_body_format { KZ_BODY_IGNORED, KZ_BODY_JSON };

struct kz_route {
    enum kz_http_method method;
    /* In this pattern, # matches a number, * the last segment, and + the rest of the path. */
    const char *path;
    void (*run)(struct kz_call *call);
    unsigned callers; /* A set of enum kz_caller. */
    enum kz_route_scope scope;
    enum kz_route_budget budget;
    struct {
        enum kz_body_format format;
        uint32_t size_max;
        /* The type of entry that the request writes, or 0. Such a request needs an Idempotency-Key,
         * and staff must send it as a signed record. */
        uint8_t entry_type;
    } body;
    enum kz_request_class request_class;
    enum kz_route_caching caching;
};

#endif
