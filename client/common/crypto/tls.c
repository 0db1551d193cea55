/* SPDX-License-Identifier: Apache-2.0 */
/* In-memory TLS sessions, implemented with OpenSSL. A custom BIO lets OpenSSL read directly from
 * the caller's input and write directly to the caller's output. Only an incomplete record is
 * buffered between calls, so an idle session takes 15 KiB. */
#include "client/common/crypto/tls.h"

#include "client/common/crypto/private_key_file.h"
#include "statemachine/base/assert.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

#define CERTIFICATE_SIZE_MAX 4096 /* Kezek's own certificates take 200 bytes. */
#define RECORD_SIZE_MAX      16384
#define RECORD_OVERHEAD      22 /* The bytes that TLS adds to the plaintext of each record. */
#define RECORD_HEADER_SIZE   5

/* An AES-GCM key is safe for 2^24 records (RFC 8446, section 5.5). Each side updates its own key
 * long before that. */
#define KEY_UPDATE_RECORDS 65536

/* These constants limit the CPU work that a peer can cause without sending useful data. Work is
 * counted in TLS records, because a record costs about the same whether it carries 1 byte or 1,000.
 * A key update counts as 64 records.
 *
 * The peer starts with a budget of WORK_BURST records, and earns one more for every 16 bytes of
 * plaintext. Kezek's own programs always stay within this budget, because each of their messages
 * has at least 24 bytes.
 */
#define WORK_BURST          1024
#define WORK_PER_KEY_UPDATE 64
#define BYTES_PER_WORK      16

#define HANDSHAKE_SIZE_MAX 16384 /* A normal handshake takes less than 2 KiB. */

struct kz_tls_context {
    SSL_CTX *ssl;
    BIO_METHOD *method;
};

struct kz_tls {
    SSL *ssl;
    /* The caller's input and output buffers. They are valid only during a call into this module. */
    struct kz_tls_input *input;
    struct kz_tls_output *output;
    bool is_ready;
    /* True if the peer has exceeded a denial-of-service limit. Either its handshake was too large,
     * or it sent many TLS records that carried little data (see WORK_BURST). */
    bool is_over_limit;
    uint8_t header[RECORD_HEADER_SIZE]; /* The header of the record that is being received. */
    uint8_t header_size;
    uint16_t record_left;
    uint64_t received_size; /* The total ciphertext bytes received. */
    uint64_t plain_size;    /* The total plaintext bytes decrypted. */
    /* The number of TLS records received since the handshake, plus WORK_PER_KEY_UPDATE for each key
     * update. It measures the CPU work that the peer has caused. */
    uint64_t work;
    uint32_t written_records; /* The number of records written since the last key update. */
    uint8_t peer_key[KZ_KEY_SIZE];
};

/* ---- The BIO, OpenSSL's interface to the input and output buffers ---- */

/* Finds the boundaries of the TLS records in received ciphertext. After the handshake, each record
 * is charged to the peer's budget of CPU work (see WORK_BURST). */
static void track_records(struct kz_tls *tls, const uint8_t *bytes, size_t size)
{
    tls->received_size += size;
    while (size > 0) {
        size_t part = tls->record_left < size ? tls->record_left : size;
        if (part == 0) {
            tls->header[tls->header_size++] = *bytes;
            part = 1;
            if (tls->header_size == RECORD_HEADER_SIZE) {
                tls->record_left = (uint16_t)(tls->header[3] << 8 | tls->header[4]);
                tls->header_size = 0;
                tls->work += tls->is_ready;
            }
        } else {
            tls->record_left -= (uint16_t)part;
        }
        bytes += part;
        size -= part;
    }
}

static int on_bio_read(BIO *bio, char *out, int capacity)
{
    struct kz_tls *tls = BIO_get_data(bio);
    struct kz_tls_input *input = tls->input;
    size_t size = input->size < (size_t)capacity ? input->size : (size_t)capacity;

    BIO_clear_retry_flags(bio);
    if (!tls->is_ready && tls->received_size > HANDSHAKE_SIZE_MAX) tls->is_over_limit = true;
    if (tls->work > WORK_BURST + tls->plain_size / BYTES_PER_WORK) tls->is_over_limit = true;
    if (tls->is_over_limit) return -1;
    if (size == 0) {
        BIO_set_retry_read(bio);
        return -1;
    }
    memcpy(out, input->bytes, size);
    track_records(tls, input->bytes, size);
    input->bytes += size;
    input->size -= size;
    return (int)size;
}

