/* SPDX-License-Identifier: Apache-2.0 */
/* A fixture for the gateway's authentication and authorization: a town, one caller's key, and calls
 * without a server. The linker replaces the gateway's mirror and clocks with the state below. */
#ifndef KZ_TESTS_CALLER_FIXTURE_H
#define KZ_TESTS_CALLER_FIXTURE_H

#include "tests/statemachine/base/testing.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/services/gateway/api/call/access.h"
#include "client/services/gateway/api/call/authentication.h"
#include "tests/statemachine/rules/town.h"

#define CODE       "0000052331006062428060509553957313612958"
#define OWN_TIME_S 1000 /* What the gateway's own clock always shows. */
#define UNKNOWN    9999 /* No object has this number. */

#define PAYLOAD(method, path, iat) "{\"method\":\"" method "\",\"path\":\"" path "\",\"iat\":" #iat
#define TEST(name)                 cmocka_unit_test_setup_teardown(name, begin, end)

enum { HOME = 1, AWAY = 2 };               /* Kindergartens 1 and 2 are at HOME, and 3 is AWAY. */
enum { CHIEF = 1, FIRST = 2, SECOND = 3 }; /* Actors. CHIEF is an administrator with another key. */

extern struct town town; /* Its time is the cluster's. */
extern struct kz_key *key;
extern uint8_t key_hash[KZ_HASH_SIZE];
extern uint8_t cluster[KZ_ID_SIZE];
extern uint64_t child,
    other_child; /* CHILD has CODE and attends kindergarten 2. The other waits. */
extern struct kz_gateway gateway;
extern struct kz_http_request request; /* That of the latest call. */
extern bool is_retry, is_cluster_time_known;
extern const struct kz_route for_families;

int begin(void **state);
int end(void **state);

/* Applies ENTRY as CHIEF, and requires the rules to accept it. */
void apply(struct kz_entry entry);

/* Gives the key a role. PLACE is a head's kindergarten, and otherwise a territory. */
void grant(uint32_t number, enum kz_role role, uint32_t place);

/* Returns the entry that gives CODE to APPLICATION. */
struct kz_entry secret_of(uint64_t application);

/* Appends BYTES to TEXT in unpadded base64url. */
void append_encoded(char *text, const void *bytes, size_t size);

/* These return PREFIX followed by a JWS, of PAYLOAD or of a present GET of PATH. The text is valid
 * until the next call. */
char *sign(const char *prefix, const char *payload);
const char *sign_path(const char *prefix, const char *path);

/* Returns a GET of "/" on ROUTE with one header, and with NUMBER as its parameter. */
struct kz_call call_of(const struct kz_route *route, uint64_t number, const char *name,
                       const char *value);

bool has_access(const struct kz_call *call);

/* Returns true if CALL passes both authentication and authorization. */
bool is_admitted(struct kz_call call);

/* Requires TEXT to contain PART. */
void assert_mentions(const char *text, const char *part);

#endif
