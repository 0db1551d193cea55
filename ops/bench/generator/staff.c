/* SPDX-License-Identifier: Apache-2.0 */
/* The generator's actors and their keys. Each kindergarten has two actor numbers: one for its head,
 * and one for a clerk, which only some kindergartens use. */
#include "ops/bench/generator/staff.h"

#include "log/merkle/sha256.h"
#include "ops/bench/generators.h"
#include "statemachine/base/infallible_allocation.h"

#include <openssl/ec.h>
#include <openssl/x509.h>

#define KINDERGARTENS_PER_CLERK 20
#define SPKI_SIZE               91
#define DER_SIGNATURE_SIZE_MAX  72
/* These limits hold a country at the largest scale. */
#define ACTORS_MAX      (1 << 18)
#define TERRITORIES_MAX (1 << 16)

struct generated_key {
    EVP_PKEY_CTX *signer;
    uint8_t spki[SPKI_SIZE];
};

struct generated_staff {
    struct generated_ledger *ledger;
    uint64_t random;
    struct generated_key keys[ACTORS_MAX];
    uint32_t kindergarten_counts[TERRITORIES_MAX];
};

static struct generated_key *key_of(struct generated_staff *staff, uint32_t actor)
{
    KZ_ASSERT(actor < ACTORS_MAX);
    return &staff->keys[actor];
}

/* Appends a signature to RECORD, and returns the new size. */
static size_t sign(const struct generated_key *key, uint8_t *record, size_t size)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t hash[KZ_SHA256_SIZE];
    uint8_t der[DER_SIGNATURE_SIZE_MAX];
    uint8_t bytes[KZ_SIGNATURE_SIZE];
    size_t der_size = sizeof der;
    const struct kz_signature signature = {kz_record_time(record), key->spki, SPKI_SIZE, bytes};

    kz_sha256(text, kz_record_signed_text(record, size, leader_cluster, signature.signed_at, text),
              hash);
    bool is_signed = EVP_PKEY_sign(key->signer, der, &der_size, hash, sizeof hash) == 1;
    KZ_ASSERT(is_signed);
    ECDSA_SIG *numbers = d2i_ECDSA_SIG(NULL, &(const uint8_t *){der}, (long)der_size);
    KZ_ASSERT(numbers != NULL);
    (void)BN_bn2binpad(ECDSA_SIG_get0_r(numbers), bytes, sizeof bytes / 2);
    (void)BN_bn2binpad(ECDSA_SIG_get0_s(numbers), bytes + sizeof bytes / 2, sizeof bytes / 2);
    ECDSA_SIG_free(numbers);
    return kz_record_add_signature(record, size, &signature);
}

static bool submit(struct generated_staff *staff, uint32_t actor, struct kz_entry *entry)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    entry->actor = actor;
    entry->time = leader_time(staff->ledger);
    random_bytes(&staff->random, entry->request, KZ_ID_SIZE);
    size_t size = kz_record_encode(entry, record, sizeof record);
    KZ_ASSERT(size > 0);
    if (actor >= STAFF_ADMINISTRATOR) size = sign(key_of(staff, actor), record, size);
    return leader_submit(staff->ledger, record, size) == KZ_RESULT_OK;
}

static void add_actor(struct generated_staff *staff, uint32_t author, struct kz_actor_fields actor)
{
    struct generated_key *key = key_of(staff, actor.number);
    EVP_PKEY *pair = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    key->signer = EVP_PKEY_CTX_new(pair, NULL);
    bool has_key = key->signer != NULL && EVP_PKEY_sign_init(key->signer) == 1 &&
                   i2d_PUBKEY(pair, &(uint8_t *){key->spki}) == SPKI_SIZE;
    EVP_PKEY_free(pair);
    kz_sha256(key->spki, SPKI_SIZE, actor.key_hash);
    bool is_added =
        has_key && submit(staff, author, &(struct kz_entry){KZ_ACTOR, .actor_entry = actor});
    KZ_ASSERT(is_added);
}

static void add_staff(struct generated_staff *staff, uint32_t territory, uint32_t kindergarten)
{
    uint32_t head = staff_head(kindergarten);
    KZ_ASSERT(territory < TERRITORIES_MAX);
    add_actor(staff, STAFF_ADMINISTRATOR,
              (struct kz_actor_fields){head, KZ_ROLE_KINDERGARTEN, territory, kindergarten, {0}});
    if (staff->kindergarten_counts[territory]++ % KINDERGARTENS_PER_CLERK == 0)
        add_actor(staff, STAFF_ADMINISTRATOR,
                  (struct kz_actor_fields){head + 1, KZ_CLERK, territory, 0, {0}});
}

struct generated_staff *staff_create(struct generated_ledger *ledger)
{
    struct generated_staff *staff = kz_alloc_zeroed(sizeof *staff);
    staff->ledger = ledger;
    add_actor(staff, 0,
              (struct kz_actor_fields){.number = STAFF_ADMINISTRATOR, .role = KZ_ADMINISTRATOR});
    return staff;
}

void staff_destroy(struct generated_staff *staff)
{
    for (uint32_t i = 0; i < ACTORS_MAX; i++)
        EVP_PKEY_CTX_free(staff->keys[i].signer);
    free(staff);
}

uint32_t staff_head(uint32_t kindergarten)
{
    return STAFF_ADMINISTRATOR + 2 * kindergarten;
}

/* Draws one of the territory's kindergartens whose ordinal is a multiple of STEP. */
static uint32_t draw_kindergarten(struct generated_staff *staff, uint32_t territory, uint32_t step)
{
    struct kz_kindergarten_fields fields;
    KZ_ASSERT(territory < TERRITORIES_MAX);
    uint32_t cursor =
        random_below(&staff->random, staff->kindergarten_counts[territory]) / step * step;
    bool exists =
        kz_machine_next_kindergarten(leader_machine(staff->ledger), territory, &cursor, &fields);
    KZ_ASSERT(exists);
    return fields.kindergarten;
}

uint32_t staff_clerk(struct generated_staff *staff, uint32_t territory)
{
    return staff_head(draw_kindergarten(staff, territory, KINDERGARTENS_PER_CLERK)) + 1;
}

uint32_t staff_kindergarten(struct generated_staff *staff, uint32_t territory)
{
    return draw_kindergarten(staff, territory, 1);
}

uint64_t staff_write(struct generated_staff *staff, uint32_t actor, struct kz_entry *entry)
{
    uint64_t index = kz_machine_applied(leader_machine(staff->ledger)) + 1;
    if (entry->type == KZ_APPLICATION) {
        uint8_t code[KZ_ID_SIZE] = {0};
        for (unsigned i = 0; i < sizeof index; i++)
            code[sizeof code - 1 - i] = (uint8_t)(index >> 8 * i);
        kz_sha256(code, sizeof code, entry->application.secret_hash);
    }
    if (!submit(staff, actor, entry)) return 0;
    if (entry->type == KZ_KINDERGARTEN)
        add_staff(staff, entry->kindergarten.territory, entry->kindergarten.kindergarten);
    return index;
}
