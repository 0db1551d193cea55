/* SPDX-License-Identifier: Apache-2.0 */
/* A memory allocator for OpenSSL that aborts instead of failing. */
#ifndef KZ_CRYPTO_CRYPTO_HEAP_H
#define KZ_CRYPTO_CRYPTO_HEAP_H

/* Installs an OpenSSL allocator that aborts the process with a message when memory runs out.
 * OpenSSL 3.0 loads each algorithm on first use. If an allocation fails at that moment, the
 * algorithm stays unavailable for the life of the process, and a node would refuse every
 * connection.
 *
 * Only programs may call this function, not libraries, because it must run before any other use of
 * OpenSSL.
 */
void kz_crypto_heap_install(void);

#endif
