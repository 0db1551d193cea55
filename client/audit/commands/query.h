/* SPDX-License-Identifier: Apache-2.0 */
/* The questions of `kezek`, asked of an earlier state: `kezek-audit show 17 --data DIR --at …`. */
#ifndef KZ_COMMANDS_QUERY_H
#define KZ_COMMANDS_QUERY_H

#include <stdbool.h>
#include <stdio.h>

/* Returns: whether the COUNT words begin with the name of such a question. */
bool kz_audit_is_question(int count, char **words);

/* Asks it. Returns: an exit code, those of `kezek` among them. */
int kz_audit_question(int count, char **words);

/* Lists them for the help. */
void kz_audit_print_questions(FILE *out);

#define KZ_QUESTIONS_MAX 16

/* Writes the names of all questions. Returns: how many. */
size_t kz_audit_question_names(const char *out_names[static KZ_QUESTIONS_MAX]);

#endif
