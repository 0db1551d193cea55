/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a response with a long list, which it serializes over several turns of the client. */
#ifndef KZ_API_LIST_REPLY_H
#define KZ_API_LIST_REPLY_H

#include "client/services/gateway/api/call/reply.h"

struct kz_list_writer;

/* These append a row to the response. The second one releases JSON. */
void kz_list_append_text(struct kz_list_writer *writer, const char *text, size_t size);
void kz_list_append_json(struct kz_list_writer *writer, json_t *json);

/* The mirror advances between turns, so `data` needs a copy of all that must be as of one entry. */
struct kz_reply_list {
    const char *key;
    uint32_t count;
    /* Appends the row at POSITION, counted from 0, to WRITER. */
    void (*describe)(struct kz_list_writer *writer, const struct kz_call *call, const void *data,
                     uint32_t position);
    void (*release)(void *data);
    void *data;
    size_t row_size; /* About how many bytes `data` holds for each row. */
};

/* Responds with the object HEAD, to which it adds LIST, and releases both. The data and the text
 * count as the client's memory, and the response is `busy` if the client may not have that much. */
void kz_reply_list(struct kz_call *call, json_t *head, struct kz_reply_list list);

#endif
