/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the streams' commands, and checks their preconditions against the replay. */
#include "tests/simulation/authors.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/common/replies/revision.h"
#include "log/merkle/sha256.h"
#include "tests/simulation/sim_keys.h"
#include "tests/simulation/steward.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define UNKNOWN_TERRITORY 99
#define BACKLOG_END       80 /* The rest of a stream is kept for races with the leader. */
#define DUE_MAX           4

static const uint8_t other_code[KZ_CODE_SIZE] = {4, 5, 6};

void kz_authors_init(struct kz_sim_authors *authors, const struct kz_checks *checks,
                     const struct kz_families *families)
{
    *authors = (struct kz_sim_authors){.checks = checks, .families = families};
    for (uint8_t i = 0; i < KZ_AUTHORS; i++) {
        authors->all[i].stream.sim = checks->sim;
        authors->all[i].stream.number = i + 1;
    }
}

void kz_authors_finish(struct kz_sim_authors *authors)
{
    for (unsigned i = 0; i < KZ_AUTHORS; i++)
        kz_sim_disconnect(&authors->all[i].stream.client);
}

static uint64_t draw(const struct kz_sim_authors *authors, uint64_t below)
{
    return kz_sim_random(authors->checks->sim, below);
}

/* ---- Reading ---- */

static struct kz_policy_fields read_policy(const struct kz_machine *machine)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy = {0};

    kz_machine_territory(machine, 1, &territory, &policy);
    return policy;
}

static uint64_t read_counter(const struct kz_machine *machine, uint32_t kindergarten)
{
    struct kz_text content = {0};
    uint64_t counter = 0;

    kz_machine_details(machine, 1, kindergarten, &content);
    for (uint16_t i = 0; i < content.size; i++)
        if (content.bytes[i] >= '0' && content.bytes[i] <= '9')
            counter = 10 * counter + (uint64_t)(content.bytes[i] - '0');
    return counter;
}

static struct kz_seen_subject read_subject(const struct kz_machine *machine,
                                           const struct kz_entry *entry)
{
    struct kz_application_view view = {0};

    if (entry->type == KZ_DETAILS)
        return (struct kz_seen_subject){.counter =
                                            read_counter(machine, entry->details.kindergarten)};
    if (entry->type == KZ_POLICY) {
        const struct kz_policy_fields policy = read_policy(machine);
        return (struct kz_seen_subject){.counter = (uint64_t)policy.unused_limit,
                                        .halted = policy.halted};
    }
    kz_machine_application(machine, kz_record_application(entry), &view);
    struct kz_seen_subject seen = {
        .bulletin = view.bulletin, .referral = view.referral, .transfer = view.transfer};
    kz_machine_secret(machine, view.number, seen.secret);
    return seen;
}

static bool has_code(const struct kz_machine *machine, uint64_t application, const uint8_t *code)
{
    uint8_t secret[KZ_ID_SIZE];
    uint8_t hash[KZ_SHA256_SIZE];

    kz_sha256(code, KZ_CODE_SIZE, hash);
    return kz_machine_secret(machine, application, secret) && memcmp(hash, secret, KZ_ID_SIZE) == 0;
}

/* ---- Writing ---- */

/* Adds COMMAND to the author's stream, unless the stream is full or the rules in force lack it. */
static void submit(const struct kz_sim_authors *authors, struct kz_sim_author *author,
                   struct kz_stream_command command, bool has_precondition)
{
    const struct kz_machine *machine = authors->checks->machine;
    uint32_t position = author->stream.count;

    if (position == KZ_STREAM_COMMANDS_MAX) return;
    if (kz_record_rules(&command.entry) > kz_machine_rules(machine)) return;
    if (command.entry.actor == 0) command.entry.actor = KZ_GATEWAY_ACTOR;
    if (!authors->families->with_actors) command.entry.actor = 0;
    if (has_precondition) {
        author->seen[position] = read_subject(machine, &command.entry);
        command.revision = kz_subject_revision(machine, kz_subject_of_entry(&command.entry));
    }
    kz_stream_add(&author->stream, &command);
}

