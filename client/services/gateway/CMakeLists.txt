# SPDX-License-Identifier: Apache-2.0

# The gateway embeds the members of the API's request bodies, so that it need not parse the whole description.
set(extractor ${PROJECT_SOURCE_DIR}/ops/cmake/request_members.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${extractor} openapi.json)
execute_process(COMMAND ${KZ_PYTHON} ${extractor} ${CMAKE_CURRENT_SOURCE_DIR}/openapi.json
    OUTPUT_VARIABLE members COMMAND_ERROR_IS_FATAL ANY)
file(CONFIGURE OUTPUT request_members.json CONTENT "@members@" @ONLY)

kz_library(kz_gateway
    static_files.c
    details/search_phrase.c details/search_score.c details/search_text.c details/search_typo.c
    details/territory_index.c details/territory_row.c
    http/admission.c http/connection.c http/cors.c http/exchange.c http/fair_queue.c
    http/ip_address.c http/request.c http/response.c http/server.c http/shares.c http/stream.c
    invitations/file_format.c invitations/invitation.c invitations/store.c
    views/applications/application.c views/applications/calendar_reminder.c views/applications/code_tag.c
    views/applications/forecast.c views/applications/position_changes.c
    views/base/json_members.c views/base/queue_map.c
    views/feeds/feed_cursor.c views/feeds/feed_page.c
    views/kindergartens/children.c views/kindergartens/kindergarten_management.c views/kindergartens/places.c
    views/kindergartens/referrals.c
    views/queues/demand.c views/queues/demand_counts.c views/queues/preview.c views/queues/queue.c
    views/queues/wishless_counts.c
    views/staff/actor_search.c views/staff/actors.c views/staff/invitations.c views/staff/irregular_applications.c
    views/staff/work_list.c
    views/territories/admission.c views/territories/territory_and_kindergarten.c views/territories/territory_list.c
    views/territories/territory_search.c
    whatif/family_model.c whatif/launcher.c whatif/place_statistics.c whatif/process.c whatif/recorded_timelines.c
    whatif/renumbering.c whatif/rerun.c whatif/simulation.c
    witness/add_checkpoint.c witness/state_file.c witness/submitter.c witness/witness.c
    api/router.c api/routes.c
    api/call/access.c api/call/authentication.c api/call/body.c api/call/budget.c api/call/call.c api/call/problem.c
    api/call/list_reply.c api/call/paging.c api/call/reply.c api/call/signed_commands.c api/call/unknown_members.c
    api/handlers/family/decline_and_wish.c api/handlers/family/duplicates.c api/handlers/family/twins.c
    api/handlers/family/family_commands.c api/handlers/family/new_application.c
    api/handlers/family/place_claims.c api/handlers/family/resting_application.c api/handlers/family/subscriptions.c
    api/handlers/public/demo.c api/handlers/public/entry_events.c api/handlers/public/event_query.c
    api/handlers/public/events.c
    api/handlers/public/health_and_metrics.c api/handlers/public/pages.c api/handlers/public/preview.c
    api/handlers/public/proofs.c api/handlers/public/queries.c api/handlers/public/territories.c
    api/handlers/public/witnesses.c
    api/handlers/staff/actor_listing.c api/handlers/staff/application_listing.c api/handlers/staff/batch.c
    api/handlers/staff/details_and_calendar.c api/handlers/staff/feeds.c api/handlers/staff/identity_numbers.c
    api/handlers/staff/invitation_links.c api/handlers/staff/invitations.c api/handlers/staff/kindergartens.c
    api/handlers/staff/kindergarten_overview.c
    api/handlers/staff/known_children.c api/handlers/staff/overview.c api/handlers/staff/pseudonyms.c
    api/handlers/staff/reassignment.c
    api/handlers/staff/staff.c api/handlers/staff/whatif.c api/handlers/staff/work_list.c
    api/operations/application_details.c api/operations/child_lookup.c api/operations/ledger_scan.c
    api/operations/command_pair.c
    api/operations/forbidden_commands.c api/operations/invitation_access.c api/operations/place_availability_times.c
    api/operations/preconditions.c api/operations/section_checks.c
    api/operations/seen_values.c api/operations/submit.c
    api/services/notifier_probe.c api/services/population_register.c api/services/pseudonym_readiness.c
    api/services/voter_probe.c api/services/write_probe.c
    api/state/actor_last_activity.c
    api/state/cluster_identity.c api/state/delayed_claims.c api/state/entry_times.c api/state/family_code_index.c
    api/state/past_position_cache.c api/state/read_your_writes.c api/state/recent_changes.c api/state/recent_entries.c
    api/state/response_cache.c api/state/territory_watch.c
    program/command.c program/service.c
    LINKS kz_pseudonyms kz_services kz_report kz_overview kz_replies kezek_client_uv kz_llhttp m)

target_compile_options(kz_gateway PRIVATE
    --embed-dir=${CMAKE_CURRENT_SOURCE_DIR} --embed-dir=${CMAKE_CURRENT_BINARY_DIR})
