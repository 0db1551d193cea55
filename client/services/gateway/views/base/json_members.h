/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the members of rows that a response has thousands of. Each function appends a comma and
 * one member to OUT, and returns the new end, as those of json_writer.h do. */
#ifndef KZ_VIEWS_JSON_MEMBERS_H
#define KZ_VIEWS_JSON_MEMBERS_H

#include "statemachine/record/enums.h"
#include "statemachine/record/record.h"

/* These write null for NULL, for a value without a name, and for 0. TEXT must need no escaping. */
char *kz_member_text(char *out, const char *name, const char *text);
char *kz_member_name(char *out, const char *name, const struct kz_enum_names *names, uint8_t value);
char *kz_member_number(char *out, const char *name, uint64_t number);
char *kz_member_date(char *out, const char *name, int32_t date);

char *kz_member_bool(char *out, const char *name, bool value);
char *kz_member_wishes(char *out, const uint32_t wishes[static KZ_WISHES_MAX]);

#endif
