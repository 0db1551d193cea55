/* SPDX-License-Identifier: Apache-2.0 */
/* The writer of the journal, a CSV file with the entries and their effects.
 *
 * An entry's first row describes the entry and the objects that it names. Every other application,
 * territory or group of places that it changed has a further row, so no cell grows with the ledger.
 *
 * The writer has a state machine of its own, which stays one entry behind the caller's. Values from
 * before an entry are read from it, so the journal needs no knowledge of what the rules change. */
#ifndef KZ_JOURNAL_JOURNAL_WRITER_H
#define KZ_JOURNAL_JOURNAL_WRITER_H

#include "client/replay/explain/entry_changes.h"
#include "client/replay/report/entry_summary.h"
#include "client/replay/report/phrase.h"

struct kz_journal_writer {
    struct kz_csv *csv;
    struct kz_machine *before;
    /* The fields of the latest entries whose values the state machine does not keep. */
    struct kz_phrase membership;
    struct kz_phrase fingerprint;
    struct kz_entry_changes changes;
    /* Returns true if the journal includes TERRITORY, which is 0 for a row that has none. */
    bool (*selects)(const void *context, uint32_t territory);
    const void *context;
    uint64_t row_count;
};

/* Writes the header row to CSV. The writer takes ownership of EMPTY, a new state machine. */
void kz_journal_writer_init(struct kz_journal_writer *writer, struct kz_csv *csv,
                            struct kz_machine *empty,
                            bool (*selects)(const void *context, uint32_t territory),
                            const void *context);
void kz_journal_writer_finish(struct kz_journal_writer *writer);

/* Writes the rows of ENTRY, which MACHINE has just applied and ACTION summarizes. KINDS is a bit
 * mask of the reasons why an auditor should review it (enum kz_finding_kind). */
void kz_journal_writer_rows(struct kz_journal_writer *writer, const struct kz_machine *machine,
                            const struct kz_entry *entry, const struct kz_action *action,
                            uint64_t kinds);

/* Moves past ENTRY. Call it for every entry of the ledger, after writing its rows, if any. */
void kz_journal_writer_advance(struct kz_journal_writer *writer, const struct kz_entry *entry,
                               const struct kz_action *action);

#endif
