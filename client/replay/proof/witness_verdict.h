/* SPDX-License-Identifier: Apache-2.0 */
/* Evaluates a pinned witness policy against a witnessed checkpoint. It performs no I/O.
 *
 * Invariants:
 * 1. A witness counts at most once, and only with a valid cosignature under the pinned origin.
 * 2. A ledger is called rewritten or too short only if a pinned witness cosigned the checkpoint,
 *    because anybody can write a note without cosignatures. The age does not matter for that.
 */
#ifndef KZ_PROOF_WITNESS_VERDICT_H
#define KZ_PROOF_WITNESS_VERDICT_H

#include "client/lib/trust/witness_policy.h"
#include "client/replay/proof/witnessed_checkpoint.h"

/* How far a witness's clock may be ahead if the policy limits the age. */
#define KZ_WITNESS_CLOCK_SKEW_S 3600
#define KZ_WITNESS_ANY_AGE      INT64_MIN
#define KZ_RESTARTS_MAX         (KZ_KEY_NAME_SIZE_MAX / (sizeof "/restart-1" - 1))

/* How the witnessed tree relates to the history that is being verified. */
enum kz_tree_relation {
    KZ_TREE_CONSISTENT, /* One is a prefix of the other. */
    KZ_TREE_DIFFERENT,  /* The ledger has another root at the witnessed size. */
    KZ_TREE_LONGER,     /* The ledger ends before the witnessed size. */
};

struct kz_tree_comparison {
    enum kz_tree_relation relation;
    /* The time of the last witnessed entry, in seconds since 1970, or 0 if the ledger is not at
     * hand. */
    int64_t last_time_s;
};

enum [[nodiscard]] kz_witnessed_outcome {
    KZ_WITNESSED,            /* At least one witness counts, and as many as are required. */
    KZ_WITNESSED_BY_TOO_FEW, /* Fewer count than are required, or none. */
    /* Enough count, but the last witnessed entry is older than the policy allows, or is dated in
     * the future. Witnesses cosign an old tree again on request, so a recent cosignature alone
     * proves no recent tree. Later entries prove nothing, because the department can still change
     * them. */
    KZ_WITNESSED_OLD_TREE,
    KZ_WITNESSED_NOTHING,      /* There is no witnessed checkpoint. */
    KZ_WITNESSED_OTHER_ORIGIN, /* The origin is not the pinned one. */
    KZ_WITNESSED_RESTART,      /* The origin is the pinned one, followed by "/restart-N". */
    KZ_WITNESSED_OTHER_ROOT,   /* Witnesses saw a different history. */
    KZ_WITNESSED_MORE,         /* Witnesses saw more entries than the ledger has. */
};

enum kz_cosignature_state {
    KZ_COSIGNATURE_MISSING,
    KZ_COSIGNATURE_INVALID, /* It has the pinned key's name and id, but does not verify. */
    KZ_COSIGNATURE_COUNTED,
    KZ_COSIGNATURE_TOO_OLD,
    KZ_COSIGNATURE_IN_FUTURE,
};

struct kz_witness_finding {
    enum kz_cosignature_state state;
    int64_t time_ms; /* The time of a valid cosignature, at most the year 9999. Otherwise 0. */
};

struct kz_witness_verdict {
    struct kz_witness_policy policy;
    enum kz_witnessed_outcome outcome;
    char origin[KZ_KEY_NAME_SIZE_MAX + 1]; /* The checkpoint's origin. */
    uint64_t size;                         /* The checkpoint's size. */
    /* For KZ_WITNESSED_RESTART, the lowest N of the restarts that the policy does not have. */
    uint64_t restart_index;
    /* The N of each "/restart-N" at the end of the pinned origin, the newest first. */
    unsigned pinned_restart_count;
    uint64_t pinned_restarts[KZ_RESTARTS_MAX];
    /* One finding for each of the policy's witnesses, or none if the origin is not the pinned
     * one. */
    unsigned finding_count;
    struct kz_witness_finding findings[KZ_WITNESSES_MAX];
    unsigned counted; /* The number of findings in the state KZ_COSIGNATURE_COUNTED. */
};

/* Evaluates the pinned POLICY. CHECKPOINT's size is 0 if there is none. NOW_S, in seconds since
 * 1970, matters only if POLICY limits the age. KZ_WITNESS_ANY_AGE in its place lifts that limit. */
void kz_witness_verdict_evaluate(const struct kz_witness_policy *policy,
                                 const struct kz_witnessed_checkpoint *checkpoint,
                                 struct kz_tree_comparison tree, int64_t now_s,
                                 struct kz_witness_verdict *out_verdict);

/* Returns true if VERDICT fails the verification. A policy that requires no witness fails only if a
 * witness contradicts the ledger. */
bool kz_witness_verdict_fails(const struct kz_witness_verdict *verdict);

/* Returns the number of entries that at least one counted witness saw as the ledger has them. */
uint64_t kz_witness_verdict_seen(const struct kz_witness_verdict *verdict);

#endif
