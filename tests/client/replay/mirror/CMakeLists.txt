# SPDX-License-Identifier: Apache-2.0
kz_test(test_mirror_index_waits test_index_waits.c LINKS kz_mirror)
kz_test(test_mirror_replica test_replica.c LINKS kz_mirror)
kz_test(test_mirror_syncs test_syncs.c LINKS kz_mirror kz_durable_operation)

if(TARGET kezekd)
    foreach(name follow lies past story voters)
        add_test(NAME follower_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
        set_tests_properties(follower_${name} PROPERTIES
            ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>")
    endforeach()
    set_tests_properties(follower_follow PROPERTIES COST 20)
    add_test(NAME follower_files COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_health.py Files)
    add_test(NAME follower_health COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_health.py Lasting)
    set_tests_properties(follower_files follower_health PROPERTIES
        ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>")
    set_tests_properties(follower_health PROPERTIES LABELS release SKIP_RETURN_CODE 77)
endif()

# A sanitizer's runtime has an allocator of its own, and must be loaded first.
if(TARGET kezek-gateway AND NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    add_library(kezek-loop-without-memory MODULE loop_without_memory.c)
    target_link_libraries(kezek-loop-without-memory PRIVATE kz_options ${CMAKE_DL_LIBS})
    set_target_properties(kezek-loop-without-memory PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    add_test(NAME follower_event_loop COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_event_loop.py
        $<TARGET_FILE:kezek-gateway> $<TARGET_FILE:kezek-audit> $<TARGET_FILE:kezek-loop-without-memory>)
    set_tests_properties(follower_event_loop PROPERTIES LABELS processes)
endif()
