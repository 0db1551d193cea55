# SPDX-License-Identifier: Apache-2.0
foreach(name book channels mail_login typed_text)
    kz_test(test_notifier_${name} test_${name}.c LINKS kz_notifier)
endforeach()
foreach(name store store_damage store_faults)
    kz_test(test_notifier_${name} test_${name}.c store_fixture.c faulty_disk.c LINKS kz_notifier)
endforeach()
foreach(name dispatcher transitions)
    kz_test(test_notifier_${name} test_${name}.c LINKS kz_notifier kz_rules_check)
endforeach()
target_compile_definitions(test_notifier_channels PRIVATE
    EXAMPLE_PATH="${PROJECT_SOURCE_DIR}/ops/systemd/messages.conf.example")
target_compile_definitions(test_notifier_transitions PRIVATE
    KZ_NOTIFICATIONS_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/notifications.md")
