# SPDX-License-Identifier: Apache-2.0
# Builds libraft from KZ_RAFT_SOURCE where ops/setup cannot install Debian's package. It installs the same files as that
# package, so that the released commits find it too.
cmake_minimum_required(VERSION 4.4)
project(libraft LANGUAGES C)

include(../KezekHardening.cmake)
include(../KezekRaft.cmake)
if(missing)
    message(FATAL_ERROR "This build needs ${missing}")
endif()
set_target_properties(kz_raft PROPERTIES OUTPUT_NAME raft POSITION_INDEPENDENT_CODE ON)

file(WRITE ${PROJECT_BINARY_DIR}/raft.pc "libdir=\${pcfiledir}/..
includedir=\${pcfiledir}/../../include
Name: raft
Description: The core of libraft
Version: ${KZ_RAFT_VERSION}
Cflags: -I\${includedir}
")
install(TARGETS kz_raft DESTINATION lib)
install(FILES ${PROJECT_BINARY_DIR}/libraft/include/raft.h DESTINATION include)
# ops/debian/embedded-libraries reads the source package's version from this file.
install(FILES ${KZ_RAFT_SOURCE}/raft.dsc DESTINATION lib)
# This file comes last, because it marks a complete installation.
install(FILES ${PROJECT_BINARY_DIR}/raft.pc DESTINATION lib/pkgconfig)
