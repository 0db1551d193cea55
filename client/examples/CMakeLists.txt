# SPDX-License-Identifier: Apache-2.0
# Three small example clients. A copy of this folder can be built on its own against an installed libkezek:
#   cmake -B build && cmake --build build
cmake_minimum_required(VERSION 3.13)
project(kezek_examples LANGUAGES C)

if(NOT TARGET kezek::kezek)
    find_package(kezek 1.0 REQUIRED)
endif()
set(CMAKE_C_EXTENSIONS ON) # uv.h does not compile in strict ISO C mode.
add_executable(kezek-example-apply apply.c)
target_link_libraries(kezek-example-apply PRIVATE kezek::kezek)
add_executable(kezek-example-watch watch.c)
target_link_libraries(kezek-example-watch PRIVATE kezek::kezek)
add_executable(kezek-example-families families.c)
target_link_libraries(kezek-example-families PRIVATE kezek::uv)
