/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's knowledge of one witness, and the meaning of each response to `add-checkpoint`
 * (C2SP tlog-witness). This module performs no I/O, and takes the time as an argument.
 *
 * Invariants:
 * 1. Only a valid cosignature ends the state KZ_WITNESS_FORK.
 * 2. A witness is not due within its interval, whatever its last response was.
 */
#ifndef KZ_WITNESS_WITNESS_H
#define KZ_WITNESS_WITNESS_H

#include "client/replay/proof/witnessed_checkpoint.h"

enum kz_witness_state {
    KZ_WITNESS_WAITING, /* It has not been asked yet. */
    KZ_WITNESS_COSIGNED,
    KZ_WITNESS_UNREACHABLE,
    KZ_WITNESS_UNKNOWN_LOG,
    KZ_WITNESS_UNKNOWN_KEY,
    KZ_WITNESS_INVALID,
    KZ_WITNESS_AHEAD, /* It has a larger tree, probably from another gateway. */
    KZ_WITNESS_FORK,  /* It has seen a history that this ledger does not continue. */
    KZ_WITNESS_STATE_END,
};

extern const char *const kz_witness_state_names[KZ_WITNESS_STATE_END];

struct kz_witness_time {
    uint64_t monotonic_ms;
    int64_t wall_s; /* Seconds since 1970. */
};

struct kz_witness {
    struct kz_verifier_key key;
    enum kz_witness_state state;
    char problem[200]; /* The reason for the state, or "". It never quotes the witness. */
    /* The tree size and the time of its last cosignature, or 0 if it has given none. */
    uint64_t cosigned_size;
    int64_t cosigned_time_s;
    /* The gateway's time at that cosignature, or at which the witness was first configured. */
    int64_t silent_since_s;
    uint64_t reported_size; /* The size of its tree, as far as the gateway knows. */
    uint64_t due_ms;        /* The time of the next retry, or of the renewal of the cosignature. */
    uint64_t pause_ms;    /* The pause before the next retry, or 0 if the last request succeeded. */
    uint64_t interval_ms; /* The shortest time between two rounds that include it, or 0. */
    uint64_t interval_end_ms; /* The end of the last interval, or 0 before the first. */
    int64_t retry_time_s;     /* The time that its last response named in Retry-After, or 0. */
};

/* A finished `add-checkpoint` request. */
struct kz_witness_response {
    const struct kz_witnessed_checkpoint *checkpoint;
    uint64_t old_size;
    bool may_repeat;     /* True if the caller would repeat the request with another old size. */
    unsigned status;     /* The HTTP status, or 0 if no complete response arrived. */
    const char *failure; /* The reason if `status` is 0. */
    const char *body;
    size_t body_size;
    int64_t retry_after_s; /* The pause that the header Retry-After asks for, or 0. */
};

enum [[nodiscard]] kz_witness_outcome {
    KZ_WITNESS_OUTCOME_COSIGNED,
    KZ_WITNESS_OUTCOME_REPEAT, /* The witness has corrected the old size. */
    KZ_WITNESS_OUTCOME_FAILED,
};

/* Returns the time from which all working ones of the COUNT WITNESSES can share a round again. */
uint64_t kz_witnesses_joint_round_ms(const struct kz_witness *witnesses, unsigned count);

/* Returns true if WITNESS should receive the newest checkpoint now. HAS_COSIGNED says whether it
 * has already cosigned that checkpoint. It skips a round whose interval would make it miss the
 * joint round at JOINT_MS. */
bool kz_witness_is_due(const struct kz_witness *witness, bool has_cosigned, uint64_t now_ms,
                       uint64_t joint_ms);

/* Records that WITNESS takes part in a round that begins now. */
void kz_witness_begin_interval(struct kz_witness *witness, uint64_t now_ms);

/* After the state file was read, continues a pause that the witness asked for, or the interval
 * after its last cosignature. A witness that failed otherwise is due at once. */
void kz_witness_resume(struct kz_witness *witness, struct kz_witness_time now);

/* Returns the old size for a request with a checkpoint of SIZE entries. */
uint64_t kz_witness_old_size(const struct kz_witness *witness, uint64_t size);

/* Updates WITNESS with RESPONSE. OUT_COSIGNATURE is set if the outcome is a cosignature. */
enum kz_witness_outcome kz_witness_take_response(struct kz_witness *witness,
                                                 const struct kz_witness_response *response,
                                                 struct kz_witness_time now,
                                                 struct kz_cosignature *out_cosignature);

/* Puts WITNESS into the state KZ_WITNESS_FORK. */
void kz_witness_set_fork(struct kz_witness *witness);

/* Returns the time since the last cosignature, and whether that is a day or more. */
int64_t kz_witness_silent_s(const struct kz_witness *witness, int64_t now_s);
bool kz_witness_is_silent(const struct kz_witness *witness, int64_t now_s);

#endif
