/* SPDX-License-Identifier: Apache-2.0 */
/* The messages between a client and a node (docs/reference/protocol.md has the tables). Each is the
 * body of a frame; encoders append one whole frame to a writer, decoders take a body. All decoders
 * are strict and give KZ_MALFORMED for anything but exactly one message; what they point to stays
 * inside the body. HELLO, WELCOME and what answers tell (result_fields.h) have room for later
 * fields: what follows the known ones is passed over, and a field that is added one day is zero
 * where an older sender left it out. */
#ifndef KZ_PROTOCOL_MESSAGES_H
#define KZ_PROTOCOL_MESSAGES_H

#include "client/common/protocol/frame.h"
#include "statemachine/base/bytes.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stdint.h>

enum kz_message_type {
    KZ_MESSAGE_HELLO = 1,   /* client → node, first */
    KZ_MESSAGE_WELCOME = 2, /* node → client: answers HELLO; sent again (tag 0) for a new leader */
    KZ_MESSAGE_SUBMIT = 3,  /* client → node: commands to append */
    KZ_MESSAGE_RESULTS = 4, /* node → client: one for each SUBMIT, an answer for each command */
    KZ_MESSAGE_QUERY = 5,   /* client → node: a question about the state */
    KZ_MESSAGE_ANSWER = 6,  /* node → client: one for each QUERY */
    KZ_MESSAGE_WATCH = 7,   /* client → node: send the applied entries from an index on */
    KZ_MESSAGE_ENTRIES = 8, /* node → client: some of them, with their results */
    KZ_MESSAGE_GOODBYE = 9, /* node → client: why the connection is closed now */
    KZ_MESSAGE_CHANGE =
        10, /* client → node: change the members or the leader (membership_messages.h) */
    KZ_MESSAGE_CHANGED = 11, /* node → client: one for each CHANGE */
};

#define KZ_COMMANDS_MAX 512  /* commands in one SUBMIT */
#define KZ_NUMBERS_MAX  4096 /* numbers in one QUERY or ANSWER */
#define KZ_PAGE_MAX     1024 /* things that one page of a list looks at */

/* The newest version of these messages that this build knows; each side tells the other its own.
 * Version 2 gives answers a size (result_fields.h) and CHANGE more to do (membership_messages.h),
 * names the node that UNAVAILABLE is about, and lets a watcher say which entry it has. */
#define KZ_PROTOCOL_VERSION 2

struct kz_hello {
    uint8_t cluster[KZ_ID_SIZE]; /* zero: any */
    uint32_t version;            /* the encoder writes KZ_PROTOCOL_VERSION */
};

struct kz_welcome {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t node;
    uint64_t leader;              /* 0: none known */
    struct kz_text leader_client; /* its client address, empty when unknown */
    uint32_t version;             /* the encoder writes KZ_PROTOCOL_VERSION */
    uint32_t actor;  /* the lowest number of an actor with the client's key; 0: nobody */
    uint32_t actors; /* how many have it */
    uint8_t role;    /* enum kz_role, of `actor` */
    bool has_actors; /* the ledger has an `actor` entry, so keys decide who may do what */
    bool is_local;   /* the client is on the node's own machine */
    bool
        is_behind; /* the node lacks entries that others have applied, or has not heard from them */
    uint8_t leader_key[KZ_PUBLIC_KEY_SIZE]; /* its public key, so that a client which knows this
                                             node knows the leader too; zero: not known */
};

/* What became of one command. */
enum kz_answer_code {
    KZ_ANSWER_APPLIED = 0,  /* appended as entry `index`, with `result` */
    KZ_ANSWER_REPEATED = 1, /* repeats entry `index`, which had `result` */
    /* With the next five nothing was appended. REFUSED: `conflict`, or an independent command that
     * the rules refuse in the state as of entry `index`. */
    KZ_ANSWER_REFUSED = 2,
    KZ_ANSWER_MALFORMED = 3,   /* no record, or one that clients may not send */
    KZ_ANSWER_NOT_LEADER = 4,  /* ask the leader (see WELCOME) */
    KZ_ANSWER_BUSY = 5,        /* over a bound: come back in `retry_ms` */
    KZ_ANSWER_UNAVAILABLE = 6, /* no leader, no trusted clock, or no room on the disk */
    KZ_ANSWER_UNKNOWN = 7, /* leadership was lost; perhaps appended: repeat the same request id */
    KZ_ANSWER_CODE_END,
};

struct kz_answer {
    uint8_t code;
    uint8_t result; /* enum kz_result, for APPLIED, REPEATED and REFUSED */
    uint8_t reason; /* enum kz_reason, for UNAVAILABLE, MALFORMED and BUSY; for REFUSED when the
                       node refuses who asks, with the result `not_allowed` */
    uint32_t retry_ms;
    uint64_t index; /* for UNAVAILABLE: the node that `reason` is about, 0: no single one; version 1
                       of these messages has 0 */
    int64_t time;   /* of entry `index` (APPLIED), else 0 */
};

