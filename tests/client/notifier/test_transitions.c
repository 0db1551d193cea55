/* SPDX-License-Identifier: Apache-2.0 */
/* Walks the queue rules with seeded random entries, and compares what each family is notified of
 * with the table of transitions. Every notification on the way is written in all languages. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/history/wish_and_place_rows.h"
#include "client/services/notifier/content/cause.h"
#include "client/services/notifier/content/templates.h"
#include "client/services/notifier/content/transitions.h"
#include "tests/statemachine/rules/town.h"

#include <inttypes.h>
#include <stdio.h>

#define FAMILIES      8
#define KINDERGARTENS 3
#define ROWS_MAX      96
#define BIT           KZ_NOTIFICATION_BIT
/* The longest address for which the manual promises text messages of one part. */
#define PORTAL "https://balabaqsha.ekibastuz.gv.kz"

struct family {
    uint64_t application;
    uint8_t code_hash[KZ_ID_SIZE];
    struct kz_notified_state notified;
    unsigned state; /* The bit of its state before the last entry. */
    bool has_ended; /* True if it had ended before the last entry, and so has no address. */
};

static struct town town;
static struct family families[FAMILIES];
static struct kz_steps steps;
static struct kz_change_index changes = {.file = -1};
static struct kz_catalogue *catalogues[KZ_SUBSCRIPTION_LANGUAGES];
static struct kz_details_directory *directory;
static bool is_row_reached[ROWS_MAX];
/* For each notification and type of its cause, the phases that it was seen in. */
static uint32_t written[KZ_NOTIFICATION_END][KZ_ENTRY_TYPE_END];
static uint64_t seed;
static uint32_t transfer_quarters; /* How many of four policies switch transfers on. */

static uint32_t below(uint32_t limit)
{
    seed = seed * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(seed >> 33) % limit;
}

static struct kz_situation situation_of(const struct family *family)
{
    struct kz_situation situation;
    const struct kz_view view = {.machine = town.machine, .now = town.time, .changes = &changes};
    assert_true(kz_situation_read(&view, family->application, &situation));
    return situation;
}

static void index_steps(const struct kz_entry *entry)
{
    uint32_t step_count = 0;

    assert_true(kz_index_rows_read(&steps, town.machine, entry, &step_count));
    assert_int_equal(kz_change_index_add(&changes, steps.items, steps.count, NULL), KZ_OK);
    steps.count = step_count;
}

static void destroy_town(void)
{
    town_destroy(&town);
    kz_change_index_close(&changes);
}

/* ---- The texts ---- */

static size_t count_characters(const char *text)
{
    size_t count = 0;
    for (; *text != '\0'; text++)
        count += ((unsigned char)*text & 0xC0) != 0x80;
    return count;
}

static void check_languages(enum kz_notification notification, struct kz_situation situation)
{
    static struct kz_notification_text text;
    bool has_day = notification == KZ_NOTIFICATION_TURN || notification == KZ_NOTIFICATION_PLACE ||
                   notification == KZ_NOTIFICATION_LAST_DAY ||
                   notification == KZ_NOTIFICATION_DEADLINE ||
                   notification == KZ_NOTIFICATION_TRANSFER;

    char link[32];
    char portal[64];
    /* The limits hold for a number of six digits, so a shorter one gets a longer host name. */
    size_t missing = strlen(".kz/n/123456") - (size_t)snprintf(link, sizeof link, ".kz/n/%" PRIu64,
                                                               situation.application.number);
    (void)snprintf(portal, sizeof portal, "https://%.*s%s", (int)missing, "wwwww",
                   strrchr(PORTAL, '/') + 1);

    for (uint8_t language = 0; language < KZ_SUBSCRIPTION_LANGUAGES; language++) {
        struct kz_subscription to = {.language = language, .channel = KZ_CHANNEL_PROGRAM};
        const struct kz_catalogue *catalogue = catalogues[language];

        kz_notification_text_write(&to, notification, &situation, directory, catalogue, portal,
                                   &text);
        size_t count = count_characters(text.short_text);
        bool is_ascii = count == strlen(text.short_text);
        if (!is_ascii && strstr(text.short_text, "https://") != NULL) {
            assert_in_range(count, 40, 70);
            count -= strlen("https://");
        }
        assert_in_range(count, 40, is_ascii ? 160 : 70);
        assert_non_null(strstr(text.short_text, link));
        if (has_day) assert_true(strcspn(text.short_text, "0123") < strcspn(text.short_text, "/"));

        to.channel = KZ_CHANNEL_PUSH;
        kz_notification_text_write(&to, notification, &situation, directory, catalogue, PORTAL,
                                   &text);
        assert_null(strstr(text.summary, "Garden"));
        if (has_day) assert_non_null(strstr(text.summary, "202"));
        assert_non_null(strstr(text.summary, ". ")); /* It says what happened, and what to do. */

        to.channel = KZ_CHANNEL_MAIL;
        kz_notification_text_write(&to, notification, &situation, directory, catalogue, PORTAL,
                                   &text);
        assert_non_null(strstr(text.summary, strrchr(link, '/') + 1));
        assert_non_null(strstr(text.long_text, strchr(link, '/')));
        assert_int_equal(text.unsubscribe[0] == '\0', kz_notification_is_final(notification));
        if (has_day) assert_non_null(strstr(text.long_text, "202"));
        assert_null(strchr(text.long_text, '{'));
    }
}

