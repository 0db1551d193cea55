# SPDX-License-Identifier: Apache-2.0
foreach(name book channels mail_login outbox typed_text)
    kz_test(test_notifier_${name} test_${name}.c LINKS kz_notifier)
endforeach()
kz_library(kz_store_fixture store_fixture.c LINKS kz_notifier kz_faulty_disk PkgConfig::cmocka)
foreach(name store store_damage store_faults)
    kz_test(test_notifier_${name} test_${name}.c LINKS kz_store_fixture)
endforeach()
kz_test(test_notifier_syncs test_syncs.c LINKS kz_store_fixture kz_durable_operation)
kz_long_only(test_notifier_store_faults)
foreach(name deadline_news dispatcher section_news)
    kz_test(test_notifier_${name} test_${name}.c dispatcher_fixture.c LINKS kz_notifier kz_rules_check)
endforeach()
kz_suite(quick test_notifier_dispatcher test_notifier_store_damage)
kz_test(test_notifier_transitions test_transitions.c LINKS kz_notifier kz_rules_check)
target_compile_definitions(test_notifier_channels PRIVATE
    EXAMPLE_PATH="${PROJECT_SOURCE_DIR}/ops/systemd/messages.conf.example")
target_compile_definitions(test_notifier_transitions PRIVATE
    KZ_NOTIFICATIONS_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/notifications.md")

if(NOT TARGET kezekd)
    return()
endif()
foreach(name mail_command recipients signed_bodies)
    add_test(NAME notifier_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
    set_tests_properties(notifier_${name} PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
endforeach()
add_test(NAME notifier_decisions COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_decisions.py Decisions)
add_test(NAME notifier_decisions_lifetime COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_decisions.py Lifetime Retention)
set_tests_properties(notifier_decisions notifier_decisions_lifetime PROPERTIES ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
kz_long_only(notifier_decisions_lifetime)
