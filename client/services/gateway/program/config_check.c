/* SPDX-License-Identifier: Apache-2.0 */
/* Checks each path in the options: first the service's access to it, and then its content, with the
 * function that reads it at the start. */
#include "client/services/gateway/program/config_check.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/common/json/value_parse.h"
#include "client/common/process/service_access.h"
#include "client/replay/mirror/data_directory.h"
#include "client/services/gateway/static_files.h"
#include "client/services/notifier/channels/mail.h"
#include "client/services/notifier/channels/mail_login.h"
#include "client/services/notifier/channels/web_push.h"
#include "client/services/notifier/store/subscription_store.h"
#include "client/services/pseudonyms/key_file.h"
#include "log/files/directory.h"

#include <errno.h>
#include <kezek/kezek_client.h>
#include <string.h>
#include <unistd.h>

/* ---- Contents ---- */

static enum kz_status read_key(const char *path, struct kz_error *error)
{
    struct kz_key *key = NULL;
    enum kz_status status = kz_key_read(path, &key, error);

    kz_key_destroy(key);
    return status;
}

enum kz_status kz_log_key_read(const char *path, struct kz_key **out_key, struct kz_error *error)
{
    enum kz_status status = kz_key_read(path, out_key, error);

    if (status != KZ_NOT_FOUND && status != KZ_MALFORMED) return status;
    return kz_error_set(
        error, status,
        "the log key %s %s. If witnesses know this ledger, restore the key from the backup. "
        "Otherwise, create it with `kezek --key FILE key show`",
        path, status == KZ_NOT_FOUND ? "does not exist" : "is not an Ed25519 key in PEM format");
}

static enum kz_status read_log_key(const char *path, struct kz_error *error)
{
    struct kz_key *key = NULL;
    enum kz_status status = kz_log_key_read(path, &key, error);

    kz_key_destroy(key);
    return status;
}

static enum kz_status read_pages(const char *path, struct kz_error *error)
{
    struct kz_files *pages = NULL;
    enum kz_status status = kz_files_open(path, &pages, error);

    kz_files_close(pages);
    return status;
}

static enum kz_status read_contacts(const char *path, struct kz_error *error)
{
    json_error_t reason;
    json_t *contacts = kz_value_load_file(path, &reason);
    bool is_json = contacts != NULL;
    bool is_object = json_is_object(contacts);

    json_decref(contacts);
    if (is_object) return KZ_OK;
    if (is_json)
        return kz_error_set(error, KZ_MALFORMED,
                            "%s:1: the file must be a JSON object, such as {\"territories\": {}}",
                            path);
    if (reason.line < 0) return kz_error_set(error, KZ_IO, "%s: %s", path, reason.text);
    return kz_error_set(error, KZ_MALFORMED, "%s:%d: %s; correct the JSON at or before this line",
                        path, reason.line, reason.text);
}

static enum kz_status read_pseudonym_keys(const char *path, struct kz_error *error)
{
    static struct kz_key_file keys;
    enum kz_status status = kz_key_file_read(path, &keys, error);

    explicit_bzero(&keys, sizeof keys);
    return status;
}

static enum kz_status read_mail_login(const char *path, struct kz_error *error)
{
    struct kz_mail_login login;
    enum kz_status status = kz_mail_login_read(path, &login, error);

    explicit_bzero(&login, sizeof login);
    return status;
}

/* ---- Options ---- */

struct config_check {
    const struct kz_gateway_options *options;
    struct kz_service_access service;
    struct kz_error *error;
};

/* Returns true if STATUS is KZ_OK. Otherwise puts the option KEY before the error's message. */
static bool accept_option(const struct config_check *check, const char *key, enum kz_status status)
{
    if (status == KZ_OK) return true;
    (void)kz_option_prefix_error(key, check->error);
    check->error->status = status;
    return false;
}

/* Checks PATH, the value of the option KEY, unless it is empty. READ_CONTENT may be NULL. */
static bool check_path(const struct config_check *check, const char *key, const char *path,
                       enum kz_path_use use,
                       enum kz_status (*read_content)(const char *path, struct kz_error *error))
{
    bool is_readable = false;

    if (path[0] == '\0') return true;
    enum kz_status status =
        kz_service_access_check(&check->service, path, use, &is_readable, check->error);
    if (is_readable && read_content != NULL) status = read_content(path, check->error);
    return accept_option(check, key, status);
}

static bool switch_user(const struct config_check *check)
{
    const char *config = check->options->config;
    return kz_service_access_switch_user(&check->service, config, check->error) == KZ_OK;
}

/* Checks the cluster file and the endpoints with a client that has a temporary key. Creating a
 * client opens no connection. */
static bool check_nodes(const struct config_check *check)
{
    struct kezek_options options = kz_gateway_client_options(check->options);
    const char *key = options.cluster_file != NULL ? "cluster-file" : "endpoints";
    struct kezek_error failure;

    if (options.cluster_file != NULL) {
        bool is_readable = false;
        enum kz_status status = kz_service_access_check(&check->service, options.cluster_file,
                                                        KZ_PATH_INPUT, &is_readable, check->error);
        if (!is_readable) return accept_option(check, key, status);
    }
    options.key_file = "";
    struct kezek_client *client = kezek_client_create(&options, &failure);
    if (client == NULL)
        return accept_option(check, key, kz_error_set(check->error, KZ_USAGE, "%s", failure.text));
    kezek_client_destroy(client);
    return true;
}

