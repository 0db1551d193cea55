# SPDX-License-Identifier: Apache-2.0
# How every target of the project is compiled: kz_library(), kz_program(), kz_test() and kz_fuzz().

set(CMAKE_C_STANDARD 17)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

add_library(kz_options INTERFACE)
target_compile_definitions(kz_options INTERFACE _GNU_SOURCE KZ_VERSION="${PROJECT_VERSION}")
target_include_directories(kz_options INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_options(kz_options INTERFACE
    -Wall -Wextra -Wpedantic -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith
    -Wcast-qual -Wwrite-strings -Wvla -Wundef -Wformat=2 -Wimplicit-fallthrough -Wdouble-promotion
    -fno-strict-aliasing -fno-common -fstack-protector-strong)
target_link_options(kz_options INTERFACE -Wl,-z,relro,-z,now)
# Newer compilers warn of more, and must not keep anybody from building.
cmake_host_system_information(RESULT release QUERY DISTRIB_VERSION_CODENAME)
if(KZ_WERROR AND release STREQUAL bookworm)
    target_compile_options(kz_options INTERFACE -Werror)
endif()
if(KZ_SANITIZE)
    target_compile_options(kz_options INTERFACE -fsanitize=${KZ_SANITIZE} -fno-omit-frame-pointer
        -fno-sanitize-recover=all)
    target_link_options(kz_options INTERFACE -fsanitize=${KZ_SANITIZE})
endif()
if(KZ_FUZZ)
    target_compile_options(kz_options INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(KZ_COVERAGE)
    target_compile_options(kz_options INTERFACE -fprofile-instr-generate -fcoverage-mapping)
    target_link_options(kz_options INTERFACE -fprofile-instr-generate)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Release" OR CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
    target_compile_definitions(kz_options INTERFACE _FORTIFY_SOURCE=2)
endif()

# kz_library(NAME sources... [LINKS libraries...]): a static library of the project.
function(kz_library name)
    cmake_parse_arguments(arg "" "" "LINKS" ${ARGN})
    add_library(${name} STATIC ${arg_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PUBLIC kz_options ${arg_LINKS})
    set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON)
endfunction()

# kz_program(NAME sources... [LINKS libraries...]): a program, put into the build tree's bin/.
function(kz_program name)
    cmake_parse_arguments(arg "" "" "LINKS" ${ARGN})
    add_executable(${name} ${arg_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PRIVATE kz_options ${arg_LINKS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endfunction()

# kz_manual(PROGRAM SECTION): its manual page, made from its own help and installed.
function(kz_manual name section)
    set(page ${CMAKE_CURRENT_BINARY_DIR}/${name}.${section})
    set(maker ${PROJECT_SOURCE_DIR}/ops/cmake/manual)
    add_custom_command(OUTPUT ${page}
        COMMAND ${maker} $<TARGET_FILE:${name}> ${section} >${page}
        DEPENDS ${name} ${maker} ${maker}.awk)
    add_custom_target(${name}-manual ALL DEPENDS ${page})
    install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man${section})
endfunction()

# kz_test(NAME sources... [LINKS libraries...]): a cmocka program that ctest runs. A build that is
# optimized when it is linked (release) makes one only when asked by name: each is compiled once
# more as a whole then, all together for longer than the programs, and other builds run them.
function(kz_test name)
    cmake_parse_arguments(arg "" "" "LINKS" ${ARGN})
    add_executable(${name} ${arg_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PRIVATE kz_options PkgConfig::cmocka ${arg_LINKS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
    if(CMAKE_INTERPROCEDURAL_OPTIMIZATION)
        set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
    add_test(NAME ${name} COMMAND ${name})
endfunction()

# kz_shorten(tests...): these tests find KZ_SHORT=1 in their environment, and then run fewer seeds or
# a smaller load. In a build with a sanitizer, which the attacks use, they run at full size.
function(kz_shorten)
    if(NOT KZ_SANITIZE)
        set_property(TEST ${ARGN} APPEND PROPERTY ENVIRONMENT KZ_SHORT=1)
    endif()
endfunction()

# kz_attacks_only(tests...): `ops/test` leaves these tests out. They run from the release build and under sanitizers.
function(kz_attacks_only)
    if(NOT KZ_SANITIZE)
        set_property(TEST ${ARGN} APPEND PROPERTY LABELS release)
    endif()
endfunction()

# kz_long_test(NAME sources... [LINKS libraries...]): a cmocka program with the label `release`,
# which the attacks run. It exists only in a build that is optimized when it is linked (release).
function(kz_long_test name)
    if(NOT CMAKE_INTERPROCEDURAL_OPTIMIZATION)
        return()
    endif()
    kz_test(${name} ${ARGN})
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL OFF)
    set_tests_properties(${name} PROPERTIES LABELS release)
endfunction()

# kz_fuzz(NAME DECODER file source [LINKS libraries...]): a libFuzzer program over the corpus
# tests/fuzz/corpus/NAME; DECODER names the source files whose line coverage is reported
# (tests/fuzz/run). Built only with KZ_FUZZ.
function(kz_fuzz name)
    if(NOT KZ_FUZZ)
        return()
    endif()
    cmake_parse_arguments(arg "" "" "DECODER;LINKS" ${ARGN})
    add_executable(${name} ${arg_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PRIVATE kz_options ${arg_LINKS})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/fuzz)
    list(JOIN arg_DECODER " " decoder)
    set_property(TARGET kz_options APPEND PROPERTY KZ_FUZZ_TARGETS "${name} ${decoder}")
endfunction()

# What tests/fuzz/run reads: a line for each fuzz target, its name and its decoder's files. Written
# whole each time the build system is generated.
if(KZ_FUZZ)
    file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/fuzz-targets.txt
        CONTENT "$<JOIN:$<TARGET_PROPERTY:kz_options,KZ_FUZZ_TARGETS>,\n>\n")
endif()
