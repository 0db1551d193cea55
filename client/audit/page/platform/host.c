/* SPDX-License-Identifier: Apache-2.0 */
/* Passes progress and signatures to the page, in place of the terminal and OpenSSL. */
#include "client/audit/page/platform/host.h"

#include "client/common/crypto/signature.h"
#include "log/backup/progress_line.h"

struct kz_progress_line kz_progress_line_start(const char *verb, uint64_t total)
{
    return (struct kz_progress_line){.verb = verb, .total = total};
}

void kz_progress_line_show(struct kz_progress_line *progress, uint64_t done)
{
    kz_host_progress((double)done, (double)progress->total);
}

void kz_progress_line_end(const struct kz_progress_line *progress)
{
    (void)progress;
}

bool kz_signature_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                         const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    return kz_host_verify(spki, spki_size, text, text_size, signature);
}
