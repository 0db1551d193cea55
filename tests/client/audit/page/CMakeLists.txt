# SPDX-License-Identifier: Apache-2.0
set(platform ${PROJECT_SOURCE_DIR}/client/audit/page/platform)
kz_library(kz_json_comparison json_comparison.c ${platform}/json_parse.c ${platform}/json_value.c LINKS kz_base)
kz_test(test_page_platform test_platform.c ${platform}/sha256.c ${platform}/sort.c
    LINKS kz_json_comparison PkgConfig::libcrypto)
kz_program(kz_verify_signatures verify_signatures.c LINKS kz_crypto)

if(NOT TARGET kezek-audit-page)
    return()
endif()
kz_audit_page(kz_audit_driver audit-driver.html ${CMAKE_CURRENT_SOURCE_DIR}/driver.js)
foreach(browser chromium firefox)
    add_test(NAME page_engine_${browser}
        COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_engine.py ${PROJECT_BINARY_DIR} ${browser})
endforeach()
add_test(NAME page_reproducible
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_reproducible.py ${PROJECT_BINARY_DIR}/kezek-audit.html)
set_tests_properties(page_engine_firefox page_reproducible PROPERTIES LABELS release)
