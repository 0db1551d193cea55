/* SPDX-License-Identifier: Apache-2.0 */
/* How the gateway authenticates families, staff and partners, and which of them a route admits. The
 * expectations are those of the security schemes in openapi.json, and of route.h. */
#include "tests/statemachine/base/testing.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/gateway/api/call/access.h"
#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/base/jws.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"
#include "tests/statemachine/rules/town.h"

#include <time.h>

#define CODE       "0000052331006062428060509553957313612958"
#define CODE_HASH  "be45cb2605bf36bebde684841a28f0fd43c69850a3dce5fedba69928ee3a8991"
#define BODY_HASH  "RBNvo1WzZ4oRRq0W9-hknpT7T8If536DEMBg9hyq_4o" /* That of the body {}. */
#define TOKEN_SIZE 1024

enum { HOME = 1, AWAY = 2 }; /* The kindergartens 1 and 2 are at HOME, and 3 is AWAY. */
enum { CHIEF = 1, FIRST = 2, SECOND = 3 };

static struct town town;
static struct kz_key *key;
static uint8_t key_hash[KZ_HASH_SIZE];
static uint8_t cluster[KZ_ID_SIZE];
static uint64_t child, other_child; /* CHILD has CODE, and attends kindergarten 2. */
static struct kz_gateway gateway;
static struct kz_http_request request;

/* ---- The rest of the gateway ---- */

const struct kz_machine *__wrap_kz_mirror_machine(const struct kz_mirror *mirror);
struct kz_view __wrap_kz_call_view(const struct kz_call *call);
bool __wrap_kz_call_is_retry(const struct kz_call *call);
bool __wrap_kz_cluster_clock_is_known(const struct kz_cluster_clock *clock);
bool __wrap_kz_cluster_id(const struct kz_gateway *unused, uint8_t out_id[static KZ_ID_SIZE]);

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
    return false;
}

bool __wrap_kz_cluster_clock_is_known(const struct kz_cluster_clock *clock)
{
    (void)clock;
    return false;
}

bool __wrap_kz_cluster_id(const struct kz_gateway *unused, uint8_t out_id[static KZ_ID_SIZE])
{
    (void)unused;
    memcpy(out_id, cluster, KZ_ID_SIZE);
    return true;
}

/* ---- The town ---- */

static void apply(struct kz_entry entry)
{
    entry.actor = CHIEF;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
}

/* Gives the key a role. PLACE is a head's kindergarten, and otherwise a territory. */
static void grant(uint32_t number, enum kz_role role, uint32_t place)
{
    struct kz_entry entry = {KZ_ACTOR, .actor_entry = {.number = number, .role = role}};
    if (role == KZ_ROLE_KINDERGARTEN)
        entry.actor_entry.kindergarten = place;
    else
        entry.actor_entry.territory = place;
    memcpy(entry.actor_entry.key_hash, key_hash, KZ_HASH_SIZE);
    apply(entry);
}

static struct kz_entry secret_of(uint64_t application)
{
    struct kz_entry entry = {KZ_SECRET, .secret.application = application};
    assert_true(kz_hex_read(CODE_HASH, entry.secret.secret_hash, KZ_HASH_SIZE));
    return entry;
}

