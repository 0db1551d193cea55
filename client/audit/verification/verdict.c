/* SPDX-License-Identifier: Apache-2.0 */
/* The sentences that summarize the verification of a ledger. */
#include "client/audit/verification/verdict.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define NUMBER_SIZE 24

const char *kz_verdict_level_name(enum kz_verdict_level level)
{
    static const char *const names[] = {[KZ_VERDICT_FAILED] = "failed",
                                        [KZ_VERDICT_CONSISTENT] = "consistent",
                                        [KZ_VERDICT_VERIFIED] = "verified"};
    return names[level];
}

bool kz_verdict_allows(const struct kz_verdict *verdict, uint64_t to)
{
    return verdict->level != KZ_VERDICT_FAILED || (to > 0 && to <= verdict->intact_up_to);
}

static const char *flaw_name(enum kz_flaw flaw)
{
    switch (flaw) {
    case KZ_FLAW_NONE: break;
    case KZ_FLAW_ENTRY: return "bad_entry";
    case KZ_FLAW_SIGNATURE: return "bad_signature";
    case KZ_FLAW_CHECKPOINT: return "bad_checkpoint";
    case KZ_FLAW_SAVED_PROOF: return "bad_saved_proof";
    case KZ_FLAW_NODE_KEYS: return "bad_node_keys";
    case KZ_FLAW_IDENTITY: return "bad_identity";
    case KZ_FLAW_WITNESSES: return "bad_witnesses";
    }
    return NULL;
}

/* Appends the sentence NAME, which may mention VALUE, to TEXT. */
static void append(const struct kz_catalogue *catalogue, const char *name, uint64_t value,
                   char text[static KZ_VERDICT_TEXT_SIZE])
{
    char number[NUMBER_SIZE];
    const struct kz_placeholder placeholder = {"n", number};
    size_t size = strlen(text);

    (void)snprintf(number, sizeof number, "%" PRIu64, value);
    if (size > 0 && size + 1 < KZ_VERDICT_TEXT_SIZE) text[size++] = ' ';
    kz_catalogue_format(catalogue, "copy_status", name, &placeholder, 1, text + size,
                        KZ_VERDICT_TEXT_SIZE - size);
}

/* Returns true if CHECKPOINT has a signature that the cluster file does not confirm. */
static bool has_other_keys(const struct kz_verified_checkpoint *checkpoint)
{
    return checkpoint->is_learned || checkpoint->signers.signers < checkpoint->checkpoint.count;
}

void kz_verdict_format_status(const struct kz_verdict *verdict,
                              const struct kz_catalogue *catalogue,
                              char out_text[static KZ_VERDICT_TEXT_SIZE])
{
    out_text[0] = '\0';
    if (verdict->level == KZ_VERDICT_FAILED) {
        append(catalogue, "failed", 0, out_text);
        append(catalogue, flaw_name(verdict->flaw), verdict->flaw_index, out_text);
        if (verdict->intact_up_to > 0) append(catalogue, "intact", verdict->intact_up_to, out_text);
    } else {
        append(catalogue, verdict->level == KZ_VERDICT_VERIFIED ? "verified" : "consistent",
               verdict->signed_up_to, out_text);
        if (has_other_keys(&verdict->last_trusted)) append(catalogue, "other_keys", 0, out_text);
        if (verdict->signed_up_to == 0)
            append(catalogue, "no_checkpoint", 0, out_text);
        else if (verdict->signed_up_to < verdict->last)
            append(catalogue, "unsigned_end", verdict->signed_up_to, out_text);
        if (verdict->level == KZ_VERDICT_VERIFIED && !verdict->has_witnesses)
            append(catalogue, "no_witnesses", 0, out_text);
        if (verdict->staff_unsigned_count > 0)
            append(catalogue, "staff_unsigned", verdict->staff_unsigned_count, out_text);
    }
    if (verdict->restore_count > 0)
        append(catalogue, "restored", verdict->restores[verdict->restore_count - 1].kept, out_text);
}
