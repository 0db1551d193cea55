/* SPDX-License-Identifier: Apache-2.0 */
/* Saves what is left of a lost data directory, and writes the advice for the operator. */
#include "node/shell/disk/lost_files.h"

#include "client/common/process/logger.h"
#include "node/core/peers/replacement_hint.h"

/* The identity is written from memory, because the last vote may have gone to another file than the
 * one that is open. It is written last, so that no node starts on an incomplete copy. */
static enum kz_status rescue(const char *data, const struct kz_directory *directory,
                             char out_path[static KZ_PATH_SIZE], struct kz_error *error)
{
    enum kz_status status = kz_log_rescue(directory->log, data, out_path, error);
    if (status != KZ_OK) return status;
    return kz_identity_write(out_path, &directory->identity, &directory->vote, error);
}

bool kz_lost_files_handle(const char *data, struct kz_directory *directory, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    struct kz_error failure;
    (void)kz_log_check_files(directory->log, NULL);
    const char *loss = kz_log_loss(directory->log);
    if (loss == NULL) return false;

    /* DATA may be another directory by now, and another process may be using it. */
    kz_directory_unlock(directory->lock);
    directory->lock = -1;
    bool needs_rescue = kz_log_needs_rescue(directory->log);
    enum kz_status status = kz_directory_lock(data, true, &directory->lock, &failure);
    if (status == KZ_OK) status = kz_log_leave_mark(directory->log, data, &failure);
    if (status == KZ_OK && needs_rescue) status = rescue(data, directory, path, &failure);
    if (status != KZ_OK)
        kz_logger_write(KZ_LEVEL_ERROR, "write_failed reason=\"%s\"", failure.text);

    if (status == KZ_OK && needs_rescue) {
        (void)kz_error_set(error, KZ_MISMATCH,
                           "%s. The node has saved the files that it had open. Put them back with "
                           "`cp -a %s/. %s`, and start the node",
                           loss, path, data);
    } else {
        (void)kz_error_set(error, KZ_MISMATCH,
                           "%s. Put the original files back before you start the node. If they are "
                           "lost, " KZ_LOST_LEDGER_ADVICE,
                           loss);
    }
    return true;
}
