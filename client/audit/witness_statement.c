/* SPDX-License-Identifier: Apache-2.0 */
/* The lines and the error messages about witnesses that `verify`, `check` and `report` share. */
#include "client/audit/witness_statement.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>

#define ADVICE_SIZE 160

/* ---- The statement ---- */

static void print_summary(const struct kz_witness_verdict *verdict)
{
    const struct kz_witness_policy *policy = &verdict->policy;
    (void)printf("witnessed   ");
    switch (verdict->outcome) {
    case KZ_WITNESSED:
    case KZ_WITNESSED_BY_TOO_FEW:
    case KZ_WITNESSED_OLD_TREE:
        (void)printf("entries 1 to %" PRIu64 " of %s, by %u of %u pinned witnesses (%u required)\n",
                     verdict->size, policy->origin, verdict->counted, policy->witnesses.count,
                     policy->required);
        break;
    case KZ_WITNESSED_NOTHING: (void)printf("nothing: no cosignatures were given\n"); break;
    case KZ_WITNESSED_OTHER_ORIGIN:
        (void)printf("nothing of %s: the cosignatures are for %s\n", policy->origin,
                     verdict->origin);
        break;
    case KZ_WITNESSED_RESTART:
        (void)printf("nothing of %s: the history was restarted after entry %" PRIu64 " as %s\n",
                     policy->origin, verdict->restart_index, verdict->origin);
        break;
    case KZ_WITNESSED_OTHER_ROOT:
        (void)printf("a different history of %s, with %" PRIu64 " entries\n", policy->origin,
                     verdict->size);
        break;
    case KZ_WITNESSED_MORE:
        (void)printf("a longer history of %s, with %" PRIu64 " entries\n", policy->origin,
                     verdict->size);
        break;
    }
}

static void print_witness(const struct kz_witness_verdict *verdict, unsigned i)
{
    const struct kz_witness_finding *finding = &verdict->findings[i];
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];

    (void)printf("witness     %s: ", verdict->policy.witnesses.keys[i].name);
    if (finding->time_ms == 0) {
        (void)puts(finding->state == KZ_COSIGNATURE_MISSING
                       ? "no cosignature"
                       : "the cosignature is not valid for the pinned key");
        return;
    }
    kz_date_format(kz_date_at(finding->time_ms, 0, &minutes), date);
    kz_hour_format(minutes, hour);
    (void)printf("cosigned at %s %s UTC", date, hour);
    if (finding->state == KZ_COSIGNATURE_TOO_OLD)
        (void)printf(", which is too old: max_age_hours is %" PRIu32,
                     verdict->policy.max_age_hours);
    if (finding->state == KZ_COSIGNATURE_IN_FUTURE)
        (void)printf(", which is in the future: check this computer's clock");
    (void)printf("\n");
}

void kz_witness_statement_print(const struct kz_witness_verdict *verdict, uint64_t last)
{
    uint64_t seen = kz_witness_verdict_seen(verdict);

    print_summary(verdict);
    for (unsigned i = 0; i < verdict->finding_count; i++)
        print_witness(verdict, i);
    if (seen > 0 && seen + 1 == last)
        (void)printf("later       entry %" PRIu64 ": not yet witnessed\n", last);
    else if (seen > 0 && seen < last)
        (void)printf("later       entries %" PRIu64 " to %" PRIu64 ": not yet witnessed\n",
                     seen + 1, last);
    if (verdict->policy.required > 0 &&
        2 * verdict->policy.required <= verdict->policy.witnesses.count)
        (void)puts("warning     the cluster file requires no majority of its witnesses, so it "
                   "would also accept a second history that only the others saw");
    for (unsigned i = verdict->pinned_restart_count; i-- > 0;)
        (void)printf("restarted   the history was restarted after entry %" PRIu64
                     ", and the witnesses did not compare it with the earlier one\n",
                     verdict->pinned_restarts[i]);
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
    return kz_error_set(error, KZ_CORRUPT,
                        "too few witnesses: %s has valid cosignatures%s by %u of %u pinned "
                        "witnesses, but the cluster file requires %u. Ask the witnesses whether "
                        "they refused this history, or %s",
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
    return fail(verdict, path, "save GET /witnessed/checkpoint again and then take a new copy",
                error);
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
