/* SPDX-License-Identifier: Apache-2.0 */
/* The functions that the WebAssembly module imports from the page, besides WASI.
 * client/portal/src/auditPage/engine/instance.ts implements them. */
#ifndef KZ_PAGE_PLATFORM_HOST_H
#define KZ_PAGE_PLATFORM_HOST_H

#include <stddef.h>
#include <stdint.h>

#define KZ_HOST(name) __attribute__((import_module("host"), import_name(name)))

/* Reports that DONE of TOTAL entries have been processed. */
KZ_HOST("progress") void kz_host_progress(double done, double total);

/* Has the parameters of kz_signature_verify(). The answer may be an assumption, but the page
 * discards the outcome of a command that got a wrong answer. */
KZ_HOST("verify")
bool kz_host_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                    const uint8_t *signature);

/* Ends the command without an outcome. */
[[noreturn]] KZ_HOST("out_of_memory") void kz_host_out_of_memory(void);

#endif
