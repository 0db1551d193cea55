/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of enum names, and the lookups from value to name and from name to value. */
#include "statemachine/record/enums.h"

static const char *const entry_types[KZ_ENTRY_TYPE_END] = {
    [KZ_TERRITORY] = "territory",
    [KZ_POLICY] = "policy",
    [KZ_CALENDAR] = "calendar",
    [KZ_KINDERGARTEN] = "kindergarten",
    [KZ_ACTOR] = "actor",
    [KZ_APPLICATION] = "application",
    [KZ_RECLASSIFY] = "reclassify",
    [KZ_CORRECT] = "correct",
    [KZ_WITHDRAW] = "withdraw",
    [KZ_REINSTATE] = "reinstate",
    [KZ_CLAIM] = "claim",
    [KZ_DECLINE] = "decline",
    [KZ_READY] = "ready",
    [KZ_VACANCY] = "vacancy",
    [KZ_RETRACT] = "retract",
    [KZ_ENROL] = "enrol",
    [KZ_PUBLISH] = "publish",
    [KZ_MORNING] = "morning",
    [KZ_GRANT] = "grant",
    [KZ_MEMBERSHIP] = "membership",
    [KZ_BARRIER] = "barrier",
    [KZ_DIGEST] = "digest",
    [KZ_VERSION_ENTRY] = "version",
    [KZ_SECRET] = "secret",
    [KZ_REST] = "rest",
    [KZ_CHECKPOINT] = "checkpoint",
    [KZ_WISH] = "wish",
    [KZ_TWIN] = "twin",
    [KZ_EXTEND] = "extend",
    [KZ_REVOKE] = "revoke",
    [KZ_REDATE] = "redate",
    [KZ_ATTEND] = "attend",
    [KZ_LEAVE] = "leave",
    [KZ_TRANSFER] = "transfer",
    [KZ_POSTPONE] = "postpone",
    [KZ_IDENTIFY] = "identify",
    [KZ_LOCAL_CALENDAR] = "local_calendar",
    [KZ_DETAILS] = "details",
    [KZ_RENEW] = "renew",
};

static const char *const results[KZ_RESULT_END] = {
    [KZ_RESULT_OK] = "ok",
    [KZ_RESULT_REPEATED] = "repeated",
    [KZ_RESULT_CONFLICT] = "conflict",
    [KZ_RESULT_NOT_ALLOWED] = "not_allowed",
    [KZ_RESULT_UNKNOWN_TERRITORY] = "unknown_territory",
    [KZ_RESULT_UNKNOWN_KINDERGARTEN] = "unknown_kindergarten",
    [KZ_RESULT_UNKNOWN_APPLICATION] = "unknown_application",
    [KZ_RESULT_INVALID] = "invalid",
    [KZ_RESULT_WRONG_STATE] = "wrong_state",
    [KZ_RESULT_DUPLICATE] = "duplicate",
    [KZ_RESULT_WRONG_TERRITORY] = "wrong_territory",
    [KZ_RESULT_CLOSED] = "closed",
    [KZ_RESULT_NO_ACCESS] = "no_access",
    [KZ_RESULT_NO_PLACE] = "no_place",
    [KZ_RESULT_NOT_DUE] = "not_due",
    [KZ_RESULT_NOT_NEXT] = "not_next",
};

static const char *const kinds[KZ_KIND_END] = {
    [KZ_ORDINARY] = "ordinary",
    [KZ_CORRECTIONAL] = "correctional",
};

static const char *const categories[KZ_CATEGORY_END] = {
    [KZ_OUT_OF_TURN] = "out_of_turn",
    [KZ_FIRST_PRIORITY] = "first_priority",
    [KZ_GENERAL] = "general",
};

static const char *const application_states[KZ_APPLICATION_STATE_END] = {
    [KZ_WAITING] = "waiting",     [KZ_CALLED] = "called", [KZ_RESTING] = "resting",
    [KZ_REFERRED] = "referred",   [KZ_PAUSED] = "paused", [KZ_ENROLLED] = "enrolled",
    [KZ_WITHDRAWN] = "withdrawn",
};

static const char *const access_units[KZ_ACCESS_UNIT_END] = {
    [KZ_WORKING] = "working",
    [KZ_CALENDAR_DAYS] = "calendar",
};

static const char *const roles[KZ_ROLE_END] = {
    [KZ_ROLE_NONE] = "none",    [KZ_ADMINISTRATOR] = "administrator",
    [KZ_CLERK] = "clerk",       [KZ_ROLE_KINDERGARTEN] = "kindergarten",
    [KZ_PORTAL] = "portal",     [KZ_AUDITOR] = "auditor",
    [KZ_OPERATOR] = "operator",
};

static const char *const authors[KZ_AUTHOR_END] = {
    [KZ_AUTHOR_FAMILY] = "family",
    [KZ_AUTHOR_DEPARTMENT] = "department",
    [KZ_AUTHOR_KINDERGARTEN] = "kindergarten",
    [KZ_AUTHOR_RULES] = "rules",
    [KZ_AUTHOR_RESTORE] = "restore",
};

static const char *const renewals[KZ_RENEWAL_END] = {
    [KZ_RENEWAL_REFERRED] = "referred",
    [KZ_RENEWAL_CALLED] = "called",
    [KZ_RENEWAL_OWED] = "owed",
    [KZ_RENEWAL_WAITING] = "waiting",
};

static const char *const member_roles[KZ_MEMBER_ROLE_END] = {
    [KZ_STANDBY] = "standby",
    [KZ_VOTER] = "voter",
    [KZ_SPARE] = "spare",
};

const struct kz_enum_names kz_entry_type_names = {entry_types, KZ_ENTRY_TYPE_END};
const struct kz_enum_names kz_result_names = {results, KZ_RESULT_END};
const struct kz_enum_names kz_kind_names = {kinds, KZ_KIND_END};
const struct kz_enum_names kz_category_names = {categories, KZ_CATEGORY_END};
const struct kz_enum_names kz_application_state_names = {application_states,
                                                         KZ_APPLICATION_STATE_END};
const struct kz_enum_names kz_access_unit_names = {access_units, KZ_ACCESS_UNIT_END};
const struct kz_enum_names kz_role_names = {roles, KZ_ROLE_END};
const struct kz_enum_names kz_author_names = {authors, KZ_AUTHOR_END};
const struct kz_enum_names kz_renewal_names = {renewals, KZ_RENEWAL_END};
const struct kz_enum_names kz_member_role_names = {member_roles, KZ_MEMBER_ROLE_END};

bool kz_enum_name_exists(const struct kz_enum_names *names, unsigned number)
{
    return number < names->count && names->by_value[number] != NULL;
}

const char *kz_enum_name(const struct kz_enum_names *names, unsigned number)
{
    return kz_enum_name_exists(names, number) ? names->by_value[number] : "?";
}

static bool name_equals(const char *name, const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (name[i] == '\0' || name[i] != text[i]) return false;
    }
    return name[size] == '\0';
}

bool kz_enum_name_find(const struct kz_enum_names *names, const char *text, size_t size,
                       uint8_t *out_number)
{
    for (uint8_t number = 0; number < names->count; number++) {
        if (names->by_value[number] != NULL && name_equals(names->by_value[number], text, size)) {
            *out_number = number;
            return true;
        }
    }
    return false;
}
