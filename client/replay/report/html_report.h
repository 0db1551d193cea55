/* SPDX-License-Identifier: Apache-2.0 */
/* The report as one HTML page without outside resources. The same figures give the same bytes. */
#ifndef KZ_REPORT_HTML_REPORT_H
#define KZ_REPORT_HTML_REPORT_H

#include "client/replay/report/findings.h"
#include "client/replay/report/html_writer.h"
#include "client/replay/report/statistics.h"

struct kz_report_data {
    const struct kz_statistics *figures;
    const struct kz_machine *machine; /* after the last entry */
    uint64_t agreed;                  /* `digest` and `checkpoint` entries that were right */
    uint64_t signed_up_to; /* the last entry that the nodes of a cluster file signed; 0: none */
    const struct kz_findings *notices;
    const char *root; /* of the Merkle tree, as hex */
};

/* Writes the page in LANGUAGE, that of PAPER's catalogue. The file's own error flag tells whether
 * all was written. */
void kz_page_write(const struct kz_html *paper, const char *language,
                   const struct kz_report_data *findings);

#endif
