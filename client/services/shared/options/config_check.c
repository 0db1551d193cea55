/* SPDX-License-Identifier: Apache-2.0 */
/* Checks each path in the options: first the service's access to it, and then its content, with the
 * function that reads it at the start. */
#include "client/services/shared/options/config_check.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/common/json/value_parse.h"
#include "client/replay/mirror/data_directory.h"

#include <kezek/kezek_client.h>

enum kz_status kz_config_check_key(const char *path, struct kz_error *error)
{
    struct kz_key *key = NULL;
    enum kz_status status = kz_key_read(path, &key, error);

    kz_key_destroy(key);
    return status;
}

enum kz_status kz_config_check_contacts(const char *path, struct kz_error *error)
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

bool kz_config_check_begin(struct kz_config_check *check, const char *user, const char *config,
                           const char *state)
{
    kz_service_access_init(&check->service, user, "kezek-gateway", config, state);
    return kz_service_access_switch_user(&check->service, config, check->error) == KZ_OK;
}

bool kz_config_check_accept(const struct kz_config_check *check, const char *key,
                            enum kz_status status)
{
    if (status == KZ_OK) return true;
    (void)kz_option_prefix_error(key, check->error);
    check->error->status = status;
    return false;
}

bool kz_config_check_path(const struct kz_config_check *check, const char *key, const char *path,
                          enum kz_path_use use,
                          enum kz_status (*read_content)(const char *path, struct kz_error *error))
{
    bool is_readable = false;

    if (path[0] == '\0') return true;
    enum kz_status status =
        kz_service_access_check(&check->service, path, use, &is_readable, check->error);
    if (is_readable && read_content != NULL) status = read_content(path, check->error);
    return kz_config_check_accept(check, key, status);
}

/* Checks the cluster file and the endpoints with a client that has a temporary key. Creating a
 * client opens no connection. */
static bool check_nodes(const struct kz_config_check *check,
                        const struct kz_connection_options *cluster)
{
    struct kezek_options options = kz_connection_client_options(cluster);
    const char *key = options.cluster_file != NULL ? "cluster-file" : "endpoints";
    struct kezek_error failure;

    if (options.cluster_file != NULL) {
        bool is_readable = false;
        enum kz_status status = kz_service_access_check(&check->service, options.cluster_file,
                                                        KZ_PATH_INPUT, &is_readable, check->error);
        if (!is_readable) return kz_config_check_accept(check, key, status);
    }
    options.key_file = "";
    struct kezek_client *client = kezek_client_create(&options, &failure);
    if (client == NULL)
        return kz_config_check_accept(check, key,
                                      kz_error_set(check->error, KZ_USAGE, "%s", failure.text));
    kezek_client_destroy(client);
    return true;
}

bool kz_config_check_mirror(const struct kz_config_check *check,
                            const struct kz_connection_options *options)
{
    bool is_readable = false;

    if (!check_nodes(check, options) ||
        !kz_config_check_path(check, "key", options->key, KZ_PATH_KEY, kz_config_check_key))
        return false;
    enum kz_status status =
        kz_service_access_check_data(&check->service, options->data, &is_readable, check->error);
    if (is_readable) status = kz_mirror_directory_check(options->data, check->error);
    return kz_config_check_accept(check, "data", status);
}
