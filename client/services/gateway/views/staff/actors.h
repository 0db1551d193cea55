/* SPDX-License-Identifier: Apache-2.0 */
/* The response bodies about actors, which are the registered keys of devices and programs. */
#ifndef KZ_VIEWS_ACTORS_H
#define KZ_VIEWS_ACTORS_H

#include "client/services/gateway/views/views.h"

json_t *kz_view_actor(const struct kz_actor_fields *actor);

/* Adds to ITEM the number of other roles that ACTOR's key has, unless ACTOR was removed. */
void kz_view_add_other_roles(const struct kz_view *view, const struct kz_actor_fields *actor,
                             json_t *item);

/* Adds to ITEM the `section` of ACTOR's kindergarten, if that is one. */
void kz_view_add_section(const struct kz_view *view, const struct kz_actor_fields *actor,
                         json_t *item);

/* Returns an array of the sections, open or closed, of the kindergarten that KINDERGARTEN belongs
 * to, for which the key has no actor. The parent is the first. */
json_t *kz_view_missing_sections(const struct kz_view *view,
                                 const uint8_t key_hash[static KZ_HASH_SIZE],
                                 uint32_t kindergarten);

/* Iterates over the actors that make one device together with ACTOR, which must be a head: those of
 * the same key, territory and whole kindergarten. The `number` of PART must start at 0. */
bool kz_view_next_device_actor(const struct kz_view *view, const struct kz_actor_fields *actor,
                               struct kz_actor_fields *part);

/* Adds to ITEM the name of ACTOR's kindergarten, if it has one that exists. */
void kz_view_add_kindergarten_name(const struct kz_view *view, const struct kz_actor_fields *actor,
                                   json_t *item);

/* Adds to ITEM the name, district and region of ACTOR's territory, as far as they are known. */
void kz_view_add_territory_names(const struct kz_view *view, const struct kz_actor_fields *actor,
                                 json_t *item);

/* Returns true if NUMBER is not 0, no actor has it, and no entry has the request id that would
 * create it. */
bool kz_view_is_actor_number_free(const struct kz_view *view, uint32_t number);

/* These read every actor once. */
uint32_t kz_view_highest_actor_number(const struct kz_view *view);
uint32_t kz_view_next_actor_number(const struct kz_view *view);

#endif
