/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the texts of notifications from the groups `message`, `mail`, `push` and `sms` of the
 * message catalogue. A text is named after its notification. If it depends on the application's
 * state, the catalogue also has NAME_STATE, such as `lapsed_resting`, or NAME_PHASE for a phase
 * within a state, such as `resting_postponed`. If a reorganization ended the application, the final
 * notification has the text of that reason instead, such as `moved`. Each of these can have a
 * variant for the entry that caused it: TEXT_on_TYPE or TEXT_by_AUTHOR. */
#include "client/services/notifier/content/templates.h"

#include "client/services/notifier/content/place_name.h"
#include "client/services/shared/views/changed_wishes.h"
#include "client/services/shared/views/date_text.h"
#include "client/services/shared/views/ending.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define LIST_SIZE      (KZ_WISHES_MAX * (KZ_PLACE_TITLE_SIZE + 2))
#define PARAGRAPH_SIZE (LIST_SIZE + 1024)
/* The longest address that an e-mail includes. The contacts file has no limit of its own, and a
 * longer one could displace the links at the end of the text. */
#define DETAIL_SIZE_MAX 1200
#define SCHEME          "https://"
/* The characters in one part of a text message that is plain ASCII, and of any other. */
#define SMS_ASCII_MAX   160
#define SMS_UNICODE_MAX 70

#define BIT(name) KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_##name)

static const char *const languages[] = {"kk", "ru", "en"};

/* The notification that is being written, and the values of its placeholders. */
struct draft {
    enum kz_notification notification;
    const char *name; /* The name of its texts in the catalogue. */
    bool is_reorganization;
    const struct kz_situation *situation;
    struct kz_view view; /* That of the situation, with the directory and the language. */
    const struct kz_catalogue *catalogue;
    /* The details of the kindergarten, or NULL if the message does not ask for documents. */
    const json_t *details;
    /* The details of the territory, or NULL if the message does not say where to object. */
    const json_t *department;
    char objection_days[8];
    char title[256];
    char number[24];
    char position[16];
    char date[KZ_LONG_DATE_SIZE];
    char until[KZ_LONG_DATE_SIZE];
    char applied[KZ_LONG_DATE_SIZE];
    char year[8];
    char kind[128];
    char category[128];
    char town[KZ_PLAIN_NAME_SIZE];
    /* The territory and the application in which the child continues. */
    char new_town[KZ_PLAIN_NAME_SIZE];
    char successor[24];
    struct kz_place_name place;
    char wishes[LIST_SIZE]; /* The wishes that the notification is about. */
    /* The language of those wishes or else of the place, or "" if they do not have the same. */
    char language[KZ_PLAIN_NAME_SIZE];
};

static void format(const struct draft *draft, const char *group, const char *name,
                   char out[static PARAGRAPH_SIZE])
{
    const struct kz_placeholder values[] = {
        {"title", draft->title},         {"number", draft->number},
        {"n", draft->position},          {"date", draft->date},
        {"applied", draft->applied},     {"year", draft->year},
        {"kind", draft->kind},           {"category", draft->category},
        {"town", draft->town},           {"kindergarten", draft->place.title},
        {"wishes", draft->wishes},       {"until", draft->until},
        {"new_town", draft->new_town},   {"successor", draft->successor},
        {"days", draft->objection_days}, {"language", draft->language},
    };
    kz_catalogue_format(draft->catalogue, group, name, values, sizeof values / sizeof values[0],
                        out, PARAGRAPH_SIZE);
}

static const char *state_name(const struct draft *draft)
{
    return kz_enum_name(&kz_application_state_names, draft->situation->application.state);
}

/* Returns the name of the application's phase, which is that of its state if it has no other. */
static const char *phase_name(const struct draft *draft)
{
    const struct kz_application_view *application = &draft->situation->application;

    if (application->destination != 0) return application->confirmed ? "confirmed" : "moving";
    if (application->until != 0) return "postponed";
    if (kz_application_has_ended(application)) return "ended";
    return application->owed ? "owed" : state_name(draft);
}

static bool is_place_closed(const struct draft *draft)
{
    return draft->situation->application.state == KZ_REFERRED &&
           !draft->situation->kindergarten.open;
}