static void increment_details(const struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    uint32_t kindergarten = (uint32_t)draw(authors, 2); /* 0 stands for the territory. */
    char *text = author->details[author->stream.count];
    int size = snprintf(text, sizeof author->details[0], "{\"count\":%" PRIu64 "}",
                        read_counter(authors->checks->machine, kindergarten) + 1);
    const struct kz_entry entry = {.type = KZ_DETAILS,
                                   .details = {1, kindergarten, {text, (uint16_t)size}}};

    submit(authors, author, (struct kz_stream_command){.entry = entry}, true);
}

static void change_policy(const struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    struct kz_entry entry = {.type = KZ_POLICY, .policy = read_policy(authors->checks->machine)};

    entry.policy.unused_limit = 2 + (entry.policy.unused_limit - 1) % 3;
    submit(authors, author, (struct kz_stream_command){.entry = entry}, true);
}

/* Acts as the family, or as a clerk who replaces its code. The code alternates between two values,
 * so that the clients of families.h get theirs back. */
static void act_on_application(const struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    uint64_t number = authors->application;
    bool has_first = has_code(authors->checks->machine, number, kz_family_code);
    uint64_t choice = draw(authors, 8);
    struct kz_stream_command command = {.is_independent = draw(authors, 4) == 0};

    if (choice < 3) {
        command.entry = (struct kz_entry){
            .type = KZ_SECRET, .actor = KZ_CLERK_ACTOR, .secret = {.application = number}};
        kz_sha256(has_first ? other_code : kz_family_code, KZ_CODE_SIZE,
                  command.entry.secret.secret_hash);
    } else {
        command.entry = (struct kz_entry){.type = choice == 3 ? KZ_WITHDRAW : KZ_DECLINE,
                                          .actor = KZ_PORTAL_ACTOR,
                                          .application_only = {number}};
        command.code = has_first ? kz_family_code : other_code;
    }
    submit(authors, author, command, draw(authors, 4) != 0);
}

/* Adds the actor with which the fault `move` moves the leader. */
static void add_operator(const struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    const struct kz_entry entry = kz_sim_actor(0, KZ_STEWARD_ACTOR, KZ_OPERATOR);

    submit(authors, author, (struct kz_stream_command){.entry = entry}, false);
}

/* Writes a command that leaves the town as it is. */
static void write_filler(const struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    bool has_actors = authors->families->with_actors;
    uint64_t choice = draw(authors, 16);
    struct kz_stream_command command = {
        .entry = {.type = KZ_KINDERGARTEN, .kindergarten = {1, 1, {"Balapan", 7}, true}},
        .is_independent = draw(authors, 12) == 0,
    };

    if (choice < 3) { /* The rules refuse it, which counts against the limit of refusals. */
        command.entry.kindergarten.territory = UNKNOWN_TERRITORY;
    } else if (choice == 3 && has_actors) { /* The author's next commands must wait for it. */
        command.entry = kz_sim_actor(0, KZ_GATEWAY_ACTOR, KZ_ADMINISTRATOR);
    } else {
        command.is_forged = choice == 4 && has_actors;
    }
    submit(authors, author, command, false);
}

static void write_command(struct kz_sim_authors *authors, struct kz_sim_author *author)
{
    uint64_t choice = draw(authors, 16);

    if (authors->application == 0)
        authors->application = kz_machine_next_application(authors->checks->machine, 0);
    if (author->stream.count == 0 && authors->families->with_actors)
        add_operator(authors, author);
    else if (choice < 2)
        increment_details(authors, author);
    else if (choice == 2)
        change_policy(authors, author);
    else if (choice < 6 && authors->application != 0)
        act_on_application(authors, author);
    else
        write_filler(authors, author);
}

/* The leader appends a grant or a transfer as soon as it is due. A command that is sent now
 * therefore arrives while that entry is in flight. */
static void race_with_leader(struct kz_sim_authors *authors)
{
    const struct kz_machine *machine = authors->checks->machine;
    struct kz_entry due[DUE_MAX];

    if (authors->read_index == authors->checks->count || !kz_machine_is_calling(machine)) return;
    authors->read_index = authors->checks->count;
    uint32_t count = kz_machine_due(machine, kz_machine_time(machine), due, DUE_MAX);
    if (count == 0) return;

    const struct kz_entry *entry = &due[draw(authors, count)];
    if (entry->type != KZ_GRANT && entry->type != KZ_TRANSFER) return;
    authors->application = kz_record_application(entry);
    if (entry->type == KZ_TRANSFER && entry->transfer.partner != 0)
        authors->application = entry->transfer.partner;
    kz_reach_count(entry->type == KZ_GRANT ? KZ_REACH_RACED_GRANTS : KZ_REACH_RACED_TRANSFERS);
    act_on_application(authors, &authors->all[draw(authors, KZ_AUTHORS)]);
}

