/* SPDX-License-Identifier: Apache-2.0 */
/* Inserts the envelope into the body of a request for the notifier, and removes it again. */
#include "client/services/shared/ipc/notifier_line.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define WHITESPACE " \t\r\n"

/* Returns the envelope's members of JSON as an allocated text, with the opening brace but not the
 * closing one. Returns NULL if a member is missing. */
static char *write_envelope(const json_t *json)
{
    static const char *const names[] = {"do", "application", "index", "code", "staff", "query"};
    const size_t count = sizeof names / sizeof names[0];
    json_t *envelope = json_object();

    for (size_t i = 0; i < count; i++)
        (void)json_object_set(envelope, names[i], json_object_get(json, names[i]));
    size_t size =
        json_object_size(envelope) == count ? json_dumpb(envelope, NULL, 0, JSON_COMPACT) : 0;
    char *text = NULL;
    if (size > 0) {
        text = kz_allocator_system.allocate(NULL, size);
        (void)json_dumpb(envelope, text, size, JSON_COMPACT);
        text[size - 1] = '\0';
    }
    json_decref(envelope);
    return text;
}

/* The next two functions copy the characters from TEXT up to END to OUT, and return the end of the
 * copy. */

static char *escape(const char *text, const char *end, char *out)
{
    for (; text < end; text++) {
        if (*text == '\n' || *text == '\r') *out++ = '\r';
        *out++ = (char)(*text == '\n' ? ' ' : *text);
    }
    return out;
}

static char *unescape(const char *text, const char *end, char *out)
{
    while (text < end) {
        char c = *text++;
        if (c == '\r' && text < end && (*text == ' ' || *text == '\r'))
            c = *text++ == ' ' ? '\n' : '\r';
        *out++ = c;
    }
    return out;
}

const char *kz_notifier_line_id_member(const json_t *envelope)
{
    return json_string_length(json_object_get(envelope, "staff")) > 0 ? "code" : "request_id";
}

char *kz_notifier_line_encode(const json_t *envelope, const char *body, size_t size)
{
    const char *brace = memchr(body, '{', size);
    char *members = write_envelope(envelope);

    KZ_ASSERT(brace != NULL);
    if (members == NULL) return NULL;
    char *line = kz_allocator_system.allocate(NULL, strlen(members) + 2 * size + 1);
    char *end = stpcpy(escape(body, brace, line), members);
    if (memchr(body, ':', size) != NULL) *end++ = ','; /* The body has a member. */
    *escape(brace + 1, body + size, end) = '\0';
    free(members);
    return line;
}

char *kz_notifier_line_decode(const char *line, const json_t *json)
{
    const char *brace = line + strspn(line, WHITESPACE);
    const char *rest = line;
    char *members = write_envelope(json);
    char *body = kz_allocator_system.allocate(NULL, strlen(line) + 1);
    char *end = body;

    if (members != NULL && strncmp(brace, members, strlen(members)) == 0) {
        end = unescape(line, brace + 1, end);
        rest = brace + strlen(members);
        if (*rest == ',') rest++;
    }
    *unescape(rest, rest + strlen(rest), end) = '\0';
    free(members);
    return body;
}