/* Grows OUTPUT so that SIZE more bytes fit. Returns false if memory runs out. */
static bool reserve(struct kz_tls_output *output, size_t size)
{
    if (output->capacity - output->size >= size) return true;

    size_t capacity = output->capacity + output->capacity / 2;
    if (capacity < output->size + size) capacity = output->size + size;
    uint8_t *bytes = realloc(output->bytes, capacity);
    if (bytes == NULL) return false;
    output->bytes = bytes;
    output->capacity = capacity;
    return true;
}

static int on_bio_write(BIO *bio, const char *bytes, int size)
{
    struct kz_tls *tls = BIO_get_data(bio);
    struct kz_tls_output *output = tls->output;

    BIO_clear_retry_flags(bio);
    if (size <= 0 || !reserve(output, (size_t)size)) return -1;
    memcpy(output->bytes + output->size, bytes, (size_t)size);
    output->size += (size_t)size;
    return size;
}

static long on_bio_control(BIO *bio, int command, long number, void *pointer)
{
    (void)bio, (void)number, (void)pointer;
    return command == BIO_CTRL_FLUSH;
}

/* ---- Contexts ---- */

/* Accepts any certificate with an Ed25519 key. The TLS handshake itself verifies that the peer
 * holds the private key. */
static int on_certificate(X509_STORE_CTX *store, void *context)
{
    const X509 *certificate = X509_STORE_CTX_get0_cert(store);
    const EVP_PKEY *key = certificate == NULL ? NULL : X509_get0_pubkey(certificate);
    (void)context;

    if (key != NULL && EVP_PKEY_get_id(key) == EVP_PKEY_ED25519) return 1;
    X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
    return 0;
}

/* Charges each handshake message that arrives after the handshake is complete to the peer's budget
 * of CPU work (see WORK_BURST). Such a message is normally a key update. */
static void on_message(int is_written, int version, int type, const void *bytes, size_t size,
                       SSL *ssl, void *context)
{
    struct kz_tls *tls = SSL_get_app_data(ssl);
    (void)version, (void)bytes, (void)size, (void)context;

    if (!is_written && type == SSL3_RT_HANDSHAKE && tls->is_ready) tls->work += WORK_PER_KEY_UPDATE;
}

/* Creates a self-signed certificate that carries only the key. It has no names and is valid from
 * 1970 to 9999. */
static X509 *make_certificate(EVP_PKEY *pair)
{
    X509 *certificate = X509_new();

    if (certificate != NULL && X509_set_version(certificate, X509_VERSION_3) &&
        ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) &&
        ASN1_TIME_set_string(X509_getm_notBefore(certificate), "19700101000000Z") &&
        ASN1_TIME_set_string(X509_getm_notAfter(certificate), "99991231235959Z") &&
        X509_set_pubkey(certificate, pair) && X509_sign(certificate, pair, NULL) > 0) {
        return certificate;
    }
    X509_free(certificate);
    return NULL;
}

static bool set_up(SSL_CTX *ssl, EVP_PKEY *pair)
{
    X509 *certificate = make_certificate(pair);
    char group[] = "X25519", signature[] = "ed25519"; /* OpenSSL needs non-const strings. */
    bool is_done = certificate != NULL && SSL_CTX_use_certificate(ssl, certificate) == 1 &&
                   SSL_CTX_use_PrivateKey(ssl, pair) == 1 &&
                   SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION) == 1 &&
                   SSL_CTX_set_max_proto_version(ssl, TLS1_3_VERSION) == 1 &&
                   SSL_CTX_set_ciphersuites(ssl, "TLS_AES_128_GCM_SHA256") == 1 &&
                   SSL_CTX_set1_groups_list(ssl, group) == 1 &&
                   SSL_CTX_set1_sigalgs_list(ssl, signature) == 1 &&
                   SSL_CTX_set_num_tickets(ssl, 0) == 1;

    X509_free(certificate);
    SSL_CTX_set_options(ssl, SSL_OP_NO_TICKET);
    SSL_CTX_clear_options(ssl, SSL_OP_ENABLE_MIDDLEBOX_COMPAT);
    SSL_CTX_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_max_cert_list(ssl, CERTIFICATE_SIZE_MAX);
    SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
    SSL_CTX_set_cert_verify_callback(ssl, on_certificate, NULL);
    SSL_CTX_set_msg_callback(ssl, on_message);
    return is_done;
}

