/* SPDX-License-Identifier: Apache-2.0 */
/* Declares the rights and limits of every route. call/route.h explains the columns. */
#include "client/services/gateway/api/routes.h"

#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/handlers/family/twins.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/handlers/public/events.h"
#include "client/services/gateway/api/handlers/staff/overview.h"

#include <string.h>

#define NUMBER_MAX INT64_MAX

enum {
    ANYBODY = KZ_CALLER_ANYBODY,
    ANY_KEY = KZ_CALLER_ANY_KEY,
    FAMILY = KZ_CALLER_FAMILY,
    PARTNER = KZ_CALLER_PARTNER,
    HEAD = KZ_CALLER_HEAD,
    CLERK = KZ_CALLER_CLERK,
    ADMINISTRATOR = KZ_CALLER_ADMINISTRATOR,
    AUDITOR = KZ_CALLER_AUDITOR,
};

/* clang-format off */

/* The kinds of body, with their largest size in KiB. */
#define NO_BODY          {KZ_BODY_IGNORED, 256, 0} /* Some libraries send "{}" with a GET. */
#define FORM(kib)        {KZ_BODY_IGNORED, (kib) << 10, 0}
#define JSON(kib)        {KZ_BODY_JSON, (kib) << 10, 0}
#define ENTRY(type, kib) {KZ_BODY_JSON, (kib) << 10, KZ_##type}

/* Has the value 0, and fails the build unless CONDITION holds. */
#define REQUIRE(condition, text) \
    (unsigned)!sizeof(struct { static_assert(condition, text); int unused; })