static void check_texts(enum kz_notification notification, struct kz_situation situation)
{
    const struct kz_application_view *application = &situation.application;
    const struct kz_step *found = kz_cause_find(&changes, application, UINT64_MAX, notification);
    struct kz_step cause = found != NULL ? *found : (struct kz_step){0};
    bool is_moving = application->destination != 0;
    uint32_t phase =
        application->confirmed ? 2 : is_moving || application->until != 0 || application->owed;
    uint32_t state = 1U << (phase * KZ_APPLICATION_STATE_END + application->state);

    /* Everything is delivered at once here, so an earlier entry cannot be the cause. */
    if (found != NULL && found->index != kz_machine_applied(town.machine))
        fail_msg("%s is attributed to an earlier entry", kz_notification_name(notification));
    if ((written[notification][cause.type] & state) != 0) return;
    written[notification][cause.type] |= state;
    situation.cause = found != NULL ? &cause : NULL;
    for (cause.author = KZ_AUTHOR_UNKNOWN; cause.author <= KZ_AUTHOR_RULES; cause.author++)
        check_languages(notification, situation);
}

/* ---- Comparing an entry's effect with the table ---- */

static void subscribe(struct family *family)
{
    const struct kz_situation situation = situation_of(family);

    assert_true(kz_machine_secret(town.machine, family->application, family->code_hash));
    family->notified = kz_notified_all(&situation);
}

/* Delivers everything that is due, and returns it as bits. */
static uint64_t deliver(struct family *family)
{
    const struct kz_situation situation = situation_of(family);
    uint64_t delivered = 0;

    for (enum kz_notification due;
         (due = kz_notification_find(&situation, family->code_hash, &family->notified)) != 0;) {
        const struct kz_report report = kz_report_of(due, &situation);
        assert_int_equal(delivered & BIT(due), 0);
        delivered |= BIT(due);
        check_texts(due, situation);
        kz_notified_add_report(&family->notified, &report);
        if (!kz_notification_is_final(due)) continue;
        subscribe(family);
        break;
    }
    return delivered;
}

/* Notes the steps of FAMILY, and returns the notifications that the table demands for them. */
static uint64_t note_steps(struct family *family, bool *out_has_moved)
{
    uint64_t demanded = 0;

    for (uint32_t i = 0; i < steps.count; i++) {
        const struct kz_step *step = &steps.items[i];
        const struct kz_transition_row *row = kz_transition_of_step(step);
        bool is_change = step->state_before != step->state_after ||
                         step->set_before != step->set_after ||
                         kz_step_attendance_event(step) != KZ_ATTENDANCE_UNCHANGED;
        if (step->application != family->application) continue;
        if (row == NULL && is_change && step->state_after != KZ_NOT_HERE)
            fail_msg("the table lacks entry type %u from state %u to %u", step->type,
                     step->state_before, step->state_after);
        if (row == NULL) continue;
        is_row_reached[row - kz_transitions] = true;
        if (row->notification != KZ_NOTIFICATION_NONE) demanded |= BIT(row->notification);
        (void)kz_notified_add_step(&family->notified, step);
        *out_has_moved = true;
    }
    return demanded;
}

