#!/usr/bin/env bash
# oracle.sh BUILD FIRST COUNT CXX...: tests the random programs of COUNT seeds from FIRST on.
#
# BUILD is a build folder with AddressSanitizer, in which `oracle` and `janus_runtime` are built.
# Every compiler gets the programs of one type family as one translation unit. Each failure is
# printed on a line that begins with its seed, and its files are kept. JOBS (default 1) says how
# many families are tested at the same time.
set -uo pipefail

if (($# < 4)); then
    echo "usage: oracle.sh BUILD FIRST COUNT CXX..." >&2
    exit 2
fi
build=$(realpath "$1") first=$2 last=$(($2 + $3 - 1))
compilers=("${@:4}")
family_size=100 # TypeFamily::size
first_grain_seed=1000000

toolchain() { sed -n -E "s,^($1) ,,p" "$build"/lib*/janus/toolchain.txt; }
mapfile -t flags < <(toolchain flag && toolchain include | sed 's,^,-I,')
mapfile -t links < <(toolchain 'link|embed')
# The runtime needs the sanitizer libraries of the compiler that built it.
linker=$(toolchain compiler)
flags+=(-O0 -w)
! command -v mold >/dev/null || links+=(-fuse-ld=mold)
# The runtime must be sanitized too. Only then does it bypass its memory pool, which would hide the
# use of a freed block.
if [[ "${flags[*]}" != *-fsanitize=*address* ]]; then
    echo "oracle.sh: $build is not a build with AddressSanitizer; use build/address" >&2
    exit 2
fi
export JANUS_STORE=memory
export ASAN_OPTIONS=detect_stack_use_after_return=1
! command -v llvm-symbolizer >/dev/null ||
    ASAN_OPTIONS+=":external_symbolizer_path=$(command -v llvm-symbolizer)"

work=$(mktemp -d) || exit 2
touch "$work/failures" "$work/endings"
trap '[[ -s "$work/failures" ]] || rm -rf "$work"' EXIT

# Only clang checks for undefined behaviour, because that check slows g++ down by more than half.
# Programs with grains go without it, because most of their code is the same in every program.
cxx() { # CXX ARGUMENT...
    local options=(-fno-sanitize=undefined)
    [[ "$1" != *clang* ]] || options=(-fpch-instantiate-templates -ferror-limit=0
        -fsanitize-address-outline-instrumentation)
    ((first < first_grain_seed)) || options+=(-fno-sanitize=undefined)
    "$1" "${flags[@]}" "${options[@]}" "${@:2}"
}

precompile_runtime() { # CXX
    local header="$work/${1##*/}.hpp"
    echo '#include <janus/actor.hpp>' >"$header"
    cxx "$1" -c -x c++-header "$header" -o "$header.gch"
}

# The functions below run in the folder of a family.

# Prints a failure, and keeps the log that shows it.
report() { # SEEDS TOOL PROBLEM LOG
    local kept="$PWD/p${1%% *}.${2##*/}.log"
    cp "$4" "$kept"
    echo "seed $1: ${2##*/}: $3 (see $kept)" | tee -a "$work/failures" failures
}

first_error() { grep -m1 -o -i -E 'error(\[|:).*' "$1" | cut -c1-160; }

# Writes a `main` that runs the programs its arguments name, and translates it to batch.cpp.
translate() { # SEED...
    local seed
    {
        printf 'import p%s\n' "$@"
        printf 'func main() do\n    for seed in args() do\n        println("# ", seed)\n'
        for seed; do
            printf '        run_%s() when seed == "%s"\n' "$seed" "$seed"
        done
        printf '    end\nend\n'
    } >batch.jan
    rm -rf cpp
    { "$build/bin/oracle" translate batch.jan cpp; } >log 2>&1 &&
        printf '#include "%s"\n' cpp/*.cpp >batch.cpp
}

compile() { # CXX
    cxx "$1" -include "$work/${1##*/}.hpp" -Icpp -c batch.cpp -o batch.o >log 2>&1 &&
        "$linker" "${flags[@]}" batch.o -o program "${links[@]}" >log 2>&1
}

# Runs the programs in one process, and returns whether they did what the interpreter says.
behaves() { # SEED...
    local seed status=0 ending=${endings[$1]}
    for seed; do
        echo "# $seed"
        cat "p$seed.expected"
    done >expected
    { timeout 60 ./program -- "$@" >output; } 2>log || status=$?
    problem=$(grep -m1 -o -E '(Address|Leak)Sanitizer: [a-zA-Z-]*|runtime error: .*' log)
    if [[ -n "$problem" ]]; then
        return 1
    elif [[ "$ending" == returns ]] && ((status != 0)); then
        problem="exit code $status: $(head -1 log)"
    elif [[ "$ending" == panics* ]] && ! { ((status == 1)) && grep -q "${ending#* }" log; }; then
        problem="no panic with ${ending#* }"
    fi
    diff expected output >>log || problem=${problem:-wrong output}
    [[ -z "$problem" ]]
}

# A program that panics needs its own process. The others get one only if their common run fails.
run_programs() { # CXX SEED...
    local compiler=$1 seed problem together=() alone=()
    for seed in "${@:2}"; do
        if [[ "${endings[$seed]}" == returns ]]; then together+=("$seed"); else alone+=("$seed"); fi
    done
    ((${#together[@]} == 0)) || behaves "${together[@]}" || alone+=("${together[@]}")
    for seed in "${alone[@]}"; do
        behaves "$seed" || report "$seed" "$compiler" "$problem" log
    done
}

# Finds the seeds that made a tool fail, and still tests all others. Each seed that the log names
# is tried alone. If the log names none, the seeds are halved.
isolate() { # TOOL COMPILERS SEED...
    local tool=$1 chosen=$2 seed others=() problem failed_before saved_log named
    shift 2
    problem=$(first_error log)
    if (($# == 1)); then
        report "$1" "$tool" "${problem:-it fails}" log
        return
    fi
    failed_before=$(wc -l <failures)
    saved_log=$(mktemp -p .) && cp log "$saved_log"
    named=$(grep -v -E 'warning|included from|^ ' log | grep -o -P '\bp\d+(?=(_lib)?\.jan)')
    for seed; do
        if grep -q -x "p$seed" <<<"$named"; then check "$chosen" "$seed"; else others+=("$seed"); fi
    done
    if ((${#others[@]} == $#)); then
        check "$chosen" "${others[@]:0:$# / 2}"
        check "$chosen" "${others[@]:$# / 2}"
    elif ((${#others[@]} > 0)); then
        check "$chosen" "${others[@]}"
    fi
    (($(wc -l <failures) > failed_before)) ||
        report "$*" "$tool" "only together: $problem" "$saved_log"
}

check() { # COMPILERS SEED...
    local chosen=$1 compiler
    shift
    for compiler in $chosen; do
        if ! translate "$@"; then
            isolate janusc "$chosen" "$@"
            return
        elif compile "$compiler"; then
            run_programs "$compiler" "$@"
        else
            isolate "$compiler" "$compiler" "$@"
        fi
    done
}

check_family() { # FIRST LAST
    local seed ending seeds=()
    local -A endings
    mkdir "$work/$1" && cd "$work/$1" && touch failures || exit 2
    if ! "$build/bin/oracle" write . $(seq "$1" "$2") >endings 2>log; then
        report "$1 to $2" oracle "$(head -1 log)" log
        return
    fi
    cat endings >>"$work/endings"
    while read -r seed ending; do
        endings[$seed]=$ending
        [[ "$ending" == incomparable* ]] || seeds+=("$seed")
    done <endings
    ((${#seeds[@]} == 0)) || check "${compilers[*]}" "${seeds[@]}"
    rm -rf program batch.o cpp
    [[ -s failures ]] || rm -rf "$work/$1"
}

for compiler in "${compilers[@]}"; do
    precompile_runtime "$compiler" || exit 2
done
for ((from = first; from <= last; from = to + 1)); do
    to=$((from - from % family_size + family_size - 1))
    ((to <= last)) || to=$last
    (($(jobs -r -p | wc -l) < ${JOBS:-1})) || wait -n
    check_family "$from" "$to" &
done
wait
rm -f "$work"/*.gch

count() { grep -c -E "^[0-9]+$1" "$work/endings"; }
echo "seeds $first to $last: $(count ' (returns|panics)') programs compared" \
    "($(count ' panics') of them panic), $(count ' incomparable') left out," \
    "$(cut -d: -f1 "$work/failures" | sort -u | wc -l) failed"
[[ ! -s "$work/failures" ]] && (($(count .) == last - first + 1))
