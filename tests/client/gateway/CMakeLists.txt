# SPDX-License-Identifier: Apache-2.0
add_subdirectory(whatif)

kz_test(test_gateway_ip_address test_ip_address.c LINKS kz_gateway)
kz_test(test_gateway_invitation_store test_invitation_store.c LINKS kz_gateway)
target_compile_definitions(test_gateway_invitation_store PRIVATE
    GOLDEN_PATH="${PROJECT_SOURCE_DIR}/tests/fuzz/corpus/fuzz_invitations/golden")
kz_test(test_gateway_program_runner test_program_runner.c LINKS kz_gateway)
kz_test(test_gateway_witness witness/test_witness.c LINKS kz_gateway)
kz_test(test_gateway_demand_counts test_demand_counts.c LINKS kz_gateway kz_rules_check)
kz_test(test_gateway_work_pages test_work_pages.c LINKS kz_gateway kz_rules_check)
kz_test(test_gateway_many_territories test_many_territories.c LINKS kz_gateway kz_rules_check)
# The test forbids only the gateway's calls. LLD would also wrap those within the file that defines the function.
target_link_options(test_gateway_many_territories PRIVATE -fuse-ld=bfd
    -Wl,--wrap=kz_machine_kindergarten_at,--wrap=kz_machine_next_kindergarten)
foreach(name access credentials)
    kz_test(test_gateway_${name} test_${name}.c caller_fixture.c LINKS kz_gateway kz_rules_check)
    target_link_options(test_gateway_${name} PRIVATE -Wl,--wrap=kz_mirror_machine,--wrap=kz_call_view,--wrap=time
        -Wl,--wrap=kz_call_is_retry,--wrap=kz_cluster_clock_is_known,--wrap=kz_cluster_id)
endforeach()
kz_test(test_gateway_cluster_clock test_cluster_clock.c LINKS kz_gateway_base)
kz_test(test_gateway_delayed_claims test_delayed_claims.c LINKS kz_gateway)
kz_test(test_gateway_bulk_share test_bulk_share.c LINKS kz_gateway)
kz_test(test_gateway_fair_queue test_fair_queue.c LINKS kz_gateway)
kz_test(test_gateway_rate_limit test_rate_limit.c LINKS kz_gateway)
kz_test(test_gateway_response_cache test_response_cache.c LINKS kz_gateway)
kz_test(test_gateway_search_text test_search_text.c LINKS kz_gateway)
target_compile_definitions(test_gateway_search_text PRIVATE
    SPELLINGS_PATH="${CMAKE_CURRENT_SOURCE_DIR}/search_spellings.txt")

# A gateway beside real nodes.
add_test(NAME gateway_interface COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_interface.py ${PROJECT_BINARY_DIR}/interface)
if(NOT TARGET kezekd)
    return()
