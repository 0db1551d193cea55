/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/handlers/pages.h"

#include "client/gateway/api/application_details.h"
#include "client/gateway/api/router.h"
#include "client/gateway/static_files.h"
#include "statemachine/base/checksum.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DATA_DAYS       30 /* of changes that the page of a number brings along */
#define DEPARTMENT_SIZE 512
#define DEPARTMENT      "<!--kezek:department-->"

/* ---- Files as they are ---- */

/* Returns: the smallest form that the client takes, and how it is packed. */
static const struct kz_file_bytes *choose(const struct kz_file *file, const char *accepted,
                                          const char **out_encoding)
{
    *out_encoding = "";
    if (accepted == NULL) return &file->plain;
    if (file->brotli.bytes != NULL && strstr(accepted, "br") != NULL) {
        *out_encoding = "Content-Encoding: br\r\n";
        return &file->brotli;
    }
    if (file->gzip.bytes != NULL && strstr(accepted, "gzip") != NULL) {
        *out_encoding = "Content-Encoding: gzip\r\n";
        return &file->gzip;
    }
    return &file->plain;
}

static void answer_file(struct kz_call *call, const struct kz_file *file, unsigned status)
{
    char headers[256];
    char tag[24];
    const char *encoding;
    const char *known = kz_http_request_header(call->request, "If-None-Match");
    const struct kz_file_bytes *bytes =
        choose(file, kz_http_request_header(call->request, "Accept-Encoding"), &encoding);

    /* What is in /assets has a name that changes with it. */
    const char *age =
        strncmp(file->path, "/assets/", 8) == 0 ? "max-age=31536000, immutable" : "no-cache";
    (void)snprintf(tag, sizeof tag, "\"%016" PRIx64 "\"", file->hash);
    (void)snprintf(headers, sizeof headers,
                   "Cache-Control: %s\r\nETag: %s\r\nVary: Accept-Encoding\r\n%s", age, tag,
                   encoding);
    bool is_known = status == 200 && known != NULL && strstr(known, tag) != NULL;
    const struct kz_http_answer answer = {
        .status = is_known ? 304 : status,
        .type = file->type,
        .headers = headers,
        .body = bytes->bytes,
        .size = is_known ? 0 : bytes->size,
    };
    kz_reply_bytes(call, &answer);
}

/* ---- Pages that are completed, for those without scripts ---- */

struct filling {
    const char *comment;
    const char *text;
};

static void write_filled(FILE *out, const char *page, const struct filling *fillings, size_t count)
{
    while (*page != '\0') {
        const char *comment = strstr(page, "<!--kezek:");
        if (comment == NULL) break;
        (void)fwrite(page, 1, (size_t)(comment - page), out);
        page = comment;
        size_t i = 0;
        while (i < count && strncmp(page, fillings[i].comment, strlen(fillings[i].comment)) != 0)
            i++;
        if (i == count) {
            (void)fputc(*page++, out);
        } else {
            (void)fputs(fillings[i].text, out);
            page += strlen(fillings[i].comment);
        }
    }
    (void)fputs(page, out);
}

static void answer_filled(struct kz_call *call, const struct kz_file *file, unsigned status,
                          const struct filling *fillings, size_t count)
{
    struct kz_file filled = {.path = file->path, .type = file->type};
    FILE *out = open_memstream(&filled.plain.bytes, &filled.plain.size);
    if (out != NULL) {
        write_filled(out, file->plain.bytes, fillings, count);
        (void)fclose(out);
        filled.hash = kz_hash64(filled.plain.bytes, filled.plain.size, 0);
    }
    answer_file(call, &filled, status);
    free(filled.plain.bytes);
}

/* Writes what a page shows as TEXT. */
static void write_escaped(const char *text, char out[static DEPARTMENT_SIZE])
{
    size_t used = 0;
    for (; *text != '\0' && used + sizeof "&amp;" < DEPARTMENT_SIZE; text++) {
        const char *entity = *text == '&' ? "&amp;" : *text == '<' ? "&lt;" : "";
        size_t size = strlen(entity);
        memcpy(out + used, size == 0 ? text : entity, size == 0 ? 1 : size);
        used += size == 0 ? 1 : size;
    }
    out[used] = '\0';
}

/* Writes the name and the telephone of TERRITORY's department; of the first one's, if there is no
 * such territory. */
static void write_department(const struct kz_view *view, uint32_t territory,
                             char out[static DEPARTMENT_SIZE])
{
    struct kz_territory_fields first;
    struct kz_policy_fields policy;
    const char *name = "";
    const char *phone = "";
    char text[DEPARTMENT_SIZE];

    json_t *town = kz_view_territory(view, territory);
    if (town == NULL && kz_machine_territory_at(view->machine, 1, &first, &policy))
        town = kz_view_territory(view, first.territory);
    (void)json_unpack(town, "{s{s?s s?s}}", "contacts", "department", &name, "phone", &phone);
    (void)snprintf(text, sizeof text, "%s %s", name, phone);
    write_escaped(text, out);
    json_decref(town);
}

