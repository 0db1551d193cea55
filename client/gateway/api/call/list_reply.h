/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a response with a long list, which it serializes over several turns of the client. */
#ifndef KZ_API_LIST_REPLY_H
#define KZ_API_LIST_REPLY_H

#include "client/gateway/api/call/reply.h"

/* The mirror advances between turns, so `data` needs a copy of all that must be as of one entry. */
struct kz_reply_list {
    const char *key;
    uint32_t count;
    /* Returns a new reference to the row at POSITION, counted from 0. */
    json_t *(*describe)(const struct kz_call *call, const void *data, uint32_t position);
    void (*release)(void *data);
    void *data;
    size_t row_size; /* About how many bytes `data` holds for each row. */
};

/* Responds with the object HEAD, to which it adds LIST, and releases both. The data and the text
 * count as the client's memory, and the response is `busy` if the client may not have that much. */
void kz_reply_list(struct kz_call *call, json_t *head, struct kz_reply_list list);

#endif
