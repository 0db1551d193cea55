/* SPDX-License-Identifier: Apache-2.0 */
/* Formats an action, which is the summary of one ledger entry (entry_summary.h), as a CSV row or as
 * a line of text. */
#ifndef KZ_REPORT_ACTION_TEXT_H
#define KZ_REPORT_ACTION_TEXT_H

#include "client/replay/report/csv.h"
#include "client/replay/report/entry_summary.h"

/* These two functions write the headings and the cells of a row, and do not end it. ACTION gives
 * the entry's index, time, author, name and result. SUBJECT, which may be ACTION, gives the other
 * cells and the UTC offset. KINDS is a bit mask of the reasons why an auditor should review the
 * action (enum kz_finding_kind). MACHINE has just applied the action's entry. */
void kz_action_text_columns(struct kz_csv *csv);
void kz_action_text_cells(struct kz_csv *csv, const struct kz_machine *machine,
                          const struct kz_action *action, const struct kz_action *subject,
                          uint64_t kinds);

/* Writes a CSV cell with a NAME from the ledger, in which control characters are escaped. */
void kz_action_text_name(struct kz_csv *csv, struct kz_text name);

/* Writes a CSV cell that says whether the clerk saw a supporting document for ACTION. The cell is
 * empty if none is required. */
void kz_action_text_evidence(struct kz_csv *csv, const struct kz_action *action);

/* Writes the author of ACTION to OUT, for example "clerk 12". */
void kz_action_text_author(const struct kz_catalogue *catalogue, const struct kz_action *action,
                           char *out, size_t size);

/* Writes a comma and the JSON member `author`. NEW_CODE_INDEX is omitted if it is 0. */
void kz_action_text_author_json(const struct kz_action *action, uint64_t new_code_index, FILE *out);

/* A buffer of this size holds any text of kz_action_text_effect(). */
#define KZ_ACTION_EFFECT_SIZE 8192

/* Writes what ACTION did to OUT, as one line without the index, the time and the author. Control
 * characters in names are escaped. A text that does not fit ends at a character boundary. */
void kz_action_text_effect(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                           const struct kz_action *action, char *out, size_t size);

/* Prints one line with the entry's index, local time, author and effect. Names are taken from the
 * current state of MACHINE. For example:
 *
 *   72  2025-09-03 02:41  clerk 12: Change of category, № 52, no priority → out of turn
 */
void kz_action_text_line(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                         const struct kz_action *action, FILE *out);

/* Like kz_action_text_line(), with TEXT in the place of the effect. */
void kz_action_text_line_with(const struct kz_catalogue *catalogue, const struct kz_action *action,
                              const char *text, FILE *out);

#endif
