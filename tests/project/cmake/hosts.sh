#!/bin/sh
# hosts.sh qt|libuv: a program with that event loop asks a grain, and is called by an actor.
set -eu
. "$TEST_FOLDER/run_project.sh"

package=$([ "$1" = qt ] && echo Qt5Core || echo libuv)
if ! pkg-config --exists "$package"; then
    echo "skipped: $package is missing"
    exit 77
fi

build="$WORK/host-$1"
rm -rf "$build"
configure_project "$TEST_FOLDER/hosts" "$build" "-DJanus_ROOT=$STAGING" "-DHOST=$1" \
    -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON
"$CMAKE" --build "$build"
for run in 1 2; do
    shown=$("$build/host" --store "$build/store.db")
    expect "run $run" "visit $run, doubled $((2 * run))" "$shown"
done