static int begin(void **state)
{
    (void)state;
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

static int end(void **state)
{
    (void)state;
    kz_key_destroy(key);
    town_destroy(&town);
    return 0;
}

/* ---- Requests ---- */

/* Appends BYTES to TEXT in unpadded base64url. */
static void append_encoded(char *text, const void *bytes, size_t size)
{
    text += strlen(text);
    kz_base64_write(bytes, size, text);
    for (; *text != '\0' && *text != '='; text++)
        *text = *text == '+' ? '-' : *text == '/' ? '_' : *text;
    *text = '\0';
}

/* Returns PREFIX followed by a JWS of PAYLOAD. It is valid until the next call. */
static char *sign(const char *prefix, const char *payload)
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

static const char *sign_path(const char *prefix, const char *path)
{
    char payload[96];
    (void)snprintf(payload, sizeof payload, "{\"method\":\"GET\",\"path\":\"%s\",\"iat\":%lld}",
                   path, (long long)time(NULL));
    return sign(prefix, payload);
}

/* Returns a call of "/" on ROUTE with one header, and with NUMBER as its parameter. */
static struct kz_call call_of(const struct kz_route *route, uint64_t number, const char *name,
                              const char *value)
{
    static char path[] = "/", query[] = "", texts[2][TOKEN_SIZE];

    (void)snprintf(texts[0], TOKEN_SIZE, "%s", name);
    (void)snprintf(texts[1], TOKEN_SIZE, "%s", value);
    request =
        (struct kz_http_request){KZ_HTTP_GET, path, query, 1, .headers = {{texts[0], texts[1]}}};
    return (struct kz_call){&gateway, .request = &request, .route = route, .numbers = {number}};
}

static bool has_access(const struct kz_call *call)
{
    char detail[KZ_ACCESS_DETAIL_SIZE];
    return kz_access_check(call, detail).code == NULL;
}

static bool is_admitted(struct kz_call call)
{
    return kz_auth_authenticate(&call) == NULL && has_access(&call);
}

/* ---- Family codes ---- */

static const struct kz_route for_families = {.callers = KZ_CALLER_FAMILY,
                                             .scope = KZ_SCOPE_APPLICATION};

static bool opens(const char *authorization, uint64_t application)
{
    struct kz_call call = call_of(&for_families, application, "Authorization", authorization);
    bool is_authentic = kz_auth_authenticate(&call) == NULL;

    assert_int_equal(has_access(&call), is_authentic);
    assert_int_equal(kz_auth_may_see_private(&call, application), is_authentic);
    assert_int_equal(kz_auth_has_family_code(&gateway, call.request, application), is_authentic);
    assert_string_equal(call.principal.code, is_authentic ? CODE : "");
    return is_authentic;
}

static void a_code_opens_only_its_own_application(void **state)
{
    char other[8 + KEZEK_CODE_SIZE] = "Receipt ";
    (void)state;

    assert_int_equal(kezek_draw_code(other + 8, NULL), KEZEK_OK);
    assert_true(opens("Receipt " CODE, child));
    assert_true(opens("receipt 00000-52331 006062428060509553957313612958", child));
    assert_false(opens("Receipt " CODE, other_child));
    assert_false(opens("Receipt " CODE, 9999));
    assert_false(opens(other, child));
    assert_false(opens("Receipt " CODE "0", child));
    assert_false(opens("Receipt ", child));
    assert_false(opens("Voucher " CODE, child));
    assert_false(is_admitted(call_of(&for_families, child, "Accept", "Receipt " CODE)));
}

static void a_code_is_no_credential_on_a_route_without_an_application(void **state)
{
    const struct kz_route route = {.callers = KZ_CALLER_ANYBODY, .scope = KZ_SCOPE_TERRITORY};
    struct kz_call call = call_of(&route, child, "Authorization", "Receipt " CODE);
    (void)state;

    assert_null(kz_auth_authenticate(&call));
    assert_false(kz_auth_may_see_private(&call, child));
}

static void a_replaced_code_opens_nothing_even_for_a_waiting_call(void **state)
{
    (void)state;
    for (size_t byte = 0; byte < KZ_ID_SIZE; byte++) {
        struct kz_call call = call_of(&for_families, child, "Authorization", "Receipt " CODE);
        struct kz_entry replacement = secret_of(child);
        apply(replacement);
        assert_null(kz_auth_authenticate(&call));
        replacement.secret.secret_hash[byte] ^= 1;
        apply(replacement);
        assert_false(has_access(&call));
        assert_false(opens("Receipt " CODE, child));
    }
}

/* ---- Signatures ---- */

#define PAYLOAD(method, path, iat) "{\"method\":\"" method "\",\"path\":\"" path "\",\"iat\":" #iat

static void a_token_is_valid_only_for_its_request_and_five_minutes(void **state)
{
    static const struct {
        const char *payload, *query, *body;
        bool is_valid;
    } cases[] = {
        {PAYLOAD("POST", "/ab", 1000) "}", "", "", true},
        {PAYLOAD("GET", "/ab", 1000) "}", "", "", false},
        {PAYLOAD("POST", "/a", 1000) "}", "", "", false},
        {PAYLOAD("POST", "/ac", 1000) "}", "", "", false},
        {PAYLOAD("POST", "/abc", 1000) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 1000) "}", "x=1", "", false},
        {PAYLOAD("POST", "/ab?x=1", 1000) "}", "x=1", "", true},
        {PAYLOAD("POST", "/ab?x=1", 1000) "}", "x=12", "", false},
        {PAYLOAD("POST", "/ab?x=1", 1000) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 701) "}", "", "", true},
        {PAYLOAD("POST", "/ab", 700) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 1299) "}", "", "", true},
        {PAYLOAD("POST", "/ab", 1300) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"" BODY_HASH "\"}", "", "{}", true},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"" BODY_HASH "\"}", "", "{ }", false},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"\"}", "", "{}", false},
        {"{\"method\":\"POST\",\"iat\":1000}", "", "", false},
    };
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct kz_jws_target target = {KZ_HTTP_POST, "/ab", cases[i].query, cases[i].body,
                                             strlen(cases[i].body)};
        uint8_t signer[KZ_HASH_SIZE] = {0};
        bool is_valid = kz_jws_check(sign("", cases[i].payload), &target, 1000, signer) == NULL;
        if (is_valid != cases[i].is_valid) fail_msg("case %zu", i);
        assert_int_equal(memcmp(signer, key_hash, KZ_HASH_SIZE) == 0, is_valid);
    }
}

