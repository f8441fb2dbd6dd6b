#!/bin/sh
# Checks that a program never silently uses another module of the same name. It compiles no C++.
set -eu
. "$TEST_FOLDER/run_project.sh"

sources="$WORK/module_names/source"
build="$WORK/module_names/build[1]"
rm -rf "$WORK/module_names"
mkdir -p "$sources/base"

configure() { # SOURCES_OF_APP SOURCES_OF_BASE
    cat >"$sources/CMakeLists.txt" <<TEXT
cmake_minimum_required(VERSION 4.4)
project(ModuleNames LANGUAGES CXX)
find_package(Janus CONFIG REQUIRED)
add_library(base STATIC)
janus_add_sources(base MODULE_ROOT base SOURCES $2)
add_executable(app)
target_link_libraries(app PRIVATE base)
janus_add_sources(app SOURCES $1)
TEXT
    configure_project "$sources" "$build" "-DJanus_ROOT=$STAGING"
}

headers() {
    (cd "$build" && find . -name 'fees.jan.hpp' | sort | xargs)
}

printf 'import fees\nfunc main() do println(fee()) end\n' >"$sources/app.jan"
echo 'func fee() -> i64 do 1 end' >"$sources/fees.jan"
echo 'func fee() -> i64 do 2 end' >"$sources/base/fees.jan"
configure "app.jan fees.jan" base/fees.jan
"$CMAKE" --build "$build" --target app_janus_check >"$build/log" 2>&1 || true
expect "two modules of one name" 1 \
    "$(grep -c 'links two different modules called `fees`' "$build/log")"

cp "$sources/fees.jan" "$sources/base/fees.jan"
configure "app.jan fees.jan" base/fees.jan
"$CMAKE" --build "$build" --target janus_generate app_janus_check
expect "current headers" "./app_janus/fees.jan.hpp ./base_janus/fees.jan.hpp" "$(headers)"

rm "$sources/fees.jan"
configure app.jan base/fees.jan
expect "headers after the move" "./base_janus/fees.jan.hpp" "$(headers)"