static bool has_text(const struct draft *draft, const char *group, const char *name)
{
    return json_object_get(kz_catalogue_group(draft->catalogue, group), name) != NULL;
}

static enum kz_author author_of(const struct draft *draft)
{
    return draft->situation->cause == NULL ? KZ_AUTHOR_UNKNOWN : draft->situation->cause->author;
}

/* Returns true if every text of the notification names the department, which alone can cause it. */
static bool names_department(const struct draft *draft)
{
    const uint64_t set = BIT(CATEGORY) | BIT(QUEUE) | BIT(DATE) | BIT(IDENTITY) | BIT(ATTENDING) |
                         BIT(RENEWED) | BIT(TURN_CANCELLED) | BIT(REFERRAL_CANCELLED) |
                         BIT(REASSIGNED);

    return (KZ_NOTIFICATION_BIT(draft->notification) & set) != 0 || draft->is_reorganization;
}

/* Returns true if staff did something that may have cost the family a place or a position. */
static bool is_adverse(const struct draft *draft)
{
    const uint64_t set = BIT(WITHDRAWN) | BIT(LEFT) | BIT(DECLINED) | BIT(REVOKED) | BIT(OWED) |
                         BIT(RESTING) | BIT(CATEGORY) | BIT(QUEUE) | BIT(DATE) | BIT(ATTENDING) |
                         BIT(TURN_CANCELLED) | BIT(REFERRAL_CANCELLED) | BIT(TRANSFER_DECLINED) |
                         BIT(TRANSFER_CANCELLED) | BIT(TRANSFER_STOPPED) | BIT(REASSIGNED);

    return (KZ_NOTIFICATION_BIT(draft->notification) & set) != 0 &&
           (author_of(draft) == KZ_AUTHOR_DEPARTMENT || author_of(draft) == KZ_AUTHOR_KINDERGARTEN);
}

/* Formats the text NAME of GROUP so that it says who acted: as its variant for the cause, or else
 * with a further sentence. A text message has no room for that sentence. */
static void format_with_author(const struct draft *draft, const char *group, const char *name,
                               char out[static PARAGRAPH_SIZE])
{
    char variant[128];
    char sentence[PARAGRAPH_SIZE];

    format(draft, group, name, out);
    if (author_of(draft) == KZ_AUTHOR_UNKNOWN) return;
    const char *author = kz_enum_name(&kz_author_names, author_of(draft));
    (void)snprintf(variant, sizeof variant, "%s_on_%s", name,
                   kz_enum_name(&kz_entry_type_names, draft->situation->cause->type));
    if (!has_text(draft, group, variant))
        (void)snprintf(variant, sizeof variant, "%s_by_%s", name, author);
    if (has_text(draft, group, variant)) {
        format(draft, group, variant, out);
    } else if (strcmp(group, "sms") != 0 && !names_department(draft)) {
        size_t size = strlen(out);
        (void)snprintf(variant, sizeof variant, "by_%s", author);
        format(draft, "mail", variant, sentence);
        int added = snprintf(out + size, PARAGRAPH_SIZE - size, " %s", sentence);
        KZ_ASSERT(added > 0 && size + (size_t)added < PARAGRAPH_SIZE);
    }
}

/* Formats the text of the notification in GROUP, preferring the one for the application's phase,
 * and then the one for its state. */
static void format_news(const struct draft *draft, const char *group,
                        char out[static PARAGRAPH_SIZE])
{
    const char *name = draft->name;
    char specific[64];

    (void)snprintf(specific, sizeof specific, "%s_%s", name, phase_name(draft));
    if (!has_text(draft, group, specific))
        (void)snprintf(specific, sizeof specific, "%s_%s", name, state_name(draft));
    format_with_author(draft, group, has_text(draft, group, specific) ? specific : name, out);
}

/* Formats the text NAME_named of `push`, which names the language and no kindergarten. Returns
 * false if the notification has no such text, or is not about one language. */
