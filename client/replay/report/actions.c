/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/actions.h"

#include <string.h>

uint8_t kz_author_of(const struct kz_entry *entry, const struct kz_actor_fields *writer,
                     bool has_actors)
{
    if (kz_type_is_clock(entry->type)) return KZ_AUTHOR_CLOCK;
    if (kz_type_is_cluster(entry->type)) return KZ_AUTHOR_CLUSTER;
    if (writer != NULL) return writer->role;
    return has_actors ? KZ_AUTHOR_UNKNOWN : KZ_AUTHOR_BEFORE;
}

bool kz_actions_kindergarten(const struct kz_machine *machine, uint32_t number,
                             struct kz_kindergarten_fields *out_kindergarten)
{
    if (number == 0) return false;
    for (uint32_t place = 1; kz_machine_kindergarten_at(machine, place, out_kindergarten); place++)
        if (out_kindergarten->kindergarten == number) return true;
    return false;
}

/* ---- What an entry says ---- */

static uint8_t paper_of(const uint8_t evidence[static KZ_ID_SIZE])
{
    static const uint8_t none[KZ_ID_SIZE];
    return memcmp(evidence, none, KZ_ID_SIZE) == 0 ? KZ_PAPER_MISSING : KZ_PAPER_SHOWN;
}

/* A privilege needs a paper. */
static void take_category(struct kz_action *deed, uint8_t category,
                          const uint8_t evidence[static KZ_ID_SIZE])
{
    deed->after = category;
    if (category != KZ_GENERAL) deed->paper = paper_of(evidence);
}

static void take_fields(struct kz_action *deed, const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_TERRITORY: deed->territory = entry->territory.territory; break;
    case KZ_POLICY: deed->territory = entry->policy.territory; break;
    case KZ_KINDERGARTEN:
        deed->territory = entry->kindergarten.territory;
        deed->kindergarten = entry->kindergarten.kindergarten;
        break;
    case KZ_ACTOR:
        deed->territory = entry->actor_entry.territory;
        deed->kindergarten = entry->actor_entry.kindergarten;
        break;
    case KZ_APPLICATION:
        deed->territory = entry->application.territory;
        deed->applied_at = entry->application.applied_at;
        take_category(deed, entry->application.category, entry->application.evidence);
        break;
    case KZ_RECLASSIFY:
        take_category(deed, entry->reclassify.category, entry->reclassify.evidence);
        break;
    case KZ_CLAIM: deed->kindergarten = entry->claim.kindergarten; break;
    case KZ_VACANCY:
    case KZ_RETRACT:
        deed->kindergarten = entry->places.kindergarten;
        deed->places = entry->places.places;
        break;
    case KZ_PUBLISH:
    case KZ_MORNING: deed->territory = entry->clock.territory; break;
    case KZ_TWIN:
        deed->twin = entry->twin.twin;
        deed->paper = paper_of(entry->twin.evidence);
        break;
    case KZ_EXTEND: deed->last_day = entry->extend.last_day; break;
    case KZ_REDATE:
        deed->applied_at = entry->redate.applied_at;
        deed->paper = paper_of(entry->redate.evidence);
        break;
    default: break;
    }
}

/* ---- What the state adds ---- */

/* Returns: how the application of VIEW stood before the last entry. */
static struct kz_machine_standing standing_before(const struct kz_machine *machine,
                                                  const struct kz_application_view *view)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change))
        if (change.application == view->number) return change.before;
    return (struct kz_machine_standing){.state = view->state, .category = view->category};
}

/* Adds what is known of the deed's application. Returns: false without memory. */
static bool take_application(struct kz_actions *deeds, const struct kz_machine *machine,
                             struct kz_action *deed)
{
    struct kz_application_view view;
    if (deed->application == 0) return true;
    if (!kz_machine_application(machine, deed->application, &view)) return true;
    struct kz_machine_standing before = standing_before(machine, &view);
    uint32_t *referral = kz_count_map_at(&deeds->referrals, (uint32_t)deed->application);
    if (referral == NULL) return false;

    deed->territory = view.queue.territory;
    if (deed->type == KZ_RECLASSIFY) deed->before = before.category;
    if (deed->kindergarten == 0 && before.state == KZ_REFERRED) deed->kindergarten = *referral;
    if (deed->kindergarten == 0) deed->kindergarten = view.kindergarten;
    *referral = view.kindergarten;
    return true;
}

static void take_place(const struct kz_machine *machine, struct kz_action *deed)
{
    struct kz_kindergarten_fields kindergarten;
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    if (deed->territory == 0 && deed->kindergarten != 0 &&
        kz_actions_kindergarten(machine, deed->kindergarten, &kindergarten))
        deed->territory = kindergarten.territory;
    if (!kz_machine_territory(machine, deed->territory, &territory, &policy))
        (void)kz_machine_territory_at(machine, 1, &territory, &policy);
    deed->utc_offset_minutes = territory.utc_offset_minutes;
}

bool kz_actions_read(struct kz_actions *deeds, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_action *out_deed)
{
    struct kz_action deed = {
        .index = kz_machine_applied(machine),
        .time = entry->time,
        .type = (uint8_t)entry->type,
        .result = (uint8_t)result,
        .author = kz_author_of(entry, writer, deeds->has_actors),
        .actor = entry->actor,
        .before = KZ_CATEGORY_END,
        .after = KZ_CATEGORY_END,
        .application = kz_record_application(entry),
    };
    if (entry->type == KZ_APPLICATION && result == KZ_RESULT_OK) deed.application = deed.index;
    deeds->has_actors = kz_machine_has_actors(machine);
    take_fields(&deed, entry);
    if (!take_application(deeds, machine, &deed)) return false;
    take_place(machine, &deed);
    *out_deed = deed;
    return true;
}

void kz_actions_finish(struct kz_actions *deeds)
{
    kz_count_map_finish(&deeds->referrals);
}