/* Why, in a number that clients turn into a sentence. */
enum kz_reason {
    KZ_REASON_NONE = 0,
    KZ_REASON_NO_LEADER,
    KZ_REASON_CLOCK, /* no majority of voters agrees on the time */
    KZ_REASON_DISK_FULL,
    KZ_REASON_STARTING,    /* it reads its ledger */
    KZ_REASON_LEDGER_FULL, /* near 2^32 entries */
    KZ_REASON_REFUSALS,    /* too many refused entries by this actor in this minute */
    KZ_REASON_PENDING,     /* too many commands in flight */
    KZ_REASON_RECORD,      /* not exactly one record */
    KZ_REASON_TYPE,        /* a type that only the clock or the cluster writes */
    KZ_REASON_STOPPING,
    KZ_REASON_MEMBERS = 11,     /* the membership can not be changed so; a sentence says why */
    KZ_REASON_NO_MEMBER = 12,   /* no member has that id */
    KZ_REASON_CHANGING = 13,    /* an earlier change is not committed yet */
    KZ_REASON_BEHIND = 14,      /* the node is not connected, or does not have the ledger yet */
    KZ_REASON_CLOCK_STEP = 15,  /* over 24 hours since the last entry, and no synchronized clocks */
    KZ_REASON_MEMORY_FULL = 16, /* for new applications; in the end for every command */
    /* Who asks may not, REFUSED. */
    KZ_REASON_NO_ACTOR = 17,  /* no actor has the connection's key */
    KZ_REASON_OTHER_KEY = 18, /* the key is not that of the command's actor */
    KZ_REASON_ROLE = 19,      /* the role of the actor may not ask for this */
    KZ_REASON_NOT_SIGNED = 20,
    KZ_REASON_SIGNATURE = 21,  /* it is not that of this command, key and cluster */
    KZ_REASON_SIGNED_AT = 22,  /* over 5 minutes ago, or as far in the future */
    KZ_REASON_NO_REQUEST = 23, /* signed without a request id, so it could be replayed */
    KZ_REASON_CODE = 24,       /* the family's code is missing or wrong */
    KZ_REASON_NOT_LOCAL = 25,  /* without actors, only from the node's own machine */
    KZ_REASON_RULES = 26,      /* UNAVAILABLE: the rules that it needs do not hold yet */
    KZ_REASON_END,
};

/* Returns: a sentence for people: what it means and what to do. */
const char *kz_reason_text(uint8_t reason);

/* The same for the rules' RESULT (enum kz_result), of any type of entry. */
const char *kz_result_text(uint8_t result);

#define KZ_REASON_SIZE_MAX 256
/* Writes the same sentence with the number of the NODE that it is about; 0: no single one. */
void kz_reason_write(uint8_t reason, uint64_t node, char out[static KZ_REASON_SIZE_MAX]);

/* SUBMIT, ANSWER and ENTRIES are begun, filled, and finished. One at a time on a writer. */
struct kz_message_writer {
    struct kz_writer *writer;
    uint8_t *frame;
    uint8_t type;
    uint32_t count; /* of the commands or entries so far */
};

void kz_message_finish(struct kz_message_writer *message, uint64_t tag);

/* HELLO, WELCOME, GOODBYE */
void kz_hello_encode(struct kz_writer *writer, uint64_t tag, const struct kz_hello *hello);
enum kz_status kz_hello_decode(const struct kz_frame *frame, struct kz_hello *out_hello);
void kz_welcome_encode(struct kz_writer *writer, uint64_t tag, const struct kz_welcome *welcome);
enum kz_status kz_welcome_decode(const struct kz_frame *frame, struct kz_welcome *out_welcome);
/* TAG: of the WATCH that is refused, else 0. */
void kz_goodbye_encode(struct kz_writer *writer, uint64_t tag, const char *sentence);
enum kz_status kz_goodbye_decode(const struct kz_frame *frame, struct kz_text *out_sentence);

/* SUBMIT. The time in a record does not count: the leader stamps it. */
struct kz_command {
    const uint8_t *record;
    uint16_t size;
    bool independent;    /* of all commands before it: its refusal may leave no entry */
    const uint8_t *code; /* the family's, KZ_CODE_SIZE bytes; NULL: none */
};

#define KZ_CODE_SIZE 16

struct kz_command_reader {
    struct kz_reader reader;
    uint16_t count;
    uint16_t taken;
};

void kz_submit_begin(struct kz_message_writer *submit, struct kz_writer *writer);
/* Returns: false if the frame is full (KZ_COMMANDS_MAX, or its bound) and COMMAND was not added. */
bool kz_submit_add(struct kz_message_writer *submit, const struct kz_command *command);

