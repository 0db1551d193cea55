/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares OpenSSL at a program's start, so that a failed verification always means a wrong
 * signature. Libraries must not use this file. */
#ifndef KZ_CRYPTO_PROGRAM_START_H
#define KZ_CRYPTO_PROGRAM_START_H

#include "client/common/crypto/self_test.h"

/* Runs the self-test for USE. If it fails, prints the reason after PROGRAM's name and returns
 * false, and the program must exit with 1. This must be the process's first use of OpenSSL.
 *
 * It also installs an allocator that aborts the process with a message when memory runs out.
 * OpenSSL 3.0 loads each algorithm on first use. If an allocation fails at that moment, the
 * algorithm stays unavailable for the life of the process. A node would then refuse every
 * connection, and an audit every signature. */
bool kz_crypto_start(const char *program, enum kz_crypto_use use);

#endif
