/* SPDX-License-Identifier: Apache-2.0 */
/* Formats members directly, which is several times faster than building and dumping JSON values. */
#include "client/services/gateway/views/base/json_members.h"

#include "client/common/json/json_writer.h"
#include "statemachine/record/date.h"

#include <string.h>

char *kz_member_text(char *out, const char *name, const char *text)
{
    out = kz_put_key(out, name);
    return text == NULL ? stpcpy(out, "null") : kz_put_quoted(out, text);
}

char *kz_member_name(char *out, const char *name, const struct kz_enum_names *names, uint8_t value)
{
    return kz_member_text(out, name,
                          kz_enum_name_exists(names, value) ? kz_enum_name(names, value) : NULL);
}

char *kz_member_number(char *out, const char *name, uint64_t number)
{
    return number == 0 ? kz_member_text(out, name, NULL)
                       : kz_put_unsigned(kz_put_key(out, name), number);
}

char *kz_member_date(char *out, const char *name, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];

    if (date != 0) kz_date_format(date, text);
    return kz_member_text(out, name, date == 0 ? NULL : text);
}

char *kz_member_bool(char *out, const char *name, bool value)
{
    return stpcpy(kz_put_key(out, name), value ? "true" : "false");
}

char *kz_member_wishes(char *out, const uint32_t wishes[static KZ_WISHES_MAX])
{
    out = stpcpy(kz_put_key(out, "wishes"), "[");
    for (unsigned i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++)
        out = kz_put_unsigned(stpcpy(out, i == 0 ? "" : ","), wishes[i]);
    return stpcpy(out, "]");
}