static BIO_METHOD *make_method(void)
{
    BIO_METHOD *method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "a call's input and output");

    if (method != NULL && BIO_meth_set_read(method, on_bio_read) &&
        BIO_meth_set_write(method, on_bio_write) && BIO_meth_set_ctrl(method, on_bio_control)) {
        return method;
    }
    BIO_meth_free(method);
    return NULL;
}

struct kz_tls_context *kz_tls_context_create(const struct kz_key *key)
{
    struct kz_tls_context *context = calloc(1, sizeof *context);

    if (context == NULL) return NULL;
    context->ssl = SSL_CTX_new(TLS_method());
    context->method = make_method();
    if (context->ssl == NULL || context->method == NULL || !set_up(context->ssl, key->pair)) {
        kz_tls_context_destroy(context);
        ERR_clear_error();
        return NULL;
    }
    return context;
}

void kz_tls_context_destroy(struct kz_tls_context *context)
{
    if (context == NULL) return;
    SSL_CTX_free(context->ssl);
    BIO_meth_free(context->method);
    free(context);
}

/* ---- Sessions ---- */

struct kz_tls *kz_tls_create(struct kz_tls_context *context, enum kz_tls_side side)
{
    struct kz_tls *tls = calloc(1, sizeof *tls);
    if (tls == NULL) return NULL;

    BIO *bio = BIO_new(context->method);
    tls->ssl = SSL_new(context->ssl);
    if (bio == NULL || tls->ssl == NULL || SSL_set_app_data(tls->ssl, tls) != 1) {
        BIO_free(bio);
        kz_tls_destroy(tls);
        ERR_clear_error();
        return NULL;
    }
    BIO_set_data(bio, tls);
    BIO_set_init(bio, 1);
    SSL_set_bio(tls->ssl, bio, bio);
    if (side == KZ_TLS_SERVER) {
        SSL_set_accept_state(tls->ssl);
    } else {
        SSL_set_connect_state(tls->ssl);
    }
    return tls;
}

void kz_tls_destroy(struct kz_tls *tls)
{
    if (tls == NULL) return;
    SSL_free(tls->ssl);
    free(tls);
}

static void begin(struct kz_tls *tls, struct kz_tls_input *input, struct kz_tls_output *output)
{
    tls->input = input;
    tls->output = output;
}

/* SSL_get_error() requires that the error queue was empty before the call that failed. Clearing an
 * empty queue takes as long as encrypting a short record, so this looks at it first. */
static void clear_errors(void)
{
    if (ERR_peek_error() != 0) ERR_clear_error();
}

/* Converts OpenSSL's last error into a message in ERROR, and returns its status. */
static enum kz_status fail(const struct kz_tls *tls, struct kz_error *error)
{
    unsigned long code = ERR_peek_last_error();
    const char *reason = ERR_reason_error_string(code);
    int number = ERR_GET_REASON(code);

    ERR_clear_error();
    if (reason == NULL) reason = "no reason given";
    if (tls->is_over_limit) {
        return kz_error_set(error, KZ_MALFORMED,
                            "the other side sent too much TLS overhead for its data");
    }
    if (number == ERR_R_MALLOC_FAILURE) {
        return kz_error_set(error, KZ_NO_MEMORY, "out of memory for TLS");
    }
    if (number == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE) {
        return kz_error_set(error, KZ_MALFORMED, "the other side did not present an Ed25519 key");
    }
    if (number >= SSL_AD_REASON_OFFSET) {
        return kz_error_set(error, KZ_MALFORMED, "the other side ended the session: %s", reason);
    }
    return kz_error_set(error, KZ_MALFORMED, "the other side does not use compatible TLS 1.3: %s",
                        reason);
}

