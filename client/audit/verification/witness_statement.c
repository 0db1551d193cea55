/* SPDX-License-Identifier: Apache-2.0 */
/* The lines and the error messages about witnesses that `verify`, `check` and `report` share. */
#include "client/audit/verification/witness_statement.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>

#define ADVICE_SIZE 160

/* ---- The statement ---- */

static const char *summary_message(enum kz_witnessed_outcome outcome)
{
    switch (outcome) {
    case KZ_WITNESSED:
    case KZ_WITNESSED_BY_TOO_FEW:
    case KZ_WITNESSED_OLD_TREE: break;
    case KZ_WITNESSED_NOTHING: return "witnessed_nothing";
    case KZ_WITNESSED_OTHER_ORIGIN: return "witnessed_other_origin";
    case KZ_WITNESSED_RESTART: return "witnessed_restart";
    case KZ_WITNESSED_OTHER_ROOT: return "witnessed_other_root";
    case KZ_WITNESSED_MORE: return "witnessed_more";
    }
    return "witnessed";
}

static const char *cosignature_message(enum kz_cosignature_state state)
{
    switch (state) {
    case KZ_COSIGNATURE_MISSING: break;
    case KZ_COSIGNATURE_INVALID: return "cosignature_invalid";
    case KZ_COSIGNATURE_COUNTED: return "cosigned";
    case KZ_COSIGNATURE_TOO_OLD: return "cosigned_too_early";
    case KZ_COSIGNATURE_IN_FUTURE: return "cosigned_in_future";
    }
    return "cosignature_missing";
}

static void print_summary(const struct kz_statement_style *style,
                          const struct kz_witness_verdict *verdict)
{
    const struct kz_statement_values values = {
        .last = verdict->outcome == KZ_WITNESSED_RESTART ? verdict->restart_index : verdict->size,
        .count = verdict->counted,
        .total = verdict->policy.witnesses.count,
        .required = verdict->policy.required,
        .name = verdict->policy.origin,
        .other = verdict->origin};
    kz_statement_print_line(style, "witnessed", summary_message(verdict->outcome), &values);
    if (style->is_localized && verdict->outcome == KZ_WITNESSED_OLD_TREE)
        kz_statement_print_line(style, "warning", "witnessed_old_entries", &values);
}

static void print_witness(const struct kz_statement_style *style,
                          const struct kz_witness_verdict *verdict, unsigned i)
{
    const struct kz_witness_finding *finding = &verdict->findings[i];
    char time[KZ_STATEMENT_TIME_SIZE];
    const struct kz_statement_values values = {.name = verdict->policy.witnesses.keys[i].name,
                                               .time = time,
                                               .count = verdict->policy.max_age_hours};
    kz_statement_format_time(style, finding->time_ms, time);
    kz_statement_print_line(style, "witness", cosignature_message(finding->state), &values);
}

void kz_witness_statement_print_in(const struct kz_statement_style *style,
                                   const struct kz_witness_verdict *verdict, uint64_t last)
{
    uint64_t seen = kz_witness_verdict_seen(verdict);
    const struct kz_statement_values later = {.first = seen + 1, .last = last};

    print_summary(style, verdict);
    for (unsigned i = 0; i < verdict->finding_count; i++)
        print_witness(style, verdict, i);
    if (seen > 0 && seen < last)
        kz_statement_print_line(
            style, "later", seen + 1 == last ? "unwitnessed_entry" : "unwitnessed_entries", &later);
    if (verdict->policy.required > 0 &&
        2 * verdict->policy.required <= verdict->policy.witnesses.count)
        kz_statement_print_line(style, "warning", "no_witness_majority", NULL);
    for (unsigned i = verdict->pinned_restart_count; i-- > 0;) {
        const struct kz_statement_values restart = {.last = verdict->pinned_restarts[i]};
        kz_statement_print_line(style, "restarted", "restarted", &restart);
    }
}

void kz_witness_statement_print(const struct kz_witness_verdict *verdict, uint64_t last)
{
    struct kz_catalogue *english = kz_catalogue_open("en");
    const struct kz_statement_style style = {.catalogue = english};
    if (english != NULL) kz_witness_statement_print_in(&style, verdict, last);
    kz_catalogue_close(english);
}

/* ---- Failures ---- */

/* Describes a failure that ledgers and proofs have in common. ADVICE says how to get other
 * cosignatures. */
