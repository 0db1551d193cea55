# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Builds a CMake preset and runs its tests, for ops/try, ops/test and the stages of the long suite.

step() { printf '\n== %s (%d s so far)\n' "$*" $SECONDS; }

# build PRESET [TARGET...]
# Two builds in one directory would delete each other's files, so the second one waits.
build() {
    local targets=("${@:2}")
    mkdir -p build
    exec 8>"build/$1.lock"
    flock --nonblock 8 || { echo "Waiting for another build in build/$1." && flock 8; }
    echo "Building Kezek in build/$1. The log is build/$1.log."
    ops/progress "Configuring build/$1" "build/$1.log" cmake --preset "$1"
    ops/progress "Building build/$1" "build/$1.log" cmake --build --preset "$1" --target "${targets[@]:-all}" -- -k 0
    exec 8>&-
}

# run PRESET [OPTION...]
# Passes the options to ctest, and ends a hanging test after 15 minutes. Many tests wait for processes, so more of them
# run at a time than there are cores. CI reads results.xml.
run() {
    ctest --test-dir "build/$1" --output-on-failure --output-junit results.xml --no-tests=error --timeout 900 \
        --no-label-summary -j $(($(nproc) * 2)) "${@:2}" | ops/explain-skips "build/$1"
}
