/* SPDX-License-Identifier: Apache-2.0 */
/* libkezek: the client library of Kezek, the ledger of the kindergarten queue.
 *
 * This header has the blocking calls, for scripts, workers and small programs:
 *
 *     struct kezek_options options = {.size = sizeof options,
 *                                      .cluster_file = "astana.kezek"};
 *     struct kezek_connection *connection = kezek_connect(&options, &error);
 *     struct kezek_command claim = {.size = sizeof claim, .type = "claim",
 *                                   .application = 17, .kindergarten = 3};
 *     const struct kezek_outcome *outcome = kezek_submit(connection, &claim);
 *     if (outcome->code == KEZEK_OK) printf("referral %llu\n", (unsigned long long)outcome->index);
 *
 *     struct kezek_question question = {.size = sizeof question,
 *                                       .what = KEZEK_ASK_APPLICATION, .number = 17};
 *     const struct kezek_answer *answer = kezek_ask(connection, &question);
 *     if (answer->code == KEZEK_OK) printf("position %u\n", answer->application->position);
 *
 * <kezek/kezek_client.h> has the same without blocking, for any event loop, and
 * <kezek/kezek_uv.h> binds that to a loop of libuv.
 *
 * The library finds the leader from any node's address and follows it when it changes. The order of
 * the addresses does not matter: it connects to all at once, and goes on with the nearest node. It
 * sends a command again until it is answered or its time is over: a command has a request id, and
 * the cluster acts on each id once.
 *
 * Memory. Each struct that you fill begins with its size, and what you leave out is zero. It is
 * copied, with its texts and lists, so it need not outlive the call. `reserved` is for later
 * versions: leave it zero. `never_read` only fills gaps. What the library gives is its own: never
 * free it, and copy what you keep. A blocking call's result lives until the next call
 * with that connection. A callback's lives until the callback returns. The rules' words ("ok",
 * "waiting", "general") live for ever.
 *
 * Threads. The library has no global state and prints nothing. One thread at a time uses a
 * connection; different threads may use different ones. The library starts a thread only to look a
 * host name up, as a name server may be silent for long. That thread takes no signals.
 *
 * Keys. The ledger knows who asks by the client's key. The library signs what staff ask for, and
 * reads the files of keys when a connection is made. It writes them when it learns about nodes.
 *
 * fork(). Only one of the two processes may go on with a connection. The other one must not touch
 * it, not even to disconnect, and opens its own.
 *
 * An argument that is NULL and may not be is answered with KEZEK_USAGE, or ignored by functions
 * that return no code. `error` may always be NULL. */
#ifndef KEZEK_H
#define KEZEK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define KEZEK_API __attribute__((visibility("default")))

/* ---- The version ---- */

/* Of this header. A later minor version adds, and breaks nothing. */
#define KEZEK_VERSION_MAJOR 1
#define KEZEK_VERSION_MINOR 1
#define KEZEK_VERSION_PATCH 0

/* Returns: the version of the library that runs, "1.1.0". */
KEZEK_API const char *kezek_version(void);

/* ---- What can happen ---- */

/* What became of a command, a question or a call. Numbers never change. */
enum kezek_code {
    KEZEK_OK = 0, /* answered; for a command: the ledger has it and the rules' result is `ok` */
    KEZEK_REFUSED = 1,     /* answered; the rules refused it: see `result` */
    KEZEK_NOT_FOUND = 2,   /* a question about something that there is not */
    KEZEK_USAGE = 3,       /* the caller's mistake: nothing was sent */
    KEZEK_BUSY = 4,        /* over a bound of the node: nothing was appended; try again later */
    KEZEK_UNAVAILABLE = 5, /* no leader could be reached in time: nothing was appended */
    KEZEK_UNKNOWN = 6,     /* sent, and no answer in time: perhaps appended. Submit the same command
                              again, or ask with KEZEK_ASK_REQUEST */
    KEZEK_PROTOCOL = 7,    /* the other side does not speak this protocol or this version */
    KEZEK_NO_MEMORY = 8,
    KEZEK_CLOSED = 9,     /* the connection was ended while this was waiting */
    KEZEK_UNTRUSTED = 10, /* every node showed a key that is not known: perhaps somebody stands in
                             between. The text has both keys, and what to do */
    KEZEK_OTHER_LEDGER = 11, /* the nodes do not have an entry that they gave before: they were put
                                back from a backup, say */
};

