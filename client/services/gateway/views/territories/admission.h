/* SPDX-License-Identifier: Apache-2.0 */
/* Reads which new applications a territory takes today. */
#ifndef KZ_VIEWS_ADMISSION_H
#define KZ_VIEWS_ADMISSION_H

#include "client/common/json/admission.h"
#include "client/services/gateway/views/views.h"

/* Returns false if TERRITORY does not exist. */
bool kz_admission_read(const struct kz_view *view, uint32_t territory,
                       struct kz_admission *out_admission);

#endif
