/* SPDX-License-Identifier: Apache-2.0 */
/* libkezek without blocking: ask, and get the answer in a callback.
 *
 * What is asked goes to a struct kezek_client, and something does its I/O:
 *   - a struct kezek_connection, for programs that ask much at once and then wait, or have a loop
 *     around poll();
 *   - <kezek/kezek_uv.h> on a loop of libuv;
 *   - your own glue to another event loop: the client itself does no I/O, so it fits into any.
 *
 * What <kezek/kezek.h> says about memory, threads and fork() holds here too. A callback may ask
 * again. It must not destroy the client or make a blocking call with it. */
#ifndef KEZEK_CLIENT_H
#define KEZEK_CLIENT_H

#include <kezek/kezek.h>
#include <poll.h>

#ifdef __cplusplus
extern "C" {
#endif

struct kezek_client;

/* ---- Asking ---- */

typedef void (*kezek_outcome_callback)(void *data, const struct kezek_outcome *outcome);
typedef void (*kezek_answer_callback)(void *data, const struct kezek_answer *answer);
typedef void (*kezek_changed_callback)(void *data, const struct kezek_changed *changed);

/* Each asks, and returns at once. The callback is called exactly once, later, from the client's I/O
 * or from kezek_client_destroy().
 *
 * Commands travel together when they were asked before the output is taken. They reach the ledger
 * in the order of asking, also across lost connections and new leaders, with two exceptions: a
 * command that a node was too busy for is overtaken while it waits; and a node that did not take a
 * command because it did not lead may take the next one, if it became the leader in between.
 *
 * Before the same command is submitted again, its `submitted` is made false, unless its outcome was
 * KEZEK_UNKNOWN or KEZEK_CLOSED.
 *
 * Returns: KEZEK_OK, else nothing was begun and ERROR says why. */
KEZEK_API enum kezek_code kezek_client_submit(struct kezek_client *client,
                                              struct kezek_command *command,
                                              kezek_outcome_callback callback, void *data,
                                              struct kezek_error *error);
KEZEK_API enum kezek_code kezek_client_ask(struct kezek_client *client,
                                           const struct kezek_question *question,
                                           kezek_answer_callback callback, void *data,
                                           struct kezek_error *error);
KEZEK_API enum kezek_code kezek_client_change(struct kezek_client *client,
                                              const struct kezek_change *change,
                                              kezek_changed_callback callback, void *data,
                                              struct kezek_error *error);

/* Submits a record made elsewhere (docs/reference/ledger-format.md). Its time is zero; it has a
 * request id. */
KEZEK_API enum kezek_code kezek_client_submit_record(struct kezek_client *client,
                                                     const uint8_t *record, size_t size,
                                                     kezek_outcome_callback callback, void *data,
                                                     struct kezek_error *error);

/* Forgets all that was asked with DATA: its callbacks are not called any more, so DATA may be
 * freed. A command that was sent already may still be appended. */
KEZEK_API void kezek_client_cancel(struct kezek_client *client, const void *data);

/* Commands, questions and changes that wait for an answer. */
KEZEK_API uint32_t kezek_client_waiting(const struct kezek_client *client);

/* ---- Keys ---- */

/* Returns: the 32 bytes by which the ledger knows the client: an administrator names them in an
 * `actor` entry, as `key_hash`. They stay as long as the client. */
KEZEK_API const uint8_t *kezek_client_key_hash(const struct kezek_client *client);

/* Writes the cluster file of the cluster that the client knows, with a closing zero. Returns: its
 * size; 0 when it knows none yet, or more than CAPACITY bytes are needed. 65,536 always suffice. */
KEZEK_API size_t kezek_client_describe(const struct kezek_client *client, char *out,
                                       size_t capacity);

/* ---- Watching ---- */

/* One applied entry. */
struct kezek_entry {
    uint64_t index, term;
    int64_t time; /* milliseconds since 1970 UTC */
    const char *result;
    const uint8_t *record; /* its bytes, as docs/reference/ledger-format.md has them */
    size_t size;
};

/* Reads ENTRY into OUT_COMMAND, whose `size` is set: its type, its actor, its request id and its
 * fields. Entries that the clock writes are told in the same way (`publish`, `morning`, `grant`).
 * Those about the cluster itself have only their type. Returns: KEZEK_OK; KEZEK_PROTOCOL when the
 * entry is of a later version than this library. */
KEZEK_API enum kezek_code kezek_entry_read(const struct kezek_entry *entry,
                                           struct kezek_command *out_command,
                                           struct kezek_error *error);

/* COUNT 0: all applied so far was given (it goes on as entries come). ENTRIES NULL: the watch has
 * ended, and kezek_client_watch_end() says why. */
typedef void (*kezek_entries_callback)(void *data, const struct kezek_entry *entries,
                                       uint32_t count);

/* Gives every applied entry from FROM on (1 or more), in order, without a gap, across
 * reconnections, until the client is destroyed. One watch a client. */
KEZEK_API enum kezek_code kezek_client_watch(struct kezek_client *client, uint64_t from,
                                             kezek_entries_callback callback, void *data,
                                             struct kezek_error *error);

/* The same for a program that has kept the entries up to LAST, of which `index`, `record` and
 * `size` count: gives those behind it, if the nodes have the same LAST. */
KEZEK_API enum kezek_code kezek_client_watch_after(struct kezek_client *client,
                                                   const struct kezek_entry *last,
                                                   kezek_entries_callback callback, void *data,
                                                   struct kezek_error *error);

/* Why a watch has ended. */
struct kezek_watch_end {
    enum kezek_code code; /* KEZEK_REFUSED: the client's actor may not watch; KEZEK_OTHER_LEDGER */
    const char *text;
    /* After KEZEK_OTHER_LEDGER: the last entry that the program has, … */
    uint64_t index;
    const struct kezek_entry *other; /* … the nodes' entry there, during the callback alone; … */
    uint64_t ledger_end; /* … or, when `other` is NULL, the last entry of their ledger */
};

/* Returns: why the last watch has ended; NULL while it goes on, or when there was none. The program
 * may begin another one. */
KEZEK_API const struct kezek_watch_end *kezek_client_watch_end(const struct kezek_client *client);

/* ---- The client of a connection ---- */

/* Returns: the client below CONNECTION, to ask many things at once. */
KEZEK_API struct kezek_client *kezek_connection_client(struct kezek_connection *connection);

/* Does I/O once: waits up to TIMEOUT_MS (and a second at most) for something to do, and does it.
 * What a program that watches does over and over. */
KEZEK_API void kezek_connection_turn(struct kezek_connection *connection, uint32_t timeout_ms);

/* For a loop of your own around poll(): says in OUT_POLLED what to wait for, beside your own
 * descriptors. Ask before each wait; afterwards call kezek_connection_turn(connection, 0). The
 * descriptor is the same each time.
 * Returns: how long to wait at most, in milliseconds. */
KEZEK_API int kezek_connection_pollfd(struct kezek_connection *connection,
                                      struct pollfd *out_polled);

/* Does I/O until at most WAITING_MAX commands and questions wait, or TIMEOUT_MS has passed (0: no
 * bound). Returns: how many wait. */
KEZEK_API uint32_t kezek_connection_run(struct kezek_connection *connection, uint32_t waiting_max,
                                        uint32_t timeout_ms);

/* ---- Glue to another event loop ---- */

KEZEK_API struct kezek_client *kezek_client_create(const struct kezek_options *options,
                                                   struct kezek_error *error);
/* Everything that still waits is answered with KEZEK_CLOSED first. */
KEZEK_API void kezek_client_destroy(struct kezek_client *client);

enum kezek_want {
    KEZEK_WANT_NOTHING,
    KEZEK_WANT_CONNECT, /* connect to the address, then call kezek_client_on_connected() */
    KEZEK_WANT_CLOSE,   /* close the connection, then call kezek_client_on_closed() */
};

/* What the I/O should do now; ask after every other call. OUT_ADDRESS: "host:port". */
KEZEK_API enum kezek_want kezek_client_want(struct kezek_client *client,
                                            char out_address[KEZEK_ADDRESS_SIZE]);

/* For I/O that can connect to many addresses at once, and so finds the nearest node. After this
 * call kezek_client_want() names them one after the other, until it wants nothing more. The I/O
 * keeps the connection that is there first, and closes the others without a word. It tells the two
 * calls with an address what became of them. KEZEK_WANT_CLOSE is about all that are left. */
KEZEK_API void kezek_client_race(struct kezek_client *client);
KEZEK_API void kezek_client_on_connected_to(struct kezek_client *client, uint64_t now_ms,
                                            const char *address);
KEZEK_API void kezek_client_on_refused(struct kezek_client *client, uint64_t now_ms,
                                       const char *address, const char *reason);

/* What the I/O did, at NOW_MS of a monotonic clock. */
KEZEK_API void kezek_client_on_connected(struct kezek_client *client, uint64_t now_ms);
KEZEK_API void kezek_client_on_closed(struct kezek_client *client, uint64_t now_ms,
                                      const char *reason);
KEZEK_API void kezek_client_on_bytes(struct kezek_client *client, uint64_t now_ms,
                                     const uint8_t *bytes, size_t size);

/* Returns: how many bytes wait to be sent, at OUT_BYTES, valid until the next call. */
KEZEK_API size_t kezek_client_output(struct kezek_client *client, const uint8_t **out_bytes);
KEZEK_API void kezek_client_on_sent(struct kezek_client *client, size_t size);

/* Call kezek_client_on_tick() before each wait, and wait no longer than until the deadline
 * (UINT64_MAX: none; 0: something was asked since the last tick). */
KEZEK_API void kezek_client_on_tick(struct kezek_client *client, uint64_t now_ms);
KEZEK_API uint64_t kezek_client_deadline(const struct kezek_client *client);

/* Returns: milliseconds of the system's monotonic clock. */
KEZEK_API uint64_t kezek_now_ms(void);

#ifdef __cplusplus
}
#endif

#endif