static enum kz_status fail(const struct kz_witness_verdict *verdict, const char *path,
                           const char *advice, struct kz_error *error)
{
    const struct kz_witness_policy *policy = &verdict->policy;
    unsigned untimely = 0;

    if (verdict->outcome == KZ_WITNESSED_RESTART)
        return kz_error_set(error, KZ_CORRUPT,
                            "%s: the department restarted the history after entry %" PRIu64
                            ", so what the witnesses saw before may be lost. Ask the department "
                            "and the witnesses why. If you accept the restart, change \"origin\" "
                            "in the cluster file to \"%s\"",
                            path, verdict->restart_index, verdict->origin);
    if (verdict->outcome == KZ_WITNESSED_OTHER_ORIGIN)
        return kz_error_set(error, KZ_CORRUPT,
                            "%s is witnessed under the origin %s, but the cluster file pins %s. "
                            "Check the pinned origin, or %s",
                            path, verdict->origin, policy->origin, advice);

    KZ_ASSERT(verdict->outcome == KZ_WITNESSED_BY_TOO_FEW);
    for (unsigned i = 0; i < verdict->finding_count; i++)
        untimely += verdict->findings[i].time_ms > 0 &&
                    verdict->findings[i].state != KZ_COSIGNATURE_COUNTED;
    return kz_error_set(
        error, KZ_CORRUPT,
        "too few witnesses: %s has valid cosignatures%s by %u of %u pinned "
        "witnesses, but the cluster file requires %u. A witness may have had an outage, so first "
        "%s. If that fails too, ask the witnesses whether they refused this history",
        path, untimely > 0 ? " within max_age_hours" : "", verdict->counted,
        policy->witnesses.count, policy->required, advice);
}

enum kz_status kz_witness_statement_check_ledger(const struct kz_witness_verdict *verdict,
                                                 const char *path, uint64_t last,
                                                 struct kz_error *error)
{
    if (!kz_witness_verdict_fails(verdict)) return KZ_OK;
    if (verdict->outcome == KZ_WITNESSED_NOTHING)
        return kz_error_set(error, KZ_CORRUPT,
                            "the cluster file requires witnesses, but no witnessed note was given. "
                            "Save the portal's GET /witnessed/checkpoint before you take the copy, "
                            "and pass it as --witnessed FILE");
    if (verdict->outcome == KZ_WITNESSED_OTHER_ROOT)
        return kz_error_set(error, KZ_CORRUPT,
                            "the history was rewritten: the first %" PRIu64
                            " entries of this copy are not those that the witnesses cosigned in "
                            "%s. Keep the copy and the note as evidence",
                            verdict->size, path);
    if (verdict->outcome == KZ_WITNESSED_MORE)
        return kz_error_set(error, KZ_CORRUPT,
                            "the ledger ends with entry %" PRIu64 ", but the witnesses cosigned "
                            "%" PRIu64 " entries (%s): it was truncated, or the copy is older than "
                            "the note. Keep the note, and verify a newer copy with it",
                            last, verdict->size, path);
    if (verdict->outcome == KZ_WITNESSED_OLD_TREE)
        return kz_error_set(error, KZ_CORRUPT,
                            "the witnessed entries are not recent: %s was cosigned recently, but "
                            "its last entry, %" PRIu64
                            ", is not dated within max_age_hours. A running town writes entries "
                            "every day, so later ones may have been withheld from the witnesses. "
                            "Ask the department for the reason",
                            path, verdict->size);
    return fail(verdict, path, "get a new copy with a new note (GET /witnessed/checkpoint)", error);
}

enum kz_status kz_witness_statement_check_proof(const struct kz_witness_verdict *verdict,
                                                const char *path, uint64_t at,
                                                struct kz_error *error)
{
    char advice[ADVICE_SIZE];
    if (!kz_witness_verdict_fails(verdict)) return KZ_OK;
    (void)snprintf(advice, sizeof advice,
                   "fetch the portal's /witnessed/link/%" PRIu64 " and append it to the file", at);
    if (verdict->outcome != KZ_WITNESSED_NOTHING) return fail(verdict, path, advice, error);
    return kz_error_set(error, KZ_CORRUPT,
                        "%s is correctly signed by the nodes, but has no witness link, and the "
                        "cluster file requires witnesses. To add the link, %s",
                        path, advice);
}
