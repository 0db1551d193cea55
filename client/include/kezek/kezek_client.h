/* SPDX-License-Identifier: Apache-2.0 */
/* libkezek: the non-blocking API, which delivers results to callbacks.
 *
 * You make requests on a struct kezek_client. The client performs no network I/O itself, so one of
 * the following must do that for it:
 *   - A struct kezek_connection. This suits a program that starts many requests and then waits
 *     for them, or that has its own poll() loop.
 *   - The adapter in <kezek/kezek_uv.h>, which runs on a libuv loop.
 *   - Your own adapter for any other event loop.
 *
 * The rules in <kezek/kezek.h> about memory, threads and fork() also apply here. A callback may
 * start and cancel requests and watches. It must not destroy the client, make a blocking call on
 * it, wait for its I/O, or pass it bytes or the time.
 */
#ifndef KEZEK_CLIENT_H
#define KEZEK_CLIENT_H

#include <kezek/kezek.h>
#include <poll.h>

#ifdef __cplusplus
extern "C" {
#endif

struct kezek_client;

/* ---- Requests ---- */

typedef void (*kezek_outcome_callback)(void *data, const struct kezek_outcome *outcome);
typedef void (*kezek_answer_callback)(void *data, const struct kezek_answer *answer);
typedef void (*kezek_changed_callback)(void *data, const struct kezek_changed *changed);

/* These functions start a command, a query or a cluster change, and return immediately. CALLBACK is
 * called later with DATA, exactly once, either during the client's I/O or from
 * kezek_client_destroy().
 *
 * Commands that are submitted before the output is next sent are batched. Commands enter the ledger
 * in the order of submission, whatever causes a retry (guarantee G32). A command that is
 * `independent` takes no part in that order. After a command has failed, later ones continue. To
 * prevent a gap, cancel them in its callback.
 *
 * Before you submit the same command again, set its `submitted` member to false, unless its outcome
 * was KEZEK_UNKNOWN or KEZEK_CLOSED.
 *
 * Each function returns KEZEK_OK if the request was started. Otherwise ERROR has the reason, and
 * CALLBACK is not called.
 */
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

/* Submits a RECORD of SIZE bytes that is already encoded (docs/reference/ledger-format.md). The
 * record must have a request id, and its time must be zero. */
KEZEK_API enum kezek_code kezek_client_submit_record(struct kezek_client *client,
                                                     const uint8_t *record, size_t size,
                                                     kezek_outcome_callback callback, void *data,
                                                     struct kezek_error *error);

/* Does the same, but only if the record's object has REVISION (see struct kezek_command). */
KEZEK_API enum kezek_code kezek_client_submit_record_if(struct kezek_client *client,
                                                        const uint8_t *record, size_t size,
                                                        uint32_t revision,
                                                        kezek_outcome_callback callback, void *data,
                                                        struct kezek_error *error);

/* Cancels all pending requests and the watch that were started with DATA. Their callbacks are not
 * called again, so DATA may be freed, unless the options' `on_state` uses it too. A command or a
 * cluster change that was already sent may still take effect. */
KEZEK_API void kezek_client_cancel(struct kezek_client *client, const void *data);

/* Returns the number of commands, queries and cluster changes that are pending. A cancelled one
 * counts until the next round of I/O. */
KEZEK_API uint32_t kezek_client_waiting(const struct kezek_client *client);

/* Reports a forbidden call, also one that was ignored because its function returns no code. Returns
 * KEZEK_USAGE with the reason for the latest such call, or KEZEK_OK if there was none since this
 * function was last called. It does not report invalid arguments.
 *
 * If another process has used the client since a fork, an attempt to perform I/O also ends the
 * watch and the pending queries with KEZEK_USAGE. Pending commands and cluster changes complete
 * with KEZEK_UNKNOWN, because the other process may execute them. */
KEZEK_API enum kezek_code kezek_client_misuse(struct kezek_client *client,
                                              struct kezek_error *error);

/* ---- Keys ---- */

/* Returns the 32-byte hash of the client's public key. An administrator registers the client by
 * writing this value as the `key_hash` of an "actor" entry. The pointer is valid until the client
 * is destroyed. */
KEZEK_API const uint8_t *kezek_client_key_hash(const struct kezek_client *client);

/* The size of a buffer for a token, including its NUL. */
#define KEZEK_TOKEN_SIZE 2048

/* Writes a token that authenticates one request to the HTTP API with the client's key, for example
 * a request for the feed of changes. The role `portal` sends it as "Kezek-Partner: TOKEN", and all
 * other roles as "Authorization: Staff TOKEN". It is a compact JWS with the system clock's time,
 * and expires after five minutes, so sign each attempt again.
 *
 * METHOD is "GET" or "POST". PATH is exactly what is sent, with its query string and its
 * percent-encoding, and has at most 1,023 bytes. BODY has BODY_SIZE bytes, or is NULL if the
 * request has no body.
 *
 * The function needs no node and does not change the client, so a callback or another thread may
 * call it at any time before the client is destroyed. Returns KEZEK_OK, KEZEK_USAGE if METHOD or
 * PATH is invalid, or KEZEK_NO_MEMORY. */
KEZEK_API enum kezek_code kezek_client_sign_request(const struct kezek_client *client,
                                                    const char *method, const char *path,
                                                    const void *body, size_t body_size,
                                                    char out_token[KEZEK_TOKEN_SIZE],
                                                    struct kezek_error *error);

/* Writes a cluster file for the client's cluster to OUT, as a NUL-terminated string. Returns the
 * length of the string. Returns 0 if the client does not know a cluster yet, or if the string needs
 * more than CAPACITY bytes. A capacity of 65,536 bytes is always sufficient. */
KEZEK_API size_t kezek_client_describe(const struct kezek_client *client, char *out,
                                       size_t capacity);

/* ---- Watching the ledger ---- */

/* A ledger entry that has been applied. */
struct kezek_entry {
    uint64_t index, term;
    int64_t time;          /* The entry's time, in milliseconds since 1970 UTC. */
    const char *result;    /* The result of applying the queue rules, such as "ok". */
    const uint8_t *record; /* The encoded entry (docs/reference/ledger-format.md). */
    size_t size;
};

/* Decodes ENTRY into OUT_COMMAND. Set the `size` member of OUT_COMMAND before the call.
 *
 * The type, the actor and the request id are always decoded. The other fields are decoded for
 * commands and for the leader's scheduled entries ("publish", "morning" and "grant"), but not for
 * the cluster's internal entries, such as "membership".
 *
 * Returns KEZEK_OK, or KEZEK_PROTOCOL if the entry's format is too new for this library.
 */
KEZEK_API enum kezek_code kezek_entry_read(const struct kezek_entry *entry,
                                           struct kezek_command *out_command,
                                           struct kezek_error *error);

/* The callback of a watch (a subscription to ledger entries). It is called in three cases:
 * - COUNT is greater than 0: ENTRIES holds the next COUNT entries.
 * - COUNT is 0 and ENTRIES is not NULL: the watch has caught up, and waits for new entries.
 * - ENTRIES is NULL: the watch has ended, and kezek_client_watch_end() returns the reason. */
typedef void (*kezek_entries_callback)(void *data, const struct kezek_entry *entries,
                                       uint32_t count);

/* Starts a watch, which passes every applied entry from index FROM (at least 1) onwards to
 * CALLBACK. Entries arrive in order and without gaps, even across reconnections, until the watch
 * is cancelled or the client is destroyed. A client can have only one watch at a time. */
KEZEK_API enum kezek_code kezek_client_watch(struct kezek_client *client, uint64_t from,
                                             kezek_entries_callback callback, void *data,
                                             struct kezek_error *error);

/* Starts a watch that passes every entry after LAST to CALLBACK. LAST is the newest entry that the
 * program has already stored, and only its members `index`, `record` and `size` are used. If the
 * cluster's ledger does not have the same entry at that index, the watch ends with
 * KEZEK_OTHER_LEDGER. */
KEZEK_API enum kezek_code kezek_client_watch_after(struct kezek_client *client,
                                                   const struct kezek_entry *last,
                                                   kezek_entries_callback callback, void *data,
                                                   struct kezek_error *error);

/* The reason why a watch has ended. */
struct kezek_watch_end {
    /* KEZEK_REFUSED if the client is not authorized to watch, KEZEK_OTHER_LEDGER if the cluster no
     * longer has an entry that the program received earlier, or KEZEK_USAGE if another process has
     * used the client since a fork. */
    enum kezek_code code;
    const char *text;
    /* After KEZEK_OTHER_LEDGER, the index of the last entry that the program received. */
    uint64_t index;
    /* If `code` is KEZEK_OTHER_LEDGER, this is the entry that the cluster now has at `index`, in
     * place of the one that the program received. It is NULL if the cluster's ledger ends before
     * `index`. The pointer is valid only during the watch's callback. */
    const struct kezek_entry *other;
    uint64_t ledger_end; /* If `other` is NULL, the last index of the cluster's ledger. */
};

/* Returns the reason why the last watch ended, or NULL if it is running, was cancelled or was
 * never started. After a watch has ended, the program may start another one. */
KEZEK_API const struct kezek_watch_end *kezek_client_watch_end(const struct kezek_client *client);

/* ---- Using a connection for I/O ---- */

/* Returns the client that underlies CONNECTION, on which you can start many requests at once. */
KEZEK_API struct kezek_client *kezek_connection_client(struct kezek_connection *connection);

/* Performs one round of I/O. It waits for an event for up to TIMEOUT_MS, but at most one second,
 * and then handles the event. A program that watches the ledger calls this function in a loop. */
KEZEK_API void kezek_connection_turn(struct kezek_connection *connection, uint32_t timeout_ms);

/* Supports a poll() loop of your own. Fills OUT_POLLED with the descriptor and the events to wait
 * for, and returns the maximum time to wait, in milliseconds. Call this function before each
 * poll(), and call kezek_connection_turn(connection, 0) afterwards. The descriptor never
 * changes. */
KEZEK_API int kezek_connection_pollfd(struct kezek_connection *connection,
                                      struct pollfd *out_polled);

/* Performs I/O until at most WAITING_MAX requests are pending, or until TIMEOUT_MS has passed. A
 * TIMEOUT_MS of 0 means no limit. Returns the number of requests that are still pending. */
KEZEK_API uint32_t kezek_connection_run(struct kezek_connection *connection, uint32_t waiting_max,
                                        uint32_t timeout_ms);

/* ---- Writing an adapter for another event loop ---- */

/* Creates a client without a connection. Returns the client, or NULL with ERROR filled in. */
KEZEK_API struct kezek_client *kezek_client_create(const struct kezek_options *options,
                                                   struct kezek_error *error);
/* Completes all pending requests with KEZEK_CLOSED, and then frees the client. The client of a
 * connection or of a libuv handle is destroyed only by its owner. */
KEZEK_API void kezek_client_destroy(struct kezek_client *client);

/* The actions that a client can request from its adapter. */
enum kezek_want {
    KEZEK_WANT_NOTHING,
    KEZEK_WANT_CONNECT, /* Connect to the address, then call kezek_client_on_connected(). */
    KEZEK_WANT_CLOSE,   /* Close the connection, then call kezek_client_on_closed(). */
};

/* Returns the action that the adapter must perform next. Call this function after every other call
 * on the client. For KEZEK_WANT_CONNECT, it writes "host:port" to OUT_ADDRESS. */
KEZEK_API enum kezek_want kezek_client_want(struct kezek_client *client,
                                            char out_address[KEZEK_ADDRESS_SIZE]);

/* These functions let an adapter find the nearest node by connecting to several addresses at once:
 * 1. Call kezek_client_race() to enable this mode.
 * 2. kezek_client_want() then returns one address per call, and finally KEZEK_WANT_NOTHING. Start a
 *    connection attempt for each address.
 * 3. Until an attempt succeeds, report each failed one with kezek_client_on_refused().
 * 4. Report the first successful attempt with kezek_client_on_connected_to(). Close the other
 *    attempts without reporting them.
 *
 * In this mode, KEZEK_WANT_CLOSE applies to all remaining attempts.
 */
KEZEK_API void kezek_client_race(struct kezek_client *client);
KEZEK_API void kezek_client_on_connected_to(struct kezek_client *client, uint64_t now_ms,
                                            const char *address);
KEZEK_API void kezek_client_on_refused(struct kezek_client *client, uint64_t now_ms,
                                       const char *address, const char *reason);

/* The adapter calls these functions when the connection is established, when it is closed, and when
 * bytes arrive. NOW_MS is the current time of a monotonic clock. */
KEZEK_API void kezek_client_on_connected(struct kezek_client *client, uint64_t now_ms);
KEZEK_API void kezek_client_on_closed(struct kezek_client *client, uint64_t now_ms,
                                      const char *reason);
KEZEK_API void kezek_client_on_bytes(struct kezek_client *client, uint64_t now_ms,
                                     const uint8_t *bytes, size_t size);

/* kezek_client_output() returns the number of bytes that are waiting to be sent, and points
 * OUT_BYTES to them. The bytes are valid until the next call on the client. Report how many of them
 * were sent with kezek_client_on_sent(). */
KEZEK_API size_t kezek_client_output(struct kezek_client *client, const uint8_t **out_bytes);
KEZEK_API void kezek_client_on_sent(struct kezek_client *client, size_t size);

/* These functions drive the client's timeouts. Before each wait for I/O, pass the current time to
 * kezek_client_on_tick(). Then wait at most until the time that kezek_client_deadline() returns.
 * That time is UINT64_MAX if no timer is running. It is 0 (do not wait) if a request was started
 * after the last call of kezek_client_on_tick(). */
KEZEK_API void kezek_client_on_tick(struct kezek_client *client, uint64_t now_ms);
KEZEK_API uint64_t kezek_client_deadline(const struct kezek_client *client);

/* Returns the time of the system's monotonic clock, in milliseconds. */
KEZEK_API uint64_t kezek_now_ms(void);

#ifdef __cplusplus
}
#endif

#endif