endif()
function(kz_gateway_test name script)
    add_test(NAME gateway_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
    set_tests_properties(gateway_${name} PROPERTIES SKIP_RETURN_CODE 77 ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;GOCACHE=${PROJECT_BINARY_DIR}/go;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>;KEZEK_VILLAGE=$<TARGET_FILE:kezek-village>;KEZEK_PAGES=$<$<TARGET_EXISTS:kezek-portal>:${PROJECT_BINARY_DIR}/portal>")
endfunction()
foreach(name actor_listing batch budgets bulk_history caching check_config closure contacts demo details disconnections documents events fairness families faults head_rights history history_model http invitations logging lost_keys mail_channel mail_confirmation mail_servers messages mounted_keys nginx notifications notifications_year number_ranges opening_hour overview page_paths paging partners past past_places advice population proxies pseudonym_keys published push_channel put_back reassignment register rejections reorganising rush sample second_signal section_notifications sections seen settings staff territories territory_addresses transfer_history transfer_notifications transfers wishes work_list)
    kz_gateway_test(${name} test_${name}.py)
endforeach()
kz_gateway_test(fetch test_fetch.py Fetch)
kz_gateway_test(fetch_outages test_fetch.py Outages)
kz_long_only(gateway_fetch_outages)
kz_gateway_test(claims test_claims.py OpenPlaces)
kz_gateway_test(claims_opening_hour test_claims.py OpeningHour)
kz_long_only(gateway_claims_opening_hour)
kz_gateway_test(swapped_options test_swapped_options.py)
kz_gateway_test(client_mistakes test_client_mistakes.py)
kz_gateway_test(resumed_streams test_resumed_streams.py -k each_kind)
kz_gateway_test(resumed_streams_lag test_resumed_streams.py -k only_lag)
kz_long_only(gateway_resumed_streams_lag)
kz_gateway_test(section_heads test_section_heads.py)
kz_gateway_test(frozen_disk test_frozen_disk.py)
kz_gateway_test(long_lists test_long_lists.py)
kz_gateway_test(lapses test_lapses.py Mistakes)
kz_gateway_test(lapses_outage test_lapses.py Outage Forecast)
kz_long_only(gateway_lapses_outage)
kz_gateway_test(readiness test_readiness.py Verdicts)
kz_gateway_test(readiness_disks test_readiness.py Disks)
kz_gateway_test(readiness_firewall test_readiness.py Firewall)
kz_gateway_test(readiness_outages test_readiness.py Outages)
set_tests_properties(gateway_readiness_disks gateway_readiness_firewall gateway_readiness_outages PROPERTIES LABELS release)
kz_gateway_test(too_old test_too_old.py)
kz_gateway_test(several_actors test_several_actors.py)
kz_gateway_test(own_failures test_own_failures.py Revocation)
kz_gateway_test(own_failures_long test_own_failures.py Families Staff Portals)
kz_gateway_test(outdated test_outdated.py CutOff)
kz_gateway_test(outdated_long test_outdated.py Quorum Portals)
kz_long_only(gateway_outdated_long)
kz_gateway_test(silent_resolver test_silent_resolver.py)
set_tests_properties(gateway_own_failures_long gateway_silent_resolver PROPERTIES LABELS release)
kz_gateway_test(rights test_rights.py Coverage Rights)
kz_gateway_test(rights_posts test_rights.py Posts)
set_tests_properties(gateway_mail_confirmation gateway_mail_servers PROPERTIES LABELS release)
set_property(TEST gateway_notifications_year APPEND PROPERTY ENVIRONMENT KZ_SHORT=1)
add_test(NAME gateway_notifications_year_long COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_notifications_year.py)
set_tests_properties(gateway_notifications_year_long PROPERTIES LABELS release TIMEOUT 1200 COST 300 ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
# These run the portal's functions, so they need its npm packages.
if(TARGET kezek-portal)
    # The library is preloaded into the gateway, so it must not have the sanitizers of kz_options.
    add_library(kezek-time-skip MODULE months/time_skip.c)
    target_compile_definitions(kezek-time-skip PRIVATE _GNU_SOURCE)
    target_link_libraries(kezek-time-skip PRIVATE ${CMAKE_DL_LIBS})
    set_target_properties(kezek-time-skip PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin
        INTERPROCEDURAL_OPTIMIZATION OFF C_VISIBILITY_PRESET default)
    kz_gateway_test(months test_months.py Short)
    kz_gateway_test(months_long test_months.py Seeds)
    set_tests_properties(gateway_months PROPERTIES COST 20 LABELS tests/client/notifier)
    set_tests_properties(gateway_months_long PROPERTIES LABELS release TIMEOUT 1800 COST 300)
endif()
kz_shorten(gateway_invitations gateway_rights gateway_rights_posts gateway_transfer_notifications)
kz_long_only(gateway_fairness gateway_history_model gateway_notifications_year)
# It must open 10,000 connections before the first one reaches the gateway's idle timeout.
set_tests_properties(gateway_fairness PROPERTIES RUN_SERIAL ON)
kz_long_only(gateway_disconnections) # CI runs it under the address sanitizer.
set_tests_properties(gateway_disconnections gateway_put_back gateway_rights gateway_rights_posts PROPERTIES COST 20)
add_test(NAME gateway_witness_client COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_witness_client.py WitnessClient)
add_test(NAME gateway_witness_ahead COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_witness_client.py LargerTree Pacing)
set_tests_properties(gateway_witness_client gateway_witness_ahead PROPERTIES ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
kz_long_only(gateway_witness_ahead)

kz_suite(quick gateway_families gateway_faults gateway_messages gateway_rights gateway_staff
    NEEDS kezekd kezek kezek-audit kezek-gateway)

# `ops/test client/notifier` also runs these tests, which start a notifier or check its configuration.
foreach(name budgets check_config contacts lost_keys mail_channel messages notifications paging pseudonym_keys
        push_channel readiness rights rights_posts sample section_notifications transfer_notifications work_list)
    set_property(TEST gateway_${name} APPEND PROPERTY LABELS tests/client/notifier)
endforeach()