static void store_peer_key(struct kz_tls *tls)
{
    const X509 *certificate = SSL_get0_peer_certificate(tls->ssl);
    size_t size = KZ_KEY_SIZE;

    KZ_ASSERT(certificate != NULL);
    KZ_ASSERT(EVP_PKEY_get_raw_public_key(X509_get0_pubkey(certificate), tls->peer_key, &size));
    KZ_ASSERT(size == KZ_KEY_SIZE);
}

enum kz_status kz_tls_handshake(struct kz_tls *tls, struct kz_tls_input *input,
                                struct kz_tls_output *output, struct kz_error *error)
{
    KZ_ASSERT(!tls->is_ready);
    begin(tls, input, output);
    clear_errors();
    int done = SSL_do_handshake(tls->ssl);
    if (done != 1 && SSL_get_error(tls->ssl, done) == SSL_ERROR_WANT_READ) return KZ_OK;
    if (done != 1) return fail(tls, error);

    store_peer_key(tls);
    tls->is_ready = true;
    return KZ_OK;
}

bool kz_tls_is_ready(const struct kz_tls *tls)
{
    return tls->is_ready;
}

const uint8_t *kz_tls_peer_key(const struct kz_tls *tls)
{
    KZ_ASSERT(tls->is_ready);
    return tls->peer_key;
}

enum kz_status kz_tls_read(struct kz_tls *tls, struct kz_tls_input *input,
                           struct kz_tls_output *output, uint8_t *out_plain, size_t capacity,
                           size_t *out_size, struct kz_error *error)
{
    size_t size = 0;

    KZ_ASSERT(tls->is_ready);
    begin(tls, input, output);
    clear_errors();
    /* Only the first read can find the rest of a record, for which an earlier call had no room. */
    while (size < capacity && (input->size > 0 || (size == 0 && SSL_pending(tls->ssl) > 0))) {
        size_t part = 0;
        int got = SSL_read_ex(tls->ssl, out_plain + size, capacity - size, &part);
        int reason = got == 1 ? SSL_ERROR_NONE : SSL_get_error(tls->ssl, got);
        if (reason == SSL_ERROR_ZERO_RETURN) input->size = 0; /* Discard data after the close. */
        if (reason == SSL_ERROR_ZERO_RETURN || reason == SSL_ERROR_WANT_READ) break;
        if (reason != SSL_ERROR_NONE) return fail(tls, error);
        size += part;
        tls->plain_size += part;
    }
    *out_size = size;
    return KZ_OK;
}

bool kz_tls_is_inside_record(const struct kz_tls *tls)
{
    return tls->record_left > 0 || tls->header_size > 0;
}

bool kz_tls_write(struct kz_tls *tls, const uint8_t *plain, size_t size,
                  struct kz_tls_output *output)
{
    size_t records = size / RECORD_SIZE_MAX + 1;
    struct kz_tls_input nothing = {NULL, 0};
    size_t written;

    KZ_ASSERT(tls->is_ready && size > 0);
    begin(tls, &nothing, output);
    tls->written_records += (uint32_t)records;
    if (tls->written_records > KEY_UPDATE_RECORDS) {
        if (SSL_key_update(tls->ssl, SSL_KEY_UPDATE_NOT_REQUESTED) != 1) return false;
        tls->written_records = 0;
    }
    if (!reserve(output, size + records * RECORD_OVERHEAD)) return false;
    if (SSL_write_ex(tls->ssl, plain, size, &written) != 1) {
        ERR_clear_error();
        return false;
    }
    KZ_ASSERT(written == size);
    return true;
}

void kz_tls_shutdown(struct kz_tls *tls, struct kz_tls_output *output)
{
    struct kz_tls_input nothing = {NULL, 0};

    begin(tls, &nothing, output);
    if (tls->is_ready) (void)SSL_shutdown(tls->ssl);
    ERR_clear_error();
}
