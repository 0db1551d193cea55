# SPDX-License-Identifier: Apache-2.0
kz_test(test_bench test_bench.c LINKS kz_bench_common)
add_test(NAME bench_usage
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_usage.py $<TARGET_FILE:kezek-bench>)

add_test(NAME bench_compare COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_compare.py ${PROJECT_BINARY_DIR})
add_test(NAME bench_generator COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_generator.py ${PROJECT_BINARY_DIR})
add_test(NAME bench_loads COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_loads.py ${PROJECT_BINARY_DIR})
set_tests_properties(bench_loads PROPERTIES LABELS processes)
set_tests_properties(bench_loads PROPERTIES COST 60) # `rush` waits, idle, for the next minute of the clock
kz_long_only(bench_loads)
