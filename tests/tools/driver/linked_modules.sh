#!/usr/bin/env bash
# janus_add_sources() refuses modules that only C++ joins if a common importer would be refused.
# The test builds only the rules of janusc, so it compiles no generated code. GENERATOR can
# name another CMake generator than Ninja.
. "$(dirname "$0")/expect.sh"

mkdir -p source/libraries/{other,package/geo}
cp "$janusc" janusc # A private copy, because one case touches it.
cd source/libraries || exit 2
echo 'int main() {}' >main.cpp
cat >hooks.jan <<'JAN'
trait Store { func put(self) }
trait Hook { func on(self, numbers: []i64) }
var stores: [&dyn Store]
var hooks: [&dyn Hook]
var runners: [fn(fn() -> void) -> void]
JAN
cat >caller.jan <<'JAN'
import hooks as shared
func fill() do let store = stores[0]; store.put() end
grain Counter do
    var numbers := [0]
    var count := 0
    receive do | _ => do hooks[0].on(numbers); runners[0](|| do count += 1 end) end end
end
func main() do end
JAN
cat >changes.jan <<'JAN'
import hooks
struct Memory { count: i64 }
impl Store for Memory { func put(self) do self.count += 1 end }
JAN
cat >keeps.jan <<'JAN'
import hooks
struct Keeper {}
func clear(numbers: []i64) do numbers[0] = 0 end
impl Hook for Keeper { func on(self, numbers: []i64) do _ = async clear(numbers) end }
JAN
cat >detaches.jan <<'JAN'
import hooks
func install() do runners.push(|work| do _ = async work() end) end
JAN
sed 's/self.count += 1/println(self.count)/; $a func main() do end' changes.jan >harmless.jan
echo 'func refill() do fill() end' >sibling.jan
printf 'import hooks\nprintln(stores.len)\n' >script.jan
cp hooks.jan changes.jan other
printf '[project]\nname = "app"\nentry = "user.jan"\n[dependencies]\ngeo = { path = "geo" }\n' \
    >package/janus.toml
printf '[package]\nname = "geo"\nentry = "geo.jan"\n' >package/geo/janus.toml
cp hooks.jan package/geo/geo.jan
sed 's/import hooks/import geo/' caller.jan >package/user.jan
sed 's/import hooks/import geo/' changes.jan >package/provider.jan

cat >../CMakeLists.txt <<'CMAKE'
cmake_minimum_required(VERSION 4.4)
project(Links LANGUAGES CXX)
add_subdirectory(libraries)
target_link_libraries(late PRIVATE changes)
CMAKE
cat >CMakeLists.txt <<'CMAKE'
# As after find_package(Janus) in a subdirectory, the top-level directory cannot see these targets.
add_executable(janus::janusc IMPORTED)
set_property(TARGET janus::janusc PROPERTY IMPORTED_LOCATION "${JANUSC}")
add_library(janus::runtime INTERFACE IMPORTED)
include("${JANUS_SOURCE}/cmake/JanusAddSources.cmake")

function(library name type)
  add_library(${name} ${type})
  janus_add_sources(${name} ${ARGN})
endfunction()
function(program name)
  add_executable(${name} main.cpp)
  target_link_libraries(${name} PRIVATE ${ARGN})
endfunction()

library(hooks STATIC SOURCES hooks.jan)
foreach(name caller changes keeps detaches harmless)
  library(${name} STATIC SOURCES ${name}.jan NO_MAIN)
  target_link_libraries(${name} PUBLIC hooks)
endforeach()
library(objects OBJECT SOURCES changes.jan)
library(siblings STATIC SOURCES caller.jan sibling.jan PROGRAM NO_MAIN)
library(other STATIC MODULE_ROOT other SOURCES other/hooks.jan other/changes.jan)
library(again STATIC SOURCES hooks.jan harmless.jan OPTIONS --profile core --strict)
foreach(name user provider)
  library(${name} STATIC MODULE_ROOT package PROJECT package SOURCES package/${name}.jan NO_MAIN)
endforeach()
add_library(my::changes ALIAS changes)
add_library(wrapper STATIC main.cpp)
target_link_libraries(wrapper PRIVATE my::changes cycle)
add_library(cycle INTERFACE)
target_link_libraries(cycle INTERFACE "$<$<CONFIG:Debug>:wrapper;m>")

program(one_target)
janus_add_sources(one_target SOURCES hooks.jan caller.jan changes.jan NO_MAIN)
program(slice caller keeps)
program(closure caller detaches)
program(indirect "$<BUILD_INTERFACE:caller;m>" cycle)
program(object_files caller)
target_sources(object_files PRIVATE $<TARGET_OBJECTS:objects>)
program(with_program siblings changes)
program(packages user provider)
program(late caller)
add_library(plugin MODULE main.cpp)
target_link_libraries(plugin PRIVATE caller changes)

program(valid caller harmless again)
janus_add_sources(valid SOURCES script.jan)
program(unrelated caller other)
program(not_chosen caller "$<IF:$<CONFIG:Debug>,harmless,changes>" "$<$<LINK_LANGUAGE:C>:keeps>")
program(single hooks)
CMAKE
cd "$work" || exit 2

# build TARGET: like `run`, but both streams of the build are in `error`.
build() {
    cmake --build build --config Debug --target "$1" >error 2>&1
    code=$(($? != 0))
    called="the build of $1"
}

# expect_checks N: builds the check of `valid`, which must run N times.
expect_checks() {
    build valid_janus_check
    expect_code 0
    [ "$(grep -c 'Checking the Janus modules' error)" = "$1" ] || fail "$called: not $1 checks"
}

cmake -S source -B build -G "${GENERATOR:-Ninja}" -DCMAKE_BUILD_TYPE=Debug \
    "-DJANUSC=$work/janusc" "-DJANUS_SOURCE=$here/../../.." -DCMAKE_CXX_COMPILER_FORCED=ON || exit 1

for target in valid unrelated not_chosen; do
    build ${target}_janus_check
    expect_code 0
    ! grep 'cannot be checked' error || fail "$called: the check is incomplete"
done
expect_checks 0
for file in source/libraries/harmless.jan janusc; do
    touch $file
    expect_checks 1
done
build single_janus_check
expect_code 1 single_janus_check # There is no such target.

for target in one_target indirect object_files with_program packages late plugin; do
    build ${target}_janus_check
    expect_code 1 'error[S2031]' 'an impl of `put` changes `self`' "that \`$target\` links"
done
build slice_janus_check
expect_code 1 'error[S3011]'
build closure_janus_check
expect_code 1 'error[S3004]' 'the stored field `count`'
build one_target
expect_code 1 'error[S2031]'

finish