static void check_family(struct family *family, const struct kz_entry *entry)
{
    /* These conditions wait while they do not concern the family, so they can follow any change. */
    const uint64_t postponed = BIT(KZ_NOTIFICATION_YEAR) | BIT(KZ_NOTIFICATION_WISH_CLOSED) |
                               BIT(KZ_NOTIFICATION_LIST_NEEDED) |
                               BIT(KZ_NOTIFICATION_WISH_LANGUAGE);
    const struct kz_application_view application = situation_of(family).application;
    bool has_moved = entry->type == KZ_WISH;
    uint64_t demanded = note_steps(family, &has_moved);
    bool has_ended = kz_application_has_ended(&application);

    /* The notifier has no address of a family whose application had ended. */
    if (family->has_ended && entry->type != KZ_REINSTATE) {
        subscribe(family);
        demanded = 0;
    }
    if (has_ended && demanded == BIT(KZ_NOTIFICATION_TRANSFER_DECLINED))
        demanded = BIT(KZ_NOTIFICATION_TRANSFER_STOPPED);
    uint64_t allowed = demanded | (has_moved ? postponed : 0);

    /* The tests of the notifier's process check who is passed over. */
    if (entry->type == KZ_GRANT && application.state == KZ_WAITING && below(8) == 0)
        (void)kz_notified_add_passed_over(&family->notified);
    if (entry->type == KZ_REINSTATE) allowed |= BIT(KZ_NOTIFICATION_LIST_CHANGED);
    uint64_t delivered = !family->has_ended || demanded != 0 ? deliver(family) : 0;

    for (size_t i = 0; i < kz_transition_count; i++) {
        const struct kz_transition_row *row = &kz_transitions[i];
        if (row->type != entry->type || row->after != 0 || (row->before & family->state) == 0)
            continue;
        allowed |= BIT(row->notification);
        is_row_reached[i] |=
            row->notification == KZ_NOTIFICATION_NONE || (delivered & BIT(row->notification)) != 0;
    }
    if ((demanded & ~delivered) != 0 || (delivered & ~allowed) != 0)
        fail_msg("entry type %u: the table demands %#" PRIx64 " and allows %#" PRIx64
                 ", but %#" PRIx64 " was due",
                 entry->type, demanded, allowed, delivered);
    family->state = 1U << (application.owed ? KZ_STATE_OWED : application.state);
    family->has_ended = has_ended;
}

static void apply(struct kz_entry entry)
{
    if (town_apply(&town, entry) != KZ_RESULT_OK) return;
    index_steps(&entry);
    for (unsigned i = 0; i < FAMILIES; i++)
        if (families[i].application != 0) check_family(&families[i], &entry);
}

/* ---- Random entries ---- */

static void join(struct family *family)
{
    const struct kz_entry entry = town_entry(KZ_APPLICATION);
    struct kz_entry secret = town_entry(KZ_SECRET);
    bool has_moved = false;

    family->application = town_application(&town, KZ_GENERAL);
    family->state = 1U << KZ_WAITING;
    assert_true(kz_steps_read(&steps, town.machine, &entry));
    assert_int_equal(note_steps(family, &has_moved), 0);
    secret.secret = (struct kz_secret_fields){family->application, {2}};
    assert_int_equal(town_apply(&town, secret), KZ_RESULT_OK);
    subscribe(family);
}

static struct kz_entry entry_of_territory(enum kz_entry_type type)
{
    struct kz_entry entry = town_entry(type);
    struct kz_territory_fields territory;
    uint32_t kindergarten = 1 + below(KINDERGARTENS);

