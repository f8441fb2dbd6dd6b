#!/usr/bin/env bash
# application.sh STEP: tests Janus as one part of an application with several targets. The step
# `build` builds the project in application/, which the other steps then check.
set -eu
. "$TEST_FOLDER/run_project.sh"
ulimit -c 0

project="$TEST_FOLDER/application"
built="$WORK/application"
rm -rf "$built-$1"
mkdir -p "$built-$1"
cd "$built-$1"

refuses() { # MESSAGE COMMAND...
    if "${@:2}" >log 2>&1 || ! grep -q -e "$1" log; then
        cat log
        expect "${*:2}" "an error with $1" "none"
    fi
}

step_build() {
    rm -rf "$built"
    configure_project "$project" "$built" "-DJanus_ROOT=$STAGING" -DCMAKE_CXX_FLAGS_DEBUG=-g0
    "$CMAKE" --build "$built"
}

# The application's settings apply to its own Asio and Boost.JSON, and not to those of Janus.
check_libraries() { # COMMAND...
    expect "output" "own 3, Janus [1,2,3]" "$("$@" --store memory libraries 2>log || cat log)"
    expect "tracked timers" 1 "$(grep -c '^@asio.*async_wait' log)"
    expect "tracked sockets" 0 "$(grep -c '^@asio.*socket' log)"
}

step_libraries() { check_libraries "$built/bank"; }

step_janusc() {
    local janusc="$STAGING/bin/janusc"
    export JANUS_CACHE_DIR="$PWD/cache"
    cp "$project"/{bank,entities}/* .
    printf '%s\n' '[project]' 'entry = "main.jan"' 'sources = ["own_libraries.cpp"]' \
        'defines = ["BOOST_ASIO_ENABLE_HANDLER_TRACKING"]' >janus.toml
    check_libraries "$janusc" run main.jan --
    "$janusc" build -o bank
    check_libraries ./bank

    echo 'println(1)' >main.jan
    printf '%s\n' '[project]' 'entry = "main.jan"' >janus.toml
    JANUS_CXXFLAGS=-D_GLIBCXX_DEBUG refuses 'different settings.*_GLIBCXX_DEBUG' "$janusc" run
}

# The library is translated without the `impl` that changes its grain's state.
step_kill() {
    for balance in 100 200; do
        expect "balance and exit code" "$balance 137" \
            "$(echo $("$built/bank" --store bank.db deposit || echo $?))"
    done
}

step_plug-ins() {
    # glibc has about 1,700 bytes for all plug-ins, and the manual promises that three fit.
    local max_bytes=512 bytes
    bytes=$(($(readelf -lW "$built/libplugin.so" | awk '$1 == "TLS" { print $6 }')))
    expect "$bytes thread-local bytes fit" 1 $((bytes > 0 && bytes <= max_bytes))
    expect "thread-local variables for each type" "" \
        "$(readelf -sW "$built/libplugin.so" | awk '$4 == "TLS" && /Visitor/')"
    expect "stays loaded" 1 "$(readelf -d "$built/libplugin.so" | grep -c NODELETE)"

    for name in a b c; do
        cp "$built/libplugin.so" $name.so
    done
    # Each copy defines the runtime's variables on purpose, so only different sizes are an error.
    export ASAN_OPTIONS=detect_odr_violation=1
    "$built/loader" local ./{a,b,c}.so >visits
    expect "separate runtimes" "1 1 1 2 2 2" "$(xargs <visits)"
    "$built/loader" global ./{a,b,c}.so >visits
    expect "one runtime" "3 3 3 4 4 4" "$(xargs <visits)"
    # Both plug-ins bring the SQLite engine, which the host lacks and must register only once.
    cp "$built/libopener.so" opener.so
    "$built/host" local ./opener.so ./a.so >visits
    expect "the host's runtime" "1 5 1 6" "$(xargs <visits)"
    rm ./*.so
}

step_mismatches() {
    local make=("$CMAKE" --build "$built" --target)
    refuses needs_Janus_built_with_GLIBCXX_DEBUG "${make[@]}" debug_containers
    refuses 'needs_Janus_built_with.*CXX11_ABI_0' "${make[@]}" old_strings
    refuses 'Janus cannot be used with -fpack-struct' "${make[@]}" packed

    mkdir -p other/re2
    echo '// another version' >other/re2/re2.h
    refuses 'must share one RE2' configure_project "$project" other_re2 "-DJanus_ROOT=$STAGING" \
        "-DRE2_INCLUDE_DIR=$PWD/other"
}

"step_$1"
