/* SPDX-License-Identifier: Apache-2.0 */
/* Walks a body along its schema. The recursion is only as deep as the schema. */
#include "client/services/gateway/api/call/unknown_members.h"

#include "statemachine/base/utf8.h"

#include <stdio.h>
#include <string.h>

#define NAMES_MAX     20
#define NAME_SIZE_MAX 100

static void add_name(json_t *names, const char *path)
{
    json_t *name = json_stringn(path, kz_utf8_cut(path, strlen(path), NAME_SIZE_MAX));
    bool is_new = true;
    for (size_t i = 0; i < json_array_size(names); i++)
        is_new = is_new && !json_equal(name, json_array_get(names, i));
    if (is_new) (void)json_array_append(names, name);
    json_decref(name);
}

static void walk(json_t *names, json_t *object, const json_t *known, const char *parent)
{
    char path[NAME_SIZE_MAX + 2];
    const char *name = NULL;
    json_t *value = NULL;

    json_object_foreach(object, name, value)
    {
        const json_t *inner = json_object_get(known, name);
        if (json_is_null(inner) || json_array_size(names) == NAMES_MAX) continue;
        if (snprintf(path, sizeof path, "%s%s%s", parent, *parent == '\0' ? "" : ".", name) < 0)
            continue;
        if (inner == NULL) {
            add_name(names, path);
            continue;
        }
        walk(names, value, inner, path);
        for (size_t i = 0; i < json_array_size(value); i++)
            walk(names, json_array_get(value, i), inner, path);
    }
}

bool kz_unknown_members_find(struct kz_call *call)
{
    if (call->body == NULL) return true;
    const json_t *forms = json_object_get(call->gateway->request_members, call->route->path);
    call->unknown_members = json_array();
    walk(call->unknown_members, call->body,
         json_object_get(forms, call->command == NULL ? "plain" : "signed"), "");
    return true;
}
