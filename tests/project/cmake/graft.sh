#!/bin/sh
# Builds a project in which two modules graft one Zig file, and a package grafts another.
set -eu
. "$TEST_FOLDER/run_project.sh"

if ! command -v "${JANUS_ZIG:-zig}" >/dev/null; then
    echo "skipped: Zig is missing"
    exit 77
fi
top="$WORK/graft"
rm -rf "$top"
mkdir -p "$top/app/native" "$top/geo/src"
cd "$top/geo"
printf '[package]\nname = "geo"\nentry = "src/geo.jan"\n' >janus.toml
echo 'pub fn area(side: i64) i64 { return side * side; }' >src/shapes.zig
printf 'use zig "shapes.zig"\npub func square() -> i64 do return area(3) end\n' >src/geo.jan
cd ../app
cat >janus.toml <<'TEXT'
[project]
name = "app"
entry = "main.jan"
[dependencies]
geo = { path = "../geo" }
TEXT
cat >CMakeLists.txt <<'TEXT'
cmake_minimum_required(VERSION 4.4)
project(app LANGUAGES CXX)
find_package(Janus CONFIG REQUIRED)
add_executable(app)
janus_add_sources(app SOURCES main.jan other.jan)
TEXT
cat >native/tally.zig <<'TEXT'
var total: i64 = 0;
pub export fn add() void { total += @import("step.zig").step; }
pub fn get() i64 { return total; }
pub fn broken() i64 { return "text"; }
TEXT
echo 'pub const step = 1;' >native/step.zig
printf 'use zig "native/tally.zig"\nfunc bump() do add() end\n' >other.jan
cat >main.jan <<'TEXT'
graft tally = zig "native/tally.zig"
import geo
import other
func main() do
    bump()
    println(tally.get(), " ", square())
end
TEXT

export JANUS_CACHE_DIR="$top/cache"
configure_project "$top/app" "$top/build" "-DCMAKE_PREFIX_PATH=$STAGING"
"$CMAKE" --build "$top/build"
expect "the first build" "1 9" "$("$(program_in "$top/build" app)")"

echo 'pub const step = 2;' >native/step.zig
"$CMAKE" --build "$top/build"
expect "a changed import" "2 9" "$("$(program_in "$top/build" app)")"
expect "nothing has changed" 0 "$("$CMAKE" --build "$top/build" | grep -c 'Transpiling\|Linking')"

echo 'pub fn idle() void {}' >late.zig
printf 'use zig "late.zig"\nfunc bump() do idle() end\n' >other.jan
expect "a new graft" 1 "$("$CMAKE" --build "$top/build" 2>&1 | grep -c 'run CMake again')"
"$CMAKE" "$top/build"
"$CMAKE" --build "$top/build"
expect "after running CMake" "0 9" "$("$(program_in "$top/build" app)")"
