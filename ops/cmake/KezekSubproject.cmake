# SPDX-License-Identifier: Apache-2.0
# Builds only libkezek, for a parent project that adds Kezek with FetchContent or add_subdirectory().
#
# The parent's flags, tests and default installation stay unchanged. Every target, function and cache entry that this
# file adds has "kz_" or "kezek" in its name, except those of CMake's own search for a C compiler and pkg-config.

find_package(PkgConfig REQUIRED)

# kz_find_package(NAME[>=VERSION])
# Defines PkgConfig::NAME in Kezek's directories, unless the parent has defined it. The results are cached under Kezek's
# prefix, because an entry such as jansson_FOUND would affect the parent's own search.
function(kz_find_package module)
    string(REGEX REPLACE ">=.*" "" name ${module})
    if(NOT TARGET PkgConfig::${name})
        pkg_check_modules(kz_${name} QUIET IMPORTED_TARGET ${module})
        if(kz_${name}_FOUND)
            add_library(PkgConfig::${name} ALIAS PkgConfig::kz_${name})
        else()
            set(kz_missing "${kz_missing} ${module}" PARENT_SCOPE)
        endif()
    endif()
endfunction()

set(kz_missing "")
foreach(module libcrypto>=3 libssl>=3 jansson libxxhash>=0.8)
    kz_find_package(${module})
endforeach()
if(kz_missing)
    message(FATAL_ERROR "libkezek needs these libraries, which pkg-config does not find:${kz_missing}. Install their "
        "development packages. On Debian or Ubuntu: apt install libssl-dev libjansson-dev libxxhash-dev")
endif()
kz_find_package(libuv)
if(NOT TARGET PkgConfig::libuv)
    message(STATUS "Kezek: libuv was not found. Install it (libuv1-dev on Debian) if you need the target kezek::uv.")
endif()

# GNUInstallDirs would write these to the cache, and could change where the parent installs its own libraries.
if(NOT CMAKE_INSTALL_LIBDIR)
    set(CMAKE_INSTALL_LIBDIR lib)
endif()
if(NOT CMAKE_INSTALL_INCLUDEDIR)
    set(CMAKE_INSTALL_INCLUDEDIR include)
endif()

# Kezek inherits the parent's settings, but its sources reuse static names and do not avoid every possible warning.
set(CMAKE_UNITY_BUILD OFF)
add_compile_options(-Wno-error)

include(${CMAKE_CURRENT_LIST_DIR}/KezekTargets.cmake)
foreach(part statemachine log client/common/crypto client/common/protocol client/common/json client/common/resolver
        client/lib)
    add_subdirectory(${part})
endforeach()
