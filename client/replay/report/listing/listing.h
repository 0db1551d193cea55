/* SPDX-License-Identifier: Apache-2.0 */
/* The complete list of a ledger's findings for auditors: the ranked favours, and then the entries
 * to review. It identifies families, so it is not for the public. */
#ifndef KZ_REPORT_LISTING_LISTING_H
#define KZ_REPORT_LISTING_LISTING_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/favour/favours.h"
#include "client/replay/report/action_text.h"
#include "client/replay/report/findings.h"

#include <stdio.h>

#define KZ_LISTING_TEXT_SIZE 1024

struct kz_listing {
    struct kz_favour_options options;
    struct kz_favours *favours; /* The caller passes it to kz_favours_prepare(). */
    struct kz_findings findings;
    KZ_ARRAY(struct kz_action) actions; /* The entries that a favour may name, by index. */
    /* The last entry that the nodes of a cluster file signed, or 0. */
    uint64_t signed_up_to;
    bool has_former_keys; /* True if the present voters did not sign it. */
    /* kz_listing_conclude() sets the other members. */
    const struct kz_favour_list *list;
    const struct kz_machine *machine;
    const struct kz_catalogue *catalogue;
};

void kz_listing_init(struct kz_listing *listing, const struct kz_favour_options *options);
void kz_listing_finish(struct kz_listing *listing);

/* Takes the entry that MACHINE has just applied, like kz_findings_take(). */
bool kz_listing_take(struct kz_listing *listing, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer);

/* Ends the collection. MACHINE and CATALOGUE must outlive the calls of the functions below. */
void kz_listing_conclude(struct kz_listing *listing, const struct kz_machine *machine,
                         const struct kz_catalogue *catalogue);

/* Writes the list in FORMAT, which is "table", "csv" or "json". The caller detects write errors
 * with ferror(). The JSON object begins with the LEVEL and the STATUS text of the ledger's
 * verification. If the listing was not concluded, nothing else is written. */
void kz_listing_write(const struct kz_listing *listing, const char *format, const char *level,
                      const char *status, FILE *out);

/* ---- The three formats, and what they share ---- */

void kz_listing_write_text(const struct kz_listing *listing, FILE *out);
void kz_listing_write_csv(const struct kz_listing *listing, FILE *out);
void kz_listing_write_json(const struct kz_listing *listing, const char *level, const char *status,
                           FILE *out);

/* Writes ACTION as a JSON object. KIND is KZ_FINDING_END unless ACTION is itself a finding. */
void kz_listing_write_entry(const struct kz_listing *listing, enum kz_finding_kind kind,
                            const struct kz_action *action, FILE *out);

/* Returns the summary of the entry INDEX, which a favour names. */
const struct kz_action *kz_listing_action(const struct kz_listing *listing, uint32_t index);

/* Formats the permanent name of FAVOUR, such as "F1234". */
void kz_listing_format_name(const struct kz_listing *listing, const struct kz_favour *favour,
                            char out[static KZ_FINDING_NAME_SIZE]);

const char *kz_listing_sign_name(enum kz_favour_sign sign);
const char *kz_listing_outcome_name(enum kz_favour_outcome outcome);

/* Names the author of ACTION, so that the actor's number cannot be taken for a kindergarten's. */
void kz_listing_format_author(const struct kz_listing *listing, const struct kz_action *action,
                              char out[static KZ_LISTING_TEXT_SIZE]);

/* Describes SITTING: its kindergarten, its children, and how many went to each language. */
void kz_listing_format_sitting(const struct kz_listing *listing, const struct kz_sitting *sitting,
                               char out[static KZ_ACTION_EFFECT_SIZE]);

/* These functions describe the signs of FAVOUR, and what became of a passed CHILD. */
void kz_listing_format_signs(const struct kz_listing *listing, const struct kz_favour *favour,
                             char out[static KZ_LISTING_TEXT_SIZE]);
void kz_listing_format_outcome(const struct kz_listing *listing,
                               const struct kz_favour_child *child,
                               char out[static KZ_LISTING_TEXT_SIZE]);

#endif
