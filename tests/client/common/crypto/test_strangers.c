/* SPDX-License-Identifier: Apache-2.0 */
/* What others than our own programs say in a handshake or after it: refused with a sentence. They
 * are made with OpenSSL itself. */
#include "tests/client/common/crypto/pair.h"

#include <openssl/ssl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* A client as others write them. */
struct stranger {
    SSL_CTX *context;
    SSL *ssl;
    BIO *in; /* for it */
    BIO *out;
};

static struct stranger stranger_create(const char *key_kind)
{
    struct stranger stranger = {.context = SSL_CTX_new(TLS_method())};

    if (key_kind != NULL) {
        EVP_PKEY *key = strcmp(key_kind, "P-256") == 0 ? EVP_EC_gen(key_kind)
                                                       : EVP_PKEY_Q_keygen(NULL, NULL, key_kind);
        X509 *certificate = X509_new();
        X509_gmtime_adj(X509_getm_notBefore(certificate), 0);
        X509_gmtime_adj(X509_getm_notAfter(certificate), 1000);
        X509_set_pubkey(certificate, key);
        assert_true(X509_sign(certificate, key, key_kind[0] == 'P' ? EVP_sha256() : NULL) > 0);
        assert_int_equal(SSL_CTX_use_certificate(stranger.context, certificate), 1);
        assert_int_equal(SSL_CTX_use_PrivateKey(stranger.context, key), 1);
        X509_free(certificate);
        EVP_PKEY_free(key);
    }
    stranger.ssl = SSL_new(stranger.context);
    stranger.in = BIO_new(BIO_s_mem());
    stranger.out = BIO_new(BIO_s_mem());
    BIO_set_mem_eof_return(stranger.in, -1);
    SSL_set_bio(stranger.ssl, stranger.in, stranger.out);
    SSL_set_connect_state(stranger.ssl);
    return stranger;
}

static void stranger_destroy(struct stranger *stranger)
{
    SSL_free(stranger->ssl);
    SSL_CTX_free(stranger->context);
}

/* Gives what STRANGER has to say to SERVER, which answers. */
static enum kz_status hear(struct side *server, struct stranger *stranger, struct kz_error *error)
{
    char *bytes;
    long size = BIO_get_mem_data(stranger->out, &bytes);
    struct kz_tls_input input = {(const uint8_t *)bytes, (size_t)size};
    uint8_t plain[64];
    size_t got;

    enum kz_status status =
        kz_tls_is_ready(server->tls)
            ? kz_tls_read(server->tls, &input, &server->output, plain, sizeof plain, &got, error)
            : kz_tls_handshake(server->tls, &input, &server->output, error);
    BIO_reset(stranger->out);
    BIO_write(stranger->in, server->output.bytes, (int)server->output.size);
    server->output.size = 0;
    return status;
}

static enum kz_status greet(struct side *server, struct stranger *stranger, struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    for (int i = 0; i < 3 && status == KZ_OK && !kz_tls_is_ready(server->tls); i++) {
        SSL_do_handshake(stranger->ssl);
        status = hear(server, stranger, error);
    }
    return status;
}

static void a_stranger_with_an_ed25519_key_is_heard(void **state)
{
    struct pair pair;
    struct stranger stranger = stranger_create("ED25519");
    (void)state;

    pair_init(&pair);
    assert_int_equal(greet(&pair.server, &stranger, NULL), KZ_OK);
    assert_true(kz_tls_is_ready(pair.server.tls));
    stranger_destroy(&stranger);
    pair_finish(&pair);
}

static void who_has_no_ed25519_key_is_refused(void **state)
{
    static const char *const KINDS[] = {NULL, "P-256"};
    (void)state;

    for (size_t i = 0; i < sizeof KINDS / sizeof KINDS[0]; i++) {
        struct pair pair;
        struct kz_error error = {0};
        struct stranger stranger = stranger_create(KINDS[i]);
        pair_init(&pair);
        assert_int_equal(greet(&pair.server, &stranger, &error), KZ_MALFORMED);
        assert_string_equal(error.text, "the other side did not present an Ed25519 key");
        stranger_destroy(&stranger);
        pair_finish(&pair);
    }
}

