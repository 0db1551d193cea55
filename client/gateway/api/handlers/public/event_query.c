/* SPDX-License-Identifier: Apache-2.0 */
/* Validates the parameters of GET /api/v1/events. */
#include "client/gateway/api/handlers/public/event_query.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Reads the index of the first entry to send, which is 0 if the client wants no entries. On
 * failure, sends an error response and returns false. */
static bool read_from(struct kz_call *call, uint64_t *out_from)
{
    const char *last = kz_http_request_header(call->request, "Last-Event-ID");
    char empty[1];
    int64_t from = 0;

    if (!kz_http_request_field(call->request, "from", empty, sizeof empty) &&
        !kz_http_query_number(call->request->query, "from", 0, INT64_MAX, &from)) {
        kz_reply_error(call, "invalid", "from: must be the index of a ledger entry");
        return false;
    }
    if (last == NULL || from == 0) {
        *out_from = (uint64_t)from;
        return true;
    }
    uint64_t last_index = strtoull(last, NULL, 10);
    if (last_index > kz_mirror_applied(call->gateway->mirror)) {
        kz_reply_error(call, "not_found",
                       "Last-Event-ID: the ledger ends before this entry, because it was "
                       "restored from a backup; discard your data and start again");
        return false;
    }
    *out_from = last_index + 1;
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

    if (!read_numbers(call, "territory", query.territories, KZ_EVENT_TERRITORIES_MAX,
                      &query.territory_count) ||
        !read_numbers(call, "application", query.applications, KZ_EVENT_APPLICATIONS_MAX,
                      &query.application_count) ||
        !read_from(call, &query.from))
        return false;
    *out_query = query;
    return true;
}
