/* SPDX-License-Identifier: Apache-2.0 */
/* Opening of the ledger that a `kezek-audit` command reads. Every command opens its copy here,
 * so none can forget the warning that the copy is unverified. */
#include "client/audit/audit.h"
#include "client/common/i18n/catalogue.h"

#define WARNING_SIZE 400

static bool is_warning_due = true;
static const char *warning_language = "en";

void kz_audit_set_trust(enum kz_audit_trust trust)
{
    is_warning_due = trust == KZ_AUDIT_WARNS;
}

void kz_audit_set_warning_language(const char *language)
{
    warning_language = language;
}

static enum kz_status warn(struct kz_error *error)
{
    char text[WARNING_SIZE];
    struct kz_catalogue *catalogue = kz_catalogue_open(warning_language);
    if (catalogue == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");

    kz_catalogue_format(catalogue, "copy_status", "unverified", NULL, 0, text, sizeof text);
    kz_catalogue_close(catalogue);
    kz_report("%s", text);
    is_warning_due = false;
    return KZ_OK;
}

int kz_audit_open(const char *path, enum kz_log_mode mode, struct kz_ledger_access *out_source)
{
    struct kz_error error = {.text = ""};
    if (kz_audit_access(path, mode, out_source, &error) != KZ_OK) return kz_report_error(&error);
    if (!is_warning_due || warn(&error) == KZ_OK) return KZ_EXIT_OK;
    kz_ledger_access_close(out_source);
    return kz_report_error(&error);
}
