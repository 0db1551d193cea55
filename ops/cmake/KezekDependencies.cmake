# SPDX-License-Identifier: Apache-2.0
# Finds the external dependencies, and reports all missing ones in one message. ARCHITECTURE.md lists the purpose of
# each. KezekSubproject.cmake finds those that libkezek needs when it is built alone.

set(missing "")
if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    message(FATAL_ERROR "Kezek needs Linux. On this system, use ops/try and ops/test, which run in a container.")
endif()
find_package(PkgConfig QUIET)
if(NOT PKG_CONFIG_FOUND)
    list(APPEND missing "pkg-config (pkg-config), without which none of the libraries can be found")
endif()
find_program(KZ_PYTHON python3)
if(NOT KZ_PYTHON)
    list(APPEND missing "python3 (python3)")
endif()

# kz_require(MODULE DEBIAN_PACKAGE): MODULE may end with a bound on its version. Defines the target PkgConfig::MODULE.
macro(kz_require module package)
    string(REGEX REPLACE "[<>].*" "" module_name ${module})
    set(installed "")
    if(PKG_CONFIG_FOUND)
        unset(${module_name}_FOUND CACHE) # The library may have been upgraded since the last search.
        pkg_check_modules(${module_name} QUIET IMPORTED_TARGET ${module})
    endif()
    if(NOT TARGET PkgConfig::${module_name})
        execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --modversion ${module_name} OUTPUT_VARIABLE installed ERROR_QUIET)
        string(REGEX REPLACE "(.+)\n" ": the installed version is \\1" installed "${installed}")
        list(APPEND missing "${module} (${package})${installed}")
    endif()
endmacro()

kz_require(lmdb<1 liblmdb-dev) # Version 1 has another file format.
kz_require(libuv>=1.44 libuv1-dev)
kz_require(libxxhash>=0.8 libxxhash-dev) # Earlier versions compute other checksums.
kz_require(libcrypto>=3 libssl-dev)
kz_require(libssl>=3 libssl-dev)
kz_require(jansson>=2.14 libjansson-dev)
kz_require(libcurl>=7.87 libcurl4-openssl-dev)
kz_require(sqlite3>=3.36 libsqlite3-dev)
kz_require(inih libinih-dev)
if(KZ_TESTS STREQUAL AUTO AND PKG_CONFIG_FOUND)
    pkg_check_modules(cmocka QUIET IMPORTED_TARGET cmocka)
    if(NOT cmocka_FOUND)
        message(STATUS "cmocka (libcmocka-dev) was not found, so the tests will not be built")
        set(KZ_TESTS OFF)
    endif()
elseif(KZ_TESTS)
    kz_require(cmocka "libcmocka-dev, or add -DKZ_TESTS=OFF")
endif()
include(KezekLlhttp)
include(KezekRaft)

if(missing)
    list(JOIN missing "\n  - " missing)
    message(FATAL_ERROR "Kezek needs the following, which this system lacks. Debian's packages are in parentheses.\n"
        "  - ${missing}\n"
        "On Debian 12 or 13, `ops/setup run` installs them all. On other systems, install their development packages, "
        "or use ops/try and ops/test, which run in a container.")
endif()
find_package(Threads REQUIRED)
