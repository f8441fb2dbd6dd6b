#!/usr/bin/env bash
# Tests the two whole projects of docs/guides/cmake.md. The one with FetchContent is compiled but
# not linked, so that the runtime need not be built again.
set -eu
. "$TEST_FOLDER/run_project.sh"

# Makes a project of the first CMake block that contains the text.
write_project() { # TEXT FOLDER
    rm -rf "$2"
    mkdir -p "$2/chat"
    awk -v text="$1" '/^```cmake/ { block = ""; next }
        /^```$/ && index(block, "project(") && index(block, text) { printf "%s", block; exit }
        { block = block $0 "\n" }' "$JANUS_SOURCE/docs/guides/cmake.md" >"$2/CMakeLists.txt"
    cp "$TEST_FOLDER/consumer/chat/room.jan" "$2/chat"
    cp "$TEST_FOLDER/consumer/chat/signs.jan" "$2/chat/messages.jan"
    printf '%s\n' 'import chat.room' 'func seats() -> i64 do return room.seats() end' >"$2/app.jan"
    printf '%s\n' '#include <app.jan.hpp>' 'int main() { janus::println(app::seats()); }' \
        >"$2/main.cpp"
}

project="$WORK/guide-package"
write_project find_package "$project"
configure_project "$project" "$project/build" "-DJanus_ROOT=$STAGING"
"$CMAKE" --build "$project/build"
expect "find_package" 12 "$("$project/build/server")"

project="$WORK/guide-fetched"
write_project FetchContent_Declare "$project"
mkdir "$project/third_party"
ln -s "$JANUS_SOURCE" "$project/third_party/janus"
configure_project "$project" "$project/build" "-DJANUS_JANUSC_EXECUTABLE=$STAGING/bin/janusc"
"$CMAKE" --build "$project/build" --target CMakeFiles/server.dir/{main,server_janus/app.jan}.cpp.o
