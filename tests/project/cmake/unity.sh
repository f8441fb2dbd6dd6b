#!/bin/sh
# Checks that a unity build compiles the modules of an executable in batches, and follows edits.
set -eu
# shellcheck source=/dev/null
. "$TEST_FOLDER/run_project.sh"

sources="$WORK/unity/source"
build="$WORK/unity/build"
rm -rf "$WORK/unity"
mkdir -p "$sources"
cat >"$sources/CMakeLists.txt" <<'TEXT'
cmake_minimum_required(VERSION 4.4)
project(Unity LANGUAGES CXX)
find_package(Janus CONFIG REQUIRED)
add_executable(app)
janus_add_sources(app SOURCES app.jan fees.jan taxes.jan)
TEXT
printf 'import fees\nimport taxes\nfunc main() do println(fee() + tax()) end\n' >"$sources/app.jan"
echo 'func fee() -> i64 do 1 end' >"$sources/fees.jan"
echo 'func tax() -> i64 do 20 end' >"$sources/taxes.jan"
configure_project "$sources" "$build" "-DJanus_ROOT=$STAGING" \
    -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=2

check() { # COMPILATIONS OUTPUT
    "$CMAKE" --build "$build" >"$build/log" || { cat "$build/log" && exit 1; }
    expect "compilations" "$1" "$(grep -c 'Building CXX' "$build/log")"
    expect "output" "$2" "$("$(program_in "$build" app)")"
}

check 2 21
echo 'func tax() -> i64 do 30 end' >"$sources/taxes.jan"
check 1 31
