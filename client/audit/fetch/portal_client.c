/* SPDX-License-Identifier: Apache-2.0 */
/* Sends requests with libcurl over one connection, and decides which failures are retried. */
#include "client/audit/fetch/portal_client.h"

#include "client/audit/audit.h"
#include "client/lib/request_token.h"
#include "log/tlog_tiles.h"
#include "statemachine/base/utf8.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <inttypes.h>
#include <jansson.h>
#include <kezek/kezek_client.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define ORIGIN_SIZE 288
/* An attempt is abandoned after it has been slower than STALL_BYTES_PER_S for STALL_S. */
#define STALL_S           20
#define STALL_BYTES_PER_S 100L
#define ATTEMPT_S         600L
/* The pause between attempts doubles from 0.1 to 6.4 seconds. */
#define PAUSE_FIRST_MS  100u
#define PAUSE_DOUBLINGS 6u

struct kz_portal_client {
    struct kz_portal_options options;
    CURL *curl;
    char origin[ORIGIN_SIZE];
    bool is_loopback;
    int64_t clock_offset_s; /* The portal's clock minus this computer's. */
    char curl_error[CURL_ERROR_SIZE];
    size_t size;
    uint8_t body[KZ_BUNDLE_SIZE_MAX];
};

/* ---- The address ---- */

static bool is_loopback(const char *host)
{
    struct in_addr address;

    if (inet_pton(AF_INET, host, &address) == 1) return ntohl(address.s_addr) >> 24 == 127;
    return strcmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0;
}

/* Returns true if TEXT has only a scheme, a host, and optionally a port and a slash. */
static bool is_origin(const char *text)
{
    if (strncmp(text, "https://", 8) != 0 && strncmp(text, "http://", 7) != 0) return false;
    const char *rest = strpbrk(strchr(text, '/') + 2, "/?#@");
    return (rest == NULL || strcmp(rest, "/") == 0) && strlen(text) < ORIGIN_SIZE;
}

static enum kz_status read_origin(struct kz_portal_client *client, struct kz_error *error)
{
    const char *text = client->options.url;
    CURLU *url = curl_url();
    char *host = NULL;
    bool is_valid = is_origin(text) && curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK &&
                    curl_url_get(url, CURLUPART_HOST, &host, 0) == CURLUE_OK;

    client->is_loopback = is_valid && is_loopback(host);
    curl_free(host);
    curl_url_cleanup(url);
    if (!is_valid)
        return kz_error_set(error, KZ_USAGE,
                            "--from must be a portal's address without a path, such as "
                            "https://kezek.example.kz, not \"%s\"",
                            text);
    if (strncmp(text, "http:", 5) == 0 && !client->is_loopback)
        return kz_error_set(error, KZ_USAGE,
                            "--from must begin with https:// unless the portal is on this "
                            "computer, because %s would send the ledger unencrypted",
                            text);
    size_t size = strlen(text);
    memcpy(client->origin, text, text[size - 1] == '/' ? size - 1 : size);
    return KZ_OK;
}

const char *kz_portal_client_origin(const struct kz_portal_client *client)
{
    return client->origin;
}

/* ---- The handle ---- */

static size_t on_body(char *bytes, size_t unit, size_t count, void *data)
{
    struct kz_portal_client *client = data;
    size_t size = unit * count;

    if (size > sizeof client->body - client->size) return 0;
    memcpy(client->body + client->size, bytes, size);
    client->size += size;
    return size;
}

static int on_progress(void *data, curl_off_t to_receive, curl_off_t received, curl_off_t to_send,
                       curl_off_t sent)
{
    const struct kz_portal_client *client = data;

    (void)to_receive, (void)received, (void)to_send, (void)sent;
    return *client->options.is_cancelled != 0;
}

