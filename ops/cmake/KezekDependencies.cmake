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

# kz_require(MODULE DEBIAN_PACKAGE): MODULE may end with a minimum version. Defines the target PkgConfig::MODULE.
macro(kz_require module package)
    string(REGEX REPLACE ">=.*" "" module_name ${module})
    if(PKG_CONFIG_FOUND)
        pkg_check_modules(${module_name} QUIET IMPORTED_TARGET ${module})
    endif()
    if(NOT TARGET PkgConfig::${module_name})
        list(APPEND missing "${module} (${package})")
    endif()
endmacro()

kz_require(lmdb liblmdb-dev)
kz_require(libuv libuv1-dev)
kz_require(libxxhash libxxhash-dev)
kz_require(libcrypto>=3 libssl-dev)
kz_require(libssl>=3 libssl-dev)
kz_require(jansson libjansson-dev)
kz_require(libcurl libcurl4-openssl-dev)
kz_require(sqlite3>=3.36 libsqlite3-dev)
kz_require(inih libinih-dev)
if(KZ_TESTS)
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
