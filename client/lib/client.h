/* SPDX-License-Identifier: Apache-2.0 */
/* The client's parts, inside the library. README.md says what each file is for.
 *
 * Invariants:
 * 1. Every callback is called exactly once, never from the call that asked; a cancelled one never.
 * 2. A command is sent again only with the same record, so with the same request id. Its signature
 *    is new.
 * 3. `sent` is set before a byte of a command can have left, and becomes `uncertain` when the
 *    connection ends: only a command with neither may end as KEZEK_UNAVAILABLE ("nothing was
 *    appended").
 * 4. The list of calls is in the order of asking. While no node takes a command, those behind it
 *    wait too.
 * 5. All calls before `unsent` are sent.
 * 6. The time of the calls from `unbegun` on begins when the client is next told the time. No call
 *    ends before `earliest_ms`. */
#ifndef KZ_LIB_CLIENT_H
#define KZ_LIB_CLIENT_H

#include "client/common/crypto/tls.h"
#include "client/common/protocol/messages.h"
#include "client/lib/buffer.h"
#include "client/lib/queries.h"
#include "client/lib/trust/trust_store.h"

#include <kezek/kezek_client.h>

#define ENDPOINTS_MAX    16
#define TROUBLE_SIZE     640
#define SMALL_FRAME_SIZE 128 /* enough for a HELLO, a WATCH, or a QUERY without numbers */

enum phase {
    PHASE_IDLE,       /* no connection; the next one is wanted at `until_ms` */
    PHASE_CONNECTING, /* the I/O was told to connect */
    PHASE_GREETING,   /* TLS's handshake is under way, or HELLO is sent */
    PHASE_READY,      /* WELCOME came */
    PHASE_CLOSING,    /* the I/O is to be told to close */
    PHASE_CLOSED,     /* it was told */
};

/* A command, a question or a change that waits for its answer: the head of what each file keeps. */
struct call {
    struct call *next;
    uint8_t message;  /* that it is sent in: KZ_MESSAGE_SUBMIT, _QUERY or _CHANGE */
    bool sent;        /* on the present connection, and not answered */
    bool uncertain;   /* sent earlier, and perhaps done */
    bool busy;        /* the node had too much to do for it: others may overtake it */
    bool cancelled;   /* nobody wants to know what becomes of it */
    bool is_foreign;  /* the node's messages are older than `version` */
    uint32_t version; /* the first of the messages that has it; 0: all do */
    const char *why;  /* it was not done so far; NULL: not known */
    uint64_t tag;     /* of its frame */
    uint32_t timeout_ms;
    uint64_t deadline_ms;
    uint64_t not_before_ms; /* it is not sent before */
    const uint8_t *bytes;   /* its frame; a command's record */
    size_t size;
    void *data; /* of its callback */
    /* Tells that it got no answer, and why, and frees it. */
    void (*fail)(struct call *call, enum kezek_code code, const char *text);
};

/* What on_state was last told. */
struct told {
    bool ready;
    uint64_t node;
    uint64_t leader;
    uint32_t actor;
    unsigned failures;
    bool was_refused;
};

struct watch {
    bool on;
    bool sent;
    uint64_t tag;   /* of the last WATCH */
    uint64_t asked; /* its first index */
    uint64_t next_index;
    bool has_last; /* the entry before that one is known: its leaf hash is `last` */
    uint8_t last[KZ_HASH_SIZE];
    kezek_entries_callback callback;
    void *data;
    struct kezek_watch_end end; /* why it is not on any more */
    char text[200];             /* of that */
};

struct kezek_client {
    struct kezek_options options; /* without their texts, which were the caller's */
    struct kz_key *key;
    uint8_t key_hash[KZ_KEY_HASH_SIZE];
    struct kz_tls_context *tls_context;
    struct kz_trust_store known;

    bool knows_endpoints; /* they come from the cluster file, and follow it */
    char endpoints[ENDPOINTS_MAX][KEZEK_ADDRESS_SIZE];
    unsigned endpoint_count;
    unsigned endpoint; /* the next to try */
    uint32_t useless;  /* endpoints that failed since one was of use, a bit for each */
    uint32_t named;    /* endpoints that the I/O was told of since the last connection */
    bool settles;      /* all endpoints were tried in vain, so one that is behind will do */
    bool races;        /* the I/O connects to all of them at once */
    unsigned dialing;  /* addresses that it is connecting to */
    uint64_t dialed_ms;
    struct told told;

