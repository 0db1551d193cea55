/* SPDX-License-Identifier: Apache-2.0 */
/* The implementation of `kezek-audit explain --passed-by`, which explains how one application
 * passed another. */
#ifndef KZ_AUDIT_OVERTAKING_EXPLANATION_H
#define KZ_AUDIT_OVERTAKING_EXPLANATION_H

#include "client/common/i18n/catalogue.h"
#include "log/log.h"

/* Replays LOG up to the entry TO, and prints how the application PASSING passed APPLICATION, which
 * is in TERRITORY, at or after the entry FROM. Reports any error, and returns an exit code. */
int kz_overtaking_explain(struct kz_log *log, uint32_t territory, uint64_t application,
                          uint64_t passing, uint64_t from, uint64_t to,
                          const struct kz_catalogue *catalogue);

#endif
