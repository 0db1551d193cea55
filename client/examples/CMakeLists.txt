# SPDX-License-Identifier: Apache-2.0
# Builds the C examples as part of Kezek. portal/CMakeLists.txt is for a copy of that folder outside this tree.
set(CMAKE_C_EXTENSIONS ON) # The examples use POSIX, as a compiler's default mode allows.
add_executable(kezek-example-portal portal/family.c portal/follow.c portal/main.c portal/requests.c)
target_link_libraries(kezek-example-portal PRIVATE kezek::kezek)
add_executable(kezek-example-stop-transfer uv/stop_transfer.c)
target_link_libraries(kezek-example-stop-transfer PRIVATE kezek::uv)
add_executable(kezek-example-feed feed/feed.c)
target_link_libraries(kezek-example-feed PRIVATE kezek::kezek PkgConfig::libcurl)
