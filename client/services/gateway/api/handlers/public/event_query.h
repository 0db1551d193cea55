/* SPDX-License-Identifier: Apache-2.0 */
/* What a client asks of an event stream. */
#ifndef KZ_HANDLERS_EVENT_QUERY_H
#define KZ_HANDLERS_EVENT_QUERY_H

#include "client/services/gateway/api/call/reply.h"

/* The most that one stream can follow. Both lists together fit into a request's head. */
#define KZ_EVENT_TERRITORIES_MAX  20
#define KZ_EVENT_APPLICATIONS_MAX 200

struct kz_event_query {
    uint64_t from; /* The index of the first entry to send, or 0 for no entries. */
    bool has_timed_ids;
    /* Neither list has a 0 or a duplicate. */
    uint32_t territories[KZ_EVENT_TERRITORIES_MAX];
    size_t territory_count;
    uint32_t applications[KZ_EVENT_APPLICATIONS_MAX];
    size_t application_count;
};

/* Returns the index of the entry after which REQUEST resumes a stream, or 0. */
uint64_t kz_event_query_last_seen(const struct kz_http_request *request);

/* Reads the query and the header Last-Event-ID of CALL. On failure, sends an error response and
 * returns false. */
bool kz_event_query_read(struct kz_call *call, struct kz_event_query *out_query);

#endif
