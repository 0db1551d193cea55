/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up the simulated city, and builds, signs and sends its commands. */
#include "tests/node/core/city.h"

#include "log/merkle/sha256.h"
#include "tests/simulation/sim_keys.h"

#include <string.h>

const uint8_t code[KZ_CODE_SIZE] = {5, 6, 7};
uint64_t requests;
uint64_t application;

uint32_t actor_of(enum kz_role role)
{
    return role == KZ_ROLE_NONE ? 10 : (uint32_t)role;
}

struct kz_entry entry_of(enum kz_entry_type type)
{
    struct kz_entry entry = {.type = type};
    switch (type) {
    case KZ_TERRITORY:
        entry.territory = (struct kz_territory_fields){CITY, {"Shahar", 6}, 300};
        break;
    case KZ_POLICY:
        entry.policy = (struct kz_policy_fields){CITY, 1080, 420,   1, 3, 3, KZ_WORKING, 5,
                                                 0,    3,    false, 0, 0, 0, 0};
        break;
    case KZ_CALENDAR: entry.calendar = (struct kz_calendar_fields){20700, true}; break;
    case KZ_KINDERGARTEN:
        entry.kindergarten = (struct kz_kindergarten_fields){
            .kindergarten = CITY, .territory = CITY, .name = {"Balapan", 7}, .open = true};
        break;
    case KZ_ACTOR: entry.actor_entry.number = 1000; break;
    case KZ_APPLICATION:
        entry = kz_sim_application(0, 1000 + requests);
        kz_sha256(code, sizeof(code), entry.application.secret_hash);
        break;
    case KZ_RECLASSIFY:
        entry.reclassify.application = application;
        entry.reclassify.category = KZ_GENERAL;
        break;
    case KZ_CORRECT:
        entry.correct = (struct kz_correct_fields){.application = application, .birth_year = 2021};
        break;
    case KZ_CLAIM: entry.claim = (struct kz_claim_fields){application, CITY}; break;
    case KZ_SECRET:
        entry.secret.application = application;
        kz_sha256(code, sizeof(code), entry.secret.secret_hash);
        break;
    case KZ_VACANCY:
    case KZ_RETRACT:
        entry.places =
            (struct kz_places_fields){.kindergarten = CITY, .birth_year = 2021, .places = 1};
        break;
    case KZ_LOCAL_CALENDAR:
        entry.local_calendar = (struct kz_local_calendar_fields){CITY, 20700, true};
        break;
    case KZ_DETAILS: entry.details = (struct kz_details_fields){CITY, CITY, {"{}", 2}}; break;
    default: entry.application_only.application = application; break;
    }
    kz_sim_set_request(&entry, ++requests);
    return entry;
}

uint64_t encode_message(const struct message *message, struct kz_writer *writer)
{
    struct kz_message_writer submit;
    kz_submit_begin(&submit, writer);
    kz_submit_add(&submit, &(struct kz_command){.record = message->record,
                                                .size = (uint16_t)message->size,
                                                .code = message->code,
                                                .has_default_actor = message->has_default_actor});
    uint64_t tag = client.next_tag++;
    kz_message_finish(&submit, tag);
    return tag;
}

struct kz_answer send_message(const struct message *message)
{
    uint8_t bytes[KZ_RECORD_SIZE_MAX + 64];
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    struct kz_answer answer;
    uint64_t tag = encode_message(message, &writer);
    kz_sim_send(&client, &writer);
    assert_true(kz_sim_await(&client, tag, 5000, &answer));
    return answer;
}

void sign_message(struct message *message, uint32_t signer, enum way way)
{
    uint8_t cluster[KZ_ID_SIZE];
    int64_t now_ms = KZ_SIM_WALL_MS + (int64_t)sim.now_ms;
    memcpy(cluster, sim.nodes[1].disk.identity.cluster, KZ_ID_SIZE);
    if (way == FOR_ANOTHER_CLUSTER) cluster[0]++;
    if (way == SIX_MINUTES_OLD) now_ms -= INT64_C(6) * 60000;
    if (way == WITH_ANOTHER_KEY) signer = STRANGER;
    message->size = kz_sim_sign(message->record, message->size, signer, cluster, now_ms);
    if (way == WITH_THE_SIGNATURE_OF_ANOTHER_COMMAND) message->record[REQUEST_OFFSET + 15] ^= 2;
}

struct message message_of(enum kz_role role, enum kz_entry_type type, enum way way)
{
    struct message message = {.code = role == KZ_PORTAL ? code : NULL};
    struct kz_entry entry = entry_of(type);
    entry.actor = actor_of(role);
    message.size = kz_record_encode(&entry, message.record, sizeof(message.record));
    assert_int_not_equal(message.size, 0);
    /* A portal need not sign. What it signs has to be right. */
    bool signs = role != KZ_PORTAL || (way != RIGHTLY && way != AGAIN);
    if (signs && way != UNSIGNED) sign_message(&message, entry.actor, way);
    return message;
}

void add_actor(uint32_t number, enum kz_role role)
{
    struct kz_entry entry = kz_sim_actor(++requests, number, role);
    if (role == KZ_ROLE_KINDERGARTEN) entry.actor_entry.kindergarten = CITY;
    entry.actor = number == SAFE ? 0 : SAFE;
    assert_int_equal(kz_sim_ask(&client, &entry).result, KZ_RESULT_OK);
}

void define_actor(uint32_t number, enum kz_role role, uint32_t key)
{
    struct kz_entry entry = kz_sim_actor(++requests, key, role);
    entry.actor_entry.number = number;
    if (role == KZ_ROLE_KINDERGARTEN) entry.actor_entry.kindergarten = CITY;
    administer(entry);
}

uint64_t administer(struct kz_entry entry)
{
    struct kz_sim_client safe;
    kz_sim_connect_as(&sim, &safe, leader, SAFE, false);
    safe.portal = UINT32_MAX;
    entry.actor = SAFE;
    const struct kz_answer answer = kz_sim_ask(&safe, &entry);
    kz_sim_disconnect(&safe);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    return answer.index;
}

void found_city(unsigned nodes)
{
    static const enum kz_entry_type types[] = {KZ_TERRITORY, KZ_KINDERGARTEN, KZ_APPLICATION};
    requests = 0;
    serve(&(struct kz_sim_options){.seed = 4, .nodes = nodes});
    assert_true(kz_sim_converge(&sim, 5000));
    go_as(SAFE, false, leader);
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        struct kz_entry entry = entry_of(types[i]);
        struct kz_answer answer = kz_sim_ask(&client, &entry);
        assert_int_equal(answer.result, KZ_RESULT_OK);
        application = answer.index;
    }
    add_actor(SAFE, KZ_ADMINISTRATOR);
    for (enum kz_role role = KZ_ROLE_NONE; role < KZ_ROLE_END; role++)
        add_actor(actor_of(role), role);
}

int begin_city(void **state)
{
    (void)state;
    found_city(1);
    return 0;
}
