/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers of the endpoints in openapi.json, grouped by source file. Each handler responds to
 * CALL, either immediately or from a later callback. The router has already applied what the route
 * declares in routes.c. */
#ifndef KZ_HANDLERS_HANDLERS_H
#define KZ_HANDLERS_HANDLERS_H

#include "client/services/gateway/api/call/reply.h"

/* Health checks and metrics (health_and_metrics.c). */
void kz_get_livez(struct kz_call *call);
void kz_get_readyz(struct kz_call *call);
void kz_get_metrics(struct kz_call *call);

/* Public reads (queries.c). */
void kz_get_openapi(struct kz_call *call);
void kz_get_config(struct kz_call *call);
void kz_get_sentences(struct kz_call *call);
void kz_get_kindergartens(struct kz_call *call);
void kz_get_queues(struct kz_call *call);
void kz_get_order(struct kz_call *call);
void kz_get_bulletins(struct kz_call *call);
void kz_get_application(struct kz_call *call);
void kz_get_changes(struct kz_call *call);
void kz_get_forecast(struct kz_call *call);
void kz_get_reminder(struct kz_call *call);
void kz_get_request(struct kz_call *call);
void kz_get_cluster(struct kz_call *call);

/* The list of territories, one territory, and the search (territories.c). */
void kz_get_territories(struct kz_call *call);
void kz_get_territory(struct kz_call *call);
void kz_get_territory_search(struct kz_call *call);

/* Children's pseudonyms, for importing an existing queue and for partners (pseudonyms.c). */
void kz_post_pseudonyms(struct kz_call *call);

/* The applications that an import compares with a register (known_children.c). */
void kz_post_known(struct kz_call *call);

/* Many signed commands in one request (batch.c). */
void kz_post_batch(struct kz_call *call);

/* The applications of a territory, for its administrators (application_listing.c). */
void kz_get_applications(struct kz_call *call);

/* The preview of a new or changed application, and the demand in a queue (preview.c). */
void kz_get_joining(struct kz_call *call);
void kz_get_demand(struct kz_call *call);

/* What-if simulations (whatif.c). */
void kz_post_trial(struct kz_call *call);

/* Checkpoints, Merkle tiles and proofs (proofs.c). */
void kz_get_checkpoint(struct kz_call *call);
void kz_get_tile(struct kz_call *call);
void kz_get_entry_bundle(struct kz_call *call);
void kz_get_proof(struct kz_call *call);

/* Witnessed checkpoints, consistency proofs and the state of the witnesses (witnesses.c). */
void kz_get_witnessed_checkpoint(struct kz_call *call);
void kz_get_witness_link(struct kz_call *call);
void kz_get_consistency(struct kz_call *call);
void kz_get_witnesses(struct kz_call *call);

/* Endpoints that exist only in a demonstration (demo.c). */
void kz_post_demo_staff(struct kz_call *call);
void kz_post_demo_clock(struct kz_call *call);

/* The creation of an application (new_application.c). */
void kz_post_application(struct kz_call *call);

/* Commands that change an application (family_commands.c). The handler for claiming a kindergarten
 * place is in place_claims.h. */
void kz_post_find(struct kz_call *call);
void kz_post_change(struct kz_call *call); /* For commands in which a family sets no field. */
void kz_post_decline(struct kz_call *call);
void kz_post_decline_and_wish(struct kz_call *call);
void kz_post_for_twins(struct kz_call *call);
void kz_post_revoke(struct kz_call *call);
void kz_post_postpone(struct kz_call *call);
void kz_post_wish(struct kz_call *call);

/* The feed of a territory or a kindergarten (feeds.c). */
void kz_get_feed(struct kz_call *call);

/* The clerks' work list (work_list.c). */
void kz_get_work_list(struct kz_call *call);
void kz_get_lapses(struct kz_call *call);
void kz_get_irregular(struct kz_call *call);

/* Public details and the calendar (details_and_calendar.c). */
void kz_get_territory_details(struct kz_call *call);
void kz_get_kindergarten_details(struct kz_call *call);
void kz_post_details(struct kz_call *call);
void kz_get_calendar(struct kz_call *call);
void kz_post_calendar(struct kz_call *call);

/* A department's kindergartens (kindergartens.c). */
void kz_get_stored_kindergartens(struct kz_call *call);
void kz_get_closure(struct kz_call *call);
void kz_post_kindergarten(struct kz_call *call);

/* Reassigning attending children between sections (reassignment.c). */
void kz_get_attendance(struct kz_call *call);
void kz_post_reassign(struct kz_call *call);

/* Families' notification addresses, names and telephone numbers (subscriptions.c). */
void kz_get_addresses_offered(struct kz_call *call);
void kz_get_addresses(struct kz_call *call);
void kz_post_address(struct kz_call *call);
void kz_post_address_erase(struct kz_call *call);
void kz_post_address_confirm(struct kz_call *call);
void kz_post_address_renew(struct kz_call *call);
void kz_get_address_unsubscribe(struct kz_call *call);
void kz_post_address_unsubscribe(struct kz_call *call);
void kz_get_address_status(struct kz_call *call);
void kz_get_unreached(struct kz_call *call);
void kz_get_stored_contacts(struct kz_call *call);
void kz_post_remind(struct kz_call *call);
void kz_post_contact(struct kz_call *call);
void kz_post_contact_erase(struct kz_call *call);
void kz_post_contact_import(struct kz_call *call);
void kz_post_look(struct kz_call *call);
void kz_get_looks(struct kz_call *call);
void kz_get_decisions(struct kz_call *call);
void kz_post_decision(struct kz_call *call);

/* Invitations of heads, for administrators (invitations.c) and heads (invitation_links.c). */
void kz_get_invitations(struct kz_call *call);
void kz_post_invitations(struct kz_call *call);
void kz_post_invitations_cancel(struct kz_call *call);
void kz_post_invitations_reserve(struct kz_call *call);
void kz_post_invitation_open(struct kz_call *call);
void kz_post_invitation_use(struct kz_call *call);
void kz_get_own_invitations(struct kz_call *call);

/* Endpoints for staff (staff.c). */
void kz_get_staff(struct kz_call *call);
void kz_post_actor(struct kz_call *call);
void kz_post_setting(struct kz_call *call);
void kz_post_places(struct kz_call *call);

/* A kindergarten's own overview (kindergarten_overview.c). */
void kz_get_kindergarten_overview(struct kz_call *call);

/* The list of devices (actor_listing.c). */
void kz_get_actors(struct kz_call *call);

/* Requests that compare an identity number with applications (identity_numbers.c). */
void kz_post_kindergarten_search(struct kz_call *call);
void kz_post_enrol(struct kz_call *call);
void kz_post_search(struct kz_call *call);
void kz_post_compare(struct kz_call *call);

#endif
