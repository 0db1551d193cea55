/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/mail.h"

#include "client/common/process/logger.h"
#include "log/files/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#define AT_ONCE    8
#define WORD_BYTES 42 /* of a subject in one encoded word, whose line then has 75 (RFC 2047, 2) */
#define LINE_BYTES 57 /* of a body: 76 characters (RFC 2045, 6.8) */
#define LOGIN_SIZE 512

struct kz_mail {
    struct kz_transfers *transfers;
    char *server;
    char *from;
    char name[LOGIN_SIZE]; /* empty: no login */
    const char *password;  /* in `name`, behind its zero */
    bool is_local;
};

/* A message on its way. */
struct sending {
    struct kz_mail *mail;
    char *text;
    size_t size;
    size_t sent_size;
    struct curl_slist *to;
    char reply[16]; /* how the server's last line began: "550 5.1.1" */
    kz_sent sent;
    void *data;
};

/* ---- The message ---- */

/* Returns: the size of the first part of TEXT, at most MOST bytes, that ends between characters. */
static size_t cut(const char *text, size_t most)
{
    size_t size = strlen(text);

    if (size <= most) return size;
    for (size = most; ((unsigned char)text[size] & 0xc0) == 0x80; size--) {
    }
    return size;
}

/* Writes TEXT as encoded words, so that nothing in it can end the header. */
static void write_subject(FILE *out, const char *text)
{
    char word[KZ_BASE64_SIZE(WORD_BYTES) + 1];

    (void)fputs("Subject:", out);
    while (*text != '\0') {
        size_t size = cut(text, WORD_BYTES);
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

char *kz_mail_write(const struct kz_notification_text *letter, const char *from, int64_t now_s,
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
                  from, letter->to->text, id, strchr(from, '@'));
    write_subject(out, letter->notice);
    (void)fputs("MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n"
                "Content-Transfer-Encoding: base64\r\nAuto-Submitted: auto-generated\r\n\r\n",
                out);
    write_body(out, letter->long_text);
    (void)fclose(out);
    return text;
}

/* ---- The transfer ---- */

static size_t on_read(char *room, size_t one, size_t capacity, void *data)
{
    struct sending *sending = data;
    size_t size = sending->size - sending->sent_size;

    if (size > one * capacity) size = one * capacity;
    memcpy(room, sending->text + sending->sent_size, size);
    sending->sent_size += size;
    return size;
}

static size_t on_reply(char *line, size_t one, size_t size, void *data)
{
    struct sending *sending = data;
    (void)snprintf(sending->reply, sizeof sending->reply, "%.*s", (int)size, line);
    return one * size;
}

/* Returns: whether the server says that there is no such address, and not that it does not want
 * this sender (5.7, RFC 3463). */
static bool knows_nobody(const struct sending *sending, long status)
{
    return (status == 550 || status == 551 || status == 553) &&
           strncmp(sending->reply + 3, " 5.7", 4) != 0;
}

static void on_done(void *data, CURL *easy, CURLcode code, long status)
{
    struct sending *sending = data;
    enum kz_answered answered = KZ_ANSWERED_LATER;

    if (code == CURLE_OK) {
        answered = KZ_ANSWERED_YES;
    } else if (knows_nobody(sending, status)) {
        answered = KZ_ANSWERED_NEVER;
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "mail_failed server=%s reply=%ld reason=%s",
                        sending->mail->server, status, curl_easy_strerror(code));
    }
    curl_easy_cleanup(easy);
    curl_slist_free_all(sending->to);
    sending->sent(sending->data, answered);
    free(sending->text);
    free(sending);
}

static void set_server(const struct kz_mail *mail, CURL *easy)
{
    (void)curl_easy_setopt(easy, CURLOPT_URL, mail->server);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(easy, CURLOPT_USE_SSL,
                           mail->is_local ? CURLUSESSL_NONE : CURLUSESSL_ALL);
    (void)curl_easy_setopt(easy, CURLOPT_MAIL_FROM, mail->from);
    if (mail->name[0] == '\0') return;
    (void)curl_easy_setopt(easy, CURLOPT_USERNAME, mail->name);
    (void)curl_easy_setopt(easy, CURLOPT_PASSWORD, mail->password);
}