static void a_token_with_any_other_character_is_invalid(void **state)
{
    const struct kz_jws_target target = {KZ_HTTP_GET, "/", "", "", 0};
    char *token = sign("", PAYLOAD("GET", "/", 1000) "}");
    uint8_t signer[KZ_HASH_SIZE];
    (void)state;

    for (char *at = token; *at != '\0'; at++) {
        const char original = *at;
        *at = original == 'A' ? 'Q' : 'A';
        assert_non_null(kz_jws_check(token, &target, 1000, signer));
        *at = original;
    }
    assert_null(kz_jws_check(token, &target, 1000, signer));
}

static void a_record_proves_its_signer_only_unchanged_and_in_its_cluster(void **state)
{
    static struct kz_signed_command command;
    const struct kz_entry entry = {KZ_REST, .request = {1}, .application_only = {child}};
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX], spki[KZ_KEY_SPKI_SIZE], signature[KZ_SIGNATURE_SIZE];
    uint8_t signer[KZ_HASH_SIZE];
    (void)state;

    size_t size = kz_record_encode(&entry, command.record, sizeof command.record);
    assert_true(kz_key_sign(
        key, text, kz_record_signed_text(command.record, size, cluster, 5, text), signature));
    kz_key_spki(kz_key_public(key), spki);
    command.size = kz_record_add_signature(command.record, size,
                                           &(struct kz_signature){5, spki, sizeof spki, signature});
    assert_int_equal(kz_record_decode(command.record, command.size, &command.entry), KZ_OK);
    assert_true(kz_signed_verify(&gateway, &command, signer));
    assert_memory_equal(signer, key_hash, KZ_HASH_SIZE);

    uint8_t *const changes[] = {&cluster[KZ_ID_SIZE - 1], &command.record[size - 1]};
    for (size_t i = 0; i < COUNT_OF(changes); i++) {
        *changes[i] ^= 1;
        assert_false(kz_signed_verify(&gateway, &command, signer));
        *changes[i] ^= 1;
    }
}

/* ---- Roles ---- */

static void a_valid_partner_does_not_excuse_a_wrong_code(void **state)
{
    char name[] = "Authorization", value[] = "Receipt " CODE;
    (void)state;

    grant(FIRST, KZ_PORTAL, 0);
    for (uint64_t number = child; number <= other_child; number++) {
        struct kz_call call = call_of(&for_families, number, "Kezek-Partner", sign_path("", "/"));
        request.headers[request.header_count++] = (struct kz_http_header){name, value};
        assert_int_equal(kz_auth_authenticate(&call) == NULL, number == child);
        assert_int_equal(kz_auth_is_partner_of(&call, HOME), number == child);
    }
}

static void a_partner_needs_its_signature_and_the_present_role_portal(void **state)
{
    const struct kz_route route = {.callers = KZ_CALLER_PARTNER};
    (void)state;

    for (enum kz_role role = KZ_ROLE_NONE; role < KZ_ROLE_END; role++) {
        grant(FIRST, role, AWAY);
        assert_false(is_admitted(call_of(&route, 0, "Kezek-Partner", sign_path("", "/other"))));
        assert_false(
            is_admitted(call_of(&for_families, child, "Kezek-Partner", sign_path("", "/"))));
        struct kz_call call = call_of(&route, 0, "Kezek-Partner", sign_path("", "/"));
        assert_int_equal(kz_auth_authenticate(&call) == NULL, role == KZ_PORTAL);
        assert_int_equal(has_access(&call), role == KZ_PORTAL);
        assert_int_equal(kz_auth_is_partner_of(&call, AWAY), role == KZ_PORTAL);
        assert_false(kz_auth_is_partner_of(&call, HOME));
        grant(FIRST, KZ_ROLE_NONE, 0);
        assert_false(has_access(&call));
    }
}

/* CALL is that of a key whose only role is ROLE at PLACE. The object is kindergarten 2, its child,
 * its territory or the whole ledger. */
