/* SPDX-License-Identifier: Apache-2.0 */
/* Status codes and error messages for failures outside the queue rules, such as disk, network and
 * memory errors or malformed input. A status is local to one process and is never replicated. A
 * refusal by the rules is not a status but an enum kz_result. */
#ifndef KZ_BASE_STATUS_H
#define KZ_BASE_STATUS_H

enum [[nodiscard]] kz_status {
    KZ_OK = 0,
    KZ_NO_MEMORY,   /* A memory allocation failed. */
    KZ_MALFORMED,   /* External input does not have the expected format. */
    KZ_CORRUPT,     /* Stored data differs from what was written. */
    KZ_NEWER,       /* This build does not support the format or protocol version. */
    KZ_TOO_LARGE,   /* A size or a count exceeds its limit. */
    KZ_NOT_FOUND,   /* The entry, file or key does not exist. */
    KZ_EXISTS,      /* The object to be created already exists. */
    KZ_MISMATCH,    /* The data belongs to a different cluster, node or ledger. */
    KZ_LOCKED,      /* Another process has locked the directory. */
    KZ_IO,          /* A disk or network operation failed. */
    KZ_NO_SPACE,    /* The disk or the LMDB map is full. */
    KZ_POISONED,    /* An earlier commit failed, so writes are refused until a restart. */
    KZ_UNAVAILABLE, /* There is no leader, quorum or trusted clock, or the service is not ready. */
    KZ_USAGE,       /* The caller or the operator made a mistake. */
};

/* Returns a short English name for STATUS, for use in log messages. The result is never NULL. */
const char *kz_status_text(enum kz_status status);

/* A status with an error message for the operator. The message says what failed, where it failed,
 * and what to do. */
struct kz_error {
    enum kz_status status;
    char text[512];
};

/* Stores STATUS and the formatted message in ERROR, unless ERROR is NULL. Returns STATUS, so that a
 * failing function can end with this statement:
 *   return kz_error_set(error, KZ_IO, "cannot open %s: %s", path, reason);
 */
enum kz_status kz_error_set(struct kz_error *error, enum kz_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
