#!/usr/bin/env bash
# Builds and tests a copy of the runtime and its stores that has no libs/, and of tools/ only the
# simulator without its rehearsal. The copy lacks the tests that tests_of_libraries.txt lists.
set -euo pipefail
. "$TEST_FOLDER/run_project.sh"

listed() { sed -n "s/^$1 //p" "$TEST_FOLDER/tests_of_libraries.txt"; }

copy=$WORK/alone
rm -rf "$copy"
mkdir -p "$copy/runtime-lib/tools"
cd "$JANUS_SOURCE"
cp -R CMakeLists.txt LICENSE README.md cmake docs templates tests transpiler "$copy"
cp -R runtime-lib/{CMakeLists.txt,values,actors,wire,stdlib,transport,grains,cluster,main,stores} \
    "$copy/runtime-lib"
cp -R runtime-lib/tools/sim "$copy/runtime-lib/tools"
rm -r "$copy/runtime-lib/tools/sim/src/sim/rehearsal"
(cd "$copy/tests/runtime" && eval rm -r $(listed file))

configure_project "$copy" "$copy/build" -DJANUS_BUILD_EXAMPLES=OFF -DJANUS_INSTALL=OFF \
    -DJANUS_DEBUG_INFO=OFF -DCMAKE_CXX_FLAGS_DEBUG=-g1 -DJANUS_PRECOMPILE=ON \
    -DJANUS_PLANTED_BUGS=ON -DJANUS_SHORT_TESTS=OFF -DJANUS_TEST_FOLDERS=runtime
"$CMAKE" --build "$copy/build" --target runtime_tests --parallel "$(nproc)"
"${CMAKE%/*}/ctest" --test-dir "$copy/build" --output-on-failure --no-tests=error -j "$(nproc)" \
    -E "^runtime/($(listed test | paste -s -d '|'))"
cd / && rm -rf "$copy" # A hosted runner has no space for several builds of Janus.
