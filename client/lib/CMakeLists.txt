# SPDX-License-Identifier: Apache-2.0
# Parent projects link the targets of this file by name, so the names never change.
add_subdirectory(trust)

kz_library(kezek_client
    answer_decode.c blocking.c buffer.c client.c client_lifecycle.c command_convert.c connection.c dial.c endpoints.c
    errors_and_versioning.c family_code.c guard.c lookup_wait.c membership_changes.c node_link.c pending_requests.c
    queries.c request_token.c submit.c tls_session.c watch.c
    LINKS kz_protocol kz_resolver kz_trust kz_crypto)
target_include_directories(kezek_client PUBLIC ${PROJECT_SOURCE_DIR}/client/include)

# The shared libraries that client programs link: libkezek.so.1 and, for programs with a libuv loop, also
# libkezek_uv.so.1. They export only the kezek_* symbols, so the internal libraries may change in any release. Their
# version number is independent of the project's, and is read from kezek.h.
set(HEADER ${PROJECT_SOURCE_DIR}/client/include/kezek/kezek.h)
file(STRINGS ${HEADER} NUMBERS REGEX "^#define KEZEK_VERSION_[A-Z]+ [0-9]+")
string(REGEX REPLACE "[^0-9;]" "" NUMBERS "${NUMBERS}")
list(JOIN NUMBERS . KEZEK_VERSION)
list(GET NUMBERS 0 KEZEK_VERSION_MAJOR)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${HEADER})
set(EXPORTS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)

add_library(kezek_shared SHARED $<TARGET_OBJECTS:kezek_client>)
target_link_libraries(kezek_shared PRIVATE $<BUILD_INTERFACE:kz_options> $<BUILD_INTERFACE:kz_protocol>
    $<BUILD_INTERFACE:kz_resolver> $<BUILD_INTERFACE:kz_trust> $<BUILD_INTERFACE:kz_crypto>)
set_target_properties(kezek_shared PROPERTIES OUTPUT_NAME kezek EXPORT_NAME kezek)
add_library(kezek::kezek ALIAS kezek_shared)
set(LIBRARIES kezek_shared)

# dlclose() must not unload the library, because one of its threads may still be waiting for a DNS lookup.
target_link_options(kezek_shared PRIVATE -Wl,-z,nodelete)

# The libuv adapter is optional in a subproject.
if(TARGET PkgConfig::libuv)
    kz_library(kezek_client_uv
        uv.c
        LINKS kezek_client PkgConfig::libuv)

    # A program that links this library has its own libuv loop, so libuv is part of the link interface.
    add_library(kezek_uv_shared SHARED $<TARGET_OBJECTS:kezek_client_uv>)
    target_link_libraries(kezek_uv_shared
        PRIVATE $<BUILD_INTERFACE:kz_options> $<BUILD_INTERFACE:PkgConfig::libuv>
        PUBLIC kezek_shared
        INTERFACE uv)
    set_target_properties(kezek_uv_shared PROPERTIES OUTPUT_NAME kezek_uv EXPORT_NAME uv)
    add_library(kezek::uv ALIAS kezek_uv_shared)
    list(APPEND LIBRARIES kezek_uv_shared)
endif()

foreach(library ${LIBRARIES})
    set_target_properties(${library} PROPERTIES
        VERSION ${KEZEK_VERSION} SOVERSION ${KEZEK_VERSION_MAJOR} LINK_DEPENDS ${EXPORTS})
    target_link_options(${library} PRIVATE -Wl,--version-script=${EXPORTS})
    target_include_directories(${library} INTERFACE
        $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/client/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endforeach()

# ---- The libraries, their headers, and the package files for find_package(kezek) ----

# A subproject installs these only on request. It still needs the rules, because CMake refuses to export a parent's
# library that links libkezek unless libkezek is exported too.
set(ON_REQUEST "")
if(NOT KZ_BUILD_ALL)
    set(ON_REQUEST COMPONENT kezek EXCLUDE_FROM_ALL)
endif()
install(TARGETS ${LIBRARIES} EXPORT kezek LIBRARY ${ON_REQUEST})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/include/kezek DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} ${ON_REQUEST})

set(PACKAGE ${CMAKE_INSTALL_LIBDIR}/cmake/kezek)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(kezek-config-version.cmake
    VERSION ${KEZEK_VERSION} COMPATIBILITY SameMajorVersion)
install(EXPORT kezek FILE kezek-config.cmake NAMESPACE kezek:: DESTINATION ${PACKAGE} ${ON_REQUEST})
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/kezek-config-version.cmake DESTINATION ${PACKAGE} ${ON_REQUEST})

if(NOT KZ_BUILD_ALL)
    return()
endif()

# ---- The examples, and the package files for pkg-config ----

foreach(example feed http portal uv)
    install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/examples/${example} DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples)
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/client/services/gateway/openapi.json DESTINATION ${CMAKE_INSTALL_DOCDIR})

# The .pc files compute the prefix from their own location, so they work under any installation prefix.
cmake_path(RELATIVE_PATH CMAKE_INSTALL_PREFIX
    BASE_DIRECTORY ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig OUTPUT_VARIABLE PREFIX_FROM_PC)
foreach(name libkezek libkezek_uv)
    configure_file(${name}.pc.in ${name}.pc @ONLY)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.pc
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
endforeach()

# ---- Manual pages, generated from the comments in the public headers ----

set(MANUAL ${CMAKE_CURRENT_BINARY_DIR}/manual)
set(MAKER ${CMAKE_CURRENT_SOURCE_DIR}/manual.awk)
file(GLOB HEADERS CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/client/include/kezek/*.h)
add_custom_command(OUTPUT ${MANUAL}/libkezek.3
    COMMAND ${CMAKE_COMMAND} -E rm -rf ${MANUAL}
    COMMAND ${CMAKE_COMMAND} -E make_directory ${MANUAL}
    COMMAND awk -v folder=${MANUAL} -v version=${KEZEK_VERSION} -f ${MAKER} ${HEADERS}
    DEPENDS ${HEADERS} ${MAKER} VERBATIM)
add_custom_target(kezek-library-manual ALL DEPENDS ${MANUAL}/libkezek.3)
install(DIRECTORY ${MANUAL}/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man3)
