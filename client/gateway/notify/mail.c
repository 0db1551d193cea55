/* SPDX-License-Identifier: Apache-2.0 */
/* The e-mail channel. It formats MIME messages and sends them over SMTP with libcurl. */
#include "client/gateway/notify/mail.h"

#include "client/common/process/logger.h"
#include "client/gateway/notify/mail_login.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#define IN_FLIGHT_MAX 8
/* The number of subject bytes in one encoded word. This keeps the word within the limit of 75
 * characters (RFC 2047, section 2). */
#define WORD_BYTES 42
/* The number of body bytes in one line, which is 76 characters of base64 (RFC 2045, section
 * 6.8). */
#define LINE_BYTES 57

struct kz_mail {
    struct kz_transfers *transfers;
    char *server;
    char *from;
    struct kz_mail_login login; /* Its name is empty if there is no login. */
    bool is_local;
};

/* A message in flight. */
struct mail_delivery {
    struct kz_mail *mail;
    char *text;
    size_t size;
    size_t sent_size;
    struct curl_slist *to;
    char reply[16]; /* The start of the server's last reply line, for example "550 5.1.1". */
    kz_delivery_callback sent;
    void *data;
};

/* ---- Formatting the message ---- */

/* Returns the size of the longest prefix of TEXT that has at most LIMIT bytes and does not split a
 * UTF-8 character. */
static size_t prefix_size(const char *text, size_t limit)
{
    size_t size = strlen(text);

    if (size <= limit) return size;
    for (size = limit; ((unsigned char)text[size] & 0xc0) == 0x80; size--) {
    }
    return size;
}

/* Writes the Subject header with TEXT as encoded words (RFC 2047), so that no character in TEXT can
 * terminate the header. */
static void write_subject(FILE *out, const char *text)
{
    char word[KZ_BASE64_SIZE(WORD_BYTES) + 1];

    (void)fputs("Subject:", out);
    while (*text != '\0') {
        size_t size = prefix_size(text, WORD_BYTES);
        (void)kz_base64_write((const uint8_t *)text, size, word);
        text += size;
        (void)fprintf(out, " =?utf-8?B?%s?=\r\n", word);
    }
}

static void write_body(FILE *out, const char *text)
{
    char line[KZ_BASE64_SIZE(LINE_BYTES) + 1];

    for (size_t left = strlen(text); left > 0;) {
        size_t size = left < LINE_BYTES ? left : LINE_BYTES;
        (void)kz_base64_write((const uint8_t *)text, size, line);
        (void)fprintf(out, "%s\r\n", line);
        text += size;
        left -= size;
    }
}

char *kz_mail_write(const struct kz_notification_text *message, const char *from, int64_t now_s,
                    const char *id, size_t *out_size)
{
    char *text = NULL;
    char date[64];
    struct tm parts;
    const time_t now = now_s;
    FILE *out = open_memstream(&text, out_size);

    KZ_ASSERT(out != NULL);
    (void)gmtime_r(&now, &parts);
    (void)strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S +0000", &parts);
    (void)fprintf(out, "Date: %s\r\nFrom: Kezek <%s>\r\nTo: <%s>\r\nMessage-ID: <%s%s>\r\n", date,
                  from, message->to->address, id, strchr(from, '@'));
    write_subject(out, message->summary);
    (void)fputs("MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n"
                "Content-Transfer-Encoding: base64\r\nAuto-Submitted: auto-generated\r\n\r\n",
                out);
    write_body(out, message->long_text);
    (void)fclose(out);
    return text;
}

/* ---- Sending the message ---- */

static size_t on_read(char *buffer, size_t item_size, size_t capacity, void *data)
{
    struct mail_delivery *delivery = data;
    size_t size = delivery->size - delivery->sent_size;

    if (size > item_size * capacity) size = item_size * capacity;
    memcpy(buffer, delivery->text + delivery->sent_size, size);
    delivery->sent_size += size;
    return size;
}

static size_t on_reply(char *line, size_t item_size, size_t size, void *data)
{
    struct mail_delivery *delivery = data;
    (void)snprintf(delivery->reply, sizeof delivery->reply, "%.*s", (int)size, line);
    return item_size * size;
}

/* Returns true if the server's reply means that the recipient does not exist. A reply with the
 * status class 5.7 (RFC 3463) is excluded, because it rejects the sender instead. */
static bool is_unknown_recipient(const struct mail_delivery *delivery, long status)
{
    return (status == 550 || status == 551 || status == 553) &&
           strncmp(delivery->reply + 3, " 5.7", 4) != 0;
}

static void on_done(void *data, CURL *easy, CURLcode code, long status)
{
    struct mail_delivery *delivery = data;
    enum kz_delivery_result result = KZ_DELIVERY_RETRY;

    if (code == CURLE_OK) {
        result = KZ_DELIVERY_ACCEPTED;
    } else if (is_unknown_recipient(delivery, status)) {
        result = KZ_DELIVERY_REJECTED;
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "mail_failed server=%s reply=%ld reason=%s",
                        delivery->mail->server, status, curl_easy_strerror(code));
    }
    curl_easy_cleanup(easy);
    curl_slist_free_all(delivery->to);
    delivery->sent(delivery->data, &(struct kz_delivery){.result = result});
    free(delivery->text);
    free(delivery);
}