static void check_routes(struct kz_call call, enum kz_role role, uint32_t place)
{
    static const unsigned callers_of[KZ_ROLE_END] = {[KZ_ADMINISTRATOR] =
                                                         KZ_CALLER_ADMINISTRATOR | KZ_CALLER_CLERK,
                                                     [KZ_CLERK] = KZ_CALLER_CLERK,
                                                     [KZ_ROLE_KINDERGARTEN] = KZ_CALLER_HEAD,
                                                     [KZ_AUDITOR] = KZ_CALLER_AUDITOR};
    bool is_head = role == KZ_ROLE_KINDERGARTEN;
    bool has_child = is_head ? place == 2 : place != AWAY;
    const struct {
        uint64_t number;
        enum kz_route_scope scope;
        bool is_covered;
    } objects[] = {
        {0, KZ_SCOPE_ANYWHERE, true},
        {0, KZ_SCOPE_EVERYWHERE, place == 0},
        {HOME, KZ_SCOPE_TERRITORY, !is_head && place != AWAY},
        {2, KZ_SCOPE_KINDERGARTEN, has_child},
        {child, KZ_SCOPE_APPLICATION, has_child},
        {(UINT64_C(1) << 32) + HOME, KZ_SCOPE_TERRITORY, false},
        {(UINT64_C(1) << 32) + 2, KZ_SCOPE_KINDERGARTEN, false},
    };

    assert_int_equal(kz_auth_may_see_private(&call, child),
                     has_child && (callers_of[role] & (KZ_CALLER_CLERK | KZ_CALLER_HEAD)) != 0);
    assert_int_equal(call.principal.is_staff, role != KZ_ROLE_NONE);
    assert_int_equal(kz_auth_has_role(&call, KZ_AUDITOR, HOME, 0),
                     role == KZ_AUDITOR && place != AWAY);
    for (unsigned caller = KZ_CALLER_FAMILY; caller <= KZ_CALLER_AUDITOR; caller <<= 1) {
        for (size_t i = 0; i < COUNT_OF(objects); i++) {
            const struct kz_route route = {.callers = caller, .scope = objects[i].scope};
            call.route = &route;
            call.numbers[0] = objects[i].number;
            if (has_access(&call) != ((callers_of[role] & caller) != 0 && objects[i].is_covered))
                fail_msg("role %d at %u, route for %u, object %zu", role, place, caller, i);
        }
    }
}

static void staff_reach_only_the_routes_of_their_role_in_their_scope(void **state)
{
    const struct kz_route route = {.callers = KZ_CALLER_ANY_KEY};
    (void)state;

    grant(FIRST, KZ_ROLE_NONE, 0);
    grant(SECOND + 1, KZ_ROLE_NONE, 0);
    for (enum kz_role role = KZ_ROLE_NONE; role < KZ_ROLE_END; role++) {
        for (uint32_t i = 0; i <= AWAY; i++) {
            uint32_t place = role == KZ_ROLE_KINDERGARTEN ? i + 1 : i;
            grant(SECOND, role, place);
            struct kz_call call = call_of(&route, 0, "Authorization", sign_path("Staff ", "/"));
            assert_false(has_access(&call));
            assert_null(kz_auth_authenticate(&call));
            assert_true(has_access(&call));
            check_routes(call, role, place);
        }
    }
    assert_false(is_admitted(call_of(&route, 0, "Authorization", sign_path("Staff ", "/other"))));
}

static void a_command_needs_a_signed_record_of_an_actor_that_covers_it(void **state)
{
    static struct kz_signed_command command;
    struct kz_route route = {.callers = KZ_CALLER_CLERK | KZ_CALLER_HEAD,
                             .scope = KZ_SCOPE_APPLICATION,
                             .body.entry_type = KZ_LEAVE};
    struct kz_call call = call_of(&route, child, "Authorization", sign_path("Staff ", "/"));
    (void)state;

    grant(FIRST, KZ_CLERK, HOME);
    assert_null(kz_auth_authenticate(&call));
    assert_false(has_access(&call));
    call.command = &command;
    command.entry = (struct kz_entry){KZ_LEAVE, .actor = CHIEF};
    assert_false(has_access(&call));
    command.entry.actor = SECOND;
    for (uint32_t place = 1; place <= 2; place++) {
        grant(SECOND, KZ_CLERK, place);
        assert_int_equal(has_access(&call), place == HOME);
        grant(SECOND, KZ_ROLE_KINDERGARTEN, place);
        assert_int_equal(has_access(&call), place == 2);
    }
    route.body.entry_type = command.entry.type = KZ_ENROL; /* Nobody expects the child. */
    assert_false(has_access(&call));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_code_opens_only_its_own_application),
        TEST(a_code_is_no_credential_on_a_route_without_an_application),
        TEST(a_replaced_code_opens_nothing_even_for_a_waiting_call),
        TEST(a_token_is_valid_only_for_its_request_and_five_minutes),
        TEST(a_token_with_any_other_character_is_invalid),
        TEST(a_record_proves_its_signer_only_unchanged_and_in_its_cluster),
        TEST(a_valid_partner_does_not_excuse_a_wrong_code),
        TEST(a_partner_needs_its_signature_and_the_present_role_portal),
        TEST(staff_reach_only_the_routes_of_their_role_in_their_scope),
        TEST(a_command_needs_a_signed_record_of_an_actor_that_covers_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
