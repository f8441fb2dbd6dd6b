#!/bin/sh
# Tests find_package(Janus) on a staging install. It builds a library and a program in Janus, and a
# hand-written C++ program that includes the generated header.
set -eu
. "$TEST_FOLDER/run_project.sh"

build="$WORK/consumer-$(echo "$GENERATOR" | tr -c "A-Za-z0-9\n" _)"
rm -rf "$build"
configure_project "$TEST_FOLDER/consumer" "$build" "-DJanus_ROOT=$STAGING" \
    -DCMAKE_EXPORT_COMPILE_COMMANDS=ON
"$CMAKE" --build "$build"
"$CMAKE" --build "$build" --target all_verify_interface_header_sets

expect "program" "seats 12" "$("$(program_in "$build" program)")"
expect "native" "lobby: hello
said 1, seats 12, shown hello" "$("$(program_in "$build" native)")"
# Both libraries define the runtime's variables on purpose, so only different sizes are an error.
ASAN_OPTIONS=detect_odr_violation=1 "$(program_in "$build" two_libraries)" "$build/store.db"

generated="$build/chat_protocol_janus"
for file in chat/room.jan.hpp chat/room.jan.cpp chat/room.jan.d chat/room.jan.stamp \
    .clang-format .clang-tidy; do
    test -f "$generated/$file" || expect "generated file" "$file" "missing"
done

# g++ takes the inlining limit from the precompiled header, so the header and the sources must be
# compiled with the same limit.
limit_of() { # FILE
    grep "\"command\".*chat_protocol.dir.* -c .*$1" "$build/compile_commands.json" |
        sed 's/.*max-inline-insns-auto=\([0-9]*\).*/\1/; t; s/.*/none/' | sort -u
}
test -n "$(limit_of room.jan.cpp)" || expect "command" "room.jan.cpp" "missing"
expect "limit for inlining" "$(limit_of room.jan.cpp)" "$(limit_of cmake_pch.hxx.cxx)"

# The SLP vectoriser of g++ can miscompile coroutines.
if [ "$(limit_of room.jan.cpp)" != none ]; then
    expect "sources with the vectoriser" 0 "$(grep '"command".* -c .*\.jan\.cpp' \
        "$build/compile_commands.json" | grep -vc -e -fno-tree-slp-vectorize)"
fi

# With RELATIVE_PATHS, the build output does not contain the source or build folder.
expect "#line" '"app.jan"' "$(sed -n 's/^#line [0-9]* \(.*app.jan"\)$/\1/p' \
    "$build/program_janus/app.jan.cpp" | sort -u)"
object=$(find "$build" -name "app.jan.cpp.o*")
folders="$TEST_FOLDER/consumer $build"
# A sanitizer records the real path of the compiled file, despite -ffile-prefix-map.
if grep -q "fsanitize" "$STAGING/lib/janus/toolchain.txt"; then
    folders="$TEST_FOLDER/consumer"
fi
for folder in $folders; do
    expect "objects that name $folder" 0 "$(grep -c "$folder" "$object")"
done
