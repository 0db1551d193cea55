/* SPDX-License-Identifier: Apache-2.0 */
/* Validates the parameters of GET /api/v1/events. */
#include "client/services/gateway/api/handlers/public/event_query.h"

#include "client/services/gateway/api/state/entry_times.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

uint64_t kz_event_query_last_seen(const struct kz_http_request *request)
{
    const char *last = kz_http_request_header(request, "Last-Event-ID");
    int64_t from = 1;

    if (last != NULL) return strtoull(last, NULL, 10);
    return kz_http_query_number(request->query, "from", 1, INT64_MAX, &from) ? (uint64_t)from - 1
                                                                             : 0;
}

/* Returns the last entry that the ledger's first restore kept, or 0 if it was never restored. */
static uint64_t first_kept(const struct kz_gateway *gateway)
{
    return kz_voter_history_next_kept(&gateway->voters, 1);
}

/* Responds and returns false unless the ledger has the entry of the event id LAST. The router has
 * already waited for a mirror that only lags. A restored cluster sends only timed ids, so an id
 * without a time is from before its first restore. */
static bool check_last_id(struct kz_call *call, const char *last)
{
    char *rest = NULL;
    uint64_t index = strtoull(last, &rest, 10);
    uint64_t kept = first_kept(call->gateway);

    if (index == 0) return true;
    if (index <= kz_mirror_applied(call->gateway->mirror)) {
        if (*rest != '@' && (kept == 0 || index <= kept)) return true;
        int64_t time = kz_entry_time(call->gateway, index);
        if (*rest == '@' && time / 1000 == strtoll(rest + 1, NULL, 10)) return true;
        if (time == 0) {
            kz_reply_error(call, "busy", "the gateway cannot read its mirror; see its log");
            return false;
        }
    }
    kz_reply_error(call, "not_found",
                   "Last-Event-ID: the ledger no longer has this entry, because it was "
                   "restored from a backup; discard your data and start again");
    return false;
}

/* Responds and returns false if the ledger was restored after the event id LAST, and QUERY follows
 * an application that the restore did not keep. */
static bool check_applications(struct kz_call *call, const char *last,
                               const struct kz_event_query *query)
{
    uint64_t index = strtoull(last, NULL, 10);
    uint64_t kept = index == 0 ? 0 : kz_voter_history_next_kept(&call->gateway->voters, index);
    char detail[200];

    for (size_t i = 0; kept != 0 && i < query->application_count; i++) {
        if (query->applications[i] <= kept) continue;
        (void)snprintf(detail, sizeof detail,
                       "application: %" PRIu32 " may now be another child, because the ledger was "
                       "restored from a backup after Last-Event-ID; discard your data and start "
                       "again",
                       query->applications[i]);
        kz_reply_error(call, "not_found", detail);
        return false;
    }
    return true;
}

/* Reads the index of the first entry to send, which is 0 if the client wants no entries. On
 * failure, sends an error response and returns false. */
static bool read_from(struct kz_call *call, uint64_t *out_from)
{
    char empty[1];
    int64_t from = 0;

    if (!kz_http_request_field(call->request, "from", empty, sizeof empty) &&
        !kz_http_query_number(call->request->query, "from", 0, INT64_MAX, &from)) {
        kz_reply_error(call, "invalid", "from: must be the index of a ledger entry");
        return false;
    }
    *out_from = from == 0 ? 0 : kz_event_query_last_seen(call->request) + 1;
    return true;
}

/* Reads the list in the query parameter NAME, in which 0 stands for nothing. On failure, sends an
 * error response and returns false. */
static bool read_numbers(struct kz_call *call, const char *name, uint32_t *out_numbers,
                         size_t capacity, size_t *out_count)
{
    char detail[160];
    size_t count = 0;

    if (!kz_http_query_numbers(call->request->query, name, 0, out_numbers, capacity, &count)) {
        (void)snprintf(detail, sizeof detail,
                       "%s: must be at most %zu numbers up to %" PRIu32
                       ", separated by commas; open another stream for more",
                       name, capacity, UINT32_MAX);
        kz_reply_error(call, "invalid", detail);
        return false;
    }
    *out_count = 0;
    for (size_t i = 0; i < count; i++)
        if (out_numbers[i] != 0) out_numbers[(*out_count)++] = out_numbers[i];
    return true;
}

bool kz_event_query_read(struct kz_call *call, struct kz_event_query *out_query)
{
    struct kz_event_query query = {.from = 0};
    char ids[KZ_HTTP_HEAD_SIZE_MAX];

    query.has_timed_ids = kz_http_request_field(call->request, "ids", ids, sizeof ids);
    if (query.has_timed_ids && strcmp(ids, "timed") != 0) {
        kz_reply_error(call, "invalid", "ids: must be timed, or be omitted");
        return false;
    }
    const char *last = kz_http_request_header(call->request, "Last-Event-ID");
    if (query.has_timed_ids && last != NULL && last[strspn(last, "0123456789@")] != '\0') {
        kz_reply_error(call, "invalid", "Last-Event-ID: must be the id of an event, unchanged");
        return false;
    }
    if (!read_numbers(call, "territory", query.territories, KZ_EVENT_TERRITORIES_MAX,
                      &query.territory_count) ||
        !read_numbers(call, "application", query.applications, KZ_EVENT_APPLICATIONS_MAX,
                      &query.application_count) ||
        !read_from(call, &query.from))
        return false;
    if (last != NULL && (!check_last_id(call, last) || !check_applications(call, last, &query)))
        return false;
    query.has_timed_ids |= first_kept(call->gateway) != 0;
    *out_query = query;
    return true;
}