static bool format_named(const struct draft *draft, char out[static PARAGRAPH_SIZE])
{
    char name[64];

    (void)snprintf(name, sizeof name, "%s_named", draft->name);
    if (draft->language[0] == '\0' || !has_text(draft, "push", name)) return false;
    format(draft, "push", name, out);
    return true;
}

/* Returns true if the text of the notification leaves open what the family should do now. */
static bool needs_advice(const struct draft *draft)
{
    uint8_t state = draft->situation->application.state;

    switch (draft->notification) {
    case KZ_NOTIFICATION_TURN:
    case KZ_NOTIFICATION_PLACE:
    case KZ_NOTIFICATION_TRANSFER:
    case KZ_NOTIFICATION_LAST_DAY:
    case KZ_NOTIFICATION_RENEWED:
    case KZ_NOTIFICATION_PLACE_LANGUAGE:
    case KZ_NOTIFICATION_DEADLINE: return true;
    case KZ_NOTIFICATION_REASSIGNED:
    case KZ_NOTIFICATION_CONFIRM: return false;
    case KZ_NOTIFICATION_YEAR:
    case KZ_NOTIFICATION_WISH_CLOSED:
    case KZ_NOTIFICATION_WISH_LANGUAGE:
    case KZ_NOTIFICATION_LIST_NEEDED:
    case KZ_NOTIFICATION_PASSED_OVER: return state == KZ_RESTING;
    default: /* A turn, a referral or a transfer has its own notification. */
        return !kz_notification_is_final(draft->notification) &&
               kz_application_turn(&draft->situation->application) == 0;
    }
}

/* Formats what the family should do in its present state, or "" if it needs no advice. */
static void format_advice(const struct draft *draft, char out[static PARAGRAPH_SIZE])
{
    const char *phase = is_place_closed(draft) ? "closed" : phase_name(draft);
    char name[64];

    out[0] = '\0';
    if (!needs_advice(draft)) return;
    (void)snprintf(name, sizeof name, "next_%s", phase);
    format(draft, "mail", name, out);
}

/* Formats the first paragraph of an e-mail. */
static void format_paragraph(const struct draft *draft, char out[static PARAGRAPH_SIZE])
{
    if (draft->notification == KZ_NOTIFICATION_YEAR &&
        draft->situation->application.state == KZ_WAITING) {
        format(draft, "message", "year", out); /* The page shows the same text. */
    } else {
        format_news(draft, "mail", out);
    }
}

/* ---- The values of the placeholders ---- */

static struct kz_place_name name_of(const struct draft *draft, uint32_t kindergarten)
{
    return kz_place_name_of(&draft->view, draft->catalogue, kindergarten,
                            draft->situation->application.queue.kind);
}

/* Lists the wishes that have a new language, or else those that are closed. */
static void read_wishes(struct draft *draft)
{
    const struct kz_situation *situation = draft->situation;
    uint32_t wishes[KZ_WISHES_MAX];
    size_t size = 0;

    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        wishes[i] =
            (situation->closed_wishes & (1U << i)) != 0 ? situation->application.wishes[i] : 0;
    if (draft->notification == KZ_NOTIFICATION_WISH_LANGUAGE)
        kz_changed_wishes_find(draft->view.changes, draft->view.machine, &situation->application,
                               wishes);
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++) {
        if (wishes[i] == 0) continue;
        const struct kz_place_name wish = name_of(draft, wishes[i]);
        if (size == 0) memcpy(draft->language, wish.language, sizeof draft->language);
        if (strcmp(draft->language, wish.language) != 0) draft->language[0] = '\0';
        size += (size_t)snprintf(draft->wishes + size, sizeof draft->wishes - size, "%s%s",
                                 size == 0 ? "" : ", ", wish.title);
    }
}

static void read_names(struct draft *draft)
{
    kz_plain_name_write(draft->situation->local.territory.name, draft->town);
    draft->place = name_of(draft, draft->situation->kindergarten.kindergarten);
    if (draft->notification == KZ_NOTIFICATION_WISH_CLOSED ||
        draft->notification == KZ_NOTIFICATION_WISH_LANGUAGE) {
        read_wishes(draft);
    } else {
        memcpy(draft->language, draft->place.language, sizeof draft->language);
    }
}

