/* SPDX-License-Identifier: Apache-2.0 */
/* Downloads a portal's ledger into a ledger file. It verifies no signature and no result. */
#ifndef KZ_FETCH_DOWNLOAD_H
#define KZ_FETCH_DOWNLOAD_H

#include "client/audit/fetch/portal_client.h"

struct kz_download_outcome {
    uint64_t entry_count;
    uint64_t witnessed_count; /* The size in the note, which can exceed `entry_count`. */
    bool has_note;
    bool lacks_role; /* True if the portal refused the entries to the client's key. */
};

/* Replaces PATH with all entries that the gateway has applied, and the witnessed note if the portal
 * has one. After a failure, PATH is unchanged and only `lacks_role` of OUTCOME is meaningful.
 * Errors: those of kz_portal_client_get() and kz_ledger_file_write(). */
enum kz_status kz_download_ledger(struct kz_portal_client *client, const char *path,
                                  struct kz_download_outcome *outcome, struct kz_error *error);

#endif
