# SPDX-License-Identifier: Apache-2.0
# Programs and data of the released commits beside today's.
if(NOT TARGET kezekd)
    return()
endif()

# kz_released_tests(PREFIX COMMIT LABEL names...): PREFIX_build builds the commit, and PREFIX_NAME runs NAME.py against it.
function(kz_released_tests prefix commit label)
    add_test(NAME ${prefix}_build COMMAND ${PROJECT_SOURCE_DIR}/ops/released ${commit})
    set_tests_properties(${prefix}_build PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_SETUP ${prefix} LABELS "${label}" COST 200)
    foreach(name ${ARGN})
        add_test(NAME ${prefix}_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py)
        set_tests_properties(${prefix}_${name} PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_REQUIRED ${prefix} LABELS "${label}"
            ENVIRONMENT "KEZEKD=$<TARGET_FILE:kezekd>;KZ_RELEASED=${commit}")
    endforeach()
endfunction()

kz_program(kezek-year year.c LINKS kz_statemachine kz_json)
kz_program(kezek-library-calls library_calls.c LINKS kezek_client PkgConfig::cmocka)

set(every change_index directory health mixed proofs restore stored_data watching)
if(NOT KZ_SANITIZE) # A program without a sanitizer can not load a library with one.
    list(APPEND every library)
endif()
kz_released_tests(released 131c91d "" ${every} actors earlier_year endpoints enrolled_twin members notifier)
# The earlier releases run in the long suite, so that CI builds only one old commit.
kz_released_tests(released_57999c4 57999c4 release ${every} actors earlier_year endpoints held_bulletin members notifier)
kz_released_tests(released_3b42e97 3b42e97 release ${every} actors endpoints members new_rules notifier)
kz_released_tests(released_58186e3 58186e3 release ${every} actors endpoints members new_rules notifier)
kz_released_tests(released_623385f 623385f release ${every} actors members new_rules older_rules subscriptions)
kz_released_tests(released_9111fb5 9111fb5 release ${every} addresses leaders new_rules)
