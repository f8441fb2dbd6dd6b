#!/bin/sh
# Checks that janus_add_sources() builds the packages and the native code of janus.toml, in targets
# that use the plain signature of target_link_libraries().
set -eu
. "$TEST_FOLDER/run_project.sh"

rm -rf "$WORK/project_file"
mkdir -p "$WORK/project_file/app" "$WORK/project_file/geo/include"
cd "$WORK/project_file/geo"
cat >janus.toml <<'TEXT'
[package]
name = "geo"
entry = "lib.jan"
sources = ["area.c"]
include = ["include"]
defines = ["SIDE=3"]
link = ["pq"]
pkg_config = ["zlib >= 1.0"]
TEXT
echo 'int PQlibVersion(void);' >include/version.h
cat >area.c <<'TEXT'
#include <version.h>
#include <zlib.h>
int area(void) { return SIDE * SIDE * adler32(0, 0, 0) * (PQlibVersion() > 0); }
TEXT
echo 'extern func area() -> i32' >lib.jan
echo 'func later() -> i64 do 7 end' >later.jan
echo 'func never_imported( do' >broken.jan

cd ../app
printf '[project]\nentry = "main.jan"\n[dependencies]\ngeo = { path = "../geo" }\n' >janus.toml
printf 'import geo\nfunc twice() -> i32 do 2 * area() end\n' >rooms.jan
printf 'import rooms\nprintln(twice())\n' >main.jan
cat >CMakeLists.txt <<'TEXT'
cmake_minimum_required(VERSION 4.4)
project(App LANGUAGES C CXX)
find_package(Janus CONFIG REQUIRED)
add_library(rooms STATIC)
janus_add_sources(rooms SOURCES rooms.jan COMPONENTS core)
target_link_libraries(rooms m)
add_executable(app)
target_link_libraries(app rooms)
janus_add_sources(app SOURCES main.jan COMPONENTS program)
TEXT
configure_project . build "-DJanus_ROOT=$STAGING" -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON
"$CMAKE" --build build
expect "a package in two targets" 18 "$(build/app)"

echo 'func added() -> i64 do 8 end' >../geo/added.jan
printf 'import geo.later\nimport geo.added\nprintln(later.later(), added.added())\n' >main.jan
"$CMAKE" --build build
expect "a new import and a new module" 78 "$(build/app)"

echo 'int area(void) { return 0; }' | cc -x c -c -o other.o -
ar rc libother.a other.o
sed -i 's|^entry.*|&\nlink = ["./libother.a"]|' janus.toml
"$CMAKE" --build build >log 2>&1 || true
expect "a symbol in two packages" 1 "$(grep -c '`area`' log)"

sed -i 's/"pq"/"absent"/' ../geo/janus.toml
"$CMAKE" --build build >log 2>&1 || true
expect "a missing library" 1 "$(grep -c "'absent'" log)"