/* Chooses the texts of the notification. A family must not read that its child left the queue or
 * the kindergarten if the department moved or reassigned the child, closed its birth year, or undid
 * its import. */
static void choose_texts(struct draft *draft)
{
    const struct kz_situation *situation = draft->situation;
    struct kz_territory_fields town;
    struct kz_policy_fields policy;

    draft->name = kz_notification_name(draft->notification);
    if (draft->notification != KZ_NOTIFICATION_WITHDRAWN &&
        draft->notification != KZ_NOTIFICATION_LEFT)
        return;
    if (situation->is_reassigned) {
        draft->is_reorganization = true;
        draft->name = kz_notification_name(KZ_NOTIFICATION_REASSIGNED);
        return;
    }
    struct kz_ending ending = kz_ending_find(&draft->view, &situation->application);
    draft->is_reorganization = ending.reason != KZ_ENDING_NONE;
    if (draft->is_reorganization) draft->name = kz_ending_name(ending.reason);
    if (ending.reason != KZ_ENDING_MOVED ||
        !kz_machine_territory(situation->view.machine, ending.territory, &town, &policy))
        return;
    kz_plain_name_write(town.name, draft->new_town);
    if (ending.has_same_code) {
        (void)snprintf(draft->successor, sizeof draft->successor, "%" PRIu64, ending.successor);
    } else {
        draft->name = "merged";
    }
}

static void read_values(struct draft *draft)
{
    const struct kz_application_view *application = &draft->situation->application;
    int32_t offset = draft->situation->local.territory.utc_offset_minutes;
    int32_t minutes = 0;
    char name[64];

    (void)snprintf(name, sizeof name, "%s_title", draft->name);
    kz_catalogue_format(draft->catalogue, "message", name, NULL, 0, draft->title,
                        sizeof draft->title);
    (void)snprintf(draft->number, sizeof draft->number, "%" PRIu64, application->number);
    (void)snprintf(draft->position, sizeof draft->position, "%" PRIu32, application->position);
    (void)snprintf(draft->year, sizeof draft->year, "%u", (unsigned)application->queue.birth_year);
    kz_long_date_text(draft->catalogue, application->last_day, draft->date);
    kz_long_date_text(draft->catalogue, application->until, draft->until);
    kz_long_date_text(draft->catalogue, kz_date_at(application->applied_at, offset, &minutes),
                      draft->applied);
    kz_catalogue_format(draft->catalogue, "kind",
                        kz_enum_name(&kz_kind_names, application->queue.kind), NULL, 0, draft->kind,
                        sizeof draft->kind);
    kz_catalogue_format(draft->catalogue, "category",
                        kz_enum_name(&kz_category_names, application->category), NULL, 0,
                        draft->category, sizeof draft->category);
    read_names(draft);
}

/* ---- The three channels ---- */

/* Writes the member KEY of the kindergarten's details as one line, if they have that member. */
static void write_detail(const struct draft *draft, const char *key, FILE *out)
{
    const char *value = json_string_value(json_object_get(draft->details, key));
    char label[PARAGRAPH_SIZE];

    if (value == NULL || strlen(value) > DETAIL_SIZE_MAX) return;
    format(draft, "mail", key, label);
    (void)fprintf(out, "%s %s\n", label, value);
}

/* Writes the paragraph that says which documents the family has to bring, and where. */
static void write_documents(const struct draft *draft, FILE *out)
{
    char text[PARAGRAPH_SIZE];

    format(draft, "referral", "papers_list", text);
    (void)fprintf(out, "%s\n", text);
    format(draft, "referral", "papers_special", text);
    if (draft->situation->application.queue.kind == KZ_CORRECTIONAL)
        (void)fprintf(out, "%s\n", text);
    write_detail(draft, "address", out);
    write_detail(draft, "phone", out);
    (void)fputc('\n', out);
}

