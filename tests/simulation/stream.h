/* SPDX-License-Identifier: Apache-2.0 */
/* A client that pipelines numbered commands in several SUBMITs, and retries them as libkezek does,
 * but without a timeout and without waiting for a node's first response. It compares the order of
 * their entries with their numbers.
 *
 * Invariants:
 * 1. When an ordered command gets its first entry, each earlier ordered command has one or has been
 *    refused without one. The entries therefore always form a prefix of the stream. If a refusal is
 *    lost with its connection, the command is resent, and may then be accepted late.
 * 2. The request id names the stream and the command. Its first eight bytes are zero, so it is none
 *    of the families' ids. */
#ifndef KZ_TEST_STREAM_H
#define KZ_TEST_STREAM_H

#include "tests/simulation/sim.h"

#define KZ_STREAM_COMMANDS_MAX 120

enum kz_stream_state { KZ_STREAM_UNSENT, KZ_STREAM_SENT, KZ_STREAM_SETTLED };

struct kz_stream_command {
    /* The caller sets these fields. */
    struct kz_entry entry;
    const uint8_t *code; /* A family's code, or NULL. */
    uint32_t revision;   /* The precondition, or 0. */
    bool is_independent;
    bool is_forged;
    bool was_outdated; /* True if its revision or code was wrong after some committed entry. */

    enum kz_stream_state state;
    bool is_uncertain; /* True if a response was lost, or was UNKNOWN. */
    bool is_overtaken; /* True if a later command has an entry, and this one had none then. */
    uint64_t tag;      /* Of the SUBMIT in which it was last sent. */
    uint64_t due_ms;   /* When it may be resent. */
    uint64_t index;    /* Of its first committed entry, or 0. */
    struct kz_answer answer;
};

struct kz_stream {
    struct kz_sim *sim;
    uint8_t number; /* From 1. */
    struct kz_sim_client client;
    uint64_t leader;      /* As the last WELCOME named it, or 0. */
    uint64_t heard_ms;    /* When it connected, got a response, or had nothing to wait for. */
    uint64_t ordered_tag; /* Of the last SUBMIT with ordered commands, or 0 to follow nothing. */
    bool is_interrupted;  /* True if an ordered command must be resent. */
    bool must_move;       /* True if it leaves its node. */
    uint32_t first_unsettled;
    uint32_t count;
    struct kz_stream_command commands[KZ_STREAM_COMMANDS_MAX];
};

/* Adds COMMAND to the end of STREAM, which must have room for it, and gives it a request id. */
void kz_stream_add(struct kz_stream *stream, const struct kz_stream_command *command);

/* Simulates one millisecond. Draws no random number while all commands are settled. */
void kz_stream_run(struct kz_stream *stream);

/* Returns the command of STREAM from which ENTRY was made, or NULL. */
struct kz_stream_command *kz_stream_find(struct kz_stream *stream, const struct kz_entry *entry);

/* Checks the order when the first entry of COMMAND is committed at INDEX. */
void kz_stream_on_entry(struct kz_stream *stream, struct kz_stream_command *command,
                        uint64_t index);

/* Compares the responses with the entries, once all commands are settled. */
void kz_stream_check_responses(const struct kz_stream *stream);

#endif
