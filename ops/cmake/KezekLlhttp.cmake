# SPDX-License-Identifier: Apache-2.0
# Defines the target kz_llhttp for llhttp, the HTTP parser, or adds it to the list `missing`. Debian 13 provides it as a
# library (libllhttp-dev). Debian 12 provides only its C sources (node-llhttp), which are then compiled here.

if(PKG_CONFIG_FOUND)
    pkg_check_modules(llhttp QUIET IMPORTED_TARGET libllhttp)
endif()
if(llhttp_FOUND)
    add_library(kz_llhttp INTERFACE)
    target_link_libraries(kz_llhttp INTERFACE PkgConfig::llhttp)
    return()
endif()

find_path(LLHTTP_SOURCES llhttp.c PATHS /usr/share/llhttp NO_DEFAULT_PATH)
find_path(LLHTTP_HEADERS llhttp.h PATHS /usr/share/include/llhttp NO_DEFAULT_PATH)
if(NOT LLHTTP_SOURCES OR NOT LLHTTP_HEADERS)
    list(APPEND missing "libllhttp (libllhttp-dev, or node-llhttp on Debian 12)")
    return()
endif()
add_library(kz_llhttp STATIC ${LLHTTP_SOURCES}/api.c ${LLHTTP_SOURCES}/http.c ${LLHTTP_SOURCES}/llhttp.c)
target_include_directories(kz_llhttp SYSTEM PUBLIC ${LLHTTP_HEADERS})
target_compile_options(kz_llhttp PRIVATE ${KZ_HARDENING})
target_compile_definitions(kz_llhttp PUBLIC LLHTTP_STRICT_MODE=1)
set_target_properties(kz_llhttp PROPERTIES POSITION_INDEPENDENT_CODE ON)
