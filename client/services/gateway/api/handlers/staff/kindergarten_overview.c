/* SPDX-License-Identifier: Apache-2.0 */
/* The handler for a kindergarten's own overview. One response has all sections of a head, so that a
 * page sees them at the same entry, and cannot lose one of them to a failed request.
 *
 * Invariant: another section's lists are included only if the key has that section's own actor. */
#include "client/replay/history/sections.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/shared/details/directory.h"

static json_t *describe_section(const struct kz_call *call, const struct kz_view *view,
                                const struct kz_kindergarten_fields *section)
{
    uint32_t number = section->kindergarten;
    uint32_t actor = kz_auth_head_actor(call, number);
    const json_t *facts =
        kz_directory_facts(view->directory, view->machine, view->changes, number, view->language);
    json_t *item =
        json_pack("{sI sb sO}", "kindergarten", (json_int_t)number, "open", (int)section->open,
                  "taught_in", json_array_get(json_object_get(facts, "taught_in"), 0));

    if (actor == 0) return item;
    (void)json_object_set_new(item, "actor", json_integer(actor));
    (void)json_object_set_new(item, "overview",
                              kz_view_own_kindergarten(view, view->changes, number));
    return item;
}

void kz_get_kindergarten_overview(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t number = (uint32_t)call->numbers[0];
    struct kz_kindergarten_fields part;
    uint32_t cursor = 0;
    json_t *overview = kz_view_own_kindergarten(&view, view.changes, number);

    if (json_object_get(overview, "section") != NULL) {
        json_t *others = json_array();
        while (kz_sections_next_part(view.changes, view.machine, number, &cursor, &part))
            if (part.kindergarten != number)
                (void)json_array_append_new(others, describe_section(call, &view, &part));
        (void)json_object_set_new(overview, "other_sections", others);
    }
    kz_reply(call, 200, overview);
}
