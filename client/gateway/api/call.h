/* SPDX-License-Identifier: Apache-2.0 */
/* One call of the interface: a request, who asks, and its answer.
 *
 * Invariants:
 * 1. A call is answered exactly once, by one of the kz_reply functions, which free it.
 * 2. Whatever a call waits for ends in time, so no call waits for ever. */
#ifndef KZ_API_CALL_H
#define KZ_API_CALL_H

#include "client/gateway/api/gateway.h"

#define KZ_CALL_PARAMETERS_MAX 3

struct kz_cached;

/* Who asks. */
struct kz_caller {
    bool is_family;  /* showed the code of the application that the call is about */
    bool is_staff;   /* a key signed the request; the ledger may not know it */
    bool is_partner; /* a company's portal carries the request, for whoever asks */
    char code[KEZEK_CODE_SIZE];
    uint8_t key_hash[KZ_HASH_SIZE];
    uint8_t partner[KZ_HASH_SIZE]; /* its key's */
};

struct kz_call {
    struct kz_gateway *gateway;
    struct kz_exchange *exchange;
    const struct kz_http_request *request;
    enum kz_language language;
    bool names_language; /* the client asks for it by name; else it is the usual one */
    uint64_t numbers[KZ_CALL_PARAMETERS_MAX]; /* of the path; a word has its place in `words` */
    const char *words[KZ_CALL_PARAMETERS_MAX];
    struct kz_caller asker;
    json_t *body; /* NULL: none */
    void (*run)(struct kz_call *call);
};

/* Returns: what its views are made from, as of the last entry. */
struct kz_view kz_call_view(const struct kz_call *call);

/* Returns: whether the gateway knows the ledger: its copy was current at least once since the
 * start, and is the nodes' ledger. Else it can not say what there is. */
bool kz_call_is_informed(const struct kz_call *call);

/* ---- Replies ---- */

/* Takes JSON over. NULL is answered as `not_found`. */
void kz_reply(struct kz_call *call, unsigned status, json_t *json);

/* The same for what anybody may see: equal questions of one second share this body. */
void kz_reply_public(struct kz_call *call, json_t *json);

/* Answers with JSON that is written already. IS_PUBLIC: anybody may see it. */
void kz_reply_text(struct kz_call *call, char *text, size_t size, bool is_public);

/* Answers with such a body, or with 304 if the client has it. */
void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached);

void kz_reply_bytes(struct kz_call *call, const struct kz_http_answer *answer);

/* Answers with a file that people save as NAME. TEXT is freed. */
void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size);

/* What goes into a problem besides its word. Zero: nothing. */
struct kz_problem {
    const char *word;   /* of the rules, or of openapi.json */
    const char *said;   /* the catalogue's word for the sentence; NULL: `word` */
    unsigned status;    /* 0: that of the word */
    const char *allow;  /* the methods that the address takes; NULL: not told */
    const char *detail; /* in English, for developers */
    uint32_t retry_ms;
    const uint8_t *request; /* the key to ask about */
    int64_t at;             /* {date} and {hour} of the sentence, in … */
    uint32_t territory;     /* … this one's time */
    json_t *now;            /* taken over: what is there instead */
};

void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem);
void kz_reply_word(struct kz_call *call, const char *word, const char *detail);

#endif
