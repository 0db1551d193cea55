/* SPDX-License-Identifier: Apache-2.0 */
/* How the gateway authenticates families, staff and partners. The expectations are those of the
 * security schemes in openapi.json. */
#include "tests/client/gateway/caller_fixture.h"

#include "client/services/gateway/api/call/signed_commands.h"
#include "client/services/shared/requests/jws.h"

/* The hash of the body {}, and the same with a padding bit that is not zero. */
#define BODY_HASH   "RBNvo1WzZ4oRRq0W9-hknpT7T8If536DEMBg9hyq_4o"
#define PADDED_HASH "RBNvo1WzZ4oRRq0W9-hknpT7T8If536DEMBg9hyq_4p"

/* ---- Family codes ---- */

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
    assert_false(opens(other, child));
    assert_false(opens("Receipt " CODE "0", child));
    assert_false(opens("Receipt ", child));
    assert_false(opens("Voucher " CODE, child));
    assert_false(is_admitted(call_of(&for_families, child, "Accept", "Receipt " CODE)));
    assert_false(kz_auth_has_family_code(&gateway, &request, child));
    assert_true(kz_auth_is_family_code(&gateway, child, CODE));
    assert_false(kz_auth_is_family_code(&gateway, other_child, CODE));
    assert_false(kz_auth_is_family_code(&gateway, child, NULL));
}

static void a_code_counts_where_a_family_or_a_clerk_is_needed(void **state)
{
    struct kz_call call = call_of(&for_families, child, "Authorization", "Receipt " CODE);
    (void)state;

    assert_null(kz_auth_authenticate(&call));
    assert_true(kz_auth_is_family_or_clerk(&call, HOME));
}

static void a_code_opens_no_application_that_does_not_exist(void **state)
{
    const struct kz_call call = call_of(&for_families, child, "Authorization", "Receipt " CODE);
    (void)state;

    /* Nothing runs between the two lookups, so that the second could see what the first left. */
    bool has_own = kz_auth_has_family_code(&gateway, call.request, child);
    bool has_unknown = kz_auth_has_family_code(&gateway, call.request, UNKNOWN);
    assert_true(has_own);
    assert_false(has_unknown);
    assert_false(opens("Receipt " CODE, UNKNOWN));
}

static void a_code_is_no_credential_on_a_route_without_an_application(void **state)
{
    const struct kz_route route = {.callers = KZ_CALLER_FAMILY, .scope = KZ_SCOPE_TERRITORY};
    struct kz_call call = call_of(&route, child, "Authorization", "Receipt " CODE);
    (void)state;

    assert_null(kz_auth_authenticate(&call));
    assert_false(has_access(&call));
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
        {PAYLOAD("POST", "/ab/x=1", 1000) "}", "x=1", "", false},
        {PAYLOAD("POST", "/ab", 701) "}", "", "", true},
        {PAYLOAD("POST", "/ab", 700) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 1299) "}", "", "", true},
        {PAYLOAD("POST", "/ab", 1300) "}", "", "", false},
        {PAYLOAD("POST", "/ab", 1000) "}", "", "{}", false},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"" BODY_HASH "\"}", "", "{}", true},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"" BODY_HASH "\"}", "", "{ }", false},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"\"}", "", "{}", false},
        {PAYLOAD("POST", "/ab", 1000) ",\"body_sha256\":\"" PADDED_HASH "\"}", "", "{}", false},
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

static void a_token_with_a_truncated_signature_is_invalid(void **state)
{
    const struct kz_jws_target target = {KZ_HTTP_GET, "/", "", "", 0};
    char *token = sign("", PAYLOAD("GET", "/", 1000) "}");
    uint8_t signer[KZ_HASH_SIZE];
    (void)state;

    /* The second check could find the signature's last byte where the first one left it. */
    char *last_byte = token + strlen(token) - 2;
    const char *whole = kz_jws_check(token, &target, 1000, signer);
    *last_byte = '\0';
    const char *truncated = kz_jws_check(token, &target, 1000, signer);
    assert_null(whole);
    assert_mentions(truncated, "signature does not match");
}

static void a_token_that_names_a_body_is_checked_against_the_body_of_the_request(void **state)
{
    const char *token =
        sign("Staff ", PAYLOAD("POST", "/", 1000) ",\"body_sha256\":\"" BODY_HASH "\"}");
    char body[] = "{}";
    struct kz_call call = call_of(&for_families, child, "Authorization", token);
    (void)state;

    request.method = KZ_HTTP_POST;
    assert_mentions(kz_auth_authenticate(&call), "another body");
    request.body = body;
    request.body_size = strlen(body);
    assert_null(kz_auth_authenticate(&call));
    request.method = KZ_HTTP_GET;
    assert_mentions(kz_auth_authenticate(&call), "another request");
    call = call_of(&for_families, child, "Authorization", sign_path("Staff ", "/"));
    request.body = body;
    request.body_size = strlen(body);
    assert_mentions(kz_auth_authenticate(&call), "lacks the claim body_sha256");
}

