# SPDX-License-Identifier: Apache-2.0
# The example that reads the feed. A copy of this folder is a complete project, which uses an installed libkezek.
cmake_minimum_required(VERSION 3.25)
project(feed LANGUAGES C)

find_package(kezek 1.6 REQUIRED)
find_package(CURL REQUIRED)

add_executable(feed feed.c)
target_link_libraries(feed PRIVATE kezek::kezek CURL::libcurl)