/* Writes the paragraph that says where the family can object, and how soon. */
static void write_objection(const struct draft *draft, FILE *out)
{
    static const char *const contacts[] = {"department", "address", "phone"};
    const json_t *objections = json_object_get(draft->department, "objections");
    const char *where = json_string_value(json_object_get(objections, "where"));
    char text[PARAGRAPH_SIZE];

    format(draft, "mail", where != NULL ? "object_at" : "object", text);
    (void)fprintf(out, "%s\n", text);
    if (where != NULL) (void)fprintf(out, "%s\n", where);
    for (size_t i = 0; where == NULL && i < sizeof contacts / sizeof contacts[0]; i++) {
        const char *value = json_string_value(json_object_get(draft->department, contacts[i]));
        if (value != NULL && strlen(value) <= DETAIL_SIZE_MAX) (void)fprintf(out, "%s\n", value);
    }
    format(draft, "mail", "object_days", text);
    if (json_object_get(objections, "days") != NULL) (void)fprintf(out, "%s\n", text);
    (void)fputc('\n', out);
}

static bool is_undoable(const struct draft *draft)
{
    const struct kz_situation *situation = draft->situation;
    struct kz_lapse_view lapse;

    return draft->notification == KZ_NOTIFICATION_LAPSED &&
           kz_view_find_lapse(&situation->view, situation->application.number, &lapse);
}

static void write_mail(const struct draft *draft, const char *portal, const char *token,
                       struct kz_notification_text *message)
{
    char news[PARAGRAPH_SIZE];
    char text[PARAGRAPH_SIZE];
    FILE *out = fmemopen(message->long_text, sizeof message->long_text, "w");

    KZ_ASSERT(out != NULL);
    format(draft, "mail", "subject", text);
    (void)snprintf(message->summary, sizeof message->summary, "%s", text);
    format_paragraph(draft, news);
    (void)fprintf(out, "%s\n\n", news);
    if (draft->notification != KZ_NOTIFICATION_CONFIRM) {
        format_advice(draft, text);
        if (text[0] != '\0') (void)fprintf(out, "%s\n\n", text);
        if (draft->details != NULL) write_documents(draft, out);
        format(draft, "mail", "undoable", text);
        if (is_undoable(draft)) (void)fprintf(out, "%s\n\n", text);
        format(draft, "mail", "reason", text);
        if (draft->situation->has_reason) (void)fprintf(out, "%s\n\n", text);
        if (draft->department != NULL) write_objection(draft, out);
        format(draft, "mail", "page", text);
        (void)fprintf(out, "%s\n", text);
    }
    (void)fprintf(out, "%s%s\n", portal, message->link);
    format(draft, "mail", "application", text);
    if (draft->situation->exists) (void)fprintf(out, "\n%s\n", text);
    if (kz_notification_is_final(draft->notification)) {
        format(draft, "mail", "last", text);
        (void)fprintf(out, "%s\n", text);
    } else if (draft->notification != KZ_NOTIFICATION_CONFIRM) {
        format(draft, "mail", "why", text);
        (void)fprintf(out, "%s\n%s%s#stop=%s\n", text, portal, message->link, token);
        (void)snprintf(message->unsubscribe, sizeof message->unsubscribe,
                       "%s/api/v1/applications/%s/addresses/unsubscribe?token=%s", portal,
                       draft->number, token);
    }
    (void)fclose(out);
}

/* A push message has the text of an e-mail, unless the group `push` has one without the
 * kindergarten's name. */
static void write_push(const struct draft *draft, struct kz_notification_text *message)
{
    char news[PARAGRAPH_SIZE];
    char advice[PARAGRAPH_SIZE];

    if (has_text(draft, "push", draft->name)) {
        if (!format_named(draft, news)) format_news(draft, "push", news);
    } else {
        format_paragraph(draft, news);
    }
    format_advice(draft, advice);
    if (kz_notification_is_final(draft->notification)) format(draft, "mail", "last", advice);
    (void)snprintf(message->summary, sizeof message->summary, "%s%s%s", news,
                   advice[0] == '\0' ? "" : " ", advice);
}

/* Returns true if TEXT needs more than one part as a text message. */
static bool exceeds_one_part(const char *text)
{
    size_t size = strlen(text);
    size_t count = kz_utf8_count(text, size);

    return count > (count == size ? SMS_ASCII_MAX : SMS_UNICODE_MAX);
}

