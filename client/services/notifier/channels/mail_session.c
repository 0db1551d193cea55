/* SPDX-License-Identifier: Apache-2.0 */
/* Sends e-mails with libcurl's blocking interface, and follows the dialogue to learn which command
 * a refusal answered. */
#include "client/services/notifier/channels/mail_session.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <uv.h>

/* The timeouts of RFC 5321, section 4.5.3.2. A client that gives up earlier on the confirmation
 * sends an e-mail twice. */
#define GREETING_TIMEOUT_S 300L
#define REPLY_TIMEOUT_S    600L
#define TOTAL_TIMEOUT_S    1800L
#define SOCKETS_MAX        8 /* libcurl tries several addresses of a host at once. */
/* Left to itself, libcurl prefers Kerberos, for which there is no ticket, and then mechanisms that
 * servers often offer without supporting them for every account. It tries only one. */
#define USUAL_MECHANISMS "AUTH=PLAIN;AUTH=LOGIN"
#define OTHER_MECHANISMS "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM"

struct kz_mail_session {
    const struct kz_mail_server *server;
    CURL *easy;
    const char *unsent;         /* The rest of the current e-mail. */
    struct kz_mail_reply reply; /* The reply to the last command before QUIT. */
    enum kz_mail_stage stage;
    bool is_quitting;
    char error[CURL_ERROR_SIZE];

    uv_mutex_t mutex; /* Guards the members below. */
    bool is_interrupted;
    curl_socket_t sockets[SOCKETS_MAX];
    unsigned socket_count;
};

/* ---- Interruption ---- */

/* libcurl calls no progress function while it waits for the reply to QUIT. The session therefore
 * keeps a list of its sockets, and an interruption shuts them down. */
static curl_socket_t on_open(void *data, curlsocktype purpose, struct curl_sockaddr *address)
{
    struct kz_mail_session *session = data;
    curl_socket_t opened = CURL_SOCKET_BAD;
    (void)purpose;

    uv_mutex_lock(&session->mutex);
    if (!session->is_interrupted && session->socket_count < SOCKETS_MAX)
        opened = socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
    if (opened != CURL_SOCKET_BAD) session->sockets[session->socket_count++] = opened;
    uv_mutex_unlock(&session->mutex);
    return opened;
}

static int on_close(void *data, curl_socket_t closed)
{
    struct kz_mail_session *session = data;

    uv_mutex_lock(&session->mutex);
    for (unsigned i = 0; i < session->socket_count; i++)
        if (session->sockets[i] == closed)
            session->sockets[i] = session->sockets[--session->socket_count];
    uv_mutex_unlock(&session->mutex);
    return close(closed);
}

/* Ends the waits that have no socket, such as that for a name server. */
static int on_progress(void *data, curl_off_t download_size, curl_off_t downloaded,
                       curl_off_t upload_size, curl_off_t uploaded)
{
    struct kz_mail_session *session = data;
    (void)download_size, (void)downloaded, (void)upload_size, (void)uploaded;

    uv_mutex_lock(&session->mutex);
    bool is_interrupted = session->is_interrupted;
    uv_mutex_unlock(&session->mutex);
    return is_interrupted;
}

static void shut_down_sockets(struct kz_mail_session *session, bool is_final)
{
    uv_mutex_lock(&session->mutex);
    session->is_interrupted |= is_final;
    for (unsigned i = 0; i < session->socket_count; i++)
        (void)shutdown(session->sockets[i], SHUT_RDWR);
    uv_mutex_unlock(&session->mutex);
}

void kz_mail_session_interrupt(struct kz_mail_session *session)
{
    shut_down_sockets(session, true);
}

/* ---- Sending ---- */

static size_t on_read(char *buffer, size_t item_size, size_t capacity, void *data)
{
    struct kz_mail_session *session = data;
    size_t size = strnlen(session->unsent, item_size * capacity);

    memcpy(buffer, session->unsent, size);
    session->unsent += size;
    session->reply = (struct kz_mail_reply){0}; /* The reply to DATA is no longer the last one. */
    return size;
}