static bool configure(struct kz_portal_client *client)
{
    const struct kz_portal_options *options = &client->options;
    long stall_s = options->timeout_s < STALL_S ? (long)options->timeout_s : STALL_S;
    CURL *curl = client->curl;

    (void)curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, client->curl_error);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, client);
    (void)curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
    (void)curl_easy_setopt(curl, CURLOPT_XFERINFODATA, client);
    (void)curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    (void)curl_easy_setopt(curl, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
    (void)curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, stall_s);
    (void)curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* Do not wait for an abandoned lookup. */
    (void)curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, stall_s);
    (void)curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, STALL_BYTES_PER_S);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, ATTEMPT_S);
    /* A proxy from the environment would take plain HTTP to another computer. */
    if (client->is_loopback && curl_easy_setopt(curl, CURLOPT_PROXY, "") != CURLE_OK) return false;
    if (options->ca_file != NULL) {
        (void)curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
        if (curl_easy_setopt(curl, CURLOPT_CAINFO, options->ca_file) != CURLE_OK) return false;
    }
    return curl_easy_setopt(curl, CURLOPT_USERAGENT, "kezek-audit") == CURLE_OK;
}

enum kz_status kz_portal_client_create(const struct kz_portal_options *options,
                                       struct kz_portal_client **out_client, struct kz_error *error)
{
    struct kz_portal_client *client = calloc(1, sizeof *client);

    if (client == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");
    client->options = *options;
    client->curl = curl_easy_init();
    enum kz_status status = read_origin(client, error);
    if (status == KZ_OK && (client->curl == NULL || !configure(client)))
        status = kz_error_set(error, KZ_NO_MEMORY, "out of memory for libcurl");
    if (status == KZ_OK) {
        *out_client = client;
    } else {
        kz_portal_client_destroy(client);
    }
    return status;
}

void kz_portal_client_destroy(struct kz_portal_client *client)
{
    if (client == NULL) return;
    curl_easy_cleanup(client->curl);
    free(client);
}

/* ---- One attempt ---- */

/* Returns TEXT if it is safe for a terminal, and otherwise "". */
static const char *printable(const char *text)
{
    return text != NULL && kz_utf8_is_printable(text, strlen(text)) ? text : "";
}

/* Returns a header of the last response, or "" if it is missing. */
static const char *header_of(const struct kz_portal_client *client, const char *name)
{
    struct curl_header *header = NULL;

    if (curl_easy_header(client->curl, name, 0, CURLH_HEADER, -1, &header) != CURLHE_OK) return "";
    return printable(header->value);
}

static CURLcode perform(struct kz_portal_client *client, const char *url, const char *path,
                        long *out_status)
{
    const struct kz_token_request request = {.method = "GET", .path = path};
    char token[KEZEK_TOKEN_SIZE];
    char line[KEZEK_TOKEN_SIZE + 32];

    if (!kz_request_token_sign(client->options.key, &request, time(NULL) + client->clock_offset_s,
                               token))
        return CURLE_OUT_OF_MEMORY;
    (void)snprintf(line, sizeof line, "Authorization: Staff %s", token);
    /* A cache on the way may have bundles from before a restore. */
    char no_cache[] = "Cache-Control: no-cache";
    struct curl_slist headers = {line, &(struct curl_slist){no_cache, NULL}};

    client->size = 0;
    (void)curl_easy_setopt(client->curl, CURLOPT_HTTPHEADER, &headers);
    CURLcode code = curl_easy_setopt(client->curl, CURLOPT_URL, url);
    if (code == CURLE_OK) code = curl_easy_perform(client->curl);
    (void)curl_easy_setopt(client->curl, CURLOPT_HTTPHEADER, NULL);
    if (code == CURLE_OK) (void)curl_easy_getinfo(client->curl, CURLINFO_RESPONSE_CODE, out_status);
    return code;
}

static enum kz_status fail_transfer(const struct kz_portal_client *client, const char *url,
                                    CURLcode code, struct kz_error *error)
{
    const char *reason = printable(client->curl_error);

    if (reason[0] == '\0') reason = curl_easy_strerror(code);
    if (code == CURLE_OUT_OF_MEMORY) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");
    if (code == CURLE_WRITE_ERROR)
        return kz_error_set(error, KZ_IO,
                            "the response from %s is larger than any that a Kezek portal sends; "
                            "check --from",
                            url);
    if (code == CURLE_SSL_CACERT_BADFILE)
        return kz_error_set(error, KZ_USAGE, "%s; --ca-file must name a PEM file of certificates",
                            reason);
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        return kz_error_set(error, KZ_IO,
                            "the certificate of %s is not trusted: %s; check the address, or name "
                            "the portal's certificate authority with --ca-file",
                            client->origin, reason);
    return kz_error_set(error, KZ_UNAVAILABLE, "cannot get %s: %s", url, reason);
}

static enum kz_status fail_response(const struct kz_portal_client *client, const char *url,
                                    long http_status, struct kz_error *error)
{
    if (http_status / 100 == 3)
        return kz_error_set(error, KZ_IO,
                            "%s redirects to \"%s\"; if you trust that portal, name it in --from",
                            url, header_of(client, "Location"));
    if (http_status == 401)
        return kz_error_set(error, KZ_IO,
                            "%s does not accept this key's signature (HTTP status 401); a proxy "
                            "may change the header Authorization",
                            url);
    json_t *problem = json_loadb((const char *)client->body, client->size, 0, NULL);
    const char *detail = printable(json_string_value(json_object_get(problem, "detail")));
    bool is_temporary = http_status == 408 || http_status == 429 || http_status >= 500;
    enum kz_status status = kz_error_set(error, is_temporary ? KZ_UNAVAILABLE : KZ_IO,
                                         "%s responded with HTTP status %ld%s%.200s", url,
                                         http_status, detail[0] == '\0' ? "" : ": ", detail);
    json_decref(problem);
    return status;
}

static enum kz_status attempt(struct kz_portal_client *client, const char *path,
                              struct kz_portal_response *out_response, struct kz_error *error)
{
    char url[ORIGIN_SIZE + KZ_REQUEST_TOKEN_PATH_SIZE];
    long status = 0;

