/* SPDX-License-Identifier: Apache-2.0 */
/* Prints one page of a territory's feed of changes, which it requests from the gateway with the
 * portal's key. docs/integrating/libkezek.md shows how to build it and run it. */
#include <kezek/kezek_client.h>

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>

static const char usage[] =
    "usage: feed TERRITORY [CURSOR]   Print the changes after CURSOR, or else the present rows.\n"
    "KEZEK_PORTAL is the gateway's URL, KEZEK_CLUSTER_FILE names the cluster file, and KEZEK_KEY\n"
    "the portal's key.\n";

static _Noreturn void fail(const char *what, const char *reason)
{
    (void)fprintf(stderr, "feed: %s: %s\n", what, reason);
    exit(1);
}

/* Prints the response's body, which describes the problem unless the returned status is 200. */
static long get(const struct kezek_client *client, const char *portal, const char *path)
{
    struct kezek_error error;
    char token[KEZEK_TOKEN_SIZE];
    char header[KEZEK_TOKEN_SIZE + 32];
    char url[4096];
    long status = 0;
    CURL *curl = curl_easy_init();

    if (kezek_client_sign_request(client, "GET", path, NULL, 0, token, &error) != KEZEK_OK)
        fail("token", error.text);
    (void)snprintf(header, sizeof header, "Kezek-Partner: %s", token);
    (void)snprintf(url, sizeof url, "%s%s", portal, path);
    struct curl_slist *headers = curl_slist_append(NULL, header);
    if (curl == NULL || headers == NULL) fail("libcurl", "out of memory");
    (void)curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    (void)curl_easy_setopt(curl, CURLOPT_URL, url);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, 30L);
    CURLcode code = curl_easy_perform(curl);

    if (code != CURLE_OK) fail(url, curl_easy_strerror(code));
    (void)curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    curl_slist_free_all(headers);
    curl_easy_cleanup(curl);
    return status;
}

int main(int argc, char **argv)
{
    const char *portal = getenv("KEZEK_PORTAL");
    char path[2048];

    if (portal == NULL || argc < 2 || argc > 3) {
        (void)fputs(usage, stderr);
        return 2;
    }
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) fail("connection", error.text);

    (void)snprintf(path, sizeof path, "/api/v1/territories/%s/changes%s%s", argv[1],
                   argc == 3 ? "?wait=10&after=" : "", argc == 3 ? argv[2] : "");
    long status = get(kezek_connection_client(connection), portal, path);
    kezek_disconnect(connection);
    if (puts("") == EOF || fflush(stdout) != 0) fail("output", "cannot write the page");
    if (status == 200) return 0;
    (void)fprintf(stderr, "feed: the gateway responded with status %ld\n", status);
    return 1;
}