static void the_gateway_blames_its_clock_only_if_the_cluster_agrees_with_the_device(void **state)
{
    enum verdict { VALID, EXPIRED, WRONG_CLOCK };
    static const struct {
        int device_s, cluster_s; /* How far each clock is ahead of the gateway's. */
        bool is_known;
        enum verdict verdict;
    } cases[] = {
        {600, 600, true, WRONG_CLOCK},  {-600, -600, true, WRONG_CLOCK}, {600, 600, false, EXPIRED},
        {600, -600, true, EXPIRED},     {300, 61, true, WRONG_CLOCK},    {300, 60, true, EXPIRED},
        {-300, -61, true, WRONG_CLOCK}, {-300, -60, true, EXPIRED},      {0, 100, true, VALID},
        {0, 600, true, VALID},
    };
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        char payload[64];
        (void)snprintf(payload, sizeof payload, "{\"method\":\"GET\",\"path\":\"/\",\"iat\":%d}",
                       OWN_TIME_S + cases[i].device_s);
        town.time = (OWN_TIME_S + cases[i].cluster_s) * INT64_C(1000);
        is_cluster_time_known = cases[i].is_known;
        struct kz_call call = call_of(&for_families, 0, "Authorization", sign("Staff ", payload));
        const char *failure = kz_auth_authenticate(&call);
        if ((failure == kz_auth_wrong_clock) != (cases[i].verdict == WRONG_CLOCK) ||
            (failure == NULL) != (cases[i].verdict == VALID))
            fail_msg("case %zu", i);
        assert_int_equal(call.principal.has_key, cases[i].verdict == VALID);
    }
}

static void an_invalid_header_is_refused_with_its_cause(void **state)
{
    static const struct {
        const char *name, *value, *cause;
    } cases[] = {
        {"Authorization", "Receipt 123", "40 digits"},
        {"Authorization", "Receipt " CODE, "does not belong"},
        {"Authorization", "Basic e30.e30.", "must be Receipt"},
        {"Authorization", "staff e30", "three parts"},
        {"Authorization", "Staff e30.e30", "three parts"},
        {"Authorization", "Staff e30.e30.", "must have alg"},
        {"Kezek-Partner", "e30", "three parts"},
    };
    struct kz_call call;
    (void)state;

    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        call = call_of(&for_families, other_child, cases[i].name, cases[i].value);
        assert_mentions(kz_auth_authenticate(&call), cases[i].cause);
        assert_false(call.principal.is_family || call.principal.has_key ||
                     call.principal.is_partner);
    }
    call = call_of(&for_families, child, "Kezek-Partner", sign_path("", "/"));
    assert_mentions(kz_auth_authenticate(&call), "no actor with the role portal");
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

/* ---- Partners ---- */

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

static void a_partner_for_all_territories_is_a_partner_of_each(void **state)
{
    struct kz_call call = call_of(&for_families, child, "Kezek-Partner", sign_path("", "/"));
    (void)state;

    grant(FIRST, KZ_CLERK, HOME);
    grant(SECOND, KZ_PORTAL, 0);
    assert_null(kz_auth_authenticate(&call));
    assert_true(kz_auth_is_partner_of(&call, HOME));
    assert_true(kz_auth_is_partner_of(&call, AWAY));
    assert_false(kz_auth_has_role(&call, KZ_CLERK, HOME, 0));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_code_opens_only_its_own_application),
        TEST(a_code_counts_where_a_family_or_a_clerk_is_needed),
        TEST(a_code_opens_no_application_that_does_not_exist),
        TEST(a_code_is_no_credential_on_a_route_without_an_application),
        TEST(a_replaced_code_opens_nothing_even_for_a_waiting_call),
        TEST(a_token_is_valid_only_for_its_request_and_five_minutes),
        TEST(a_token_with_any_other_character_is_invalid),
        TEST(a_token_with_a_truncated_signature_is_invalid),
        TEST(a_token_that_names_a_body_is_checked_against_the_body_of_the_request),
        TEST(the_gateway_blames_its_clock_only_if_the_cluster_agrees_with_the_device),
        TEST(an_invalid_header_is_refused_with_its_cause),
        TEST(a_record_proves_its_signer_only_unchanged_and_in_its_cluster),
        TEST(a_valid_partner_does_not_excuse_a_wrong_code),
        TEST(a_partner_needs_its_signature_and_the_present_role_portal),
        TEST(a_partner_for_all_territories_is_a_partner_of_each),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
