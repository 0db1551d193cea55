/* SPDX-License-Identifier: Apache-2.0 */
/* Creates the scripted node, runs its steps, and plays its disk. */
#include "tests/node/core/scripted/script.h"

#include "statemachine/base/infallible_allocation.h"

#include <ctype.h>
#include <stdlib.h>

#define START_MS      1000
#define START_WALL_MS INT64_C(1796101200000)
#define EVENTS_MAX    256
#define STEPS_MAX     200 /* More steps at one time mean that the node is in a busy loop. */

struct script script;

static struct kz_event events[EVENTS_MAX];
static unsigned event_count;
static bool is_gathering;
static struct kz_batch *ledger; /* The entries with which the node starts. */

/* ---- Memberships and time ---- */

struct kz_text address_of(char kind, uint64_t id)
{
    static char addresses[2][ID_MAX + 1][24];
    char *address = addresses[kind == 'c'][id];
    int size = snprintf(address, sizeof(addresses[0][0]), "127.0.%d.%d:1", kind == 'c', (int)id);
    return (struct kz_text){address, (uint16_t)size};
}

struct kz_entry membership_of(const char *roles)
{
    struct kz_entry entry = {.type = KZ_MEMBERSHIP};
    for (uint64_t id = 1; roles[id - 1] != '\0'; id++) {
        if (roles[id - 1] == '-') continue;
        struct kz_member *member = &entry.membership.members[entry.membership.count++];
        *member = (struct kz_member){.id = id,
                                     .role = tolower(roles[id - 1]) == 'v' ? KZ_VOTER : KZ_STANDBY,
                                     .peer = address_of('p', id),
                                     .client = address_of('c', id)};
        memcpy(member->key, script.peers[id].key, KZ_PUBLIC_KEY_SIZE);
    }
    return entry;
}

int64_t wall_ms(void)
{
    return START_WALL_MS + (int64_t)script.now_ms;
}

struct kz_core_metrics metrics(void)
{
    struct kz_core_metrics result;
    kz_core_metrics(script.core, &result);
    return result;
}

/* ---- The disk ---- */

static void forget_writes(unsigned count)
{
    for (unsigned i = 0; i < count; i++)
        free(script.writes[i].results);
    script.write_count -= count;
    memmove(script.writes, script.writes + count, script.write_count * sizeof(script.writes[0]));
}

void store(unsigned count)
{
    assert_in_range(count, 1, script.write_count);
    uint64_t ticket = script.writes[count - 1].ticket;
    forget_writes(count);
    deliver((struct kz_event){
        .type = KZ_EVENT_STORED, .ticket = ticket, .status = script.write_status});
}

void store_vote(void)
{
    deliver((struct kz_event){.type = KZ_EVENT_VOTE_STORED});
}

struct kz_batch *stored_entries(uint64_t first, uint64_t last)
{
    return kz_batch_slice(ledger, first, last + 1);
}

void complete_load(void)
{
    static const uint8_t results[FIRST_INDEX] = {KZ_RESULT_OK};
    uint64_t end = script.load.first + script.load.count_max;
    assert_in_range(script.load.first, 1, FIRST_INDEX - 1);
    deliver((struct kz_event){
        .type = KZ_EVENT_LOADED,
        .ticket = script.load.ticket,
        .batch = kz_batch_slice(ledger, script.load.first, end < FIRST_INDEX ? end : FIRST_INDEX),
        .results = results});
}

static void play_disk(const struct kz_update *update)
{
    if (update->vote != NULL) script.written_vote = *update->vote;
    if (update->vote != NULL || update->identity != NULL) {
        script.vote_write_count++;
        if (!script.holds_vote) store_vote();
    }
    for (uint32_t i = 0; i < update->write_count; i++) {
        assert_true(script.write_count < WRITES_MAX);
        script.writes[script.write_count++] = update->writes[i];
    }
    if (script.write_count > 0 && !script.holds_writes) store(script.write_count);
    for (uint32_t i = 0; i < update->load_count; i++) {
        script.load = update->loads[i];
        if (!script.holds_loads) complete_load();
    }
    if (update->repair_count > 0) script.repair = update->repairs[0];
    struct kz_waiting_copy waiting = update->hash.waiting;
    kz_waiting_release(&waiting, &kz_allocator_system);
}

/* ---- Steps ---- */

static void receive(const struct kz_outgoing *outgoing)
{
    uint64_t id = ID_MAX;
    while (id > 0 && script.peers[id].dialed != outgoing->link &&
           script.peers[id].accepted != outgoing->link)
        id--;
    for (size_t at = 0, size; at < outgoing->size; at += size) {
        struct kz_frame frame;
        assert_int_equal(kz_frame_parse(outgoing->bytes + at, outgoing->size - at,
                                        KZ_PEER_FRAME_SIZE_MAX, &frame, &size),
                         KZ_OK);
        if (id > 0)
            script_peer_receive(id, &frame);
        else
            script_client_receive(&frame);
    }
    free(outgoing->bytes);
}

static void forget_events(void)
{
    for (; event_count > 0; event_count--)
        free((void *)(uintptr_t)events[event_count - 1].frame.body);
}

void gather(void)
{
    is_gathering = true;
}

void step(void)
{
    kz_core_step(script.core, script.now_ms, wall_ms(), events, event_count, &script.update);
    script.step_count++;
    forget_events();
    if (script.update.dial != NULL) script.dialed = *script.update.dial;

    is_gathering = true; /* The responses arrive in the next step. */
    play_disk(&script.update);
    for (uint32_t i = 0; i < script.update.outgoing_count; i++)
        receive(&script.update.outgoing[i]);
    is_gathering = false;
}

