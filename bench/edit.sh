#!/usr/bin/env bash
# Measures the time from an edit to the running program for this build, an older build and Go.
# Prints the medians of wall time and CPU time. `./dev bench --edit` calls this script.
#   edit.sh BUILD [--against OLDER] [--rounds N]
# BUILD is a build folder. OLDER is another build folder, or a checkout with build/release.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_comparison "$@"

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cd "$work"
export CCACHE_DISABLE=1 GOCACHE="$work/go-cache"

# Appends the wall seconds, the CPU seconds and the megabytes of the largest process to the file.
timed() { # FILE COMMAND...
    local begun=$EPOCHREALTIME
    "${builds[now]}/bin/workloads/measure" usage "${@:2}" >log 2>&1 || { cat log >&2 && exit 1; }
    echo "$begun $EPOCHREALTIME $(cat usage)" | awk '{ print $2 - $1, $3, $4 / 1024 }' >>"$1"
}

# Changes the first string literal in the file that contains several words.
edit() { sed -i -E '0,/^ +[^/"]*"[^"]+ /s//&x/' "$1"; }

# The first round fills the caches and does not count.
row() { # TITLE STEP ARGUMENT...: calls `STEP SIDE FILE ARGUMENT...`
    local round side part
    rm -f ./*.times
    for ((round = 0; round <= rounds; ++round)); do
        for side in "${!builds[@]}" go; do
            "$2" "$side" "$( ((round > 0)) && echo "$side.times" || echo /dev/null)" "${@:3}"
        done
    done
    printf '%-34s' "$1"
    for side in now before go; do
        [[ -f "$side.times" ]] || { printf '%21s' "" && continue; }
        # shellcheck disable=SC2046
        printf ' %7.2f %6.2f %5.0f' \
            $(for part in 1 2 3; do cut -d' ' -f$part "$side.times" | median; done)
    done
    echo
}

edited() { # SIDE FILE PROGRAM MODULE
    if [[ "$1" != go ]]; then
        edit "$1/$3/$4.jan"
        JANUS_CACHE_DIR="$work/$1/cache" timed "$2" "$1/janus/bin/janusc" run "$1/$3/main.jan"
    elif command -v go >/dev/null; then
        sed -i 's/"edited/&x/' "go/$3.go"
        timed "$2" go run "go/$3.go"
    fi
}

first_run() { # SIDE FILE
    [[ "$1" != go ]] || return 0
    rm -rf "$1/cache"
    edited "$1" "$2" hello main
}

with_cmake() { # SIDE FILE BUILD-TYPE
    [[ "$1" != go ]] || return 0
    [[ -d "$1/$3" ]] || cmake -S "$1/modules" -B "$1/$3" -G Ninja "-DCMAKE_BUILD_TYPE=$3" \
        "-DJanus_ROOT=$work/$1/janus" >log
    edit "$1/modules/shop_10.jan"
    timed "$2" cmake --build "$1/$3" --parallel "$(nproc)" --target shops
}

# Adds a function to one of 20 modules, all of which import a module with a `use cpp`.
changed_declaration() { # SIDE FILE
    [[ "$1" != go ]] || return 0
    [[ -d "$1/mixed" ]] || bash "$here/edit/mixed.sh" "$1/mixed"
    local module="$1/mixed/shop_10.jan"
    echo "pub func added_$(wc -l <"$module")() do end" >>"$module"
    JANUS_CACHE_DIR="$work/$1/cache" timed "$2" "$1/janus/bin/janusc" run "$1/mixed/main.jan"
}

one_object() { # SIDE FILE OBJECT
    [[ "$1" != go ]] || return 0
    rm -f "$1/Debug/CMakeFiles/$3"
    timed "$2" cmake --build "$1/Debug" --target "CMakeFiles/$3"
}

cp -r "$here/edit/go" go
for side in "${!builds[@]}"; do
    cmake --install "${builds[$side]}" --prefix "$work/$side/janus" >log
    cp -r "$here"/../examples/job_board "$here"/edit/{chat,hello,modules} "$side"
done

printf '%-34s%21s%21s%21s\n' "" now before Go
printf '%-34s%s\n' "" "$(for _ in 1 2 3; do printf ' %7s %6s %5s' "wall s" "cpu s" MB; done)"
row "hello" edited hello main
for module in chat/main chat/room job_board/main job_board/jobs job_board/crew; do
    row "$module.jan" edited "${module%/*}" "${module#*/}"
done
row "a declaration, 20 modules with C++" changed_declaration
row "first run of an installation" first_run
row "CMake, Debug: one of 20 modules" with_cmake Debug
row "  its C++ alone" one_object shops.dir/shops_janus/shop_10.jan.cpp.o
row "  the same written by hand" one_object by_hand.dir/by_hand.cpp.o