/* Replaces the dates of DRAFT with short ones. Only the end of a rest can be years away. */
static void shorten_dates(struct draft *draft)
{
    int year = 0;
    int month = 0;
    int day = 0;

    kz_date_to_civil(draft->situation->application.last_day, &year, &month, &day);
    (void)snprintf(draft->date, sizeof draft->date, "%02d.%02d", day, month);
    kz_date_to_civil(draft->situation->application.until, &year, &month, &day);
    (void)snprintf(draft->until, sizeof draft->until, "%02d.%02d.%d", day, month, year);
}

/* Writes a text message with the sentence TEXT and a link without the language. If it does not fit
 * into one part, the link also loses its scheme, which phones do not need. */
static void write_sms_text(const struct draft *draft, const char *text, const char *portal,
                           struct kz_notification_text *message)
{
    bool is_confirmation = draft->notification == KZ_NOTIFICATION_CONFIRM;
    const char *path = is_confirmation ? message->link : strchr(message->link + 1, '/');

    (void)snprintf(message->short_text, sizeof message->short_text, "%s %s%s", text, portal, path);
    if (!is_confirmation && exceeds_one_part(message->short_text) &&
        strncmp(portal, SCHEME, strlen(SCHEME)) == 0)
        (void)snprintf(message->short_text, sizeof message->short_text, "%s %s%s", text,
                       portal + strlen(SCHEME), path);
}

/* The usual texts for a referral ask for the documents, so a closed place has its own. That of a
 * moved deadline asks for nothing, and only it says that the last day is new. */
static void write_sms(struct draft *draft, const char *portal, struct kz_notification_text *message)
{
    char text[PARAGRAPH_SIZE];

    shorten_dates(draft);
    if (is_place_closed(draft) && needs_advice(draft) &&
        draft->notification != KZ_NOTIFICATION_DEADLINE) {
        format(draft, "sms", "next_closed", text);
    } else {
        format_news(draft, "sms", text);
    }
    write_sms_text(draft, text, portal, message);
}

void kz_notification_text_write(const struct kz_subscription *to, enum kz_notification notification,
                                const struct kz_situation *situation,
                                struct kz_details_directory *directory,
                                const struct kz_catalogue *catalogue, const char *portal,
                                struct kz_notification_text *out_message)
{
    struct draft draft = {.notification = notification,
                          .situation = situation,
                          .view = situation->view,
                          .catalogue = catalogue};
    struct kz_notification_text *message = out_message;
    bool is_confirmation = notification == KZ_NOTIFICATION_CONFIRM;
    char token[2 * KZ_ID_SIZE + 1];

    draft.view.directory = directory;
    draft.view.language = languages[to->language];
    choose_texts(&draft);
    read_values(&draft);
    if (is_adverse(&draft)) {
        draft.department =
            kz_directory_find(directory, situation->view.machine,
                              situation->application.queue.territory, 0, languages[to->language]);
        const json_t *days =
            json_object_get(json_object_get(draft.department, "objections"), "days");
        (void)snprintf(draft.objection_days, sizeof draft.objection_days, "%u",
                       (unsigned)(uint16_t)json_integer_value(days));
    } else if (needs_advice(&draft) && kz_application_owes_documents(&situation->application) &&
               !is_place_closed(&draft)) {
        draft.details =
            kz_directory_facts(directory, situation->view.machine, situation->view.changes,
                               situation->kindergarten.kindergarten, languages[to->language]);
    }
    (void)kz_hex_write(to->token, KZ_ID_SIZE, token);
    message->to = to;
    message->summary[0] = message->unsubscribe[0] = '\0';
    message->short_text[0] = message->long_text[0] = '\0';
    (void)snprintf(message->link, sizeof message->link, "/%s/n/%s%s%s", languages[to->language],
                   draft.number, is_confirmation ? "#confirm=" : "", is_confirmation ? token : "");
    if (to->channel == KZ_CHANNEL_MAIL) {
        write_mail(&draft, portal, token, message);
    } else if (to->channel == KZ_CHANNEL_PUSH) {
        write_push(&draft, message);
    } else {
        write_sms(&draft, portal, message);
    }
}
