/* SPDX-License-Identifier: Apache-2.0 */
/* Opening of the ledger that a `kezek-audit` command reads. Every command opens its copy here,
 * so none can forget the warning that the copy is unverified. */
#include "client/audit/audit.h"
#include "client/audit/verification/signed_part.h"
#include "client/common/i18n/catalogue.h"

#include <inttypes.h>
#include <stdio.h>

#define WARNING_SIZE 400

static bool is_warning_due = true;
static bool warns_of_tail = true;
static const char *warning_language = "en";

void kz_audit_set_trust(enum kz_audit_trust trust)
{
    is_warning_due = trust == KZ_AUDIT_WARNS;
    warns_of_tail = is_warning_due || trust == KZ_AUDIT_WARNS_OF_TAIL;
}

void kz_audit_set_warning_language(const char *language)
{
    warning_language = language;
}

static enum kz_status warn(const char *group, const char *name, uint64_t index,
                           struct kz_error *error)
{
    char text[WARNING_SIZE];
    char number[24];
    struct kz_catalogue *catalogue = kz_catalogue_open(warning_language);
    if (catalogue == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");

    (void)snprintf(number, sizeof number, "%" PRIu64, index);
    kz_catalogue_format(catalogue, group, name, &(struct kz_placeholder){"n", number}, 1, text,
                        sizeof text);
    kz_catalogue_close(catalogue);
    kz_report("%s", text);
    is_warning_due = false;
    return KZ_OK;
}

int kz_audit_open(const char *path, enum kz_log_mode mode, struct kz_ledger_access *out_source)
{
    struct kz_error error = {.text = ""};
    if (kz_audit_access(path, mode, out_source, &error) != KZ_OK) return kz_report_error(&error);
    if (!is_warning_due || warn("copy_status", "unverified", 0, &error) == KZ_OK) return KZ_EXIT_OK;
    kz_ledger_access_close(out_source);
    return kz_report_error(&error);
}

void kz_audit_warn_of_tail(struct kz_log *log, uint64_t end)
{
    struct kz_signed_part part;
    struct kz_error error;
    /* A copy that is unreadable or has no checkpoint fails verification as a whole. */
    if (!warns_of_tail || kz_signed_part_find(log, &part, &error) != KZ_OK || part.last == 0)
        return;
    /* A checkpoint cannot sign itself, and changes no answer. */
    if (end > part.last + (end >= part.checkpoint_index))
        (void)warn("explained", "tail", part.last, &error);
}
