/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the town and the calls of caller_fixture.h, and replaces the rest of the gateway. */
#include "tests/client/gateway/caller_fixture.h"

#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <time.h>

#define CODE_HASH  "be45cb2605bf36bebde684841a28f0fd43c69850a3dce5fedba69928ee3a8991"
#define TOKEN_SIZE 1024

struct town town;
struct kz_key *key;
uint8_t key_hash[KZ_HASH_SIZE];
uint8_t cluster[KZ_ID_SIZE];
uint64_t child, other_child;
struct kz_gateway gateway;
struct kz_http_request request;
bool is_retry, is_cluster_time_known;
const struct kz_route for_families = {.callers = KZ_CALLER_FAMILY, .scope = KZ_SCOPE_APPLICATION};

/* ---- The rest of the gateway ---- */

const struct kz_machine *__wrap_kz_mirror_machine(const struct kz_mirror *mirror);
struct kz_view __wrap_kz_call_view(const struct kz_call *call);
bool __wrap_kz_call_is_retry(const struct kz_call *call);
bool __wrap_kz_cluster_clock_is_known(const struct kz_cluster_clock *clock);
bool __wrap_kz_cluster_id(const struct kz_gateway *unused, uint8_t out_id[static KZ_ID_SIZE]);
time_t __wrap_time(time_t *out_time);

const struct kz_machine *__wrap_kz_mirror_machine(const struct kz_mirror *mirror)
{
    (void)mirror;
    return town.machine;
}

struct kz_view __wrap_kz_call_view(const struct kz_call *call)
{
    (void)call;
    return (struct kz_view){.machine = town.machine, .now = town.time};
}

bool __wrap_kz_call_is_retry(const struct kz_call *call)
{
    (void)call;
    return is_retry;
}

bool __wrap_kz_cluster_clock_is_known(const struct kz_cluster_clock *clock)
{
    (void)clock;
    return is_cluster_time_known;
}

bool __wrap_kz_cluster_id(const struct kz_gateway *unused, uint8_t out_id[static KZ_ID_SIZE])
{
    (void)unused;
    memcpy(out_id, cluster, KZ_ID_SIZE);
    return true;
}

time_t __wrap_time(time_t *out_time)
{
    if (out_time != NULL) *out_time = OWN_TIME_S;
    return OWN_TIME_S;
}

/* ---- The town ---- */

void apply(struct kz_entry entry)
{
    entry.actor = CHIEF;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
}

void grant(uint32_t number, enum kz_role role, uint32_t place)
{
    struct kz_entry entry = {KZ_ACTOR, .actor_entry = {.number = number, .role = role}};
    if (role == KZ_ROLE_KINDERGARTEN)
        entry.actor_entry.kindergarten = place;
    else
        entry.actor_entry.territory = place;
    memcpy(entry.actor_entry.key_hash, key_hash, KZ_HASH_SIZE);
    apply(entry);
}

struct kz_entry secret_of(uint64_t application)
{
    struct kz_entry entry = {KZ_SECRET, .secret.application = application};
    assert_true(kz_hex_read(CODE_HASH, entry.secret.secret_hash, KZ_HASH_SIZE));
    return entry;
}

int begin(void **state)
{
    (void)state;
    is_retry = is_cluster_time_known = gateway.has_public_entries = false;
    key = kz_key_create();
    kz_key_hash(kz_key_public(key), key_hash);
    town = town_create();
    child = town_application(&town, KZ_GENERAL);
    other_child = town_application(&town, KZ_GENERAL);
    apply((struct kz_entry){KZ_VERSION_ENTRY, .version = {kz_rules_known()}});
    apply((struct kz_entry){KZ_TERRITORY, .territory = {AWAY, {"Away", 4}, 0}});
    apply((struct kz_entry){KZ_KINDERGARTEN, .kindergarten = {3, AWAY, {"Garden", 6}, true}});
    apply((struct kz_entry){KZ_ACTOR, .actor_entry = {CHIEF, KZ_ADMINISTRATOR, .key_hash = {1}}});
    apply((struct kz_entry){KZ_ATTEND, .attend = {child, 2, {1}}});
    apply(secret_of(child));
    return 0;
}

int end(void **state)
{
    (void)state;
    kz_key_destroy(key);
    town_destroy(&town);
    return 0;
}

/* ---- Requests ---- */

void append_encoded(char *text, const void *bytes, size_t size)
{
    text += strlen(text);
    kz_base64_write(bytes, size, text);
    for (; *text != '\0' && *text != '='; text++)
        *text = *text == '+' ? '-' : *text == '/' ? '_' : *text;
    *text = '\0';
}

char *sign(const char *prefix, const char *payload)
{
    static char text[TOKEN_SIZE];
    char x[64] = "", header[160];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    char *token = text + snprintf(text, sizeof text, "%s", prefix);

    append_encoded(x, kz_key_public(key), KZ_KEY_SIZE);
    (void)snprintf(header, sizeof header,
                   "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"%s\"}}",
                   x);
    append_encoded(token, header, strlen(header));
    memcpy(token + strlen(token), ".", 2);
    append_encoded(token, payload, strlen(payload));
    assert_true(kz_key_sign(key, token, strlen(token), signature));
    memcpy(token + strlen(token), ".", 2);
    append_encoded(token, signature, sizeof signature);
    return text;
}

const char *sign_path(const char *prefix, const char *path)
{
    char payload[96];
    (void)snprintf(payload, sizeof payload, "{\"method\":\"GET\",\"path\":\"%s\",\"iat\":%d}", path,
                   OWN_TIME_S);
    return sign(prefix, payload);
}

struct kz_call call_of(const struct kz_route *route, uint64_t number, const char *name,
                       const char *value)
{
    static char path[] = "/", query[] = "", texts[2][TOKEN_SIZE];

    (void)snprintf(texts[0], TOKEN_SIZE, "%s", name);
    (void)snprintf(texts[1], TOKEN_SIZE, "%s", value);
    request =
        (struct kz_http_request){KZ_HTTP_GET, path, query, 1, .headers = {{texts[0], texts[1]}}};
    return (struct kz_call){&gateway, .request = &request, .route = route, .numbers = {number}};
}

bool has_access(const struct kz_call *call)
{
    char detail[KZ_ACCESS_DETAIL_SIZE];
    return kz_access_check(call, detail).code == NULL;
}

bool is_admitted(struct kz_call call)
{
    return kz_auth_authenticate(&call) == NULL && has_access(&call);
}

void assert_mentions(const char *text, const char *part)
{
    if (text == NULL || strstr(text, part) == NULL)
        fail_msg("\"%s\" does not mention \"%s\"", text == NULL ? "" : text, part);
}
