/* SPDX-License-Identifier: Apache-2.0 */
/* Explanations of the refusals that depend on where an enrolled child attends, and on its transfer
 * (R42 to R50). None of them names another member of a transfer. */
#ifndef KZ_CLI_ATTENDANCE_REFUSALS_H
#define KZ_CLI_ATTENDANCE_REFUSALS_H

#include "client/cli/cli.h"

/* Explains why COMMAND was refused as `wrong_state` for the enrolled application CHILD. Returns
 * false if being enrolled is the whole reason. */
bool kz_attendance_explain_state(const struct kezek_command *command,
                                 const struct kezek_application *child,
                                 char out[static REFUSAL_TEXT_SIZE]);

/* Explains that the `wish` COMMAND is `invalid` because it names the kindergarten that CHILD
 * attends. Returns false if it does not name it. */
bool kz_attendance_explain_wish(const struct kezek_command *command,
                                const struct kezek_application *child,
                                char out[static REFUSAL_TEXT_SIZE]);

#endif
