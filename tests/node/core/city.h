/* SPDX-License-Identifier: Apache-2.0 */
/* A simulated city with one application and an actor of each role, and commands for it. */
#ifndef KZ_TEST_CITY_H
#define KZ_TEST_CITY_H

#include "tests/node/core/serving.h"

#define STRANGER       99 /* No actor has this number or its key. */
#define SAFE           90 /* The first administrator, for all territories. */
#define LOCAL          91 /* An administrator of this city only. */
#define REQUEST_OFFSET 12 /* The offset of the request id in a record. */
#define CITY           1  /* The number of both the territory and its kindergarten. */

#define IN_CITY(name) cmocka_unit_test_setup_teardown(name, begin_city, end)

/* The ways to sign and send a command. */
enum way {
    RIGHTLY,
    WITH_ANOTHER_KEY,
    UNSIGNED,
    WITH_THE_SIGNATURE_OF_ANOTHER_COMMAND,
    AGAIN, /* The same bytes are sent a second time. */
    SIX_MINUTES_OLD,
    FOR_ANOTHER_CLUSTER,
    WAYS,
};

struct message {
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size;
    const uint8_t *code;
    bool has_default_actor;
};

extern const uint8_t code[KZ_CODE_SIZE]; /* The family code of every application. */
extern uint64_t requests;                /* The last request id that was used. */
extern uint64_t application;

void found_city(unsigned nodes);
int begin_city(void **state); /* The city has one node. */
void add_actor(uint32_t number, enum kz_role role);
/* These two write as SAFE on a connection of their own, and fail the test on a refusal. The actor
 * NUMBER gets the key that kz_sim_actor_key() returns for KEY. */
void define_actor(uint32_t number, enum kz_role role, uint32_t key);
uint64_t administer(struct kz_entry entry);
/* Each role's actor has the role's number, except that KZ_ROLE_NONE has 10. */
uint32_t actor_of(enum kz_role role);

/* These two return a valid command with a new request id. */
struct kz_entry entry_of(enum kz_entry_type type);
struct message message_of(enum kz_role role, enum kz_entry_type type, enum way way);

void sign_message(struct message *message, uint32_t signer, enum way way);
/* Returns the tag of the request. */
uint64_t encode_message(const struct message *message, struct kz_writer *writer);
struct kz_answer send_message(const struct message *message);

#endif
