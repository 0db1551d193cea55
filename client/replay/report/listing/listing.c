/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the findings of both sorts in one replay. */
#include "client/replay/report/listing/listing.h"

#include "client/replay/report/attendance_findings.h"
#include "client/replay/report/operation_findings.h"
#include "client/replay/report/phrase.h"

#include <inttypes.h>

void kz_listing_init(struct kz_listing *listing, const struct kz_favour_options *options)
{
    *listing =
        (struct kz_listing){.options = *options,
                            .favours = kz_favours_create(options),
                            .findings = {.territory = options->territory, .keeps_actions = true}};
}

void kz_listing_finish(struct kz_listing *listing)
{
    kz_favours_destroy(listing->favours);
    kz_findings_finish(&listing->findings);
    free(listing->actions.items);
}

bool kz_listing_take(struct kz_listing *listing, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer)
{
    struct kz_action action;
    uint64_t kinds = 0;
    if (kz_machine_applied(machine) == listing->options.from) kz_findings_clear(&listing->findings);
    if (!kz_findings_take(&listing->findings, machine, entry, result, writer, &action, &kinds))
        return false;
    if (kz_favours_take(listing->favours, machine, entry, result))
        KZ_ARRAY_PUSH(listing->actions, action);
    return true;
}

void kz_listing_conclude(struct kz_listing *listing, const struct kz_machine *machine,
                         const struct kz_catalogue *catalogue)
{
    listing->list = kz_favours_conclude(listing->favours);
    listing->machine = machine;
    listing->catalogue = catalogue;
    if (kz_machine_applied(machine) < listing->options.from) kz_findings_clear(&listing->findings);
    kz_operation_findings_conclude(&listing->findings, machine);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        for (uint32_t i = 0; i < listing->findings.found[kind].count; i++) {
            struct kz_action *action = &listing->findings.found[kind].items[i];
            action->is_over = kz_attendance_finding_is_over(machine, kind, action);
        }
    }
}

static int by_index(const void *key, const void *action)
{
    return kz_array_order(*(const uint32_t *)key,
                          (int64_t)((const struct kz_action *)action)->index);
}

const struct kz_action *kz_listing_action(const struct kz_listing *listing, uint32_t index)
{
    const struct kz_action *action =
        bsearch(&index, listing->actions.items, listing->actions.count, sizeof *action, by_index);
    KZ_ASSERT(action != NULL);
    return action;
}

void kz_listing_format_name(const struct kz_listing *listing, const struct kz_favour *favour,
                            char out[static KZ_FINDING_NAME_SIZE])
{
    if (kz_listing_action(listing, favour->named_after)->territory == favour->territory)
        (void)snprintf(out, KZ_FINDING_NAME_SIZE, "F%" PRIu32, favour->named_after);
    else
        (void)snprintf(out, KZ_FINDING_NAME_SIZE, "F%" PRIu32 "-%" PRIu32, favour->named_after,
                       favour->territory);
}

const char *kz_listing_sign_name(enum kz_favour_sign sign)
{
    static const char *const names[KZ_SIGN_END] = {
        [KZ_SIGN_UNDONE] = "undone",
        [KZ_SIGN_SEVERAL] = "several_ahead",
        [KZ_SIGN_NO_DOCUMENT] = "no_document",
        [KZ_SIGN_SHORTLY_BEFORE] = "shortly_before",
        [KZ_SIGN_FREQUENT] = "frequent",
        [KZ_SIGN_FAR_AHEAD] = "far_ahead",
        [KZ_SIGN_REPLACED_CODE] = "replaced_code",
        [KZ_SIGN_UNUSUAL] = "unusual",
        [KZ_SIGN_TRADED] = "traded",
        [KZ_SIGN_REPLACED_KEY] = "replaced_key",
    };
    return names[sign];
}

const char *kz_listing_outcome_name(enum kz_favour_outcome outcome)
{
    static const char *const names[] = {
        [KZ_PASSED_WAITING] = "waiting", [KZ_PASSED_PLACED] = "placed", [KZ_PASSED_LEFT] = "left"};
    return names[outcome];
}

