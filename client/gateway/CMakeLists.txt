# SPDX-License-Identifier: Apache-2.0
include(KezekLlhttp)

# Embed the OpenAPI description of the HTTP API in a generated header, as a byte array.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
file(READ openapi.json bytes HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
file(CONFIGURE OUTPUT include/client/gateway/openapi.h
    CONTENT "static const unsigned char openapi[] = {@bytes@};\n" @ONLY)

# This library contains all of kezek-gateway except main(), so that tests can link it.
kz_library(kz_gateway
    config_check.c options.c service.c static_files.c
    api/actor_last_activity.c api/application_details.c api/authentication.c api/cluster_clock.c api/cluster_identity.c
    api/family_code_index.c api/jws.c api/load_shedding.c api/past_position_cache.c api/place_availability_times.c
    api/rate_limit.c api/read_your_writes.c api/recent_entries.c api/reply.c api/response_cache.c api/router.c
    api/territory_watch.c api/notifier_probe.c api/pseudonym_readiness.c api/signed_commands.c api/submit.c
    api/delayed_claims.c
    api/population_register.c api/refusal_reasons.c api/handlers/new_application.c api/handlers/overview.c
    api/handlers/decline_and_stop.c api/handlers/details_and_calendar.c api/handlers/kindergartens.c
    api/handlers/demo.c api/handlers/events.c api/handlers/family_commands.c api/handlers/health_and_metrics.c
    api/handlers/pages.c api/handlers/place_claims.c api/handlers/preview.c api/handlers/proofs.c
    api/handlers/pseudonyms.c api/handlers/queries.c api/handlers/staff.c api/handlers/subscriptions.c
    api/handlers/known_children.c api/handlers/resting_application.c api/handlers/whatif.c api/handlers/work_list.c
    api/invitation_access.c api/territory_access.c api/handlers/invitation_links.c api/handlers/invitations.c
    details/directory.c details/search_text.c details/territory_index.c
    views/territory_list.c views/territory_search.c api/handlers/territories.c
    invitations/file_format.c invitations/invitation.c invitations/store.c views/invitations.c
    http/connections_per_address.c http/cors.c http/ip_address.c http/request.c http/response.c http/server.c
    http/curl_transfers.c
    witness/add_checkpoint.c witness/state_file.c witness/submitter.c witness/witness.c api/handlers/witnesses.c
    ipc/client.c ipc/program_runner.c ipc/server.c
    notify/change_feed.c notify/dispatcher.c notify/metrics.c notify/process.c notify/push_key_check.c
    notify/territory_pass.c notify/channels/external_program.c notify/channels/mail.c
    notify/channels/mail_format.c notify/channels/mail_login.c notify/channels/mail_reply.c
    notify/channels/mail_session.c notify/channels/mail_threads.c notify/channels/push_services.c
    notify/channels/web_push.c
    notify/contacts/contact_store.c notify/contacts/retention.c notify/contacts/staff_log.c
    notify/contacts/stored_numbers.c notify/contacts/typed_text.c
    notify/content/due_notification.c notify/content/notification.c notify/content/subscription.c
    notify/content/templates.c notify/content/transitions.c
    notify/requests/contacts.c notify/requests/handler.c notify/requests/mask.c notify/requests/reminders.c
    notify/requests/request.c notify/requests/responses.c notify/requests/subscriptions.c notify/requests/unreached.c
    notify/store/database.c notify/store/database_file.c notify/store/database_schema.c notify/store/store_v1.c
    notify/store/subscription_rows.c notify/store/subscription_store.c
    pseudonyms/client.c pseudonyms/iin.c pseudonyms/key_file.c pseudonyms/recorded_fingerprint.c pseudonyms/server.c
    views/application.c views/calendar_reminder.c views/date_text.c views/forecast.c views/local_time.c views/places.c
    views/position_changes.c views/preview.c views/queue.c views/referrals.c views/territory_and_kindergarten.c
    views/kindergarten_management.c
    views/actors.c views/actor_search.c api/handlers/actor_listing.c
    views/children.c views/demand.c views/demand_counts.c views/wishless_counts.c views/work_list.c
    views/queue_map.c views/admission.c views/ending.c api/handlers/application_listing.c
    whatif/family_model.c whatif/launcher.c whatif/place_statistics.c whatif/process.c whatif/recorded_timelines.c
    whatif/renumbering.c whatif/rerun.c whatif/simulation.c
    LINKS kz_process kz_mirror kz_statemachine kz_explain kz_json kz_catalogue kz_report kz_crypto kezek_client_uv
          kz_overview PkgConfig::jansson PkgConfig::libcurl PkgConfig::libuv PkgConfig::sqlite3 kz_llhttp m)

target_include_directories(kz_gateway PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/include)

kz_program(kezek-gateway main.c LINKS kz_gateway)
install(TARGETS kezek-gateway RUNTIME DESTINATION ${CMAKE_INSTALL_SBINDIR})
kz_manual(kezek-gateway 8)

# kezek-town is a script that runs an example territory with Kezek's programs. The build copies it into bin/, next to
# those programs, and generates its manual page.
set(script ${PROJECT_SOURCE_DIR}/client/examples/town/kezek-town)
set(town ${PROJECT_BINARY_DIR}/bin/kezek-town)
set(page ${CMAKE_CURRENT_BINARY_DIR}/kezek-town.1)
set(maker ${PROJECT_SOURCE_DIR}/ops/cmake/manual)
add_custom_command(OUTPUT ${page}
    COMMAND ${CMAKE_COMMAND} -E copy ${script} ${town}
    COMMAND ${maker} ${town} 1 >${page}
    DEPENDS ${script} kezek ${maker} ${maker}.awk)
add_custom_target(kezek-town ALL DEPENDS ${page})
install(PROGRAMS ${script} TYPE BIN)
install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
