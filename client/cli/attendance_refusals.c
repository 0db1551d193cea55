/* SPDX-License-Identifier: Apache-2.0 */
/* One message for each combination of a command and a child's attendance that the rules refuse. */
#include "client/cli/attendance_refusals.h"

#include "statemachine/record/date.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* Writes "application N", followed by the formatted text. Returns true. */
__attribute__((format(printf, 3, 4))) static bool write_about(const struct kezek_application *child,
                                                              char out[static REFUSAL_TEXT_SIZE],
                                                              const char *format, ...)
{
    va_list arguments;
    int size =
        snprintf(out, REFUSAL_TEXT_SIZE, "application %llu ", (unsigned long long)child->number);

    va_start(arguments, format);
    (void)vsnprintf(out + size, REFUSAL_TEXT_SIZE - (size_t)size, format, arguments);
    va_end(arguments);
    return true;
}

static bool is(const struct kezek_command *command, const char *type)
{
    return strcmp(command->type, type) == 0;
}

static bool explain_member(const struct kezek_command *command,
                           const struct kezek_application *child,
                           char out[static REFUSAL_TEXT_SIZE])
{
    unsigned long long number = (unsigned long long)child->number;
    char last_day[KZ_DATE_TEXT_SIZE];

    kz_date_format(child->last_day, last_day);
    if (is(command, "enrol")) {
        return write_about(child, out,
                           "is already confirmed; it moves to kindergarten %u once the other "
                           "members of its transfer have been confirmed too",
                           child->destination);
    }
    if (is(command, "revoke")) {
        return write_about(child, out,
                           "is in an exchange, which takes no free place; to cancel it for all its "
                           "members, run: kezek decline %llu",
                           number);
    }
    if (!is(command, "wish") && !is(command, "leave") && !is(command, "reinstate") &&
        !is(command, "withdraw") && !is(command, "correct"))
        return false;
    return write_about(child, out,
                       "is in a transfer to kindergarten %u until %s; first cancel it for all "
                       "its members: kezek decline %llu",
                       child->destination, last_day, number);
}

static bool explain_attending(const struct kezek_command *command,
                              const struct kezek_application *child,
                              char out[static REFUSAL_TEXT_SIZE])
{
    unsigned long long number = (unsigned long long)child->number;

    if (is(command, "wish")) {
        return write_about(child, out,
                           "attends kindergarten %u, and transfers are off in territory %u; see "
                           "--transfers in: kezek help policy set",
                           child->attends, child->territory);
    }
    if (is(command, "withdraw")) {
        return write_about(child, out,
                           "attends kindergarten %u; if the child has left it, run: kezek leave "
                           "%llu",
                           child->attends, number);
    }
    if (is(command, "correct")) {
        return write_about(child, out,
                           "attends kindergarten %u; run kezek reinstate %llu, correct it, and "
                           "record its place again with kezek attend",
                           child->attends, number);
    }
    if (!is(command, "enrol") && !is(command, "decline") && !is(command, "extend") &&
        !is(command, "revoke"))
        return false;
    return write_about(child, out, "is enrolled in kindergarten %u, and is in no transfer",
                       child->attends);
}

bool kz_attendance_explain_state(const struct kezek_command *command,
                                 const struct kezek_application *child,
                                 char out[static REFUSAL_TEXT_SIZE])
{
    unsigned long long number = (unsigned long long)child->number;

    if (child->attends != 0 && is(command, "attend")) {
        return write_about(child, out,
                           "already attends kindergarten %u; if the child has left it, run: kezek "
                           "leave %llu",
                           child->attends, number);
    }
    if (child->destination != 0) return explain_member(command, child, out);
    if (child->attends != 0) return explain_attending(command, child, out);
    if (is(command, "leave")) {
        return write_about(child, out,
                           "attends no kindergarten; the child may already have left, or its place "
                           "was never recorded (see: kezek help attend)");
    }
    if (!is(command, "wish") && !is(command, "identify") && !is(command, "secret")) return false;
    return write_about(child, out,
                       "is enrolled, but the ledger has no kindergarten that it attends; to record "
                       "one, see: kezek help attend");
}

bool kz_attendance_explain_wish(const struct kezek_command *command,
                                const struct kezek_application *child,
                                char out[static REFUSAL_TEXT_SIZE])
{
    const uint32_t wishes[KZ_WISHES_MAX] = {command->first, command->second, command->third,
                                            command->fourth, command->fifth};

    for (unsigned i = 0; child->attends != 0 && i < KZ_WISHES_MAX; i++) {
        if (wishes[i] != child->attends) continue;
        return write_about(child, out, "attends kindergarten %u, so take it off the list",
                           child->attends);
    }
    return false;
}
