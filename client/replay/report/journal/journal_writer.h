/* SPDX-License-Identifier: Apache-2.0 */
/* The writer of the journal, a CSV file with one row for each entry.
 *
 * The writer has a state machine of its own, which stays one entry behind the caller's. Values from
 * before an entry are read from it, so the journal needs no knowledge of what the rules change. */
#ifndef KZ_JOURNAL_JOURNAL_WRITER_H
#define KZ_JOURNAL_JOURNAL_WRITER_H

#include "client/replay/report/entry_summary.h"
#include "client/replay/report/phrase.h"

struct kz_journal_writer {
    struct kz_csv *csv;
    struct kz_machine *before;
    /* The fields of the latest entries whose values the state machine does not keep. */
    struct kz_phrase membership;
    struct kz_phrase fingerprint;
};

/* Writes the header row to CSV. The writer takes ownership of EMPTY, a new state machine. */
void kz_journal_writer_init(struct kz_journal_writer *writer, struct kz_csv *csv,
                            struct kz_machine *empty);
void kz_journal_writer_finish(struct kz_journal_writer *writer);

/* Writes the row of ENTRY, which MACHINE has just applied and ACTION summarizes. KINDS is a bit
 * mask of the reasons why an auditor should review it (enum kz_finding_kind). */
void kz_journal_writer_row(struct kz_journal_writer *writer, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_action *action,
                           uint32_t kinds);

/* Moves past ENTRY. Call it for every entry of the ledger, after writing its row if it has one. */
void kz_journal_writer_advance(struct kz_journal_writer *writer, const struct kz_entry *entry,
                               const struct kz_action *action);

#endif
