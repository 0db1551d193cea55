/* SPDX-License-Identifier: Apache-2.0 */
/* Serves the portal's files, and replaces the <!--kezek:...--> placeholders in its HTML pages. */
#include "client/services/gateway/api/handlers/public/pages.h"

#include "client/services/gateway/api/operations/application_details.h"
#include "client/services/gateway/static_files.h"
#include "client/services/gateway/views/territories/territory_search.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DATA_DAYS       30   /* How many days of history a position page includes. */
#define DEPARTMENT_SIZE 4096 /* Enough for two texts of the public details. */
#define DEPARTMENT      "<!--kezek:department-->"

/* ---- Static files ---- */

/* Returns the smallest variant of FILE that the Accept-Encoding header ACCEPTED allows.
 * OUT_ENCODING receives the matching Content-Encoding header line, or "". */
static const struct kz_file_bytes *choose_encoding(const struct kz_file *file, const char *accepted,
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

static void serve_file(struct kz_call *call, const struct kz_file *file, unsigned status)
{
    char headers[256];
    char tag[24];
    const char *encoding;
    const char *client_tags = kz_http_request_header(call->request, "If-None-Match");
    const struct kz_file_bytes *bytes =
        choose_encoding(file, kz_http_request_header(call->request, "Accept-Encoding"), &encoding);

    /* A file in /assets gets a new name whenever its content changes, so it can be cached
     * forever. */
    const char *age =
        strncmp(file->path, "/assets/", 8) == 0 ? "max-age=31536000, immutable" : "no-cache";
    (void)snprintf(tag, sizeof tag, "\"%016" PRIx64 "\"", file->hash);
    (void)snprintf(headers, sizeof headers,
                   "Cache-Control: %s\r\nETag: %s\r\nVary: Accept-Encoding\r\n%s", age, tag,
                   encoding);
    bool is_unmodified = status == 200 && client_tags != NULL && strstr(client_tags, tag) != NULL;
    const struct kz_http_response response = {
        .status = is_unmodified ? 304 : status,
        .type = file->type,
        .headers = headers,
        .body = bytes->bytes,
        .size = is_unmodified ? 0 : bytes->size,
    };
    kz_reply_unrouted(call, &response);
}

/* ---- Placeholders, which make pages readable without scripts ---- */

struct placeholder {
    const char *comment;
    const char *text;
};

static void write_filled(FILE *out, const char *page, const struct placeholder *placeholders,
                         size_t count)
{
    while (*page != '\0') {
        const char *comment = strstr(page, "<!--kezek:");
        if (comment == NULL) break;
        (void)fwrite(page, 1, (size_t)(comment - page), out);
        page = comment;
        size_t i = 0;
        while (i < count &&
               strncmp(page, placeholders[i].comment, strlen(placeholders[i].comment)) != 0)
            i++;
        if (i == count) {
            (void)fputc(*page++, out);
        } else {
            (void)fputs(placeholders[i].text, out);
            page += strlen(placeholders[i].comment);
        }
    }
    (void)fputs(page, out);
}

static void serve_filled(struct kz_call *call, const struct kz_file *file, unsigned status,
                         const struct placeholder *placeholders, size_t count)
{
    struct kz_file filled = {.path = file->path, .type = file->type};
    FILE *out = open_memstream(&filled.plain.bytes, &filled.plain.size);
    if (out != NULL) {
        write_filled(out, file->plain.bytes, placeholders, count);
        (void)fclose(out);
        filled.hash = kz_hash64(filled.plain.bytes, filled.plain.size, 0);
    }
    serve_file(call, &filled, status);
    free(filled.plain.bytes);
}

/* Copies TEXT to OUT, escaped for HTML. Text that does not fit is truncated. */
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

/* Writes the name and phone number of TERRITORY's education department. If the territory does not
 * exist, a small installation uses its default territory, and a large one writes nothing. */
static void write_department(const struct kz_view *view, uint32_t territory,
                             char out[static DEPARTMENT_SIZE])
{
    const char *name = "";
    const char *phone = "";
    char text[DEPARTMENT_SIZE];

    json_t *details = kz_view_territory(view, territory);
    if (details == NULL) details = kz_view_territory(view, kz_view_default_territory(view));
    (void)json_unpack(details, "{s{s?s s?s}}", "contacts", "department", &name, "phone", &phone);
    (void)snprintf(text, sizeof text, "%s %s", name, phone);
    write_escaped(text, out);
    json_decref(details);
}

/* Returns the territory that the page at PATH is about, or 0. The first number in the path is an
 * application on the pages `receipt`, `check` and `decision`, and a territory on the others. */
static uint32_t territory_of_page(const struct kz_view *view, const char *path)
{
    struct kz_application_view application;
    const char *digit = strpbrk(path, "123456789");
    uint64_t number = digit == NULL ? 0 : strtoull(digit, NULL, 10);

    if (strstr(path, "/receipt/") == NULL && strstr(path, "/check/") == NULL &&
        strstr(path, "/decision/") == NULL)
        return number > UINT32_MAX ? 0 : (uint32_t)number;
    return kz_machine_application(view->machine, number, &application) ? application.queue.territory
                                                                       : 0;
}

/* Responds with FILE. In an HTML page, first fills in the contact details of a territory's
 * education department. The page that shows an application's queue position is served by another
 * function. */
static void serve_page(struct kz_call *call, const struct kz_file *file, unsigned status)
{
    char department[DEPARTMENT_SIZE];

    if (strncmp(file->type, "text/html", 9) != 0 || !kz_call_is_mirror_ready(call)) {
        serve_file(call, file, status);
        return;
    }
    const struct kz_view view = kz_call_view(call);
    uint32_t territory = status == 200 ? territory_of_page(&view, call->request->path) : 0;
    write_department(&view, territory, department);
    serve_filled(call, file, status, &(struct placeholder){DEPARTMENT, department}, 1);
}

/* ---- The position page ---- */

/* Returns an allocated <script> element that contains DATA as JSON, and releases DATA. Each "<" is
 * escaped, so that the JSON cannot close the element. */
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

/* Writes a <span> that displays POSITION, with the same CSS classes as the page's JavaScript uses.
 * POSITION is normally a queue position, which is shown in large type. For an application without a
 * position, it is the name of the application's state, which is shown in smaller type. */
static void write_position_span(const char *position, char out[static 128])
{
    bool is_number = position[0] >= '1' && position[0] <= '9';
    const char *css_class = is_number ? strlen(position) > 3 ? "number long" : "number" : "word";
    (void)snprintf(out, 128, "<span class=\"%s\">%s</span>", css_class, position);
}

static void serve_position_page(struct kz_call *call, const struct kz_file *file, uint64_t number)
{
    const struct kz_view view = kz_call_view(call);
    char number_text[24] = "";
    char position[64] = "";
    char large[128] = "";
    char next[512] = "";
    char department[DEPARTMENT_SIZE];
    uint32_t territory = 0;
    json_t *application = kz_application_read(call, number, false);
    unsigned status = application == NULL ? 404 : 200;
    json_t *data = json_pack("{so*}", "application", application);

    if (application == NULL) {
        if (number > kz_mirror_applied(view.mirror) && kz_mirror_outdated_ms(view.mirror) > 0)
            status = 503;
        (void)json_object_set_new(data, "application", json_null());
    } else {
        territory = (uint32_t)json_integer_value(json_object_get(application, "territory"));
        (void)snprintf(number_text, sizeof number_text, "%" PRIu64, number);
        kz_application_describe(call, application, position, next);
        if (view.as_of != view.now) { /* The notice replaces the next step. */
            const char *time = json_string_value(json_object_get(application, "as_of"));
            char when[20];
            (void)snprintf(when, sizeof when, "%.10s, %.5s", time, time + 11);
            kz_catalogue_format(call->gateway->catalogues[call->language], "position", "unanswered",
                                &(struct kz_placeholder){"when", when}, 1, next, sizeof next);
        }
        write_position_span(position, large);
        (void)json_object_set_new(
            data, "changes", kz_application_changes(call, number, DATA_DAYS, KZ_CAUSES_VERSION));
        (void)json_object_set_new(data, "territory", kz_view_territory(&view, territory));
    }
    write_department(&view, territory, department);
    char *block = write_data(data);
    const struct placeholder placeholders[] = {
        {"<!--kezek:application-->", number_text},
        {"<!--kezek:number-->", large},
        {"<!--kezek:next-->", next},
        {"<!--kezek:data-->", block == NULL ? "" : block},
        {DEPARTMENT, department},
    };
    serve_filled(call, file, status, placeholders, sizeof placeholders / sizeof placeholders[0]);
    free(block);
}

/* ---- Selecting the page ---- */

/* Returns true if PATH is that of a position page, such as "/kk/n/97188". OUT_NUMBER then receives
 * the application number. */
static bool is_number(const char *path, uint64_t *out_number)
{
    char *end = NULL;

    if (strlen(path) < 7 || strncmp(path + 3, "/n/", 3) != 0) return false;
    *out_number = strtoull(path + 6, &end, 10);
    return path[6] >= '1' && path[6] <= '9' && *end == '\0' && end - path < 6 + 19;
}

/* Sets CALL's language from the prefix of its path, if the path has one. */
static void read_language(struct kz_call *call)
{
    const char *path = call->request->path;

    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
        if (strncmp(path + 1, kz_languages[i], 2) == 0 && (path[3] == '/' || path[3] == '\0'))
            call->language = i;
}

static void serve_not_found(struct kz_call *call)
{
    char path[] = "/kk/404.html";

    memcpy(path + 1, kz_languages[call->language], 2);
    const struct kz_file *file = kz_files_find(call->gateway->pages, path);
    if (file != NULL) {
        serve_page(call, file, 404);
    } else {
        kz_reply_error(call, "not_found", NULL);
    }
}

/* Redirects a path without a language, such as "/staff", to that page in the client's language.
 * The query is kept, and the browser keeps the fragment (RFC 9110, section 10.2.2). Returns false
 * if there is no such page. */
static bool redirect_to_language(struct kz_call *call)
{
    const struct kz_http_request *request = call->request;
    const char *language = kz_languages[call->language];
    char text[KZ_HTTP_HEAD_SIZE_MAX + 64];

    /* Without this check, "/12" would be taken for the home page with a parameter. */
    if (request->path[1] >= '0' && request->path[1] <= '9') return false;
    (void)snprintf(text, sizeof text, "/%s%s", language, request->path);
    if (strcmp(request->path, "/") != 0 && kz_files_find(call->gateway->pages, text) == NULL)
        return false;
    (void)snprintf(text, sizeof text, "Location: /%s%s%s%s\r\nVary: Accept-Language\r\n", language,
                   request->path, request->query[0] == '\0' ? "" : "?", request->query);
    kz_reply_unrouted(call, &(struct kz_http_response){.status = 302, .headers = text});
    return true;
}

void kz_pages_serve(struct kz_call *call, bool is_overloaded)
{
    const char *path = call->request->path;
    uint64_t number = 0;

    read_language(call);
    const struct kz_file *file =
        strcmp(path, "/") == 0 ? NULL : kz_files_find(call->gateway->pages, path);
    if (file == NULL) {
        if (!redirect_to_language(call)) serve_not_found(call);
    } else if (is_number(path, &number) && (is_overloaded || !kz_call_is_mirror_ready(call))) {
        serve_file(call, file, 503); /* The page's script will retry. */
    } else if (is_number(path, &number)) {
        serve_position_page(call, file, number);
    } else {
        serve_page(call, file, 200);
    }
}
