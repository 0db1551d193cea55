/* SPDX-License-Identifier: Apache-2.0 */
/* The write path that all handlers share. It reads the idempotency key, submits a command to the
 * cluster, and waits until the gateway's mirror has applied the entry. */
#ifndef KZ_API_SUBMIT_H
#define KZ_API_SUBMIT_H

#include "client/gateway/api/call/call.h"

/* The state of an API call that submits a command. It is freed when the response is sent. */
struct kz_write {
    struct kz_call *call;
    struct kezek_client *client; /* The libkezek client that submits the command. */
    uint8_t request[KZ_ID_SIZE];
    uint64_t index;   /* The index of the ledger entry that the command produced. */
    bool is_repeated; /* True if this is a retry, and the entry already existed. */
    void (*done)(struct kz_write *write);
    /* An optional callback that runs as soon as the cluster has accepted or refused the command. It
     * does not run if the command is a retry whose first attempt is already in the ledger. */
    void (*on_decided)(struct kz_write *write);
    /* An optional callback that takes over if the request id belongs to a different command. It
     * runs at most once, and must submit again or respond. */
    void (*on_conflict)(struct kz_write *write);
    /* For resting_application.h, the callback that responds once the application rests. */
    void (*after_rest)(struct kz_write *write);
    bool is_confirmed;         /* True if the new application carries KZ_POPULATION_MARKER. */
    uint8_t child[KZ_ID_SIZE]; /* The child's pseudonym, if the command creates an application. */
    /* Some commands register an actor, which is a public key with a role. For such a command, this
     * is the new actor's ID. */
    uint32_t new_actor;
    /* If the command is a clerk's signed request for a family's kindergarten place, this is the
     * kindergarten's ID. It is 0 for all other commands. */
    uint32_t kindergarten;
    /* The object that kz_write_begin_edit() named, and the next write in the gateway's `edits`. */
    uint32_t edited_territory;
    uint32_t edited_kindergarten;
    struct kz_write *next_edit;
};

/* Parses a request id, given as 32 hexadecimal digits or as a UUID. Returns false if it is
 * invalid. */
bool kz_write_read_id(const char *text, uint8_t out[static KZ_ID_SIZE]);

/* Begins a write whose request id is CALL's Idempotency-Key. If that header is missing or invalid,
 * sends an error response and returns NULL. */
struct kz_write *kz_write_begin(struct kz_call *call);

/* Like kz_write_begin(), for an entry of TYPE. The request ids that create actors or kindergartens
 * are accepted only for that type. They are predictable, so any visitor could otherwise use them
 * up. */
struct kz_write *kz_write_begin_typed(struct kz_call *call, enum kz_entry_type type);

/* Begins a write without an Idempotency-Key. The write gets a random request id, and is submitted
 * through the libkezek client CLIENT. */
struct kz_write *kz_write_begin_random(struct kz_call *call, struct kezek_client *client);

/* Registers WRITE as an edit of KINDERGARTEN or, if that is 0, of TERRITORY, until it responds. The
 * mirror does not show a write that is in flight, so two edits of the same version would both pass
 * the comparison with `seen`. If another edit of the object is in flight, therefore, responds with
 * `busy` and returns false. Requests without `seen` or without the right to edit are exempt. */
bool kz_write_begin_edit(struct kz_write *write, uint32_t territory, uint32_t kindergarten);

/* Submits COMMAND to the cluster, with the request id of WRITE. On success, waits until the
 * gateway's mirror has applied the new entry, and then calls DONE. DONE must respond with
 * kz_write_reply(). On failure, sends an error response and does not call DONE. */
void kz_write_submit(struct kz_write *write, struct kezek_command *command,
                     void (*done)(struct kz_write *write));

/* Submits RECORD, an encoded command that staff signed, with the request id that RECORD contains.
 * On success, waits until the gateway's mirror has applied the new entry, and then calls DONE,
 * which must respond. On failure, sends an error response and does not call DONE. */
void kz_write_submit_record(struct kz_write *write, const uint8_t *record, size_t size,
                            void (*done)(struct kz_write *write));

/* Continues WRITE with the OUTCOME of a command that the caller submitted itself, as
 * kz_write_submit() would. The caller must have set `done`. */
void kz_write_conclude(struct kz_write *write, const struct kezek_outcome *outcome);

/* Each of these functions sends a response and frees WRITE. */
void kz_write_reply(struct kz_write *write, unsigned status, json_t *json);
void kz_write_reply_error(struct kz_write *write, const char *code, const char *detail);

void kz_write_reply_problem(struct kz_write *write, const struct kz_problem *problem);

/* Returns true if the mirror has an entry with the request id REQUEST. It then writes the entry's
 * index and result to OUT_INDEX and OUT_RESULT, each of which may be NULL. */
bool kz_write_is_in_ledger(const struct kz_call *call, const uint8_t request[static KZ_ID_SIZE],
                           uint64_t *out_index, enum kz_result *out_result);

/* Converts OUTCOME, libkezek's report of a failed command, to an HTTP error response. Sends that
 * response and frees WRITE. */
void kz_write_reply_outcome(struct kz_write *write, const struct kezek_outcome *outcome);

#endif