#define ROUTE(method, path, handler, callers, scope, budget, body, request_class, caching)       \
    {KZ_HTTP_##method, path, handler,                                                            \
     (callers) +                                                                                 \
         REQUIRE(KZ_CACHING_##caching == KZ_CACHING_NEVER || (callers) == ANYBODY ||             \
                 ((callers) == AUDITOR && KZ_CACHING_##caching != KZ_CACHING_SHARED),            \
                 "only a public route may be cached") +                                          \
         REQUIRE(KZ_CLASS_##request_class != KZ_CLASS_STREAM || (callers) == ANYBODY,            \
                 "a stream would outlive the caller's right") +                                  \
         REQUIRE(((callers) & FAMILY) == 0 || KZ_BUDGET_##budget != KZ_BUDGET_NONE,              \
                 "a family's route needs a budget"),                                             \
     KZ_SCOPE_##scope, KZ_BUDGET_##budget, body, KZ_CLASS_##request_class, KZ_CACHING_##caching}

static const struct kz_route routes[] = {
    /* Monitoring, and the transparency log. */
    ROUTE(GET, "/livez", kz_get_livez,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/readyz", kz_get_readyz,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/metrics", kz_get_metrics,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/checkpoint", kz_get_checkpoint,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SECOND),
    ROUTE(GET, "/consistency/#/#", kz_get_consistency,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SECOND),
    ROUTE(GET, "/witnessed/checkpoint", kz_get_witnessed_checkpoint,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SECOND),
    ROUTE(GET, "/witnessed/link/#", kz_get_witness_link,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SECOND),
    ROUTE(GET, "/tile/entries/+", kz_get_entry_bundle,
          AUDITOR, EVERYWHERE, NONE, NO_BODY, READ, FOREVER),
    ROUTE(GET, "/tile/+", kz_get_tile,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, FOREVER),

    /* Public data. An application's family and staff see more of it. */
    ROUTE(GET, "/api/v1/openapi.json", kz_get_openapi,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, HOUR),
    ROUTE(GET, "/api/v1/config", kz_get_config,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/requests/*", kz_get_request,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/cluster", kz_get_cluster,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/witnesses", kz_get_witnesses,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/sentences", kz_get_sentences,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/bulletins", kz_get_bulletins,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories", kz_get_territories,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/search", kz_get_territory_search,
          ANYBODY, ANYWHERE, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#", kz_get_territory,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#/kindergartens", kz_get_kindergartens,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#/queues", kz_get_queues,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#/joining", kz_get_joining,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#/demand", kz_get_demand,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/territories/#/calendar", kz_get_calendar,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/queues/#/#/*", kz_get_order,
          ANYBODY, TERRITORY, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/applications/#", kz_get_application,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, SECOND),
    ROUTE(GET, "/api/v1/applications/#/changes", kz_get_changes,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/applications/#/forecast", kz_get_forecast,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/applications/#/proof", kz_get_proof,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, SHARED),
    ROUTE(GET, "/api/v1/applications/#/reminder.ics", kz_get_reminder,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/events", kz_get_events,
          ANYBODY, ANYWHERE, NONE, NO_BODY, STREAM, NEVER),

    /* What a family does, or a clerk for it. */
    ROUTE(POST, "/api/v1/applications", kz_post_application,
          ANYBODY | CLERK, RECORD, APPLICATIONS, ENTRY(APPLICATION, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/find", kz_post_find,
          ANYBODY, ANYWHERE, NONE, JSON(8), READ, NEVER),
    ROUTE(POST, "/api/v1/applications/#/claim", kz_post_claim,
          FAMILY | CLERK, APPLICATION, CLAIMS, ENTRY(CLAIM, 8), CLAIM, NEVER),
    ROUTE(POST, "/api/v1/applications/#/decline", kz_post_decline,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(DECLINE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/withdraw", kz_post_change,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(WITHDRAW, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/ready", kz_post_change,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(READY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/rest", kz_post_change,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(REST, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/postpone", kz_post_postpone,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(POSTPONE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/wish", kz_post_wish,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(WISH, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/decline/wish", kz_post_decline_and_wish,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(DECLINE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/ready/twins", kz_post_for_twins,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(READY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/wish/twins", kz_post_for_twins,
          FAMILY | CLERK, APPLICATION, CHANGES, ENTRY(WISH, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/outlook", kz_post_outlook,
          FAMILY | CLERK, APPLICATION, CHANGES, JSON(8), READ, NEVER),

    /* What only staff do with an application. */
    ROUTE(POST, "/api/v1/applications/#/reclassify", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(RECLASSIFY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/correct", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(CORRECT, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/reinstate", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(REINSTATE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/secret", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(SECRET, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/twin", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(TWIN, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/extend", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(EXTEND, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/renew", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(RENEW, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/revoke", kz_post_revoke,
          CLERK, APPLICATION, CHANGES, ENTRY(REVOKE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/attend", kz_post_change,
          CLERK, APPLICATION, CHANGES, ENTRY(ATTEND, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/reassign", kz_post_reassign,
          CLERK, APPLICATION, CHANGES, ENTRY(LEAVE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/redate", kz_post_change,
          ADMINISTRATOR, APPLICATION, CHANGES, ENTRY(REDATE, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/identify", kz_post_change,
          ADMINISTRATOR, APPLICATION, CHANGES, ENTRY(IDENTIFY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/leave", kz_post_change,
          HEAD | CLERK, APPLICATION, CHANGES, ENTRY(LEAVE, 8), WRITE, NEVER),

    /* Identity numbers. */
    ROUTE(POST, "/api/v1/applications/#/enrol", kz_post_enrol,
          HEAD | ADMINISTRATOR, APPLICATION, SEARCHES, ENTRY(ENROL, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/compare", kz_post_compare,
          FAMILY | HEAD | CLERK, APPLICATION, COMPARISONS, JSON(8), READ, NEVER),
    ROUTE(POST, "/api/v1/applications/search", kz_post_search,
          CLERK, ANYWHERE, SEARCHES, JSON(8), READ, NEVER),
    ROUTE(POST, "/api/v1/kindergartens/#/search", kz_post_kindergarten_search,
          HEAD | CLERK, KINDERGARTEN, LIST_SEARCHES, JSON(8), READ, NEVER),
    ROUTE(POST, "/api/v1/pseudonyms", kz_post_pseudonyms,
          PARTNER | ADMINISTRATOR, ANYWHERE, PSEUDONYMS, JSON(8), READ, NEVER),

    /* Addresses and contacts. The notifier verifies the tokens of subscriptions. */
    ROUTE(GET, "/api/v1/applications/#/addresses/offered", kz_get_addresses_offered,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/applications/#/addresses", kz_get_addresses,
          FAMILY, APPLICATION, NOTIFIER, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses", kz_post_address,
          FAMILY, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/erase", kz_post_address_erase,
          FAMILY, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/confirm", kz_post_address_confirm,
          ANYBODY, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/renew", kz_post_address_renew,
          ANYBODY, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(GET, "/api/v1/applications/#/addresses/unsubscribe", kz_get_address_unsubscribe,
          ANYBODY, APPLICATION, NONE, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/unsubscribe", kz_post_address_unsubscribe,
          ANYBODY, APPLICATION, NOTIFIER, FORM(8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/contact", kz_post_contact,
          FAMILY | CLERK, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/contact/erase", kz_post_contact_erase,
          FAMILY | CLERK, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(GET, "/api/v1/applications/#/addresses/status", kz_get_address_status,
          HEAD | CLERK, APPLICATION, NOTIFIER, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/remind", kz_post_remind,
          HEAD | CLERK, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/applications/#/addresses/look", kz_post_look,
          HEAD | CLERK, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(GET, "/api/v1/applications/#/decisions", kz_get_decisions,
          FAMILY | CLERK, APPLICATION, NOTIFIER, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/applications/#/decisions", kz_post_decision,
          CLERK, APPLICATION, NOTIFIER, JSON(16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/territories/#/contacts", kz_post_contact_import,
          ADMINISTRATOR, TERRITORY, NOTIFIER, JSON(64), WRITE, NEVER),
    ROUTE(GET, "/api/v1/territories/#/contacts/stored", kz_get_stored_contacts,
          ADMINISTRATOR, TERRITORY, NOTIFIER, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/contacts/unreached", kz_get_unreached,
          CLERK, TERRITORY, NOTIFIER, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/actors/#/looks", kz_get_looks,
          ADMINISTRATOR, ANYWHERE, NOTIFIER, NO_BODY, READ, NEVER),

    /* The feeds of changes. */
    ROUTE(GET, "/api/v1/territories/#/changes", kz_get_feed,
          PARTNER | CLERK | AUDITOR, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/kindergartens/#/changes", kz_get_feed,
          HEAD | CLERK, KINDERGARTEN, NONE, NO_BODY, READ, NEVER),

    /* Kindergartens. */
    ROUTE(GET, "/api/v1/kindergartens/#", kz_get_kindergarten_overview,
          HEAD | CLERK, KINDERGARTEN, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/kindergartens/#/details", kz_get_kindergarten_details,
          HEAD | CLERK, KINDERGARTEN, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/kindergartens/#/closure", kz_get_closure,
          CLERK, KINDERGARTEN, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/kindergartens/#/attendance", kz_get_attendance,
          CLERK, KINDERGARTEN, NONE, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/vacancies", kz_post_places,
          HEAD | ADMINISTRATOR, RECORD, CHANGES, ENTRY(VACANCY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/retractions", kz_post_places,
          HEAD | ADMINISTRATOR, RECORD, CHANGES, ENTRY(RETRACT, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/details", kz_post_details,
          HEAD | ADMINISTRATOR, RECORD, CHANGES, ENTRY(DETAILS, 16), WRITE, NEVER),
    ROUTE(POST, "/api/v1/kindergartens", kz_post_kindergarten,
          ADMINISTRATOR, RECORD, CHANGES, ENTRY(KINDERGARTEN, 8), WRITE, NEVER),

    /* The department. The overview of an area also needs the role in each of its territories. */
    ROUTE(GET, "/api/v1/territories/#/work", kz_get_work_list,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/work/irregular", kz_get_irregular,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/work/lapses", kz_get_lapses,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/details", kz_get_territory_details,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/kindergartens/details", kz_get_stored_kindergartens,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/overview", kz_get_overview,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/district/overview", kz_get_district_overview,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/region/overview", kz_get_region_overview,
          CLERK, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/overview", kz_get_country_overview,
          CLERK, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/territories/#/applications", kz_get_applications,
          ADMINISTRATOR, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/territories/#/known", kz_post_known,
          ADMINISTRATOR, TERRITORY, NONE, JSON(64), READ, NEVER),
    ROUTE(POST, "/api/v1/batch", kz_post_batch,
          ADMINISTRATOR, ANYWHERE, NONE, JSON(64), WRITE, NEVER),
    ROUTE(POST, "/api/v1/territories/#/trial", kz_post_trial,
          ADMINISTRATOR, TERRITORY, NONE, JSON(8), READ, NEVER),
    ROUTE(POST, "/api/v1/policies", kz_post_setting,
          ADMINISTRATOR, RECORD, CHANGES, ENTRY(POLICY, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/calendar", kz_post_setting,
          ADMINISTRATOR, EVERYWHERE, CHANGES, ENTRY(CALENDAR, 8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/territories/#/calendar", kz_post_calendar,
          ADMINISTRATOR, RECORD, CHANGES, ENTRY(LOCAL_CALENDAR, 8), WRITE, NEVER),

    /* Devices and their invitations. */
    ROUTE(GET, "/api/v1/staff", kz_get_staff,
          ANY_KEY, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(GET, "/api/v1/actors", kz_get_actors,
          ADMINISTRATOR, ANYWHERE, NONE, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/actors", kz_post_actor,
          ADMINISTRATOR, RECORD, CHANGES, ENTRY(ACTOR, 8), WRITE, NEVER),
    ROUTE(GET, "/api/v1/territories/#/invitations", kz_get_invitations,
          ADMINISTRATOR, TERRITORY, NONE, NO_BODY, READ, NEVER),
    ROUTE(POST, "/api/v1/territories/#/invitations", kz_post_invitations,
          ADMINISTRATOR, TERRITORY, NONE, JSON(64), WRITE, NEVER),
    ROUTE(POST, "/api/v1/territories/#/invitations/cancel", kz_post_invitations_cancel,
          ADMINISTRATOR, TERRITORY, NONE, JSON(64), WRITE, NEVER),
    ROUTE(POST, "/api/v1/territories/#/invitations/reserve", kz_post_invitations_reserve,
          ADMINISTRATOR, TERRITORY, NONE, JSON(64), WRITE, NEVER),
    ROUTE(POST, "/api/v1/invitations/open", kz_post_invitation_open,
          ANYBODY, ANYWHERE, LINKS, JSON(8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/invitations/use", kz_post_invitation_use,
          ANY_KEY, ANYWHERE, LINKS, JSON(8), WRITE, NEVER),
    ROUTE(GET, "/api/v1/invitations/own", kz_get_own_invitations,
          ANY_KEY, ANYWHERE, NONE, NO_BODY, READ, NEVER),

    /* Only in a demonstration. */
    ROUTE(POST, "/api/v1/demo/staff", kz_post_demo_staff,
          ANYBODY, ANYWHERE, APPLICATIONS, JSON(8), WRITE, NEVER),
    ROUTE(POST, "/api/v1/demo/clock", kz_post_demo_clock,
          ANYBODY, ANYWHERE, NONE, JSON(8), WRITE, NEVER),
};

/* clang-format on */

/* Parses a positive decimal number at the start of TEXT. Returns a pointer to the character after
 * it, or NULL if there is no valid number. */
static const char *read_number(const char *text, uint64_t *out)
{
    uint64_t number = 0;
    const char *next = text;

    for (; *next >= '0' && *next <= '9'; next++) {
        if (number > (NUMBER_MAX - 9) / 10) return NULL;
        number = number * 10 + (uint64_t)(*next - '0');
    }
    *out = number;
    return next == text || number == 0 ? NULL : next;
}

/* Returns true if PATH matches PATTERN. The path's parameters are then stored in OUT. */
static bool matches(const char *pattern, const char *path, struct kz_route_match *out)
{
    unsigned count = 0;

    while (*pattern != '\0') {
        if (*pattern == '#') {
            path = read_number(path, &out->numbers[count++]);
            if (path == NULL) return false;
            pattern++;
        } else if (*pattern == '*' || *pattern == '+') {
            out->texts[count] = path;
            return *path != '\0' && (*pattern == '+' || strchr(path, '/') == NULL);
        } else if (*pattern++ != *path++) {
            return false;
        }
    }
    return *path == '\0';
}

const struct kz_route *kz_routes_find(const struct kz_http_request *request)
{
    enum kz_http_method method = request->method == KZ_HTTP_HEAD ? KZ_HTTP_GET : request->method;
    struct kz_route_match unused;

    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++)
        if (routes[i].method == method && matches(routes[i].path, request->path, &unused))
            return &routes[i];
    return NULL;
}

struct kz_route_match kz_routes_read(const struct kz_route *route,
                                     const struct kz_http_request *request)
{
    struct kz_route_match match = {.route = route};

    if (route != NULL) {
        (void)matches(route->path, request->path, &match);
        return match;
    }
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        struct kz_route_match unused;
        if (!matches(routes[i].path, request->path, &unused)) continue;
        match.allows_get = match.allows_get || routes[i].method == KZ_HTTP_GET;
        match.allows_post = match.allows_post || routes[i].method == KZ_HTTP_POST;
    }
    return match;
}
