/* SPDX-License-Identifier: Apache-2.0 */
/* Notes on standard error about the sections of a kindergarten (docs/reference/details.md). The
 * nodes keep only the latest details, which may be a head's, so the notes speak of what is stored
 * and not of what counts. A failed query omits a note, and never prevents a command. */
#ifndef KZ_CLI_COMMANDS_SECTION_REPORT_H
#define KZ_CLI_COMMANDS_SECTION_REPORT_H

#include "client/cli/cli.h"
#include "client/common/json/details_content.h"

/* Returns the `section` in the stored details of KINDERGARTEN. It is zero if there is none. */
struct kz_details_section kz_section_report_read(struct kezek_connection *connection,
                                                 uint32_t territory, uint32_t kindergarten);

/* Says what the accepted `details` COMMAND did to the section BEFORE, if either has one.
 * Otherwise it warns of open sections that name the kindergarten as their parent. */
void kz_section_report_details(struct kezek_connection *connection,
                               const struct kezek_command *command,
                               struct kz_details_section before);

/* Names the open sections that remain after the section KINDERGARTEN was closed. If it is one, this
 * queries the details of every open kindergarten of TERRITORY. */
void kz_section_report_closure(struct kezek_connection *connection, uint32_t territory,
                               uint32_t kindergarten);

#endif
