/* SPDX-License-Identifier: Apache-2.0 */
/* What calls that write share: the key of the request, the cluster's answer, and the wait until the
 * entry is in the gateway's own copy. */
#ifndef KZ_API_SUBMIT_H
#define KZ_API_SUBMIT_H

#include "client/gateway/api/call.h"

/* A call that writes. It lives until its answer. */
struct kz_write {
    struct kz_call *call;
    struct kezek_client *client; /* who writes */
    uint8_t request[KZ_ID_SIZE];
    uint64_t index;   /* of the entry */
    bool is_repeated; /* it was there already */
    void (*done)(struct kz_write *write);
    void (*judged)(
        struct kz_write *write); /* the rules said yes or no for the first time; or NULL */
    uint8_t child[KZ_ID_SIZE];   /* of an application */
    uint32_t number;             /* of an actor */
    uint32_t kindergarten;       /* that a clerk claims; 0: it is no claim */
};

/* Reads a request id as people write it: 32 hexadecimal digits, or a UUID. */
bool kz_write_read_id(const char *text, uint8_t out[static KZ_ID_SIZE]);

/* Reads the Idempotency-Key. Returns: NULL after it has answered that there is none. */
struct kz_write *kz_write_begin(struct kz_call *call);

/* Begins one that nobody repeats: CLIENT writes it, with a new request id. */
struct kz_write *kz_write_draw(struct kz_call *call, struct kezek_client *client);

/* Sends COMMAND with the write's request id. When its entry is applied here, DONE is called; it
 * answers with kz_write_reply(). Whatever else happens is answered. */
void kz_write_submit(struct kz_write *write, struct kezek_command *command,
                     void (*done)(struct kz_write *write));

/* The same for a record that staff signed, which has its own request id. */
void kz_write_submit_record(struct kz_write *write, const uint8_t *record, size_t size,
                            void (*done)(struct kz_write *write));

/* Each answers, and ends the write. */
void kz_write_reply(struct kz_write *write, unsigned status, json_t *json);
void kz_write_reply_word(struct kz_write *write, const char *word, const char *detail);

void kz_write_reply_problem(struct kz_write *write, const struct kz_problem *problem);

/* Returns: whether the ledger has an entry with this request id. Its index and result are told when
 * the pointers are not NULL. */
bool kz_write_is_known(const struct kz_call *call, const uint8_t request[static KZ_ID_SIZE],
                       uint64_t *out_index, enum kz_result *out_result);

/* Answers what the cluster said when that was no success. */
void kz_write_reply_outcome(struct kz_write *write, const struct kezek_outcome *outcome);

#endif
