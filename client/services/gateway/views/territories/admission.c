/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a territory's present details, which may come from the contacts file. */
#include "client/services/gateway/views/territories/admission.h"

#include "client/services/shared/details/directory.h"

bool kz_admission_read(const struct kz_view *view, uint32_t territory,
                       struct kz_admission *out_admission)
{
    struct kz_local local;

    if (!kz_local_read(view, territory, &local)) return false;
    const json_t *details =
        kz_directory_find(view->directory, view->machine, territory, 0, view->language);
    *out_admission = kz_admission_on(details, local.date);

    /* The leader does not know the contacts file, so that file cannot admit older children. */
    int oldest = kz_admission_on(NULL, local.date).oldest;
    if (kz_machine_details(view->machine, territory, 0, &(struct kz_text){0}) == 0 &&
        out_admission->oldest < oldest)
        out_admission->oldest = oldest;
    return true;
}