    if (type == KZ_POLICY) {
        assert_true(kz_machine_territory(town.machine, 1, &territory, &entry.policy));
        entry.policy.transfers = below(4) < transfer_quarters ? KZ_SETTING_ON : KZ_SETTING_OFF;
        entry.policy.by_wishes = entry.policy.transfers == KZ_SETTING_ON || below(2) == 0
                                     ? KZ_SETTING_ON
                                     : KZ_SETTING_OFF;
        entry.policy.protect_deadlines = below(2) == 0 ? KZ_SETTING_ON : KZ_SETTING_OFF;
        entry.policy.stop_list_days = (int32_t)below(2);
        entry.policy.unused_limit = 1 + (int32_t)below(3);
        entry.policy.access_days = entry.policy.referral_days = 2;
    } else if (type == KZ_CALENDAR) {
        entry.calendar = (struct kz_calendar_fields){(int32_t)(town.time / DAY + below(4)), false};
    } else if (type == KZ_LOCAL_CALENDAR) {
        entry.local_calendar =
            (struct kz_local_calendar_fields){1, (int32_t)(town.time / DAY + below(4)), false};
    } else if (type == KZ_KINDERGARTEN) {
        entry.kindergarten =
            (struct kz_kindergarten_fields){kindergarten, 1, {"Garden", 6}, below(3) != 0};
    } else if (type == KZ_DETAILS) {
        static char content[64];
        /* The second language has the longest name in the catalogue. */
        int size = snprintf(content, sizeof content,
                            "{\"section\":{\"parent\":%" PRIu32 ",\"language\":\"%s\"}}",
                            kindergarten, below(2) == 0 ? "kk" : "az");
        entry.details = (struct kz_details_fields){1, kindergarten, {content, (uint32_t)size}};
    } else if (type == KZ_VACANCY || type == KZ_RETRACT) {
        entry.places = (struct kz_places_fields){kindergarten, 2021, KZ_ORDINARY, 1};
    }
    return entry;
}

static struct kz_entry random_entry(enum kz_entry_type type)
{
    struct kz_entry entry = town_entry(type);
    uint64_t number = families[below(FAMILIES)].application;
    uint32_t kindergarten = 1 + below(KINDERGARTENS);

    switch (type) {
    case KZ_RECLASSIFY:
        entry.reclassify =
            (struct kz_reclassify_fields){number, (uint8_t)below(3), {1}, below(2) == 0};
        break;
    case KZ_CORRECT:
        entry.correct = (struct kz_correct_fields){number, below(4) == 0 ? 2022 : 2021, KZ_ORDINARY,
                                                   below(2) == 0};
        break;
    case KZ_RENEW: entry.renew = (struct kz_renew_fields){number, {1}}; break;
    case KZ_CLAIM: entry.claim = (struct kz_claim_fields){number, kindergarten}; break;
    case KZ_SECRET:
        entry.secret = (struct kz_secret_fields){number, {1, (uint8_t)below(256)}};
        break;
    case KZ_WISH:
        entry.wish = (struct kz_wish_fields){number, {below(KINDERGARTENS + 1)}};
        if (entry.wish.kindergartens[0] != 0 && below(2) == 0)
            entry.wish.kindergartens[1] = kindergarten;
        break;
    case KZ_ATTEND: entry.attend = (struct kz_attend_fields){number, kindergarten, {1}}; break;
    case KZ_POSTPONE:
        entry.postpone =
            (struct kz_postpone_fields){number, (int32_t)(town.time / DAY + 1 + below(3))};
        break;
    case KZ_IDENTIFY:
        entry.identify = (struct kz_identify_fields){number, {0xFF, (uint8_t)below(FAMILIES)}, {1}};
        break;
    case KZ_TWIN:
        entry.twin = (struct kz_twin_fields){number, families[below(FAMILIES)].application, {1}};
        break;
    case KZ_EXTEND:
        entry.extend = (struct kz_extend_fields){number, (int32_t)(town.time / DAY) + 6};
        break;
    case KZ_REDATE:
        entry.redate.application = number;
        entry.redate.applied_at = town.time - below(400) * DAY;
        entry.redate.evidence[0] = 1;
        break;
    case KZ_WITHDRAW:
    case KZ_REINSTATE:
    case KZ_DECLINE:
    case KZ_READY:
    case KZ_ENROL:
    case KZ_REST:
    case KZ_LEAVE:
    case KZ_REVOKE: entry.application_only.application = number; break;
    default: return entry_of_territory(type);
    }
    return entry;
}

