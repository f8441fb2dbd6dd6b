#!/usr/bin/env bash
# Checks what a build without ./dev and without a preset would compile and test.
set -eu
. "$TEST_FOLDER/run_project.sh"

build="$WORK/plain"
programs() { # CMAKE-ARGUMENT...
    rm -rf "$build"
    "$CMAKE" -S "$JANUS_SOURCE" -B "$build" -G Ninja "-DCMAKE_CXX_COMPILER=$CXX_COMPILER" "$@" >&2
    ninja -C "$build" -t commands all | grep -oP -e '-o bin/\K\S+' |
        grep -xE 'janusc|demo|(core|cluster)_tests' | sort | xargs
}
tests() { "${CMAKE%cmake}ctest" --test-dir "$build" -N | grep -oE -e "$1" | sort -u | xargs; }

expect "programs" "core_tests demo janusc" "$(programs)"
expect "tests" "tidy:" "$(tests 'tidy:|cmake: |faults/|cluster_tests')"
expect "programs without tests" janusc "$(programs -DBUILD_TESTING=OFF)"
expect "tests" "Total Tests: 0" "$(tests 'Total Tests: .*')"
