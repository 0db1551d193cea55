/* SPDX-License-Identifier: Apache-2.0 */
/* Authenticates families by their secret code, and staff and partners by a JSON Web Signature
 * (JWS). The roles of a key are looked up in the gateway's mirror of the ledger. */
#include "client/services/gateway/api/call/authentication.h"

#include "client/replay/history/head_rights.h"
#include "client/services/shared/cluster_clock.h"
#include "client/services/shared/requests/jws.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#define CLOCK_ERROR_MIN_S 60

const char kz_auth_wrong_clock[] = "the gateway's clock differs from those of the cluster and of "
                                   "this device; the operator must correct it";

/* Returns NULL if CODE is the present family code of APPLICATION, or else an error message. */
static const char *check_code(const struct kz_gateway *gateway, uint64_t application,
                              const char *code)
{
    uint8_t secret[KZ_ID_SIZE];
    uint8_t hash[KZ_HASH_SIZE];

    if (kezek_hash_code(code, hash, NULL) != KEZEK_OK)
        return "Authorization: Receipt must be followed by a family code of 40 digits, including a "
               "valid check digit";
    if (!kz_machine_secret(kz_mirror_machine(gateway->mirror), application, secret) ||
        !kz_sha256_is_equal(hash, secret, sizeof secret))
        return "Authorization: the code does not belong to this application";
    return NULL;
}

bool kz_auth_is_family_code(const struct kz_gateway *gateway, uint64_t application,
                            const char *code)
{
    return code != NULL && check_code(gateway, application, code) == NULL;
}

bool kz_auth_has_family_code(const struct kz_gateway *gateway,
                             const struct kz_http_request *request, uint64_t application)
{
    const char *text = kz_http_request_header(request, "Authorization");

    return text != NULL && strncasecmp(text, "Receipt ", 8) == 0 &&
           check_code(gateway, application, text + 8) == NULL;
}

/* A route without an application ignores the code, so that a client can always send it. */
static const char *read_code(struct kz_call *call, const char *code)
{
    if (call->route->scope != KZ_SCOPE_APPLICATION) return NULL;
    const char *failure = check_code(call->gateway, call->numbers[0], code);

    if (failure != NULL) return failure;
    for (size_t size = 0; size < KEZEK_CODE_SIZE - 1; code++)
        if (*code >= '0' && *code <= '9') call->principal.code[size++] = *code;
    call->principal.is_family = true;
    return NULL;
}

void kz_auth_set_key(struct kz_call *call, const uint8_t key_hash[static KZ_HASH_SIZE])
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_api_principal *principal = &call->principal;
    struct kz_actor_fields actor = {.number = 0};

    memcpy(principal->key_hash, key_hash, KZ_HASH_SIZE);
    principal->has_key = true;
    principal->is_staff = false;
    while (!principal->is_staff &&
           kz_machine_next_actor_of_key(machine, key_hash, actor.number, &actor))
        principal->is_staff = actor.role != KZ_ROLE_NONE;
}

static const char *check_signature(const struct kz_call *call, const char *token,
                                   uint8_t out_key_hash[static KZ_HASH_SIZE])
{
    const struct kz_http_request *request = call->request;
    const struct kz_jws_target target = {request->method, request->path, request->query,
                                         request->body == NULL ? "" : request->body,
                                         request->body_size};
    int64_t own_s = (int64_t)time(NULL);
    int64_t cluster_s = kz_call_view(call).now / 1000;
    const char *failure = kz_jws_check(token, &target, own_s, out_key_hash);
    uint8_t unused[KZ_HASH_SIZE];

    if (failure != NULL && kz_cluster_clock_is_known(call->gateway->clock) &&
        llabs(own_s - cluster_s) > CLOCK_ERROR_MIN_S &&
        kz_jws_check(token, &target, cluster_s, unused) == NULL)
        return kz_auth_wrong_clock;
    return failure;
}

static const char *read_authorization(struct kz_call *call, const char *text)
{
    if (strncasecmp(text, "Receipt ", 8) == 0) return read_code(call, text + 8);
    if (strncasecmp(text, "Staff ", 6) != 0)
        return "Authorization: must be Receipt followed by a family code, or Staff followed by a "
               "JWS";
    uint8_t key_hash[KZ_HASH_SIZE];
    const char *failure = check_signature(call, text + 6, key_hash);
    if (failure == NULL) kz_auth_set_key(call, key_hash);
    return failure;
}

static const char *read_partner(struct kz_call *call, const char *text)
{
    const char *failure = check_signature(call, text, call->principal.partner);

    if (failure != NULL) return failure;
    call->principal.is_partner = kz_machine_portal_actor(kz_mirror_machine(call->gateway->mirror),
                                                         call->principal.partner, 0) != 0;
    if (call->principal.is_partner) return NULL;

    static char message[300]; /* The caller sends it before the next request is authenticated. */
    char key[2 * KZ_HASH_SIZE + 1];
    (void)snprintf(message, sizeof message,
                   "Kezek-Partner: no actor with the role portal has this key; unless it was "
                   "revoked, an administrator can "
                   "add one with: kezek actor add --role portal --key-hash %s",
                   kz_hex_write(call->principal.partner, KZ_HASH_SIZE, key));
    return message;
}

const char *kz_auth_authenticate(struct kz_call *call)
{
    const char *authorization = kz_http_request_header(call->request, "Authorization");
    const char *partner = kz_http_request_header(call->request, "Kezek-Partner");
    const char *failure = authorization == NULL ? NULL : read_authorization(call, authorization);

    return failure != NULL || partner == NULL ? failure : read_partner(call, partner);
}

bool kz_auth_is_partner_of(const struct kz_call *call, int64_t territory)
{
    return call->principal.is_partner &&
           kz_machine_portal_actor(kz_mirror_machine(call->gateway->mirror),
                                   call->principal.partner, territory) != 0;
}

bool kz_auth_has_role(const struct kz_call *call, enum kz_role role, uint32_t territory,
                      uint32_t kindergarten)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_actor_fields actor = {.number = 0};

    if (!call->principal.is_staff) return false;
    if (role == KZ_ROLE_KINDERGARTEN) return kz_auth_head_actor(call, kindergarten) != 0;
    while (kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        bool is_in_scope = actor.territory == 0 || actor.territory == territory;
        if (is_in_scope &&
            (actor.role == role || (actor.role == KZ_ADMINISTRATOR && role == KZ_CLERK)))
            return true;
    }
    return false;
}

uint32_t kz_auth_head_actor(const struct kz_call *call, uint32_t kindergarten)
{
    if (!call->principal.is_staff) return 0;
    return kz_head_rights_actor(kz_mirror_machine(call->gateway->mirror), call->principal.key_hash,
                                kindergarten);
}

bool kz_auth_is_head(const struct kz_call *call, uint32_t kindergarten)
{
    return kindergarten != 0 && kz_auth_has_role(call, KZ_ROLE_KINDERGARTEN, 0, kindergarten);
}

bool kz_auth_is_family_or_clerk(const struct kz_call *call, uint32_t territory)
{
    return call->principal.is_family || kz_auth_has_role(call, KZ_CLERK, territory, 0);
}

bool kz_auth_may_see_private(const struct kz_call *call, uint64_t application)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view view;

    if (call->principal.is_family) return true;
    if (!call->principal.is_staff || !kz_machine_application(machine, application, &view))
        return false;
    return kz_auth_has_role(call, KZ_CLERK, view.queue.territory, 0) ||
           kz_auth_is_head(call, view.kindergarten) || kz_auth_is_head(call, view.attends) ||
           kz_auth_is_head(call, view.destination);
}
