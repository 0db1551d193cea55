# SPDX-License-Identifier: Apache-2.0
# Finds the external dependencies. ARCHITECTURE.md lists the purpose of each. KezekSubproject.cmake finds those that
# libkezek needs when it is built alone.

find_package(PkgConfig REQUIRED)
# node/core was written against the structs and ownership rules of libraft 0.22.1. Never use Debian 12's default
# version, 0.15: it commits entries of earlier terms by counting replicas, which is unsafe (Raft thesis, section 3.6.2).
pkg_check_modules(raft REQUIRED raft>=0.22.1)
# libraft is linked statically, so that a Debian 12 machine can run a node without backports.
find_library(KZ_RAFT_ARCHIVE libraft.a HINTS ${raft_LIBRARY_DIRS} REQUIRED)
pkg_check_modules(lmdb REQUIRED IMPORTED_TARGET lmdb)
pkg_check_modules(libuv REQUIRED IMPORTED_TARGET libuv)
pkg_check_modules(libxxhash REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(libcrypto REQUIRED IMPORTED_TARGET libcrypto)
pkg_check_modules(libssl REQUIRED IMPORTED_TARGET libssl)
pkg_check_modules(jansson REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(libcurl REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(sqlite3 REQUIRED IMPORTED_TARGET sqlite3>=3.36)
pkg_check_modules(inih REQUIRED IMPORTED_TARGET inih)
if(KZ_TESTS)
    pkg_check_modules(cmocka REQUIRED IMPORTED_TARGET cmocka)
endif()
find_package(Threads REQUIRED)
