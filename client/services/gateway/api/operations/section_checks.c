/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a write with the sections that administrators have recorded. */
#include "client/services/gateway/api/operations/section_checks.h"

#include "client/replay/history/sections.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DETAIL_SIZE 256

/* Returns an open section other than SELF that belongs to PARENT, or 0 if there is none. Unless
 * LANGUAGE is NULL, it returns one with that language instead, which may be closed. */
static uint32_t find_other(const struct kz_view *view, uint32_t parent, uint32_t self,
                           const char *language)
{
    struct kz_kindergarten_fields part;
    struct kz_section section;
    uint32_t cursor = 0;

    while (kz_sections_next_part(view->changes, view->machine, parent, &cursor, &part)) {
        if (part.kindergarten == self ||
            !kz_sections_find(view->changes, view->machine, part.kindergarten, &section))
            continue;
        if (language == NULL ? part.open : strcmp(section.language, language) == 0)
            return part.kindergarten;
    }
    return 0;
}

static bool is_parent_in(const struct kz_view *view, uint32_t parent, uint32_t territory)
{
    struct kz_kindergarten_fields fields;
    struct kz_section section;

    return kz_machine_kindergarten(view->machine, parent, &fields) &&
           fields.territory == territory &&
           kz_sections_find(view->changes, view->machine, parent, &section) &&
           section.parent == parent;
}

/* Returns true if an administrator may replace the section NOW of DETAILS with WANTED. */
static bool may_change(const struct kz_view *view, const struct kz_details_fields *details,
                       const struct kz_section *now, const struct kz_details_section *wanted,
                       char out_detail[static DETAIL_SIZE])
{
    uint32_t self = details->kindergarten;
    uint32_t other =
        now->parent == self && wanted->parent != self ? find_other(view, self, self, NULL) : 0;

    if (other != 0) {
        (void)snprintf(out_detail, DETAIL_SIZE,
                       "section: must keep this kindergarten as its parent, because kindergarten "
                       "%" PRIu32 " is one of its sections; keep the key, or close that one first",
                       other);
        return false;
    }
    if (wanted->parent == 0) return true;
    if (wanted->parent != self && !is_parent_in(view, wanted->parent, details->territory)) {
        (void)snprintf(out_detail, DETAIL_SIZE,
                       "section.parent: must be a kindergarten of this territory that names itself "
                       "as its parent; write the details of kindergarten %" PRIu32 " first",
                       wanted->parent);
        return false;
    }
    if (is_parent_in(view, wanted->parent, details->territory))
        other = find_other(view, wanted->parent, self, wanted->language);
    if (other == 0) return true;
    (void)snprintf(out_detail, DETAIL_SIZE,
                   "section.language: kindergarten %" PRIu32 " is already the section for %s; use "
                   "that one, and reopen it if it is closed",
                   other, wanted->language);
    return false;
}

bool kz_section_check_details(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const struct kz_entry *entry = &call->command->entry;
    struct kz_section now = {.parent = 0};
    char detail[DETAIL_SIZE];

    if (entry->details.kindergarten == 0 || kz_call_is_in_ledger(call)) return true;
    json_t *content = kz_details_parse(entry->details.content, detail);
    const struct kz_details_section wanted = kz_details_section_of(content);
    json_decref(content);
    (void)kz_sections_find(view.changes, view.machine, entry->details.kindergarten, &now);
    if (wanted.parent == now.parent && strcmp(wanted.language, now.language) == 0) return true;

    if (kz_machine_author(view.machine, entry) == KZ_AUTHOR_KINDERGARTEN) {
        /* A head's entry cannot remove a section, so one without the key does no harm. */
        if (wanted.parent == 0) return true;
        kz_reply_error(call, "not_allowed",
                       "section: only an administrator can change it; keep the stored value");
        return false;
    }
    if (may_change(&view, &entry->details, &now, &wanted, detail)) return true;
    kz_reply_error(call, "invalid", detail);
    return false;
}

bool kz_section_check_kind(struct kz_call *call, uint8_t kind, const uint32_t *kindergartens,
                           size_t count)
{
    const struct kz_view view = kz_call_view(call);
    char detail[DETAIL_SIZE];

    for (size_t i = 0; kind != KZ_ORDINARY && i < count; i++) {
        uint32_t parent = kz_sections_parent(view.changes, view.machine, kindergartens[i]);
        if (parent == kindergartens[i] || kz_call_is_in_ledger(call)) continue;
        (void)snprintf(detail, sizeof detail,
                       "kindergarten %" PRIu32 " is a section, and special groups have no "
                       "sections; use its parent, kindergarten %" PRIu32,
                       kindergartens[i], parent);
        kz_reply_error(call, "invalid", detail);
        return false;
    }
    return true;
}