/* Receives each command and each line of a reply. */
static int on_trace(CURL *easy, curl_infotype type, char *bytes, size_t size, void *data)
{
    static const char *const commands[] = {"EHLO ", "AUTH ", "MAIL ", "RCPT ", "DATA\r"};
    struct kz_mail_session *session = data;
    (void)easy;

    if (type == CURLINFO_HEADER_OUT)
        session->is_quitting = size >= 4 && memcmp(bytes, "QUIT", 4) == 0;
    if (session->is_quitting) {
        /* libcurl has sent QUIT after a refusal. The result must not wait for the reply. */
        shut_down_sockets(session, session->stage != KZ_MAIL_GREETING);
        return 0;
    }
    if (type == CURLINFO_HEADER_OUT) {
        for (enum kz_mail_stage stage = KZ_MAIL_GREETING; stage <= KZ_MAIL_MESSAGE; stage++)
            if (size >= 5 && memcmp(bytes, commands[stage], 5) == 0) session->stage = stage;
        session->reply = (struct kz_mail_reply){0};
    }
    if (type == CURLINFO_HEADER_IN) kz_mail_reply_append(&session->reply, bytes, size);
    return 0;
}

static bool lacks_mechanism(const struct kz_mail_session *session, CURLcode code)
{
    return code == CURLE_LOGIN_DENIED && session->stage == KZ_MAIL_GREETING;
}

static CURLcode perform_once(struct kz_mail_session *session)
{
    session->stage = KZ_MAIL_GREETING;
    session->is_quitting = false;
    session->reply = (struct kz_mail_reply){0};
    return curl_easy_perform(session->easy);
}

static CURLcode perform(struct kz_mail_session *session)
{
    CURLcode code = perform_once(session);

    if (!lacks_mechanism(session, code)) return code;
    (void)curl_easy_setopt(session->easy, CURLOPT_LOGIN_OPTIONS, OTHER_MECHANISMS);
    return perform_once(session);
}

static CURLcode send_email(struct kz_mail_session *session, const char *to, const char *text)
{
    struct curl_slist *recipients = curl_slist_append(NULL, to);

    KZ_ASSERT(recipients != NULL);
    session->unsent = text;
    (void)curl_easy_setopt(session->easy, CURLOPT_MAIL_RCPT, recipients);
    CURLcode code = perform(session);
    (void)curl_easy_setopt(session->easy, CURLOPT_MAIL_RCPT, NULL);
    curl_slist_free_all(recipients);
    return code;
}

static CURLcode send_command(struct kz_mail_session *session, const char *verb, const char *address)
{
    char command[4 * KZ_MAIL_NAME_SIZE];
    char *escaped = curl_easy_escape(session->easy, address, 0); /* libcurl decodes the command. */

    KZ_ASSERT(escaped != NULL);
    (void)snprintf(command, sizeof command, "%s:<%s>", verb, escaped);
    curl_free(escaped);
    (void)curl_easy_setopt(session->easy, CURLOPT_UPLOAD, 0L);
    (void)curl_easy_setopt(session->easy, CURLOPT_NOBODY, 1L);
    (void)curl_easy_setopt(session->easy, CURLOPT_CUSTOMREQUEST, command);
    return perform(session);
}

static CURLcode send_envelope(struct kz_mail_session *session, const char *to)
{
    CURLcode code = send_command(session, "MAIL FROM", session->server->from);

    return code == CURLE_OK ? send_command(session, "RCPT TO", to) : code;
}