/* Why a call failed at once. */
struct kezek_error {
    enum kezek_code code;
    uint32_t retry_ms; /* come back after so many milliseconds; 0: trying again does not help */
    char text[512];    /* what happened, where, what to do */
};

/* ---- Connections ---- */

#define KEZEK_ADDRESS_SIZE 68 /* of "host:port" with its closing zero */

/* Where a connection stands. */
struct kezek_state {
    bool ready;          /* a node takes what is asked */
    uint64_t node;       /* that node; 0: none */
    uint64_t leader;     /* as it knows; 0: none known */
    uint32_t actor;      /* who asks by the client's key; 0: the ledger knows nobody with it */
    const char *role;    /* of that actor; NULL: none */
    const char *address; /* of the node that was spoken with last */
    const char *text;    /* what happened, as a line for a log */
};

/* Whom to connect to, and who asks. Every connection is encrypted (TLS 1.3), and each side knows
 * the other's public key. Nodes are known by a cluster file (`kezek cluster describe` prints it).
 * With endpoints alone, the keys of the first connection are remembered in the folder `known`
 * beside the key file, and a node that shows another key later is refused.
 *
 * With neither of the two, the environment's count: KEZEK_CLUSTER_FILE, KEZEK_ENDPOINTS. */
struct kezek_options {
    size_t size;
    const char *endpoints; /* "host:port,host:port,…"; NULL: those of the cluster file */
    const char *cluster_file;
    /* The client's own key, made when there is none. NULL: KEZEK_KEY of the environment, else
     * ~/.config/kezek/key (XDG_CONFIG_HOME). "": a key for this connection alone, and nothing is
     * remembered. */
    const char *key_file;
    uint8_t cluster[16]; /* its id; zero: any */
    uint32_t timeout_ms; /* for each call, from the asking to the answer; 0: 10,000 */
    bool any_node;       /* stay with the nearest node, leader or not: to watch, and for questions
                            with KEZEK_LOCAL */
    uint8_t never_read[3];
    /* Called with DATA when a node is reached or lost, and when none can be reached: once for each
     * endpoint, and once when one refuses or is not trusted; not for each attempt. NULL: nobody
     * wants to know. */
    void (*on_state)(void *data, const struct kezek_state *state);
    void *data;
};

struct kezek_connection;

/* Makes a connection. It only checks OPTIONS and reads the files that they name: connecting happens
 * at the first call, and again whenever it is needed. Returns: NULL with ERROR filled. */
KEZEK_API struct kezek_connection *kezek_connect(const struct kezek_options *options,
                                                 struct kezek_error *error);
KEZEK_API void kezek_disconnect(struct kezek_connection *connection);

/* ---- Commands: one entry to append ---- */

/* One entry of the ledger, with the fields of docs/reference/rules.md by their names. Words are the
 * rules' words
 * ("ordinary"), dates are days since 1970, hours are minutes since midnight.
 *
 * A member that is zero counts as not given. Each type needs its fields; only an application's
 * `applied_at`, `evidence` and `secret_hash`, an actor's `territory` and `kindergarten`, the
 * `key_hash` of one with the role `none`, wishes, and a policy's `by_wishes` and `halted` may be
 * left out. Where zero is meant (`open` is false, `unused_limit` is 0, `twin` is none any more),
 * say so with kezek_command_set(). */
struct kezek_command {
    size_t size;
    const char *type;    /* "application", "claim", … */
    uint32_t actor;      /* who asks (R30); 0: the first actor with the client's key */
    uint32_t timeout_ms; /* for this command; 0: the connection's */
    /* It needs neither its place behind earlier commands nor an entry when the rules refuse it: a
     * family's first attempt at a place, say. Such a refusal has no `index`, only `as_of`; it is
     * not remembered, so the same command may succeed later. */
    bool independent;
    /* An earlier submit may have appended it, so its code is never KEZEK_UNAVAILABLE. The library
     * sets this; kezek_submit() makes it false again when the outcome is known. */
    bool submitted;
    uint8_t never_read[2];
    uint32_t given;      /* kezek_command_set() keeps here what it has set */
    uint8_t request[16]; /* its request id (R29); zero: one is drawn when it is submitted */
    /* The family's code, 40 digits. For `application` and `secret` its hash becomes `secret_hash`.
     * With `withdraw`, `claim`, `decline`, `ready`, `rest` and `wish` a portal sends it: it may act
     * on an application only with the family's code. Read when the command is submitted; NULL:
     * none. */
    const char *code;