    enum phase phase;
    char address[KEZEK_ADDRESS_SIZE];  /* of the present or next connection */
    char redirect[KEZEK_ADDRESS_SIZE]; /* of the leader, when the node named it; else empty */
    struct kz_welcome welcome; /* the last one of the node that we speak with; without its text */
    uint64_t until_ms;         /* the phase lasts so long, until PHASE_READY */
    unsigned late;             /* connections that were given up as too slow, one after the other */
    uint32_t distance_ms;      /* how long the present connection took to be there */
    uint32_t leader_distance_ms;  /* the last one to a leader that another node named */
    uint64_t look_at_ms;          /* when a nearer node is looked for; UINT64_MAX: never */
    uint32_t look_after_ms;       /* the last time to wait for that; 0: none yet */
    bool is_looking;              /* the connection was ended for that */
    uint64_t leaderless_since_ms; /* the node knows no leader since then */
    uint64_t quiet_since_ms;      /* nothing came since then */
    bool is_pinged;               /* and the node was asked whether it lives */
    uint32_t unanswered;          /* frames of the present connection that the node has to answer */
    uint32_t unanswered_submits;  /* among them */
    bool flowing; /* the node has taken a command, so more than one SUBMIT may be under way */
    uint64_t redirected_ms;              /* when a redirect was last followed */
    unsigned failures;                   /* connections that failed one after the other */
    unsigned foreign;                    /* of them, ends that speak something else */
    bool was_refused;                    /* of them, one was a GOODBYE, or a stranger */
    unsigned strangers;                  /* endpoints without a known key, one after the other */
    bool was_redirected;                 /* the present connection is none to an endpoint */
    uint64_t members_tag;                /* of the question that keeps the cluster file fresh */
    char trouble[TROUBLE_SIZE];          /* the last connection's end, for people */
    char closed[KZ_REASON_SIZE_MAX];     /* why a node takes no commands, as it said last */
    char leaderless[KEZEK_ADDRESS_SIZE]; /* the last node that knew no leader, until one is known */

    bool ended;
    uint64_t now_ms; /* the latest time that the client was told */
    uint64_t next_tag;
    struct kz_tls *tls;              /* of the present connection */
    struct kz_tls_output travelling; /* encrypted, to be sent */
    size_t travelled;                /* bytes of it that are sent */
    struct kz_buffer input;          /* plain, both */
    struct kz_buffer output;

    struct call *calls;
    struct call **end; /* where the next one is linked in */
    struct call *unsent;
    struct call *unbegun;
    uint64_t earliest_ms;
    uint32_t waiting; /* how many calls there are */
    struct watch watch;
    struct kz_contents contents; /* of the last answer */
};

/* ---- error.c ---- */