static void set_server(const struct kz_mail *mail, CURL *easy)
{
    (void)curl_easy_setopt(easy, CURLOPT_URL, mail->server);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(easy, CURLOPT_USE_SSL,
                           mail->is_local ? CURLUSESSL_NONE : CURLUSESSL_ALL);
    (void)curl_easy_setopt(easy, CURLOPT_MAIL_FROM, mail->from);
    if (mail->login.name[0] == '\0') return;
    (void)curl_easy_setopt(easy, CURLOPT_USERNAME, mail->login.name);
    (void)curl_easy_setopt(easy, CURLOPT_PASSWORD, mail->login.password);
}

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    struct kz_mail *mail = context;
    struct mail_delivery *delivery = kz_allocator_system.allocate(NULL, sizeof *delivery);
    uint8_t random[KZ_ID_SIZE];
    char id[2 * KZ_ID_SIZE + 1];
    ssize_t random_size = getrandom(random, sizeof random, 0);
    CURL *easy = curl_easy_init();

    KZ_ASSERT(easy != NULL && random_size == sizeof random);
    *delivery = (struct mail_delivery){.mail = mail, .sent = sent, .data = data};
    delivery->text = kz_mail_write(message, mail->from, (int64_t)time(NULL),
                                   kz_hex_write(random, sizeof random, id), &delivery->size);
    delivery->to = curl_slist_append(NULL, message->to->address);
    set_server(mail, easy);
    (void)curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, delivery->to);
    (void)curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_READFUNCTION, on_read);
    (void)curl_easy_setopt(easy, CURLOPT_READDATA, delivery);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_reply);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERDATA, delivery);
    kz_transfers_begin(mail->transfers, easy, on_done, delivery);
}

/* ---- Creating the channel ---- */

/* Returns the host in the URL SERVER as libcurl parses it, or NULL if SERVER is not the URL of a
 * mail server. The caller frees the result with curl_free(). */
static char *read_host(const char *server)
{
    CURLU *url = curl_url();
    char *host = NULL;
    char *path = NULL;
    char *user = NULL;

    KZ_ASSERT(url != NULL);
    bool is_valid = strncmp(server, "smtp", 4) == 0 &&
                    curl_url_set(url, CURLUPART_URL, server, 0) == CURLUE_OK &&
                    curl_url_get(url, CURLUPART_PATH, &path, 0) == CURLUE_OK &&
                    strcmp(path, "/") == 0 &&
                    curl_url_get(url, CURLUPART_USER, &user, 0) != CURLUE_OK;
    if (is_valid) (void)curl_url_get(url, CURLUPART_HOST, &host, 0);
    curl_free(path);
    curl_free(user);
    curl_url_cleanup(url);
    return host;
}

enum kz_status kz_mail_create(const struct kz_mail_options *options, struct kz_transfers *transfers,
                              struct kz_mail **out_mail, struct kz_error *error)
{
    char *host = read_host(options->server);

    if (host == NULL)
        return kz_error_set(
            error, KZ_USAGE,
            "mail-server: \"%.60s\" is not allowed; allowed: smtp://mail.example.kz, "
            "smtps://mail.example.kz:465",
            options->server);
    struct kz_mail *mail = kz_allocator_system.allocate(NULL, sizeof *mail);
    mail->is_local = strcmp(host, "localhost") == 0 || strcmp(host, "127.0.0.1") == 0 ||
                     strcmp(host, "[::1]") == 0;
    curl_free(host);
    mail->transfers = transfers;
    mail->server = strdup(options->server);
    mail->from = strdup(options->from);
    KZ_ASSERT(mail->server != NULL && mail->from != NULL);
    enum kz_status status = KZ_OK;
    if (!kz_subscription_address_is_valid(KZ_CHANNEL_MAIL, mail->from))
        status = kz_error_set(error, KZ_USAGE,
                              "mail-from: \"%.60s\" is not allowed; allowed: kezek@example.kz",
                              mail->from);
    if (status == KZ_OK && options->login != NULL)
        status = kz_mail_login_read(options->login, &mail->login, error);
    if (status == KZ_OK) {
        *out_mail = mail;
    } else {
        kz_mail_destroy(mail);
    }
    return status;
}

void kz_mail_destroy(struct kz_mail *mail)
{
    if (mail == NULL) return;
    free(mail->server);
    free(mail->from);
    explicit_bzero(&mail->login, sizeof mail->login);
    free(mail);
}

struct kz_sender kz_mail_sender(struct kz_mail *mail)
{
    return (struct kz_sender){
        .send = send_message, .context = mail, .in_flight_max = IN_FLIGHT_MAX};
}
