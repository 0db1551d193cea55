/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a join or a closing in one line. */
#ifndef KZ_REPORT_OPERATION_TEXT_H
#define KZ_REPORT_OPERATION_TEXT_H

#include "client/replay/report/action_text.h"
#include "client/replay/report/operation_findings.h"

/* Describes the territories, size, authors and time of OPERATION. The text names no entry and no
 * application, so it may be published. */
void kz_bulk_operation_format(const struct kz_bulk_operation *operation,
                              const struct kz_catalogue *catalogue,
                              const struct kz_machine *machine,
                              char out[static KZ_ACTION_EFFECT_SIZE]);

#endif