/* Checks the counts, the flags, and that the sizes fill the body; records are not decoded. */
enum kz_status kz_submit_decode(const struct kz_frame *frame, struct kz_command_reader *out_reader);
/* Returns: false at the end. */
bool kz_command_next(struct kz_command_reader *reader, struct kz_command *out_command);

/* RESULTS */
void kz_results_encode(struct kz_writer *writer, uint64_t tag, const struct kz_answer *answers,
                       uint16_t count);
enum kz_status kz_results_decode(const struct kz_frame *frame, struct kz_answer *out_answers,
                                 uint16_t capacity, uint16_t *out_count);

/* QUERY: u8 what, u8 local, u16 zero, then by what. */
enum kz_query_what {
    KZ_QUERY_STATUS = 1,      /* nothing more */
    KZ_QUERY_APPLICATION = 2, /* u64 number */
    KZ_QUERY_POSITIONS = 3,   /* u16 count, then u64 numbers */
    KZ_QUERY_QUEUE = 4, /* u32 territory, u16 birth year, u8 kind, u8 zero, u32 first, u32 count */
    KZ_QUERY_BULLETINS = 5, /* u32 territory */
    KZ_QUERY_REQUEST = 6,   /* 16 bytes: a request id */
    KZ_QUERY_TERRITORY = 7, /* u32 number */
    KZ_QUERY_PLACES = 8,    /* u32 territory: its open and reported places by kindergarten */
    KZ_QUERY_MEMBERS = 9,   /* nothing more; its content stands in membership_messages.h */
    /* Lists, read page by page: u32 territory, u32 first, u32 count */
    KZ_QUERY_TERRITORIES = 10,
    KZ_QUERY_KINDERGARTENS = 11, /* of the territory; the other two have 0 there */
    KZ_QUERY_ACTORS = 12,
    KZ_QUERY_END,
};

struct kz_query {
    uint8_t what;
    bool local;         /* answer at once from this node's state, with the index that it reflects */
    uint64_t number;    /* APPLICATION */
    uint32_t territory; /* QUEUE, BULLETINS, TERRITORY, PLACES, KINDERGARTENS */
    uint16_t birth_year;         /* QUEUE */
    uint8_t kind;                /* QUEUE */
    uint8_t zero;                /* QUEUE: behind the kind */
    uint32_t first;              /* QUEUE: position from 1; lists: place from 1 */
    uint32_t count;              /* QUEUE, POSITIONS; lists: how many are looked at */
    uint8_t request[KZ_ID_SIZE]; /* REQUEST */
    const uint8_t *numbers;      /* POSITIONS: count little-endian u64 */
    uint32_t version;            /* of the messages that who asks knows; not a part of the QUERY */
};

void kz_query_encode(struct kz_writer *writer, uint64_t tag, const struct kz_query *query);
enum kz_status kz_query_decode(const struct kz_frame *frame, struct kz_query *out_query);

/* ANSWER: this header, then the content, by what. */
struct kz_answer_header {
    uint8_t code; /* enum kz_answer_code: APPLIED for an answer, NOT_LEADER never */
    uint8_t what;
    uint8_t reason;
    bool found; /* false: unknown application, territory, request … (no content) */
    uint32_t retry_ms;
    uint64_t applied;
    int64_t time;
};

/* An ANSWER is begun, its content written (result_fields.h), then finished; it is read the same
 * way: the header, then the content until the reader is done. */
void kz_answer_begin(struct kz_message_writer *answer, struct kz_writer *writer,
                     const struct kz_answer_header *header);
enum kz_status kz_answer_decode(const struct kz_frame *frame, struct kz_answer_header *out_header,
                                struct kz_reader *out_content);

/* WATCH. Who has the entry before the first one says so: LAST is its leaf hash (log/merkle), of
 * KZ_HASH_SIZE bytes; NULL: not said. A node of version 1 does not know it.
 * ENTRIES. One without entries says: all applied ones were sent, up to first index − 1. */
struct kz_entries_reader {
    struct kz_reader reader;
    uint64_t first_index;
    uint32_t count;
    uint32_t taken;
};

void kz_watch_encode(struct kz_writer *writer, uint64_t tag, uint64_t first_index,
                     const uint8_t *last);
enum kz_status kz_watch_decode(const struct kz_frame *frame, uint64_t *out_first_index,
                               const uint8_t **out_last);
void kz_entries_begin(struct kz_message_writer *entries, struct kz_writer *writer,
                      uint64_t first_index);
/* Returns: false when the frame is full and the entry was not added. */
bool kz_entries_add(struct kz_message_writer *entries, uint64_t term, uint8_t result,
                    const uint8_t *record, size_t size);
enum kz_status kz_entries_decode(const struct kz_frame *frame,
                                 struct kz_entries_reader *out_reader);
/* Returns: the next record, NULL at the end or (then the reader has failed) on malformed bytes. */
const uint8_t *kz_entries_next(struct kz_entries_reader *reader, uint64_t *out_term,
                               uint8_t *out_result, uint16_t *out_size);

#endif
