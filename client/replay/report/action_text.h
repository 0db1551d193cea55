/* SPDX-License-Identifier: Apache-2.0 */
/* A deed in words: as a row for a spreadsheet, or as a line of text. */
#ifndef KZ_REPORT_ACTION_TEXT_H
#define KZ_REPORT_ACTION_TEXT_H

#include "client/replay/report/actions.h"
#include "client/replay/report/csv.h"

/* Write the heads of the columns, and the row of DEED. KINDS: what it is to be looked at for
 * (findings.h). MACHINE has just applied its entry. */
void kz_describe_columns(struct kz_csv *sheet);
void kz_describe_row(struct kz_csv *sheet, const struct kz_machine *machine,
                     const struct kz_action *deed, uint32_t kinds);

/* Writes a cell: whether a paper was shown; nothing where none is needed. */
void kz_describe_paper(struct kz_csv *sheet, const struct kz_action *deed);

/* Writes the author of DEED: "clerk 12". */
void kz_describe_author(const struct kz_catalogue *catalogue, const struct kz_action *deed,
                        char *out, size_t size);

/* Prints a line: the entry, its local time, its author, and what it did: "72  2025-09-03 02:41
 * clerk 12: Change of category, № 52, no priority → out of turn". The names are those that MACHINE
 * has now. */
void kz_describe_line(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                      const struct kz_action *deed, FILE *out);

#endif
