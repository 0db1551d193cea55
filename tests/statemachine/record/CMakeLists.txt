# SPDX-License-Identifier: Apache-2.0
# What the tests of records and of lines share.
kz_library(kz_record_testing
    golden.c random_entry.c
    LINKS kz_record PkgConfig::cmocka)
target_compile_definitions(kz_record_testing
    PRIVATE KZ_GOLDEN_FILE="${CMAKE_CURRENT_SOURCE_DIR}/golden/records.txt")

kz_test(test_date test_date.c LINKS kz_record)
kz_test(test_golden test_golden.c LINKS kz_record_testing)
kz_test(test_record test_record.c LINKS kz_record_testing)
kz_test(test_words test_words.c LINKS kz_record)

kz_test(test_format_page test_format_page.c LINKS kz_record)
target_compile_definitions(test_format_page
    PRIVATE KZ_FORMAT_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/ledger-format.md")

kz_test(test_record_versions test_versions.c LINKS kz_statemachine)
target_compile_definitions(test_record_versions PRIVATE KZ_LATEST_RELEASE="${PROJECT_VERSION}")

add_test(NAME record_new_setting COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_new_setting.py ${CMAKE_C_COMPILER})
kz_suite(unit record_new_setting)