static bool check_mirror(const struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;
    bool is_readable = false;

    if (!check_nodes(check) || !check_path(check, "key", options->key, KZ_PATH_KEY, read_key))
        return false;
    enum kz_status status =
        kz_service_access_check_data(&check->service, options->data, &is_readable, check->error);
    if (is_readable) status = kz_mirror_directory_check(options->data, check->error);
    return accept_option(check, "data", status);
}

static bool check_log_key(const struct config_check *check)
{
    const char *path = check->options->log_key;

    if (path[0] != '\0' && access(path, F_OK) != 0 && errno == ENOENT)
        return accept_option(check, "log-key", read_log_key(path, check->error));
    return check_path(check, "log-key", path, KZ_PATH_KEY, read_log_key);
}

static bool check_mail(const struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;
    const struct kz_mail_options mail = {options->mail_server, options->mail_from, NULL,
                                         kz_option_or_null(options->mail_helo), options->portal};

    return mail.server[0] == '\0' || kz_mail_check(&mail, check->error) == KZ_OK;
}

/* Checks the subscription store, and the Web Push options with the key that lies beside it. */
static bool check_addresses(const struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;
    char key[KZ_PATH_SIZE];
    struct kz_push_options push_options = {options->push_services,
                                           kz_option_or_null(options->push_test), NULL,
                                           options->portal, options->outbound_proxy};
    struct kz_push *push = NULL;

    if (!check_path(check, "addresses", options->addresses, KZ_PATH_DIRECTORY,
                    kz_subscription_store_check))
        return false;
    if (push_options.services[0] == '\0' && push_options.test == NULL) return true;
    if (kz_path_join(options->addresses, KZ_PUSH_KEY_NAME, key, check->error) != KZ_OK)
        return false;
    if (access(key, F_OK) == 0) push_options.key = key;
    enum kz_status status = kz_push_create(&push_options, NULL, &push, check->error);
    kz_push_destroy(push);
    return status == KZ_OK;
}

/* ---- Commands ---- */

static bool check_serve(struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;

    kz_service_access_init(&check->service, "kezek-gateway", "kezek-gateway", options->config,
                           options->data);
    return switch_user(check) &&
           check_path(check, "pages", options->pages, KZ_PATH_INPUT, read_pages) &&
           check_path(check, "contacts", options->contacts, KZ_PATH_INPUT, read_contacts) &&
           check_path(check, "population-program", options->population_program, KZ_PATH_PROGRAM,
                      NULL) &&
           check_path(check, "demo-key", options->demo_key, KZ_PATH_KEY, read_key) &&
           check_log_key(check) && check_mirror(check);
}

static bool check_keys(struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;

    kz_service_access_init(&check->service, "kezek-pseudonyms", "kezek-gateway", options->config,
                           options->pseudonym_keys);
    return switch_user(check) &&
           check_path(check, "pseudonym-keys", options->pseudonym_keys, KZ_PATH_KEY,
                      read_pseudonym_keys) &&
           check_path(check, "pseudonyms", options->pseudonyms, KZ_PATH_SOCKET, NULL);
}

static bool check_messages(struct config_check *check)
{
    const struct kz_gateway_options *options = check->options;
    const char *login = options->mail_server[0] == '\0' ? "" : options->mail_login;
    /* systemd reads this file as root, so it is checked before the switch to the unit's user. */
    bool is_credential = strcmp(login, KZ_MAIL_LOGIN_CREDENTIAL_PATH) == 0;

    kz_service_access_init(&check->service, "kezek-messages", "kezek-gateway", options->config,
                           options->data);
    if (is_credential && geteuid() == 0) {
        if (!accept_option(check, "mail-login", read_mail_login(login, check->error))) return false;
        login = "";
    }
    return switch_user(check) && check_mail(check) &&
           check_path(check, "mail-login", login, KZ_PATH_INPUT, read_mail_login) &&
           check_path(check, "contacts", options->contacts, KZ_PATH_INPUT, read_contacts) &&
           check_path(check, "program", options->program, KZ_PATH_PROGRAM, NULL) &&
           check_addresses(check) && check_mirror(check) &&
           check_path(check, "messages", options->messages, KZ_PATH_SOCKET, NULL);
}

enum kz_status kz_config_check(enum kz_gateway_command command,
                               const struct kz_gateway_options *options, struct kz_error *error)
{
    static bool (*const checks[KZ_COMMAND_END])(struct config_check *) = {
        [KZ_COMMAND_SERVE] = check_serve,
        [KZ_COMMAND_KEYS] = check_keys,
        [KZ_COMMAND_MESSAGES] = check_messages,
    };
    struct config_check check = {.options = options, .error = error};

    return checks[command](&check) ? KZ_OK : kz_gateway_options_locate(options, error);
}