    uint64_t application, bulletin;
    uint32_t territory, kindergarten;
    uint32_t number; /* of an actor */
    uint16_t birth_year;
    uint8_t never_read_2[2];
    const char *kind;     /* ordinary, correctional */
    const char *category; /* out_of_turn, first_priority, general */
    const char *role;
    const char *access_unit; /* working, calendar */
    char name[124];
    /* `child` is the child's pseudonym. All portals have the same one for a child, or it would get
     * a second place in the queue. The portal's HTTP interface tells it: POST /api/v1/pseudonyms.
     */
    uint8_t child[16], evidence[16], secret_hash[32], key_hash[32];
    uint8_t never_read_3[4];
    int64_t applied_at; /* milliseconds since 1970 UTC */
    int32_t places, date;
    int32_t utc_offset_minutes, evening, morning, first_priority, general, access_days,
        referral_days, stop_list_days, unused_limit;
    bool open, working, register_closed;
    uint8_t never_read_4;

    /* Since 1.1. */
    uint64_t twin;                                /* an application */
    uint32_t first, second, third, fourth, fifth; /* kindergartens that a family wants; 0: none */
    int32_t last_day;
    bool by_wishes, halted; /* of a policy; left out, they stay as they are */
    uint8_t reserved[6];
};

/* Sets the field NAME of COMMAND, whose type is set, from text: numbers in decimal, dates
 * "2026-11-23", hours "18:00", true or false, words as in the rules, hashes and ids in hex.
 * Returns: KEZEK_OK; KEZEK_USAGE with a sentence that names the field and its range. */
KEZEK_API enum kezek_code kezek_command_set(struct kezek_command *command, const char *name,
                                            const char *value, struct kezek_error *error);

/* What became of a command. */
struct kezek_outcome {
    enum kezek_code code;
    uint32_t retry_ms;  /* come back after so many milliseconds; 0: trying again does not help */
    const char *result; /* the rules' word ("ok", "no_place", …); NULL when there is none */
    bool repeated;  /* an earlier entry with this request id was found: index and result are its */
    uint64_t index; /* of the entry; 0 when there is none */
    uint64_t as_of; /* refused without an entry: the last entry that the rules looked at; else 0 */
    int64_t time;   /* of the entry, milliseconds since 1970 UTC; 0 when not known */
    uint8_t request[16];
    char text[512]; /* for people; empty when `result` says it all */
    /* The entry as it was sent (docs/reference/ledger-format.md), with its actor and its signature;
     * NULL: it was not.
     */
    const uint8_t *record;
    size_t record_size;
};

/* Appends one command and waits for what became of it. A command that is wrong or not complete is
 * not sent: the text names every field that is missing or out of its range.
 *
 * The first submit draws the request id and writes it into COMMAND. So after KEZEK_UNKNOWN the same
 * command is submitted again, and can not be appended twice. For another entry begin another
 * command. Returns: never NULL. */
KEZEK_API const struct kezek_outcome *kezek_submit(struct kezek_connection *connection,
                                                   struct kezek_command *command);

/* Draws a request id, for a program that keeps it, so that it can ask for the same again after a
 * crash. Returns: KEZEK_OK, or KEZEK_UNAVAILABLE when the system gives no random numbers. */
KEZEK_API enum kezek_code kezek_draw_request(uint8_t out_request[16], struct kezek_error *error);

#define KEZEK_CODE_SIZE 41 /* 40 digits and a zero */

/* Draws a family's code: 128 random bits, and a digit that finds a mistake in typing. Keep it for
 * the family: the ledger gets only its hash. Returns: as kezek_draw_request(). */
KEZEK_API enum kezek_code kezek_draw_code(char out_digits[KEZEK_CODE_SIZE],
                                          struct kezek_error *error);

/* Writes the `secret_hash` of a code. Spaces between digits do not matter. Returns: KEZEK_OK, or
 * KEZEK_USAGE when DIGITS are no code. */
KEZEK_API enum kezek_code kezek_hash_code(const char *digits, uint8_t out_hash[32],
                                          struct kezek_error *error);

/* ---- Questions: views of the state ---- */

enum kezek_freshness {
    KEZEK_LINEARIZABLE = 0, /* as of some moment after the question was asked */
    KEZEK_LOCAL = 1,        /* as of the node's applied index */
};

/* What is asked: the members of struct kezek_question that it needs, and the member of struct
 * kezek_answer that has the answer. */
