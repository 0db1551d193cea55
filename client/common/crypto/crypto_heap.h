/* SPDX-License-Identifier: Apache-2.0 */
/* OpenSSL's memory. */
#ifndef KZ_CRYPTO_CRYPTO_HEAP_H
#define KZ_CRYPTO_CRYPTO_HEAP_H

/* Gives OpenSSL an allocator that ends the process with a sentence when no memory is left. OpenSSL
 * 3.0 loads its algorithms at their first use. If an allocation fails meanwhile, it goes on without
 * one of them for as long as the process lives: a node would refuse every connection.
 *
 * For programs, not for libraries: the process must not have used OpenSSL before. */
void kz_crypto_heap_install(void);

#endif
