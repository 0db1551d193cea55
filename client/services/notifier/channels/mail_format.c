/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the headers and the body of an e-mail. The result is ASCII, with CRLF line endings. */
#include "client/services/notifier/channels/mail_format.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/utf8.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

/* The number of subject bytes in one encoded word. With "Subject: ", its line has 73 characters of
 * the 76 that RFC 2047 allows (section 2). */
#define WORD_BYTES 39
/* The number of body bytes in one line, which is 76 characters of base64 (RFC 2045, section
 * 6.8). */
#define LINE_BYTES 57
/* The longest URL that fits into a header line of 998 characters (RFC 5322, section 2.1.1). */
#define HEADER_URL_MAX (998 - (sizeof "List-Unsubscribe: <>" - 1))

/* Writes the Subject header with TEXT as encoded words (RFC 2047), so that no character in TEXT can
 * terminate the header. */
static void write_subject(FILE *out, const char *text)
{
    char word[KZ_BASE64_SIZE(WORD_BYTES) + 1];

    (void)fputs("Subject:", out);
    while (*text != '\0') {
        size_t size = kz_utf8_cut(text, strlen(text), WORD_BYTES);
        (void)kz_base64_write((const uint8_t *)text, size, word);
        text += size;
        (void)fprintf(out, " =?utf-8?B?%s?=\r\n", word);
    }
}

/* Writes the headers with which a mail program unsubscribes in one click (RFC 8058). */
static void write_unsubscribe(FILE *out, const char *url)
{
    if (url[0] == '\0' || strlen(url) > HEADER_URL_MAX) return;
    (void)fprintf(out, "List-Unsubscribe: <%s>\r\n", url);
    (void)fputs("List-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n", out);
}

/* Writes TEXT in base64, after converting its line endings to CRLF (RFC 2046, section 4.1.1). */
static void write_body(FILE *out, const char *text)
{
    uint8_t bytes[LINE_BYTES];
    char line[KZ_BASE64_SIZE(LINE_BYTES) + 1];
    char previous = '\0';

    while (*text != '\0') {
        size_t size = 0;
        while (size < LINE_BYTES && *(text += strspn(text, "\r")) != '\0') {
            previous = (char)(*text == '\n' && previous != '\r' ? '\r' : *text++);
            bytes[size++] = (uint8_t)previous;
        }
        (void)kz_base64_write(bytes, size, line);
        (void)fprintf(out, "%s\r\n", line);
    }
}

char *kz_mail_format(const struct kz_mail_content *message, const char *from, int64_t now_s,
                     const char *id)
{
    char *text = NULL;
    size_t size = 0;
    char date[64];
    struct tm parts;
    const time_t now = now_s;
    FILE *out = open_memstream(&text, &size);

    KZ_ASSERT(out != NULL);
    (void)gmtime_r(&now, &parts);
    (void)strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S +0000", &parts);
    (void)fprintf(out, "Date: %s\r\nFrom: Kezek <%s>\r\nTo: <%s>\r\nMessage-ID: <%s%s>\r\n", date,
                  from, message->to, id, strchr(from, '@'));
    write_subject(out, message->subject);
    write_unsubscribe(out, message->unsubscribe);
    (void)fputs("MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n"
                "Content-Transfer-Encoding: base64\r\nAuto-Submitted: auto-generated\r\n\r\n",
                out);
    write_body(out, message->text);
    int failed = fclose(out);
    KZ_ASSERT(failed == 0); /* A memory stream fails only if memory runs out. */
    return text;
}