static void apply_what_is_due(void)
{
    for (struct kz_entry entry; kz_machine_due(town.machine, town.time, &entry, 1) == 1;)
        apply(entry);
}

/* Applies entries that lead to transfers and end them, which the other entries rarely do. */
static void promote_transfers(void)
{
    static const enum kz_entry_type types[] = {KZ_ATTEND, KZ_WISH,  KZ_WISH,
                                               KZ_WISH,   KZ_ENROL, KZ_ENROL};

    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        apply(random_entry(types[i]));
        apply_what_is_due();
    }
}

static void walk(uint64_t first_seed, bool with_transfers)
{
    struct kz_entry third = town_entry(KZ_KINDERGARTEN);
    struct kz_entry version = town_entry(KZ_VERSION_ENTRY);

    seed = first_seed;
    memset(families, 0, sizeof families);
    town = town_create();
    version.version.rules = kz_rules_known();
    apply(version);
    third.kindergarten = (struct kz_kindergarten_fields){3, 1, {"Garden", 6}, true};
    apply(third);
    transfer_quarters = with_transfers ? 3 : 0;
    for (unsigned i = 0; i < FAMILIES; i++)
        join(&families[i]);
    for (int half_day = 1; half_day < 200; half_day++) {
        if (half_day % 2 == 1 && below(12) == 0) half_day += 3; /* An outage. */
        town_set_hour(&town, half_day / 2, half_day % 2 == 0 ? 7 : 18);
        apply_what_is_due();
        if (with_transfers) {
            promote_transfers();
        } else {
            apply(random_entry(below(2) == 0 ? KZ_VACANCY : KZ_REINSTATE));
        }
        for (unsigned i = 0; i < 8; i++) {
            enum kz_entry_type type = 1 + below(KZ_ENTRY_TYPE_END - 1);
            if (kz_type_is_cluster(type) || kz_type_is_clock(type) || type == KZ_ACTOR) continue;
            apply(random_entry(type));
            apply_what_is_due();
        }
    }
    destroy_town();
}

/* Enrols the child of a pair's member through another application (R42). Random entries hardly ever
 * do that, because the child must have applied again before transfers were switched on. */
static void walk_superseded_member(void)
{
    struct kz_entry entry = town_entry(KZ_VERSION_ENTRY);

    memset(families, 0, sizeof families);
    town = town_create();
    entry.version.rules = kz_rules_known();
    apply(entry);
    for (uint32_t i = 0; i < 2; i++) {
        join(&families[i]);
        entry = town_entry(KZ_ATTEND);
        entry.attend = (struct kz_attend_fields){families[i].application, 1 + i, {1}};
        apply(entry);
    }
    uint64_t again = kz_machine_applied(town.machine) + 1;
    entry = town_entry(KZ_APPLICATION);
    entry.application.territory = 1;
    entry.application.birth_year = 2021;
    memcpy(entry.application.child, situation_of(&families[0]).application.child, KZ_ID_SIZE);
    apply(entry);
    town_vacancy(&town, 1, 1);
    for (int half_day = 1; half_day <= 2; half_day++) {
        town_set_hour(&town, half_day / 2, half_day % 2 == 0 ? 7 : 18);
        apply_what_is_due();
    }
    assert_int_equal(town_claim(&town, again, 1), KZ_RESULT_OK);
    transfer_quarters = 4;
    apply(entry_of_territory(KZ_POLICY));
    for (uint32_t i = 0; i < 2; i++) {
        entry = town_entry(KZ_WISH);
        entry.wish = (struct kz_wish_fields){families[i].application, {2 - i}};
        apply(entry);
    }
    apply_what_is_due();
    entry = town_entry(KZ_ENROL);
    entry.application_only.application = again;
    apply(entry);
    destroy_town();
}

