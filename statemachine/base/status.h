/* SPDX-License-Identifier: Apache-2.0 */
/* A status tells how something outside the rules failed: disk, network, memory, bytes from outside.
 * It is local to a process and never replicated. If the rules refuse something, that is an enum
 * kz_result. */
#ifndef KZ_BASE_STATUS_H
#define KZ_BASE_STATUS_H

enum kz_status {
    KZ_OK = 0,
    KZ_NO_MEMORY,   /* an allocation failed */
    KZ_MALFORMED,   /* bytes from outside have a wrong form */
    KZ_CORRUPT,     /* stored bytes differ from what was written */
    KZ_NEWER,       /* a format or protocol version that this build does not know */
    KZ_TOO_LARGE,   /* over a bound */
    KZ_NOT_FOUND,   /* no such entry, file or key */
    KZ_EXISTS,      /* already there */
    KZ_MISMATCH,    /* belongs to another cluster, node or ledger */
    KZ_LOCKED,      /* another process holds the directory */
    KZ_IO,          /* the disk or the network failed */
    KZ_NO_SPACE,    /* the disk or the map is full */
    KZ_POISONED,    /* an earlier commit failed: no more writes before a restart */
    KZ_UNAVAILABLE, /* no leader, no majority, no trusted clock, or not yet */
    KZ_USAGE,       /* a caller's or an operator's mistake */
};

/* Returns: a short English name, for logs; never NULL. */
const char *kz_status_text(enum kz_status status);

/* A status, and a sentence for the operator: what failed, where, and what to do. */
struct kz_error {
    enum kz_status status;
    char text[512];
};

/* Fills ERROR, if it is not NULL, and returns STATUS. So a failing function can end with
 * `return kz_error_set(error, KZ_IO, "cannot open %s: %s", path, reason);`. */
enum kz_status kz_error_set(struct kz_error *error, enum kz_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