    (void)snprintf(url, sizeof url, "%s%s", client->origin, path);
    CURLcode code = perform(client, url, path, &status);
    if (status == 401) { /* A signature is valid only within 5 minutes of the portal's clock. */
        time_t date = curl_getdate(header_of(client, "Date"), NULL);
        if (date > 0) client->clock_offset_s = date - time(NULL);
        code = perform(client, url, path, &status);
    }
    if (code != CURLE_OK) return fail_transfer(client, url, code, error);
    if (status != 200 && status != 403 && status != 404)
        return fail_response(client, url, status, error);
    *out_response = (struct kz_portal_response){
        .status = status,
        .body = client->body,
        .size = client->size,
        .index = strtoull(header_of(client, "Kezek-Index"), NULL, 10),
    };
    return KZ_OK;
}

/* ---- Retries ---- */

bool kz_portal_client_back_off(const struct kz_portal_client *client,
                               struct kz_portal_retries *retries, struct kz_error *error)
{
    const struct kz_error cause = *error;
    uint64_t timeout_s = client->options.timeout_s;
    uint64_t now_ms = kezek_now_ms();
    curl_off_t asked_s = 0;

    if (*client->options.is_cancelled != 0) return false;
    (void)curl_easy_getinfo(client->curl, CURLINFO_RETRY_AFTER, &asked_s);
    if (asked_s > (curl_off_t)timeout_s) {
        (void)kz_error_set(error, cause.status, "%s; try again in %" PRId64 " seconds", cause.text,
                           (int64_t)asked_s);
        return false;
    }
    if (retries->count == 0) retries->deadline_ms = now_ms + timeout_s * 1000;
    if (now_ms >= retries->deadline_ms) {
        (void)kz_error_set(error, cause.status, "%s; try again later, or with a longer --timeout",
                           cause.text);
        return false;
    }
    /* A single failure is routine: the newest entries reach the gateway's disk a moment late. */
    if (retries->count == 1) {
        if (isatty(STDERR_FILENO) == 1) (void)fputs("\r\033[K", stderr); /* The progress line. */
        kz_report("%s; retrying for %" PRIu64 " s", cause.text, timeout_s);
    }

    unsigned doublings = retries->count < PAUSE_DOUBLINGS ? retries->count : PAUSE_DOUBLINGS;
    int pause_ms = (int)(PAUSE_FIRST_MS << doublings);
    retries->count++;
    (void)poll(NULL, 0, pause_ms + (asked_s > 0 ? (int)asked_s * 1000 : 0));
    return true;
}

enum kz_status kz_portal_client_get(struct kz_portal_client *client, const char *path,
                                    struct kz_portal_response *out_response, struct kz_error *error)
{
    struct kz_portal_retries retries = {0};
    enum kz_status status;

    do {
        status = attempt(client, path, out_response, error);
    } while (status == KZ_UNAVAILABLE && kz_portal_client_back_off(client, &retries, error));
    return status;
}