/* ---- The tests ---- */

static void every_entry_type_has_a_row(void **state)
{
    (void)state;
    for (unsigned type = 1; type < KZ_ENTRY_TYPE_END; type++) {
        size_t i = 0;
        while (i < kz_transition_count && kz_transitions[i].type != type)
            i++;
        if (i == kz_transition_count) fail_msg("entry type %u has no row", type);
    }
}

static void the_table_has_exactly_the_transitions_of_the_rules(void **state)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    (void)state;
    assert_in_range(kz_transition_count, 1, ROWS_MAX);
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        catalogues[i] = kz_catalogue_open(languages[i]);
    directory = kz_directory_create();
    for (uint64_t first_seed = 1; first_seed <= 60; first_seed++)
        walk(first_seed, first_seed > 40);
    walk_superseded_member();
    for (size_t i = 0; i < kz_transition_count; i++)
        if (kz_transitions[i].before != 0 && !is_row_reached[i])
            fail_msg("the rules never reached row %zu, of type %u", i, kz_transitions[i].type);
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        kz_catalogue_close(catalogues[i]);
    kz_directory_destroy(directory);
    kz_steps_finish(&steps);
}

/* Returns the e-mail about the withdrawal of the application OLD, after checking all its texts. */
static const char *mail_about_withdrawal(uint64_t old)
{
    static struct kz_notification_text text;
    const struct kz_subscription to = {.language = 2, .channel = KZ_CHANNEL_MAIL};
    struct kz_entry entry = town_entry(KZ_WITHDRAW);

    entry.actor = 1;
    entry.application_only.application = old;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    index_steps(&entry);
    const struct kz_situation situation = situation_of(&(struct family){.application = old});
    written[KZ_NOTIFICATION_WITHDRAWN][KZ_WITHDRAW] = 0;
    check_texts(KZ_NOTIFICATION_WITHDRAWN, situation);
    kz_notification_text_write(&to, KZ_NOTIFICATION_WITHDRAWN, &situation, directory, catalogues[2],
                               PORTAL, &text);
    return text.long_text;
}

/* Adds an application of CHILD with the family code CODE, and returns its number. */
static uint64_t add_child(uint32_t territory, uint16_t birth_year, uint8_t child, uint8_t code)
{
    struct kz_entry entry = town_entry(KZ_APPLICATION);

    entry.actor = 1;
    entry.application = (struct kz_application_fields){
        .territory = territory, .birth_year = birth_year, .child = {child}, .secret_hash = {code}};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    return kz_machine_applied(town.machine);
}

/* Enters an attending child and records that it has left, each with a request id that begins with
 * MARK. Checks the texts of all channels, and returns the English e-mail. */
static const char *mail_about_leaving(const char *mark, uint16_t birth_year, uint8_t child)
{
    static struct kz_notification_text text;
    const struct kz_subscription to = {.language = 2, .channel = KZ_CHANNEL_MAIL};
    struct kz_entry entries[] = {town_entry(KZ_APPLICATION), town_entry(KZ_ATTEND),
                                 town_entry(KZ_LEAVE)};
    uint64_t number = kz_machine_applied(town.machine) + 1;

    entries[0].application = (struct kz_application_fields){
        .territory = 1, .birth_year = birth_year, .child = {child}, .secret_hash = {child}};
    entries[1].attend =
        (struct kz_attend_fields){.application = number, .kindergarten = 1, .evidence = {1}};
    entries[2].application_only.application = number;
    for (uint8_t i = 0; i < 3; i++) {
        const uint8_t request[KZ_ID_SIZE] = {[4] = child, i};
        memcpy(entries[i].request, request, KZ_ID_SIZE);
        memcpy(entries[i].request, mark, 4);
        entries[i].actor = 1;
        assert_int_equal(town_apply(&town, entries[i]), KZ_RESULT_OK);
        index_steps(&entries[i]);
    }
    const struct kz_situation situation = situation_of(&(struct family){.application = number});
    check_languages(KZ_NOTIFICATION_LEFT, situation);
    kz_notification_text_write(&to, KZ_NOTIFICATION_LEFT, &situation, directory, catalogues[2],
                               PORTAL, &text);
    return text.long_text;
}

