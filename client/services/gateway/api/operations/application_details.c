/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the details and the position history of an application. */
#include "client/services/gateway/api/operations/application_details.h"

#include "client/replay/history/classifier.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/state/entry_times.h"
#include "client/services/gateway/api/state/past_position_cache.h"
#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/views/applications/position_changes.h"
#include "client/services/shared/views/changed_wishes.h"
#include "client/services/shared/views/date_text.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <string.h>

/* How long a family is shown that it was passed over. It bounds the search of each request. */
#define PASSED_OVER_MS (31 * INT64_C(86400000))

struct summarizer {
    const struct kz_mirror *mirror;
    struct kz_changes_reader reader;
    struct kz_daily_summary changes;
};

static void visit(void *context, const struct kz_step *step, const struct kz_move *move)
{
    struct summarizer *summarizer = context;
    struct kz_move shown = *move;

    if (move->cause == KZ_CAUSE_OWN_WITHDREW || move->cause == KZ_CAUSE_OWN_LEFT ||
        move->cause == KZ_CAUSE_OWN_PLACE_RECORDED)
        shown.operation = kz_classify(kz_mirror_changes(summarizer->mirror),
                                      kz_mirror_machine(summarizer->mirror), step);
    /* A reader that does not know this cause gets both entries, as earlier releases gave them. */
    if (shown.operation == KZ_OPERATION_REASSIGNMENT &&
        kz_cause_in_version(KZ_CAUSE_OWN_REASSIGNED, summarizer->reader.causes) != KZ_CAUSE_END) {
        if (move->cause == KZ_CAUSE_OWN_PLACE_RECORDED) return;
        shown.cause = KZ_CAUSE_OWN_REASSIGNED;
    }
    kz_position_changes_take(&summarizer->changes, summarizer->reader, step, &shown);
}

/* Returns the history of the application NUMBER as READER sees it. The caller must finish it. */
static struct kz_daily_summary summarize(const struct kz_gateway *gateway, uint64_t number,
                                         struct kz_changes_reader reader)
{
    struct summarizer summarizer = {.mirror = gateway->mirror, .reader = reader};

    (void)kz_mirror_explain(gateway->mirror, number, visit, &summarizer);
    return summarizer.changes;
}

/* Returns the audience of a client that may see private details of APPLICATION. */
static enum kz_audience private_audience(const struct kz_call *call,
                                         const struct kz_application_view *application)
{
    if (call->principal.is_family) return KZ_ITS_FAMILY;
    return kz_auth_is_family_or_clerk(call, application->queue.territory) ? KZ_ITS_CLERK
                                                                          : KZ_ITS_HEAD;
}

static struct kz_past_position find_past_position(struct kz_gateway *gateway,
                                                  const struct kz_application_view *application,
                                                  int32_t today, int64_t now)
{
    struct kz_past_position past = {.date = today};

    if (application->position == 0) return past;
    if (!kz_past_positions_find(gateway->past_positions, gateway->mirror, application, today,
                                &past)) {
        const struct kz_changes_reader reader = {.causes = KZ_CAUSES_VERSION};
        struct kz_daily_summary changes = summarize(gateway, application->number, reader);
        past.position = kz_position_changes_at(&changes, today - KZ_PAST_DAYS, &past.date);
        /* While a bulk operation runs, the position from which movement counts still changes. */
        if (changes.count > 0 && now - changes.causes[0].time >= KZ_BULK_ARRIVAL_MS)
            kz_past_positions_store(gateway->past_positions, application, past);
        kz_daily_summary_finish(&changes);
    }
    return past;
}

/* Returns the value of `family.population`, from the entry that created application NUMBER. */
static const char *read_population_check(const struct kz_gateway *gateway, uint64_t number)
{
    struct kz_entry_summary entry;
    struct kz_actor_fields actor = {.role = KZ_ROLE_NONE};

    if (kz_recent_read(gateway->recent, gateway->mirror, number, &entry, 1) == 0) return "unknown";
    if (entry.has_population_marker) return "checked";
    (void)kz_machine_actor(kz_mirror_machine(gateway->mirror), entry.actor, &actor);
    /* A revoked actor has no role, but a signature shows that the entry came from a staff device.
     * An entry without an actor was imported. */
    bool is_by_staff =
        actor.role == KZ_ROLE_NONE ? entry.is_signed || entry.actor == 0 : actor.role != KZ_PORTAL;
    return is_by_staff ? "staff" : "unchecked";
}