struct kz_mail_outcome kz_mail_session_send(struct kz_mail_session *session, const char *to,
                                            const char *text)
{
    struct kz_mail_reply *reply = &session->reply;

    KZ_ASSERT(session->easy != NULL);
    CURLcode code = text == NULL ? send_envelope(session, to) : send_email(session, to, text);
    if (code == CURLE_OK) return (struct kz_mail_outcome){.result = KZ_DELIVERY_ACCEPTED};

    struct kz_mail_outcome outcome = {.result = KZ_DELIVERY_REJECTED, .stage = session->stage};
    if (session->stage < KZ_MAIL_RECIPIENT ||
        !kz_mail_reply_is_unknown_recipient(reply, session->server->from, to)) {
        outcome.result = KZ_DELIVERY_RETRY;
        outcome.fault = kz_mail_reply_fault(reply, session->stage, to);
    }
    if (reply->text[0] != '4' && reply->text[0] != '5') {
        const char *error = session->error[0] != '\0' ? session->error : curl_easy_strerror(code);
        if (lacks_mechanism(session, code))
            error =
                "the server offers no login with a password; enable AUTH LOGIN or AUTH PLAIN on it";
        *reply = (struct kz_mail_reply){0};
        kz_mail_reply_append(reply, error, strlen(error));
    }
    kz_mail_reply_redact(reply, to, outcome.reason);
    return outcome;
}

/* ---- Creating and destroying ---- */

static void set_server(CURL *easy, const struct kz_mail_server *server)
{
    (void)curl_easy_setopt(easy, CURLOPT_URL, server->url);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(easy, CURLOPT_USE_SSL,
                           (long)(server->requires_tls ? CURLUSESSL_ALL : CURLUSESSL_NONE));
    (void)curl_easy_setopt(easy, CURLOPT_MAIL_FROM, server->from);
    (void)curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, GREETING_TIMEOUT_S);
    (void)curl_easy_setopt(easy, CURLOPT_SERVER_RESPONSE_TIMEOUT, REPLY_TIMEOUT_S);
    (void)curl_easy_setopt(easy, CURLOPT_TIMEOUT, TOTAL_TIMEOUT_S);
    (void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* Do not wait for an abandoned lookup. */
    if (server->login.name[0] == '\0') return;
    (void)curl_easy_setopt(easy, CURLOPT_LOGIN_OPTIONS, USUAL_MECHANISMS);
    (void)curl_easy_setopt(easy, CURLOPT_USERNAME, server->login.name);
    (void)curl_easy_setopt(easy, CURLOPT_PASSWORD, server->login.password);
}

static void set_callbacks(CURL *easy, struct kz_mail_session *session)
{
    (void)curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, session->error);
    (void)curl_easy_setopt(easy, CURLOPT_READFUNCTION, on_read);
    (void)curl_easy_setopt(easy, CURLOPT_READDATA, session);
    (void)curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, on_trace);
    (void)curl_easy_setopt(easy, CURLOPT_DEBUGDATA, session);
    (void)curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, on_open);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, session);
    (void)curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, on_close);
    (void)curl_easy_setopt(easy, CURLOPT_CLOSESOCKETDATA, session);
    (void)curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, on_progress);
    (void)curl_easy_setopt(easy, CURLOPT_XFERINFODATA, session);
    (void)curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
}

struct kz_mail_session *kz_mail_session_create(const struct kz_mail_server *server)
{
    struct kz_mail_session *session = kz_allocator_system.allocate(NULL, sizeof *session);
    int failed = uv_mutex_init(&session->mutex);

    session->server = server;
    session->easy = curl_easy_init();
    KZ_ASSERT(failed == 0 && session->easy != NULL); /* Both fail only if memory runs out. */
    set_server(session->easy, server);
    set_callbacks(session->easy, session);
    return session;
}

void kz_mail_session_disconnect(struct kz_mail_session *session)
{
    curl_easy_cleanup(session->easy);
    session->easy = NULL;
}

void kz_mail_session_destroy(struct kz_mail_session *session)
{
    KZ_ASSERT(session->easy == NULL);
    uv_mutex_destroy(&session->mutex);
    free(session);
}