enum kezek_code kz_fail(struct kezek_error *error, enum kezek_code code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Says that an argument is NULL. Returns: KEZEK_USAGE. */
enum kezek_code kz_fail_null(struct kezek_error *error);
/* Returns: after how many milliseconds what ended with CODE may succeed; 0: never. */
uint32_t kz_retry_ms(enum kezek_code code);
/* Copies a struct that begins with its size from the caller's GIVEN into OUT of SIZE bytes. What an
 * older program does not have is zero. Returns: KEZEK_OK; KEZEK_USAGE when GIVEN has no size, or
 * has something set that OUT has no member for. */
enum kezek_code kz_copy_sized(void *out, size_t size, const void *given, struct kezek_error *error);
/* Returns: what a node's REASON means; NULL when it gave none. */
const char *kz_why(uint8_t reason);

/* ---- tls_session.c ---- */

/* Begins TLS on a new connection. Errors: those of TLS. */
enum kz_status kz_session_begin(struct kezek_client *client, struct kz_error *error);
void kz_session_end(struct kezek_client *client);
/* Takes SIZE bytes that came; what they say goes to the input. Errors: as above. */
enum kz_status kz_session_receive(struct kezek_client *client, const uint8_t *bytes, size_t size,
                                  struct kz_error *error);
/* Returns: how many bytes are to be sent, at OUT_BYTES; those of the output are among them. */
size_t kz_session_output(struct kezek_client *client, const uint8_t **out_bytes);

/* ---- endpoints.c ---- */

/* Takes the present nodes' addresses of the cluster that is known. */
void kz_endpoints_take_known(struct kezek_client *client);
/* The node at the present address is of no use: the others are tried before it … */
void kz_endpoints_failed(struct kezek_client *client);
/* … or is as good as any other: it is tried before them. */
void kz_endpoints_prefer_present(struct kezek_client *client);
/* Decides when to connect again. */
void kz_endpoints_schedule(struct kezek_client *client);

/* ---- node_link.c ---- */

/* The I/O connected: greets the node. */
void kz_link_open(struct kezek_client *client);
/* Notes why a connection failed. */
void kz_link_note_trouble(struct kezek_client *client, const char *reason);
/* Gives the connection up: the I/O is told to close it. */
void kz_link_close(struct kezek_client *client, const char *reason);
/* The I/O closed it, or it broke. */
void kz_link_on_closed(struct kezek_client *client, const char *reason);
void kz_link_on_welcome(struct kezek_client *client, const struct kz_frame *frame);
/* Takes what the node says about the members, which was asked to keep the cluster file fresh. */
void kz_link_on_members(struct kezek_client *client, const struct kz_frame *frame);
void kz_link_on_goodbye(struct kezek_client *client, const struct kz_frame *frame);
/* Returns: whether the node that we speak with takes commands, as far as we know. */
bool kz_link_leads(const struct kezek_client *client);
/* A frame that the node has to answer was put into the output. */
void kz_link_sent(struct kezek_client *client);
/* Gives up a node that says nothing, or knows no leader; asks one that may be silent for a sign. */
void kz_link_check(struct kezek_client *client);
uint64_t kz_link_deadline(const struct kezek_client *client);

/* ---- pending_requests.c ---- */

/* Returns: KEZEK_OK; KEZEK_CLOSED while the client is destroyed, when nothing more may be asked. */
enum kezek_code kz_pending_check(const struct kezek_client *client, struct kezek_error *error);
/* Adds CALL. Without a time of its own it gets the client's. */
void kz_pending_add(struct kezek_client *client, struct call *call);
/* Takes the time, and begins that of the calls that were added since the last one. */
void kz_pending_advance(struct kezek_client *client, uint64_t now_ms);
/* Returns: the place in the list of the call that was sent in a MESSAGE with TAG, at or after AT;
 * NULL when there is none: it expired, say. */
struct call **kz_pending_find(struct call **at, enum kz_message_type message, uint64_t tag);
/* Takes the call at AT out of the list. */
struct call *kz_pending_take(struct kezek_client *client, struct call **at);
/* The node answered CALL, which is in the list, with CODE and did not do it. It is sent again after
 * RETRY_MS (0: soon). */
void kz_pending_again(struct kezek_client *client, struct call *call, uint8_t code, const char *why,
                      uint32_t retry_ms);
/* Returns: the first call that is not sent; NULL when all are. */
struct call *kz_pending_unsent(struct kezek_client *client);
/* Sends the questions, and to a leader the changes. */
void kz_pending_send(struct kezek_client *client);
void kz_pending_on_closed(struct kezek_client *client);
void kz_pending_expire(struct kezek_client *client);
uint64_t kz_pending_deadline(const struct kezek_client *client);
/* Ends all calls: with KEZEK_UNTRUSTED, as every node showed a key that is not known, or with
 * KEZEK_CLOSED. */
void kz_pending_end(struct kezek_client *client, enum kezek_code code, const char *text);

/* ---- answer_decode.c ---- */

/* Brings FIELD of the struct FROM, an entry or what a node tells, into the member TO of a public
 * struct, which has SIZE bytes. Words are spelled, settings are true or false, texts end with a
 * zero. A text that is too long is cut at a character's end. */
void kz_contents_take(const struct kz_field *field, const void *from, void *to, size_t size);

/* ---- command_convert.c ---- */

/* Makes the entry that COMMAND asks for. Its texts stay in COMMAND, and so does its `code` if that
 * is to be sent beside the entry. Returns: KEZEK_OK; KEZEK_USAGE with all fields that are missing
 * or wrong. */
enum kezek_code kz_command_entry(struct kezek_command *command, struct kz_entry *out,
                                 struct kezek_error *error);

/* ---- family_code.c ---- */

/* Reads a family's code from its digits. Returns: KEZEK_OK or KEZEK_USAGE. */
enum kezek_code kz_code_read(const char *text, uint8_t out_bytes[static KZ_CODE_SIZE],
                             struct kezek_error *error);

/* ---- submit.c ---- */

void kz_commands_send(struct kezek_client *client);
void kz_commands_on_results(struct kezek_client *client, const struct kz_frame *frame);

/* ---- queries.c, membership_changes.c, watch.c ---- */

void kz_questions_on_answer(struct kezek_client *client, const struct kz_frame *frame);
void kz_changes_on_changed(struct kezek_client *client, const struct kz_frame *frame);
void kz_watch_send(struct kezek_client *client);
/* The node does not let this client watch. */
void kz_watch_refuse(struct kezek_client *client);
void kz_watch_on_entries(struct kezek_client *client, const struct kz_frame *frame);

#endif
