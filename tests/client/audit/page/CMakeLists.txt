# SPDX-License-Identifier: Apache-2.0
set(platform ${PROJECT_SOURCE_DIR}/client/audit/page/platform)
kz_test(test_page_platform test_platform.c ${platform}/sha256.c ${platform}/sort.c
    LINKS kz_base PkgConfig::libcrypto)
kz_program(kz_verify_signatures verify_signatures.c LINKS kz_crypto)

if(NOT TARGET kezek-audit-page)
    return()
endif()
kz_audit_page(kz_audit_driver audit-driver.html ${CMAKE_CURRENT_SOURCE_DIR}/driver.js)
foreach(browser chromium firefox webkit)
    add_test(NAME page_engine_${browser}
        COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_engine.py ${PROJECT_BINARY_DIR} ${browser} Engine)
endforeach()
add_test(NAME page_limited_memory
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_engine.py ${PROJECT_BINARY_DIR} chromium LimitedMemory)
add_test(NAME page_reproducible
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_reproducible.py ${PROJECT_BINARY_DIR}/kezek-audit.html
        ${KZ_JANSSON_SOURCE})
set_tests_properties(page_engine_firefox page_engine_webkit page_limited_memory page_reproducible
    PROPERTIES LABELS release)

# kz_agreement(NAME BROWSER LABEL SCRIPT arguments...) repeats in the page whatever SCRIPT verifies.
function(kz_agreement name browser label script)
    add_test(NAME page_agrees_${name} COMMAND python3 ${PROJECT_SOURCE_DIR}/tests/client/audit/page/agreement.py
        ${PROJECT_BINARY_DIR} ${browser} ${PROJECT_SOURCE_DIR}/${script} ${ARGN})
    set_tests_properties(page_agrees_${name} PROPERTIES SKIP_RETURN_CODE 77 LABELS "${label}")
    set_property(TEST page_agrees_${name} PROPERTY ENVIRONMENT KEZEKD=$<TARGET_FILE:kezekd> KEZEK=$<TARGET_FILE:kezek>
        KEZEK_AUDIT=$<TARGET_FILE:kezek-audit> KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway> GOCACHE=${PROJECT_BINARY_DIR}/go)
endfunction()

set(audit $<TARGET_FILE:kezek-audit>)
foreach(name audit checkpoints contradictions exit_codes findings ledger_file sections signatures signed_part
        statements verdicts voter_histories witnesses)
    kz_agreement(${name} chromium release tests/client/audit/test_${name}.py ${audit})
endforeach()
set_property(TEST page_agrees_signed_part APPEND PROPERTY ENVIRONMENT KZ_SEEDS=60)
set_property(TEST page_agrees_voter_histories APPEND PROPERTY ENVIRONMENT KZ_SEEDS=12)
foreach(name verdicts signatures)
    kz_agreement(${name}_in_firefox firefox release tests/client/audit/test_${name}.py ${audit})
endforeach()
kz_agreement(honest_year chromium release tests/client/audit/test_honest_year.py ${audit} $<TARGET_FILE:kz_leader>)
kz_agreement(examples chromium release tests/client/audit/test_examples.py ${audit})
kz_agreement(restores chromium release tests/client/audit/test_restores.py)
kz_agreement(rewritten_ledger chromium release tests/cluster/witnesses.py RewrittenLedger)
kz_agreement(demonstration chromium release ops/demo/demonstrate.py --once
    --build ${PROJECT_BINARY_DIR} --directory ${CMAKE_CURRENT_BINARY_DIR}/demonstration)
file(GLOB archives CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/released/archives/*.tar.xz)
foreach(archive ${archives})
    get_filename_component(release ${archive} NAME_WE)
    kz_agreement(${release} chromium release tests/released/archives.py ${release}
        Archive.test_proofs_and_cluster_files_still_verify_the_ledgers)
endforeach()
