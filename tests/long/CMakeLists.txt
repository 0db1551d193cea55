# SPDX-License-Identifier: Apache-2.0
# The stages of `ops/test long`, as the tests of a separate project. The script `stage` has their commands.
cmake_minimum_required(VERSION 4.4)
project(kezek_long_suite LANGUAGES NONE)
enable_testing()

# kz_stages(names... [AFTER stage] [LANE name])
# A stage runs only if the stage AFTER has passed. The stages of one lane run one at a time, and are started in
# preference to stages without a lane. Only the background lane runs beside quiet_faults.
function(kz_stages)
    cmake_parse_arguments(PARSE_ARGV 0 stage "" "AFTER;LANE" "")
    foreach(name ${stage_UNPARSED_ARGUMENTS})
        add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/stage ${name})
        set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 14400 FIXTURES_SETUP ${name}
            FIXTURES_REQUIRED "${stage_AFTER}")
        if(stage_LANE)
            set_tests_properties(${name} PROPERTIES RESOURCE_LOCK ${stage_LANE} COST 100000)
        endif()
        if(TEST quiet_faults AND NOT name STREQUAL quiet_faults AND NOT stage_LANE STREQUAL background)
            set_tests_properties(${name} PROPERTIES DEPENDS quiet_faults)
        endif()
    endforeach()
endfunction()

# This build also installs the portal's npm packages, which the other builds and the linters share.
kz_stages(release_build)
kz_stages(quiet_faults AFTER release_build)

# Each of these keeps all cores busy.
kz_stages(address_sanitizer thread_sanitizer mutants AFTER release_build LANE processor)
kz_stages(fuzzing AFTER fuzzing_build LANE processor)
kz_stages(release_tests webkit demonstration AFTER release_build LANE processor)

# These lower their own priority.
kz_stages(fuzzing_build analyzers equal_traces AFTER release_build LANE background)

kz_stages(package debian_12 debian_13 plain_build podman AFTER release_build LANE packages)

# These mostly wait for their machines.
execute_process(COMMAND python3 -B -c "import setup_town; print(*setup_town.SCENARIOS, sep=';', end='')"
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/../cluster OUTPUT_VARIABLE scenarios COMMAND_ERROR_IS_FATAL ANY)
list(TRANSFORM scenarios PREPEND town.)
kz_stages(guide ${scenarios} AFTER package)