static void send_letter(void *context, const struct kz_notification_text *letter, kz_sent sent,
                        void *data)
{
    struct kz_mail *mail = context;
    struct sending *sending = kz_allocator_system.allocate(NULL, sizeof *sending);
    uint8_t random[KZ_ID_SIZE];
    char id[2 * KZ_ID_SIZE + 1];
    ssize_t drawn = getrandom(random, sizeof random, 0);
    CURL *easy = curl_easy_init();

    KZ_ASSERT(easy != NULL && drawn == sizeof random);
    *sending = (struct sending){.mail = mail, .sent = sent, .data = data};
    sending->text = kz_mail_write(letter, mail->from, (int64_t)time(NULL),
                                  kz_hex_write(random, sizeof random, id), &sending->size);
    sending->to = curl_slist_append(NULL, letter->to->text);
    set_server(mail, easy);
    (void)curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, sending->to);
    (void)curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_READFUNCTION, on_read);
    (void)curl_easy_setopt(easy, CURLOPT_READDATA, sending);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_reply);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERDATA, sending);
    kz_transfers_begin(mail->transfers, easy, on_done, sending);
}

/* ---- The start ---- */

/* A byte order mark before the name, as Windows writes it, is passed over, and so is the line's
 * end. */
static enum kz_status read_login(struct kz_mail *mail, const char *path, struct kz_error *error)
{
    char line[LOGIN_SIZE] = "";
    FILE *file = fopen(path, "re");
    if (file == NULL) return kz_file_fail("read", path, error);
    bool is_there = fgets(line, sizeof line, file) != NULL;
    enum kz_status status = ferror(file) == 0 ? KZ_OK : kz_file_fail("read", path, error);
    (void)fclose(file);
    const char *name = strncmp(line, "\xef\xbb\xbf", 3) == 0 ? line + 3 : line;
    line[strcspn(line, "\r\n")] = '\0';
    (void)snprintf(mail->name, sizeof mail->name, "%s", name);
    explicit_bzero(line, sizeof line);
    if (status != KZ_OK) return status;
    char *colon = strchr(mail->name, ':');
    if (!is_there || colon == NULL || colon == mail->name)
        return kz_error_set(error, KZ_USAGE, "%s: its first line has to be NAME:PASSWORD", path);
    *colon = '\0';
    mail->password = colon + 1;
    return KZ_OK;
}

/* Returns: the host of SERVER as libcurl understands it, to be freed by curl_free(); NULL when it
 * is no mail server's address. */
static char *read_host(const char *server)
{
    CURLU *url = curl_url();
    char *host = NULL;
    char *path = NULL;
    char *user = NULL;

    KZ_ASSERT(url != NULL);
    bool is_right = strncmp(server, "smtp", 4) == 0 &&
                    curl_url_set(url, CURLUPART_URL, server, 0) == CURLUE_OK &&
                    curl_url_get(url, CURLUPART_PATH, &path, 0) == CURLUE_OK &&
                    strcmp(path, "/") == 0 &&
                    curl_url_get(url, CURLUPART_USER, &user, 0) != CURLUE_OK;
    if (is_right) (void)curl_url_get(url, CURLUPART_HOST, &host, 0);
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
    if (!kz_subscription_is_right(KZ_WAY_MAIL, mail->from))
        status = kz_error_set(error, KZ_USAGE,
                              "mail-from: \"%.60s\" is not allowed; allowed: kezek@example.kz",
                              mail->from);
    if (status == KZ_OK && options->login != NULL) status = read_login(mail, options->login, error);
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
    explicit_bzero(mail->name, sizeof mail->name);
    free(mail);
}

struct kz_sender kz_mail_sender(struct kz_mail *mail)
{
    return (struct kz_sender){.send = send_letter, .context = mail, .most = AT_ONCE};
}