void kz_listing_format_author(const struct kz_listing *listing, const struct kz_action *action,
                              char out[static KZ_LISTING_TEXT_SIZE])
{
    char role[KZ_LISTING_TEXT_SIZE];
    char actor[16];
    const struct kz_placeholder fillings[] = {{"role", role}, {"actor", actor}};
    const struct kz_action unnumbered = {.author = action->author};
    kz_action_text_author(listing->catalogue, &unnumbered, role, sizeof role);
    (void)snprintf(actor, sizeof actor, "%" PRIu32, action->actor);
    if (action->actor == 0)
        (void)snprintf(out, KZ_LISTING_TEXT_SIZE, "%s", role);
    else
        kz_catalogue_format(listing->catalogue, "favour", "author", fillings, 2, out,
                            KZ_LISTING_TEXT_SIZE);
}

/* The moves of a sitting that have the same languages as `first`. */
struct direction {
    const struct kz_action *first;
    uint32_t count;
};

static bool has_languages_of(const struct kz_action *one, const struct kz_action *other)
{
    return kz_section_is_same(one->change.move.sections[0], other->change.move.sections[0]) &&
           kz_section_is_same(one->change.move.sections[1], other->change.move.sections[1]);
}

static void add_directions(struct kz_phrase *line, const struct kz_sitting *sitting)
{
    KZ_ARRAY(struct direction) directions = {0};
    for (uint32_t i = 0; i < sitting->moves.count; i++) {
        const struct direction added = {.first = &sitting->moves.items[i]};
        uint32_t j = 0;
        while (j < directions.count && !has_languages_of(directions.items[j].first, added.first))
            j++;
        if (j == directions.count) KZ_ARRAY_PUSH(directions, added);
        directions.items[j].count++;
    }
    for (uint32_t i = 0; i < directions.count; i++) {
        kz_phrase_separate(line, ", ");
        kz_phrase_add_languages(line, directions.items[i].first->change.move.sections);
        kz_phrase_add(line, ": ");
        kz_phrase_add_value(line, KZ_VALUE_NUMBER, directions.items[i].count);
    }
    free(directions.items);
}

static void add_count(struct kz_phrase *line, const char *label, uint32_t count)
{
    if (count == 0) return;
    kz_phrase_separate(line, ", ");
    kz_phrase_add_label(line, label);
    kz_phrase_add_value(line, KZ_VALUE_NUMBER, count);
}

void kz_listing_format_sitting(const struct kz_listing *listing, const struct kz_sitting *sitting,
                               char out[static KZ_ACTION_EFFECT_SIZE])
{
    struct kz_phrase line = {.catalogue = listing->catalogue, .machine = listing->machine};
    struct kz_application_map children = {0};
    uint32_t knowing_count = 0;

    for (uint32_t i = 0; i < sitting->moves.count; i++) {
        const struct kz_action *move = &sitting->moves.items[i];
        if (kz_application_map_get(&children, (uint32_t)move->application) != 0) continue;
        kz_application_map_set(&children, (uint32_t)move->application, 1);
        knowing_count += move->change.move.knew_language;
    }
    kz_phrase_add_label(&line, "kindergarten");
    kz_phrase_add_value(&line, KZ_VALUE_KINDERGARTEN, sitting->parent);
    add_count(&line, "children", children.count);
    add_directions(&line, sitting);
    add_count(&line, "knew_language", knowing_count);
    kz_phrase_finish_as_text(&line, out, KZ_ACTION_EFFECT_SIZE);
    kz_application_map_finish(&children);
}

void kz_listing_format_signs(const struct kz_listing *listing, const struct kz_favour *favour,
                             char out[static KZ_LISTING_TEXT_SIZE])
{
    size_t size = 0;
    out[0] = '\0';
    for (enum kz_favour_sign sign = 0; sign < KZ_SIGN_END && size + 2 < KZ_LISTING_TEXT_SIZE;
         sign++) {
        if ((favour->signs >> sign & 1) == 0) continue;
        if (size > 0) out[size++] = ' ';
        kz_catalogue_format(listing->catalogue, "sign", kz_listing_sign_name(sign), NULL, 0,
                            out + size, KZ_LISTING_TEXT_SIZE - size);
        size += strlen(out + size);
    }
}

void kz_listing_format_outcome(const struct kz_listing *listing,
                               const struct kz_favour_child *child,
                               char out[static KZ_LISTING_TEXT_SIZE])
{
    char days[16];
    const struct kz_placeholder filling = {"n", days};
    bool is_at_once = child->outcome == KZ_PASSED_PLACED && child->days == 0;
    (void)snprintf(days, sizeof days, "%" PRIu32, child->days);
    kz_catalogue_format(listing->catalogue, "favour",
                        is_at_once ? "placed_at_once" : kz_listing_outcome_name(child->outcome),
                        &filling, 1, out, KZ_LISTING_TEXT_SIZE);
}
