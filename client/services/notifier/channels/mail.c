/* SPDX-License-Identifier: Apache-2.0 */
/* The e-mail channel. It validates the options, and passes formatted messages to its threads. */
#include "client/services/notifier/channels/mail.h"

#include "client/services/notifier/channels/mail_threads.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <curl/curl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#define HOST_NAME_SIZE_MAX 253
#define QUIT_TIMEOUT_S     2

struct kz_mail {
    struct kz_mail_threads *threads;
    char from[KZ_MAIL_NAME_SIZE];
    char service[3 * KZ_MAIL_NAME_SIZE]; /* The server and the sender. */
};

/* ---- The options ---- */

/* Writes the component PART of URL to OUT, or an empty string if URL has none. Returns OUT. */
static const char *part_of(const char *url, CURLUPart part, char out[static KZ_MAIL_NAME_SIZE])
{
    CURLU *parsed = curl_url();
    char *text = NULL;

    KZ_ASSERT(parsed != NULL);
    bool is_present = curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
                      curl_url_get(parsed, part, &text, 0) == CURLUE_OK &&
                      strlen(text) < KZ_MAIL_NAME_SIZE;
    (void)snprintf(out, KZ_MAIL_NAME_SIZE, "%s", is_present ? text : "");
    curl_free(text);
    curl_url_cleanup(parsed);
    return out;
}

static bool is_full_name(const char *name)
{
    for (const char *c = name; *c != '\0'; c++) {
        bool is_inside = c > name && c[-1] != '.' && c[1] != '\0';
        if (!isalnum((unsigned char)*c) && !(is_inside && (*c == '.' || *c == '-'))) return false;
    }
    return strchr(name, '.') != NULL && strlen(name) <= HOST_NAME_SIZE_MAX;
}

/* Writes HOST as the argument of EHLO, escaped for the path of a URL. An IP address, with or
 * without brackets, becomes an address literal (RFC 5321, section 4.1.3). Returns false if HOST is
 * neither an IP address nor a fully qualified name. */
static bool write_helo(const char *host, char out[static KZ_MAIL_NAME_SIZE])
{
    char address[INET6_ADDRSTRLEN];
    struct in6_addr bytes;
    int size = (int)strlen(host);
    int brackets = size > 2 && host[0] == '[' && host[size - 1] == ']';

    (void)snprintf(address, sizeof address, "%.*s", size - 2 * brackets, host + brackets);
    if (inet_pton(AF_INET, address, &bytes) == 1) {
        (void)snprintf(out, KZ_MAIL_NAME_SIZE, "%%5B%s%%5D", address);
    } else if (inet_pton(AF_INET6, address, &bytes) == 1) {
        (void)snprintf(out, KZ_MAIL_NAME_SIZE, "%%5BIPv6:%s%%5D", address);
    } else {
        (void)snprintf(out, KZ_MAIL_NAME_SIZE, "%s", host);
        return is_full_name(host);
    }
    return true;
}

static enum kz_status read_options(const struct kz_mail_options *options,
                                   struct kz_mail_server *out_server, struct kz_error *error)
{
    char scheme[KZ_MAIL_NAME_SIZE];
    char host[KZ_MAIL_NAME_SIZE];
    char part[KZ_MAIL_NAME_SIZE];
    char helo[KZ_MAIL_NAME_SIZE];

    if (strncmp(part_of(options->server, CURLUPART_SCHEME, scheme), "smtp", 4) != 0 ||
        part_of(options->server, CURLUPART_HOST, host)[0] == '\0' ||
        strcmp(part_of(options->server, CURLUPART_PATH, part), "/") != 0 ||
        strchr(options->server, '@') != NULL)
        return kz_error_set(
            error, KZ_USAGE,
            "mail-server: \"%.60s\" is not allowed; allowed: smtp://mail.example.kz, "
            "smtps://mail.example.kz:465",
            options->server);
    if (!kz_subscription_address_is_valid(KZ_CHANNEL_MAIL, options->from))
        return kz_error_set(
            error, KZ_USAGE,
            "mail-from: \"%.60s\" is not allowed; allowed: an address such as kezek@example.kz",
            options->from);
    if (options->helo != NULL && !write_helo(options->helo, helo))
        return kz_error_set(error, KZ_USAGE,
                            "mail-helo: \"%.60s\" is not allowed; allowed: a full host name such "
                            "as kezek.example.kz, or an IP address",
                            options->helo);
    if (options->helo == NULL && !write_helo(part_of(options->portal, CURLUPART_HOST, part), helo))
        (void)write_helo(strchr(options->from, '@') + 1, helo);