enum kezek_question_what {
    KEZEK_ASK_STATUS = 1,      /* → status */
    KEZEK_ASK_APPLICATION = 2, /* number → application */
    KEZEK_ASK_POSITIONS = 3,   /* numbers, count (at most 4,096) → positions, one for each */
    KEZEK_ASK_QUEUE = 4, /* territory, birth_year, kind, first, count (at most 4,096) → queue */
    KEZEK_ASK_BULLETINS = 5, /* territory → bulletins */
    KEZEK_ASK_REQUEST = 6,   /* request → outcome */
    KEZEK_ASK_TERRITORY = 7, /* territory → territory */
    KEZEK_ASK_PLACES = 8,    /* territory → places */
    KEZEK_ASK_MEMBERS = 9,   /* → members */
    /* first, count (at most 1,024) → a page of a list, in the order in which things entered the
     * ledger. Ask again with the answer's `next` as `first` until it is 0; a page before that may
     * be empty. */
    KEZEK_ASK_TERRITORIES = 10,   /* → territories */
    KEZEK_ASK_KINDERGARTENS = 11, /* and territory → kindergartens */
    KEZEK_ASK_ACTORS = 12,        /* → actors */
};

struct kezek_question {
    size_t size;
    enum kezek_question_what what;
    enum kezek_freshness freshness;
    uint32_t timeout_ms; /* for this question; 0: the connection's */
    uint8_t never_read[4];
    uint64_t number;
    const uint64_t *numbers;
    uint32_t count;
    uint32_t territory;
    uint16_t birth_year;
    uint8_t never_read_2[6];
    const char *kind;
    uint32_t first; /* of a queue or a list, from 1 */
    uint8_t request[16];
    uint8_t never_read_3[4];
};

/* What an answer tells. Later versions put more behind the members of a struct, and in the place of
 * `reserved`, which items of lists have. Those without it stay as they are. Of what an older node
 * does not tell, all is zero. */

struct kezek_status {
    uint64_t node, leader, term, last_index, commit_index, applied_index, used_bytes, waiting;
    const char *role;
    uint8_t digest[16];
    uint8_t cluster[16];
    bool ready;         /* the node follows, and the cluster takes writes */
    const char *health; /* how it is, and if not ready, why; NULL: the node is too old to say */
};

struct kezek_application {
    uint64_t number;
    uint32_t territory;
    uint16_t birth_year;
    const char *kind, *category, *state;
    uint32_t position; /* from 1; 0 when not waiting */
    bool owed, by_grant;
    uint8_t unused;
    int64_t applied_at;
    uint64_t bulletin, referral;
    uint32_t kindergarten;
    int32_t last_day; /* days since 1970; 0: none */
    uint8_t child[16];

    /* Since 1.1. */
    uint64_t twin;      /* the application that it names; 0: none */
    uint32_t wishes[5]; /* kindergartens, the best first; 0: none */
    bool extended;      /* its last day was extended */
    uint8_t reserved[3];
};

struct kezek_position {
    uint32_t position;
    const char *state; /* NULL: no such application */
};

struct kezek_queue {
    uint32_t owed, out_of_turn, first_priority, general, cycle, calls_due, open_places;
    uint32_t count;
    const uint64_t *numbers; /* applications in the order of calling, from the asked position on */
};

struct kezek_bulletin {
    uint64_t index;
    uint16_t birth_year;
    const char *kind;
    bool in_priority;
    int32_t last_day;
    uint32_t free_places, calls_due, grants;
    uint64_t reserved[4];
};

struct kezek_places {
    uint32_t kindergarten;
    uint16_t birth_year;
    const char *kind;
    const char *state; /* "reported", "bulletin", "open": where the places are */
    uint64_t bulletin;
    uint32_t free_places;
    uint64_t reserved[4];
};

struct kezek_territory {
    uint32_t territory;
    char name[124];
    int32_t utc_offset_minutes;
    int32_t evening, morning; /* minutes since midnight */
    int32_t first_priority, general, access_days;
    const char *access_unit;
    int32_t referral_days, stop_list_days, unused_limit;
    bool register_closed;
    bool by_wishes, halted; /* since 1.1 */
    uint64_t reserved[4];
};

struct kezek_kindergarten {
    uint32_t kindergarten, territory;
    char name[124];
    bool open;
    uint64_t reserved[4];
};

struct kezek_actor {
    uint32_t number;
    const char *role;      /* "administrator", "clerk" … "none" */
    uint32_t territory;    /* 0: all */
    uint32_t kindergarten; /* 0: none */
    uint8_t key_hash[32];
    uint64_t reserved[4];
};