static bool has_exited(void)
{
    return script.update.halted || script.update.stopped;
}

void run(void)
{
    unsigned count = 0;
    do {
        assert_true(count++ < STEPS_MAX);
        step();
    } while (!has_exited() && (event_count > 0 || script.update.wake_ms <= script.now_ms));
}

void deliver(struct kz_event event)
{
    if (event.frame.body != NULL) {
        uint8_t *body = kz_alloc_resize(NULL, event.frame.body_size + 1);
        event.frame.body = memcpy(body, event.frame.body, event.frame.body_size);
    }
    assert_true(event_count < EVENTS_MAX);
    events[event_count++] = event;
    if (!is_gathering) run();
}

void deliver_frame(kz_link link, const struct kz_writer *writer, uint64_t tag)
{
    struct kz_event event = {.type = KZ_EVENT_FRAME, .link = link};
    size_t size;
    assert_int_equal(kz_frame_parse(writer->first, kz_writer_size(writer), KZ_PEER_FRAME_SIZE_MAX,
                                    &event.frame, &size),
                     KZ_OK);
    event.frame.tag = tag;
    deliver(event);
}

void pass(uint64_t duration_ms)
{
    for (uint64_t end_ms = script.now_ms + duration_ms; script.now_ms < end_ms && !has_exited();) {
        script.now_ms = script.update.wake_ms < end_ms ? script.update.wake_ms : end_ms;
        gather();
        if (script.leader != 0) commit(script.commit_index);
        run();
    }
}

/* ---- Starting and finishing ---- */

static void create_ledger(const struct kz_entry *membership, const struct script_options *options,
                          uint64_t last_term)
{
    uint32_t rules = options->rules != 0 ? options->rules : kz_rules_known();
    const struct kz_entry entries[] = {
        *membership,
        {.type = KZ_VERSION_ENTRY, .version.rules = rules},
        {.type = KZ_CHECKPOINT,
         .time = options->last_time,
         .checkpoint = {.at = 2, .version = rules}},
    };
    ledger = kz_batch_create(1, COUNT_OF(entries), COUNT_OF(entries) * KZ_RECORD_SIZE_MAX);
    for (size_t i = 0; i < COUNT_OF(entries); i++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        size_t size = kz_record_encode(&entries[i], record, sizeof(record));
        assert_true(size > 0);
        kz_batch_put(ledger, i + 1 < COUNT_OF(entries) ? 1 : last_term, record, (uint32_t)size);
    }
}

static void create_core(const struct script_options *options)
{
    static struct kz_term_run runs[] = {{.first_index = 1, .term = 1},
                                        {.first_index = FIRST_INDEX - 1}};
    uint64_t last_term = options->last_term != 0 ? options->last_term : 1;
    runs[1].term = last_term;
    struct kz_entry membership = membership_of(options->roles);
    const struct kz_member self = *kz_member_find(&membership.membership, script.id);
    if (options->keyless_id != 0)
        memset(membership.membership.members[options->keyless_id - 1].key, 0, KZ_PUBLIC_KEY_SIZE);
    create_ledger(&membership, options, last_term);

    struct kz_core_options core_options = {
        .id = script.id,
        .self = self,
        .identity = {.cluster = {7}, .id = script.id, .incarnation = {1}},
        .vote = options->vote,
        .join = options->joins,
        .ledger = {.last_index = FIRST_INDEX - 1,
                   .applied = FIRST_INDEX - 1 - options->unapplied_count,
                   .runs = runs,
                   .run_count = last_term > 1 ? 2 : 1,
                   .members = membership.membership},
        .allocator = &kz_allocator_system,
        .seed = options->seed,
        .election_timeout_ms = ELECTION_MS,
        .heartbeat_ms = HEARTBEAT_MS,
        .pending_max = options->pending_max,
    };
    if (options->is_empty) {
        core_options.ledger = (struct kz_core_ledger){0};
        core_options.initial_members = membership.membership;
    } else if (options->vote.term == 0) {
        core_options.vote.term = last_term;
    }
    struct kz_error error;
    assert_int_equal(kz_core_create(&core_options, &script.core, &error), KZ_OK);
}

void start_with(const struct script_options *options)
{
    const char *roles = options->roles;
    finish(NULL);
    script.id = strcspn(roles, "VS") + 1;
    script.now_ms = START_MS;
    script.holds_loads = options->holds_loads;
    for (uint64_t id = 1; id <= ID_MAX; id++) {
        memset(script.peers[id].key, (int)id, KZ_PUBLIC_KEY_SIZE);
        script.peers[id].state.rules = (uint8_t)kz_rules_known();
        script.peers[id].state.empty = options->is_empty;
    }
    create_core(options);
    run();
    for (uint64_t id = 1; roles[id - 1] != '\0'; id++)
        if (islower(roles[id - 1]) && id != options->absent_id) connect_peer(id);
    connect_client(true);
    while (script.core->phase != KZ_RUNNING && !options->holds_loads && !options->is_empty)
        pass(HEARTBEAT_MS); /* The node waits for an absent member. */
}

void start(const char *roles)
{
    start_with(&(struct script_options){.roles = roles});
}

int finish(void **state)
{
    (void)state;
    forget_events();
    forget_writes(script.write_count);
    kz_core_destroy(script.core);
    kz_batch_release(ledger);
    ledger = NULL;
    is_gathering = false;
    memset(&script, 0, sizeof(script));
    return 0;
}