static void the_texts_of_a_reassignment_fit_each_channel(void **state)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    (void)state;

    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        catalogues[i] = kz_catalogue_open(languages[i]);
    directory = kz_directory_create();
    town = town_create();
    struct kz_situation situation =
        situation_of(&(struct family){.application = town_application(&town, KZ_GENERAL)});
    situation.application.state = KZ_ENROLLED;
    situation.is_reassigned = true;
    check_languages(KZ_NOTIFICATION_LEFT, situation);
    situation.application.wishes[0] = 1;
    check_languages(KZ_NOTIFICATION_REASSIGNED, situation);

    destroy_town();
    kz_directory_destroy(directory);
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        kz_catalogue_close(catalogues[i]);
}

static void a_reorganization_is_not_reported_as_a_withdrawal(void **state)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    static const char details[] =
        "{\"closed\":{\"merged_into\":2},\"birth_years\":{\"from\":2021,\"to\":2026}}";
    struct kz_entry entries[] = {town_entry(KZ_VERSION_ENTRY), town_entry(KZ_TERRITORY),
                                 town_entry(KZ_DETAILS), town_entry(KZ_ACTOR)};
    char expected[64];
    (void)state;

    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        catalogues[i] = kz_catalogue_open(languages[i]);
    directory = kz_directory_create();
    town = town_create();
    entries[0].version.rules = kz_rules_known();
    entries[1].territory = (struct kz_territory_fields){2, {"City", 4}, 0};
    entries[2].details = (struct kz_details_fields){1, 0, {details, sizeof details - 1}};
    entries[3].actor_entry =
        (struct kz_actor_fields){.number = 1, .role = KZ_ADMINISTRATOR, .key_hash = {1}};
    for (size_t i = 0; i < sizeof entries / sizeof entries[0]; i++)
        assert_int_equal(town_apply(&town, entries[i]), KZ_RESULT_OK);

    uint64_t moved = add_child(1, 2022, 1, 1);
    (void)snprintf(expected, sizeof expected, "to City. Its new number is %" PRIu64 ".",
                   add_child(2, 2022, 1, 1));
    assert_non_null(strstr(mail_about_withdrawal(moved), expected));
    (void)add_child(2, 2022, 2, 9);
    assert_non_null(strstr(mail_about_withdrawal(add_child(1, 2022, 2, 2)), "that of City"));
    assert_non_null(strstr(mail_about_withdrawal(add_child(1, 2020, 3, 3)), "school age"));
    assert_non_null(strstr(mail_about_withdrawal(add_child(1, 2021, 4, 4)), "was withdrawn"));
    assert_non_null(strstr(mail_about_leaving("none", 2020, 5), "school age, so the education "
                                                                "department has recorded"));
    assert_non_null(strstr(mail_about_leaving("kzr/", 2022, 6), "cancelled its import"));

    destroy_town();
    kz_directory_destroy(directory);
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        kz_catalogue_close(catalogues[i]);
}

static void the_manual_describes_every_notification(void **state)
{
    static char page[32768];
    char cell[64];
    FILE *file = fopen(KZ_NOTIFICATIONS_PAGE, "r");
    (void)state;
    assert_non_null(file);
    assert_true(fread(page, 1, sizeof page - 1, file) > 0);
    assert_int_equal(fclose(file), 0);
    for (unsigned notification = 1; notification < KZ_NOTIFICATION_END; notification++) {
        (void)snprintf(cell, sizeof cell, "| `%s` |", kz_notification_name(notification));
        if (strstr(page, cell) == NULL) fail_msg("the manual lacks %s", cell);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_entry_type_has_a_row),
        cmocka_unit_test(the_table_has_exactly_the_transitions_of_the_rules),
        cmocka_unit_test(the_texts_of_a_reassignment_fit_each_channel),
        cmocka_unit_test(a_reorganization_is_not_reported_as_a_withdrawal),
        cmocka_unit_test(the_manual_describes_every_notification),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