struct kezek_member {
    uint64_t id;
    const char *role; /* "voter", "standby" */
    char peer[KEZEK_ADDRESS_SIZE];
    char client[KEZEK_ADDRESS_SIZE]; /* where it was last heard from, else as it was added */
    uint8_t key[32];                 /* its public key, Ed25519; zero: not known */
    bool connected;                  /* to the node that answers, both ways */
    uint64_t match;    /* entries up to it are known to be there; 0 unless the leader answers */
    int64_t clock_ms;  /* what its clock shows, milliseconds since 1970 UTC; 0: not known */
    bool synchronized; /* its clock, by the word of its kernel */
    uint64_t round_trip_ms; /* from the node that answers; 0: not known, or that node itself */
    uint64_t reserved[3];
};

struct kezek_members {
    uint64_t node; /* who answers */
    uint64_t leader, term, last_index;
    const char *clock_trouble; /* why the clocks let nothing be written, and what to do; NULL: they
                                  let it */
    uint32_t count;
    const struct kezek_member *members; /* in the order of joining */
};

/* The answer to a question. Of the pointers, the one that belongs to the question is set when code
 * is KEZEK_OK; the others are NULL. */
struct kezek_answer {
    enum kezek_code code;
    uint32_t retry_ms; /* come back after so many milliseconds; 0: trying again does not help */
    uint64_t applied;  /* the ledger index that the answer reflects */
    int64_t time;      /* that entry's time */
    char text[512];    /* for people, when code is not KEZEK_OK */
    const struct kezek_status *status;
    const struct kezek_application *application;
    const struct kezek_queue *queue;
    const struct kezek_outcome *outcome;
    const struct kezek_territory *territory;
    const struct kezek_members *members;
    uint32_t count; /* of the items of these lists */
    uint32_t next;  /* `first` of a list's next page; 0: there is no more */
    const struct kezek_position *positions;
    const struct kezek_bulletin *bulletins;
    const struct kezek_places *places;
    const struct kezek_territory *territories;
    const struct kezek_kindergarten *kindergartens;
    const struct kezek_actor *actors;
};

/* Asks and waits for the answer. Returns: never NULL. */
KEZEK_API const struct kezek_answer *kezek_ask(struct kezek_connection *connection,
                                               const struct kezek_question *question);

/* ---- Changes of the cluster ---- */

enum kezek_change_what {
    KEZEK_MEMBER_ADD = 1,     /* it is a member: a standby, which gets the ledger and has no vote */
    KEZEK_MEMBER_PROMOTE = 2, /* it votes; waits until it has the ledger */
    KEZEK_MEMBER_REMOVE = 3,  /* it is no member; a leader hands over first */
    KEZEK_LEADER_MOVE = 4,    /* it leads */
    KEZEK_CLOCK_ACCEPT = 5,   /* the ledger takes the time that the nodes' clocks show */
    /* An older leader does not know these: then the code is KEZEK_PROTOCOL. */
    KEZEK_MEMBER_UPDATE = 6, /* it, a member, is at these addresses */
    KEZEK_MEMBER_FIND = 7,   /* somebody answers at its peer address, so that it can be added */
};

/* What is wanted of one node, or of the cluster's clock. Asking for what holds already does no
 * harm, so the library asks again after a lost connection or a new leader. */
struct kezek_change {
    size_t size;
    enum kezek_change_what what;
    uint32_t timeout_ms;       /* for this change; 0: the connection's */
    uint64_t node;             /* 0 for CLOCK_ACCEPT */
    const char *peer, *client; /* ADD, UPDATE, FIND: its addresses, "host:port" */
    uint8_t key[32]; /* ADD, FIND: its public key; zero: that of the node that was heard from */
};

struct kezek_changed {
    enum kezek_code code; /* KEZEK_OK: it holds; KEZEK_NOT_FOUND: there is no such member */
    uint32_t retry_ms;    /* come back after so many milliseconds; 0: trying again does not help */
    const char *result;   /* "not_allowed" when refused because of the actor, else NULL */
    uint64_t index;       /* of the entry that it holds since; 0: none was needed */
    uint64_t leader;      /* who leads now, 0: not known */
    char text[512];       /* for people, when code is not KEZEK_OK */
};

/* Asks for a change and waits for what became of it. Returns: never NULL. */
KEZEK_API const struct kezek_changed *kezek_change_cluster(struct kezek_connection *connection,
                                                           const struct kezek_change *change);

#ifdef __cplusplus
}
#endif

#endif
