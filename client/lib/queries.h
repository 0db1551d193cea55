/* SPDX-License-Identifier: Apache-2.0 */
/* A question as it is sent, and what its answer holds as the public structs. With these a program
 * that asks nodes can ask something else too. */
#ifndef KZ_LIB_QUERIES_H
#define KZ_LIB_QUERIES_H

#include "client/common/protocol/messages.h"
#include "client/common/protocol/result_fields.h"

#include <kezek/kezek_client.h>

struct kz_client_query {
    struct kz_query query; /* points into `numbers` */
    uint8_t numbers[8 * KZ_NUMBERS_MAX];
    uint32_t timeout_ms;
};

/* Checks a caller's question. Returns: KEZEK_OK; KEZEK_USAGE with ERROR. */
enum kezek_code kz_client_query_read(const struct kezek_question *given,
                                     struct kz_client_query *out, struct kezek_error *error);

/* What an answer points to. Texts in it are static or copied: nothing points into the answer's
 * bytes. */
struct kz_contents {
    void *items;                                /* what was asked for: one or more structs */
    char health[KZ_STATUS_HEALTH_SIZE_MAX + 1]; /* of a status */
    union {
        uint64_t numbers[KZ_NUMBERS_MAX]; /* of a queue */
        struct kezek_member members[KZ_MEMBERS_MAX];
    } list;
};

/* Reads the whole content that answers a question (enum kezek_question_what) about ASKED numbers,
 * in messages of VERSION, into CONTENTS, which had the last answer or nothing, and sets the member
 * of OUT_ANSWER that belongs to the question. Returns: KEZEK_OK; KEZEK_PROTOCOL when it is
 * malformed, or more or less than was asked for; KEZEK_NO_MEMORY. */
enum kezek_code kz_contents_read(uint8_t what, uint32_t asked, uint32_t version,
                                 struct kz_reader *reader, struct kz_contents *contents,
                                 struct kezek_answer *out_answer);
void kz_contents_finish(struct kz_contents *contents);

/* Answers QUESTION. Returns: never NULL, valid until the next call. */
typedef const struct kezek_answer *(*kz_answering)(void *data,
                                                   const struct kezek_question *question);

/* Makes a connection on which kezek_ask() calls ANSWERING with DATA; commands and changes are
 * refused. Returns: NULL without memory. */
struct kezek_connection *kz_local_connect(kz_answering answering, void *data);

#endif