static void an_older_tls_is_refused(void **state)
{
    struct pair pair;
    struct kz_error error = {0};
    struct stranger stranger = stranger_create("ED25519");
    (void)state;

    pair_init(&pair);
    SSL_set_max_proto_version(stranger.ssl, TLS1_2_VERSION);
    assert_int_equal(greet(&pair.server, &stranger, &error), KZ_MALFORMED);
    assert_non_null(strstr(error.text, "does not use compatible TLS 1.3"));
    stranger_destroy(&stranger);
    pair_finish(&pair);
}

static void plaintext_is_refused_by_both_sides(void **state)
{
    static const uint8_t FRAME[40] = {40, 0, 0, 0, 1, 1};
    (void)state;

    for (int i = 0; i < 2; i++) {
        struct pair pair;
        struct kz_error error = {0};
        struct kz_tls_input input = {FRAME, sizeof FRAME};
        pair_init(&pair);
        struct side *side = i == 0 ? &pair.server : &pair.client;
        assert_int_equal(kz_tls_handshake(side->tls, &input, &side->output, &error), KZ_MALFORMED);
        assert_non_null(strstr(error.text, "does not use compatible TLS 1.3"));
        pair_finish(&pair);
    }
}

/* Each record costs as much as a whole frame. */
static void who_sends_a_byte_a_record_is_refused(void **state)
{
    struct pair pair;
    struct kz_error error = {0};
    struct stranger stranger = stranger_create("ED25519");
    int records = 0;
    (void)state;

    pair_init(&pair);
    assert_int_equal(greet(&pair.server, &stranger, NULL), KZ_OK);
    for (enum kz_status status = KZ_OK; status == KZ_OK; records++) {
        assert_int_equal(SSL_write(stranger.ssl, "x", 1), 1);
        status = hear(&pair.server, &stranger, &error);
        assert_true(records < 2000);
    }
    assert_int_equal(records, 1093);
    assert_string_equal(error.text, "the other side sent too much TLS overhead for its data");
    stranger_destroy(&stranger);
    pair_finish(&pair);
}

/* Each request for new keys costs much more than it takes to send. */
static void who_changes_keys_all_the_time_is_refused(void **state)
{
    struct pair pair;
    struct kz_error error = {0};
    struct stranger stranger = stranger_create("ED25519");
    int changes = 0;
    (void)state;

    pair_init(&pair);
    assert_int_equal(greet(&pair.server, &stranger, NULL), KZ_OK);
    for (enum kz_status status = KZ_OK; status == KZ_OK; changes++) {
        assert_int_equal(SSL_key_update(stranger.ssl, SSL_KEY_UPDATE_REQUESTED), 1);
        assert_int_equal(SSL_do_handshake(stranger.ssl), 1);
        status = hear(&pair.server, &stranger, &error);
        assert_true(changes < 100);
    }
    assert_int_equal(changes, 16);
    assert_string_equal(error.text, "the other side sent too much TLS overhead for its data");
    stranger_destroy(&stranger);
    pair_finish(&pair);
}

#define RECORD_SIZE 4096

/* A ClientHello may have 64 KiB of extensions, and each session would keep it. */
static void an_endless_handshake_is_refused(void **state)
{
    static const uint8_t BEGIN[9] = {22, 3, 1, RECORD_SIZE >> 8, 0, 1, 1, 0, 0};
    uint8_t *record = calloc(1, 5 + RECORD_SIZE);
    struct pair pair;
    struct kz_error error = {0};
    enum kz_status status = KZ_OK;
    int records = 0;
    (void)state;

    pair_init(&pair);
    memcpy(record, BEGIN, sizeof BEGIN);
    while (status == KZ_OK && records < 10) {
        struct kz_tls_input input = {record, 5 + RECORD_SIZE};
        status = kz_tls_handshake(pair.server.tls, &input, &pair.server.output, &error);
        records++;
        memset(record + 5, 0, 4);
    }
    assert_int_equal(records, 4);
    assert_int_equal(status, KZ_MALFORMED);
    assert_string_equal(error.text, "the other side sent too much TLS overhead for its data");
    free(record);
    pair_finish(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stranger_with_an_ed25519_key_is_heard),
        cmocka_unit_test(who_has_no_ed25519_key_is_refused),
        cmocka_unit_test(an_older_tls_is_refused),
        cmocka_unit_test(plaintext_is_refused_by_both_sides),
        cmocka_unit_test(who_sends_a_byte_a_record_is_refused),
        cmocka_unit_test(who_changes_keys_all_the_time_is_refused),
        cmocka_unit_test(an_endless_handshake_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