void kz_authors_write(struct kz_sim_authors *authors, uint64_t count)
{
    for (unsigned i = 0; i < KZ_AUTHORS; i++)
        authors->all[i].backlog += (uint32_t)count;
}

void kz_authors_run(struct kz_sim_authors *authors)
{
    const struct kz_families *families = authors->families;
    bool may_write = families->next_of_city >= families->city_count && !families->closing;

    if (may_write && authors->all[0].stream.count > 0) race_with_leader(authors);
    for (unsigned i = 0; i < KZ_AUTHORS; i++) {
        struct kz_sim_author *author = &authors->all[i];
        while (may_write && author->backlog > 0 && author->stream.count < BACKLOG_END &&
               draw(authors, 2) == 0) {
            author->backlog--;
            write_command(authors, author);
        }
        kz_stream_run(&author->stream);
    }
}

/* ---- Checks ---- */

/* Returns what the subject has in NOW that its author did not see, or NULL. An entry that does not
 * name an application, such as `morning`, may still end its call, referral or transfer. */
static const char *find_unseen(const struct kz_seen_subject *seen,
                               const struct kz_seen_subject *now)
{
    if (now->counter != seen->counter || now->halted != seen->halted) return "a value";
    if (now->bulletin != 0 && now->bulletin != seen->bulletin) return "a call";
    if (now->referral != 0 && now->referral != seen->referral) return "a referral";
    if (now->transfer != 0 && now->transfer != seen->transfer) return "a transfer";
    return memcmp(now->secret, seen->secret, KZ_ID_SIZE) != 0 ? "a code" : NULL;
}

/* Marks the commands that a leader with the state MACHINE may refuse. */
static void mark_outdated(struct kz_stream *stream, const struct kz_machine *machine)
{
    for (uint32_t i = 0; i < stream->count; i++) {
        struct kz_stream_command *command = &stream->commands[i];
        if (command->index != 0 || command->was_outdated) continue;

        const struct kz_entry_subject subject = kz_subject_of_entry(&command->entry);
        command->was_outdated =
            (command->revision != 0 &&
             command->revision != kz_subject_revision(machine, subject)) ||
            (command->code != NULL && !has_code(machine, subject.number, command->code));
    }
}

void kz_authors_on_entry(struct kz_sim_authors *authors, uint64_t index,
                         const struct kz_entry *entry)
{
    const struct kz_machine *machine = authors->checks->machine;
    const uint8_t *code = kz_family_code;

    for (unsigned i = 0; i < KZ_AUTHORS; i++)
        mark_outdated(&authors->all[i].stream, machine);
    for (unsigned i = 0; i < KZ_AUTHORS; i++) {
        struct kz_sim_author *author = &authors->all[i];
        struct kz_stream_command *command = kz_stream_find(&author->stream, entry);
        if (command == NULL) continue;
        if (command->index != 0) return; /* A repeat has no effect. */
        kz_stream_on_entry(&author->stream, command, index);
        code = command->code;
        if (command->revision == 0) break;

        const struct kz_seen_subject now = read_subject(machine, entry);
        const char *unseen = find_unseen(&author->seen[command - author->stream.commands], &now);
        if (unseen != NULL)
            kz_broken("entry %" PRIu64 " meets %s that its author did not see", index, unseen);
        kz_reach_count(KZ_REACH_MET_PRECONDITIONS);
    }
    uint64_t application = kz_record_application(entry);
    if (entry->actor == KZ_PORTAL_ACTOR && application != 0 &&
        !has_code(machine, application, code))
        kz_broken("entry %" PRIu64 " is authorized by a code that was replaced", index);
}

const struct kz_stream *kz_authors_find_unsettled(const struct kz_sim_authors *authors)
{
    for (unsigned i = 0; i < KZ_AUTHORS; i++) {
        const struct kz_stream *stream = &authors->all[i].stream;
        if (stream->first_unsettled < stream->count) return stream;
    }
    return NULL;
}