    const char *port = part_of(options->server, CURLUPART_PORT, part);
    (void)snprintf(out_server->url, sizeof out_server->url, "%s://%s%s%s/%s", scheme, host,
                   port[0] != '\0' ? ":" : "", port, helo);
    (void)snprintf(out_server->name, sizeof out_server->name, "%s", options->server);
    (void)snprintf(out_server->from, sizeof out_server->from, "%s", options->from);
    out_server->requires_tls = strcmp(host, "localhost") != 0 && strcmp(host, "127.0.0.1") != 0 &&
                               strcmp(host, "[::1]") != 0;
    if (options->login == NULL) return KZ_OK;
    return kz_mail_login_read(options->login, &out_server->login, error);
}

enum kz_status kz_mail_check(const struct kz_mail_options *options, struct kz_error *error)
{
    struct kz_mail_server server = {0};
    enum kz_status status = read_options(options, &server, error);

    explicit_bzero(&server, sizeof server);
    return status;
}

/* ---- Sending ---- */

static char *format(const struct kz_mail_content *content, const char *from)
{
    uint8_t random[KZ_ID_SIZE];
    char id[2 * KZ_ID_SIZE + 1];
    ssize_t random_size = getrandom(random, sizeof random, 0);

    KZ_ASSERT(random_size == sizeof random);
    return kz_mail_format(content, from, (int64_t)time(NULL),
                          kz_hex_write(random, sizeof random, id));
}

static void *run_disconnect(void *session)
{
    kz_mail_session_disconnect(session);
    return NULL;
}

/* Disconnects SESSION. A server that never answers QUIT must not delay the outcome. */
static void disconnect_promptly(struct kz_mail_session *session)
{
    const struct timespec deadline = {.tv_sec = time(NULL) + QUIT_TIMEOUT_S};
    pthread_t thread;

    if (pthread_create(&thread, NULL, run_disconnect, session) != 0) {
        kz_mail_session_disconnect(session);
    } else if (pthread_timedjoin_np(thread, NULL, &deadline) != 0) {
        kz_mail_session_interrupt(session);
        (void)pthread_join(thread, NULL);
    }
}

enum kz_status kz_mail_send_one(const struct kz_mail_options *options,
                                const struct kz_mail_content *content,
                                struct kz_mail_outcome *out_outcome, struct kz_error *error)
{
    struct kz_mail_server server = {0};
    enum kz_status status = read_options(options, &server, error);

    if (status == KZ_OK) {
        struct kz_mail_session *session = kz_mail_session_create(&server);
        char *text = content->text == NULL ? NULL : format(content, server.from);
        *out_outcome = kz_mail_session_send(session, content->to, text);
        disconnect_promptly(session);
        kz_mail_session_destroy(session);
        free(text);
    }
    explicit_bzero(&server, sizeof server);
    return status;
}

/* ---- The channel ---- */

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    const struct kz_mail *mail = context;
    const struct kz_mail_content content = {message->to->address, message->summary,
                                            message->long_text, message->unsubscribe};

    kz_mail_threads_send(mail->threads, content.to, format(&content, mail->from), sent, data);
}

static const char *service_of(void *context, const char *address)
{
    const struct kz_mail *mail = context;
    (void)address;

    return mail->service;
}

enum kz_status kz_mail_open(uv_loop_t *loop, const struct kz_mail_options *options,
                            struct kz_mail **out_mail, struct kz_error *error)
{
    struct kz_mail_server server = {0};
    enum kz_status status = read_options(options, &server, error);

    if (status == KZ_OK) {
        struct kz_mail *mail = kz_allocator_system.allocate(NULL, sizeof *mail);
        CURLcode code = curl_global_init(CURL_GLOBAL_DEFAULT);
        KZ_ASSERT(code == CURLE_OK); /* It fails only if memory runs out. */
        mail->threads = kz_mail_threads_open(loop, &server);
        memcpy(mail->from, server.from, sizeof mail->from);
        (void)snprintf(mail->service, sizeof mail->service, "%s %s", server.name, server.from);
        *out_mail = mail;
    }
    explicit_bzero(&server, sizeof server);
    return status;
}

void kz_mail_close(struct kz_mail *mail)
{
    if (mail == NULL) return;
    kz_mail_threads_close(mail->threads);
    free(mail);
}

void kz_mail_abort(struct kz_mail *mail)
{
    if (mail != NULL) kz_mail_threads_abort(mail->threads);
}

struct kz_sender kz_mail_sender(struct kz_mail *mail)
{
    return (struct kz_sender){.send = send_message,
                              .service_of = service_of,
                              .context = mail,
                              .in_flight_max = KZ_MAIL_CONNECTIONS_MAX};
}
