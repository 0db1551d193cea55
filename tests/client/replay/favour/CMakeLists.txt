# SPDX-License-Identifier: Apache-2.0
set(python_path ${PROJECT_SOURCE_DIR}/tests/client/audit:${PROJECT_SOURCE_DIR}/tests/statemachine/rules)
foreach(name abuses concealment erasure mistakes open_places ranking reorganising selection against_model)
    add_test(NAME test_favour_${name}
        COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py $<TARGET_FILE:kezek-audit>)
    set_tests_properties(test_favour_${name} PROPERTIES
        ENVIRONMENT "PYTHONPATH=${python_path};PYTHONDONTWRITEBYTECODE=1")
endforeach()
kz_shorten(test_favour_against_model)

kz_test(test_favour_cost test_cost.c LINKS kz_favour)
foreach(name application_map_get facts_equal facts_wish_rank machine_next_places_for)
    target_link_options(test_favour_cost PRIVATE -Wl,--wrap=kz_${name})
endforeach()

kz_suite(quick test_favour_abuses test_favour_concealment NEEDS kezek-audit)