size_t kz_application_write(const struct kz_call *call, uint64_t number, bool with_family,
                            char out[static KZ_APPLICATION_TEXT_SIZE])
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;
    struct kz_local local;
    struct kz_view_history history = {.proven = 0};
    enum kz_audience audience = KZ_ANYBODY;

    if (!kz_machine_application(view.machine, number, &application)) return 0;
    if (!kz_local_read(&view, application.queue.territory, &local)) return 0;
    if (with_family) audience = private_audience(call, &application);
    if (audience == KZ_ITS_HEAD) {
        /* A head must not learn where a child comes from or goes to. */
        if (!kz_auth_is_head(call, application.attends)) application.attends = 0;
        if (!kz_auth_is_head(call, application.destination)) application.destination = 0;
    }
    if (audience >= KZ_ITS_FAMILY) {
        const struct kz_change_index *changes = kz_mirror_changes(call->gateway->mirror);
        kz_changed_wishes_find(changes, view.machine, &application, history.changed_wishes);
        if (local.policy.by_wishes == KZ_SETTING_ON)
            (void)kz_passed_over_find(kz_change_index_history(changes, application.queue),
                                      &application, view.now - PASSED_OVER_MS,
                                      &history.passed_over);
    }
    history.past = find_past_position(call->gateway, &application, local.date, view.now);
    history.proven = kz_entry_last_proved(call->gateway, &application, &history.proven_time);
    if (audience == KZ_ITS_CLERK && call->gateway->population != NULL)
        history.population = read_population_check(call->gateway, number);
    return kz_view_application(&view, &local, &application, &history, audience, out);
}

json_t *kz_application_read(const struct kz_call *call, uint64_t number, bool with_family)
{
    char text[KZ_APPLICATION_TEXT_SIZE];
    size_t size = kz_application_write(call, number, with_family, text);

    return size == 0 ? NULL : json_loadb(text, size, 0, NULL);
}

uint32_t kz_application_first_position(const struct kz_call *call, uint64_t number)
{
    struct kz_daily_summary changes =
        summarize(call->gateway, number, (struct kz_changes_reader){.causes = 1});
    int32_t date = 0;

    uint32_t position = kz_position_changes_at(&changes, date, &date);
    kz_daily_summary_finish(&changes);
    return position;
}

json_t *kz_application_changes(const struct kz_call *call, uint64_t number, int32_t days,
                               unsigned causes)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;
    struct kz_local local;
    bool has_more = false;

    if (!kz_machine_application(view.machine, number, &application)) return NULL;
    if (!kz_local_read(&view, application.queue.territory, &local)) return NULL;
    int32_t from = days == 0 ? 0 : local.date - days + 1;
    const struct kz_changes_reader reader = {
        .sees_private = kz_auth_is_family_or_clerk(call, application.queue.territory),
        .causes = causes};
    struct kz_daily_summary changes = summarize(call->gateway, number, reader);
    json_t *list = kz_position_changes_days(&changes, from, &has_more);
    kz_daily_summary_finish(&changes);
    return json_pack("{sI sI so sb so}", "application", (json_int_t)number, "index",
                     (json_int_t)kz_machine_applied(view.machine), "from", kz_json_date(from),
                     "more", (int)has_more, "days", list);
}

/* ---- Localized text ---- */

void kz_application_describe(const struct kz_call *call, const json_t *application,
                             char out_position[static 64], char out_next[static 512])
{
    const struct kz_catalogue *catalogue = call->gateway->catalogues[call->language];
    const char *state = json_string_value(json_object_get(application, "state"));
    const char *message_key = json_string_value(json_object_get(application, "sentence"));
    json_int_t position = json_integer_value(json_object_get(application, "position"));
    const json_t *ending = json_object_get(application, "ending");
    const char *reason = json_string_value(json_object_get(ending, "reason"));
    char ahead[24];
    char date[KZ_LONG_DATE_SIZE];

    const char *last_day = json_string_value(json_object_get(application, "last_day"));
    int32_t day = 0;
    if (last_day != NULL) (void)kz_date_parse(last_day, strlen(last_day), &day);
    kz_long_date_text(catalogue, day, date);
    (void)snprintf(ahead, sizeof ahead, "%" JSON_INTEGER_FORMAT, position - 1);
    const struct kz_placeholder fillings[] = {{"n", ahead}, {"date", date}};
    kz_catalogue_format(catalogue, "listed", state, NULL, 0, out_position, 64);
    if (position > 0) (void)snprintf(out_position, 64, "%" JSON_INTEGER_FORMAT, position);
    /* A "referred" application has been given a kindergarten place. Its usual message contains the
     * deadline for enrolling, which only the family may see, and OUT_NEXT is public. */
    if (strcmp(state, "referred") == 0) {
        kz_catalogue_format(catalogue, "position", "referred", NULL, 0, out_next, 512);
    } else if (reason != NULL) {
        out_position[0] = '\0';
        kz_catalogue_format(catalogue, "ending", reason, NULL, 0, out_next, 512);
    } else if (position == 1 && strcmp(message_key, "waiting") == 0) {
        kz_catalogue_format(catalogue, "position", "first", NULL, 0, out_next, 512);
    } else {
        kz_catalogue_format(catalogue, "state", message_key, fillings, 2, out_next, 512);
    }
}