/* Answers with a page that is no number's. The first figure in its path may be a territory. */
static void answer_page(struct kz_call *call, const struct kz_file *file, unsigned status)
{
    char department[DEPARTMENT_SIZE];
    const char *figure = strpbrk(call->request->path, "123456789");

    if (strncmp(file->type, "text/html", 9) != 0 || !kz_call_is_informed(call)) {
        answer_file(call, file, status);
        return;
    }
    const struct kz_view view = kz_call_view(call);
    write_department(&view, figure == NULL ? 0 : (uint32_t)strtoul(figure, NULL, 10), department);
    answer_filled(call, file, status, &(struct filling){DEPARTMENT, department}, 1);
}

/* ---- The page of a number ---- */

/* Returns: JSON inside an HTML element, where "</" would end it. */
static char *write_data(json_t *data)
{
    char *text = json_dumps(data, JSON_COMPACT);
    size_t size = 0;
    char *block = NULL;
    FILE *out = open_memstream(&block, &size);

    json_decref(data);
    if (out == NULL || text == NULL) {
        free(text);
        return NULL;
    }
    (void)fputs("<script type=\"application/json\" id=\"first\">", out);
    for (const char *next = text; *next != '\0'; next++) {
        if (*next == '<') {
            (void)fputs("\\u003c", out);
        } else {
            (void)fputc(*next, out);
        }
    }
    (void)fputs("</script>", out);
    (void)fclose(out);
    free(text);
    return block;
}

/* Writes a number as large as the page's script does, and the word of who has none smaller. */
static void write_large(const char *position, char out[static 128])
{
    bool is_number = position[0] >= '1' && position[0] <= '9';
    const char *look = is_number ? strlen(position) > 3 ? "number long" : "number" : "word";
    (void)snprintf(out, 128, "<span class=\"%s\">%s</span>", look, position);
}

static void answer_number(struct kz_call *call, const struct kz_file *file, uint64_t number)
{
    const struct kz_view view = kz_call_view(call);
    char own[24] = "";
    char position[64] = "";
    char large[128] = "";
    char next[512] = "";
    char department[DEPARTMENT_SIZE];
    uint32_t territory = 0;
    json_t *application = kz_application_read(call, number, false);
    unsigned status = application == NULL ? 404 : 200;
    json_t *data = json_pack("{so*}", "application", application);

    if (application == NULL) {
        (void)json_object_set_new(data, "application", json_null());
    } else {
        territory = (uint32_t)json_integer_value(json_object_get(application, "territory"));
        (void)snprintf(own, sizeof own, "%" PRIu64, number);
        kz_application_say(call, application, position, next);
        write_large(position, large);
        (void)json_object_set_new(data, "changes", kz_application_changes(call, number, DATA_DAYS));
        (void)json_object_set_new(data, "territory", kz_view_territory(&view, territory));
    }
    write_department(&view, territory, department);
    char *block = write_data(data);
    const struct filling fillings[] = {
        {"<!--kezek:application-->", own}, {"<!--kezek:number-->", large},
        {"<!--kezek:next-->", next},       {"<!--kezek:data-->", block == NULL ? "" : block},
        {DEPARTMENT, department},
    };
    answer_filled(call, file, status, fillings, sizeof fillings / sizeof fillings[0]);
    free(block);
}

/* ---- Which page ---- */

/* Reads the language and the number of "/kk/n/97188". */
static bool is_number(const char *path, uint64_t *out_number)
{
    char *end = NULL;

    if (strlen(path) < 7 || strncmp(path + 3, "/n/", 3) != 0) return false;
    *out_number = strtoull(path + 6, &end, 10);
    return path[6] >= '1' && path[6] <= '9' && *end == '\0' && end - path < 6 + 19;
}

/* The language of a page is that of its path. */
static void read_language(struct kz_call *call)
{
    const char *path = call->request->path;

    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
        if (strncmp(path + 1, kz_languages[i], 2) == 0 && (path[3] == '/' || path[3] == '\0'))
            call->language = i;
}

static void answer_missing(struct kz_call *call)
{
    char path[] = "/kk/404.html";

    memcpy(path + 1, kz_languages[call->language], 2);
    const struct kz_file *file = kz_files_find(call->gateway->pages, path);
    if (file != NULL) {
        answer_page(call, file, 404);
    } else {
        kz_reply_word(call, "not_found", NULL);
    }
}

void kz_pages_answer(struct kz_call *call)
{
    const char *path = call->request->path;
    uint64_t number = 0;

    if (strcmp(path, "/") == 0) {
        char headers[64];
        (void)snprintf(headers, sizeof headers, "Location: /%s/\r\nVary: Accept-Language\r\n",
                       kz_languages[call->language]);
        kz_reply_bytes(call, &(struct kz_http_answer){.status = 302, .headers = headers});
        return;
    }
    read_language(call);
    const struct kz_file *file = kz_files_find(call->gateway->pages, path);
    if (file == NULL) {
        answer_missing(call);
    } else if (is_number(path, &number) && !kz_call_is_informed(call)) {
        answer_file(call, file, 503); /* the page asks again */
    } else if (is_number(path, &number)) {
        answer_number(call, file, number);
    } else {
        answer_page(call, file, 200);
    }
}
