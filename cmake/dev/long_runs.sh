# Implements the long-running commands of `dev`: `sim`, `soak`, `crash`, `faults`, `production` and
# `oracle`. Sourced by `dev`.

fault_lab_packages=(iproute2 nftables socat libfaketime)

# Sets `preset` to the build that $1 names, if it names one.
choose_build() {
    case "$1" in
    dev | address | gcc | thread | clang | full) preset="$1" ;;
    *) return 1 ;;
    esac
}

# Splits the seeds evenly between the cores, which is possible because seeds are independent.
run_seeds() { # PROGRAM SEEDS [OPTION...]
    local program="$1" seeds="$2" share first=1 status=0 id running=()
    share=$(((seeds + jobs - 1) / jobs))
    while ((first <= seeds)); do
        ((first + share - 1 <= seeds)) || share=$((seeds - first + 1))
        "$program" --first "$first" --seeds "$share" "${@:3}" &
        running+=($!)
        first=$((first + share))
    done
    for id in "${running[@]}"; do
        wait "$id" || status=1
    done
    return "$status"
}

command_sim() {
    local preset=clang seeds=1000 arguments=() options=() workload=()
    ! choose_build "${1:-}" || shift
    local names='supervision|cluster|grains|transactions|tables|callers|membership'
    if [[ ! "${1:-}" =~ ^($names)$ ]]; then
        help_for sim >&2
        exit 2
    fi
    local target="sim_$1"
    [[ ! "$1" =~ ^(transactions|tables)$ ]] || target=sim_grains workload=("--$1")
    [[ "$1" != membership ]] || seeds=1 # one seed takes minutes
    shift
    while (($# > 0)); do
        case "$1" in
        --seeds) seeds="${2:-}" && shift ;;
        --seed) arguments=(--seed "${2:-}") && shift ;;
        --only) options+=(--only "${2:-}") && shift ;;
        --sockets) options+=(--sockets) ;;
        *) fail "sim: unknown argument '$1' (see ./dev sim --help)" 2 ;;
        esac
        shift
    done
    [[ "$seeds" =~ ^[1-9][0-9]*$ ]] || fail "sim: --seeds needs a number" 2
    [[ "$target" == sim_callers ]] || ((${#options[@]} == 0)) ||
        fail "sim: only callers takes ${options[0]}" 2
    options+=(${workload[@]+"${workload[@]}"})
    set_up_for "$preset"
    build "$preset" "$target"
    local program="$root/build/$preset/bin/$target"
    if ((${#arguments[@]} > 0)); then
        "$program" "${arguments[@]}" ${options[@]+"${options[@]}"}
    else
        run_seeds "$program" "$seeds" ${options[@]+"${options[@]}"}
    fi
}

command_soak() {
    local preset=thread seconds=60 seed=1
    ! choose_build "${1:-}" || shift
    while (($# > 0)); do
        case "$1" in
        --seconds) seconds="${2:-}" && shift ;;
        --seed) seed="${2:-}" && shift ;;
        *) fail "soak: unknown argument '$1' (see ./dev soak --help)" 2 ;;
        esac
        shift
    done
    set_up_for "$preset"
    build "$preset" soak
    "$root/build/$preset/bin/soak" --seconds "$seconds" --seed "$seed"
}

run_system_test() { # PRESET SCRIPT [ARGUMENT...]
    python3 -B "$root/tests/harness/run.py" "$root/build/$1/bin" "$root/tests/system/$2" "${@:3}"
}

crash_posts() { # PRESET [--store sqlite|postgresql] [--kills N]
    local preset="$1" kills=20 engine=""
    shift
    while (($# > 0)); do
        case "$1" in
        --kills) kills="${2:-}" ;;
        --store) engine="${2:-none}" ;;
        *) fail "crash: unknown argument '$1' (see ./dev crash --help)" 2 ;;
        esac
        shift 2 || break
    done
    [[ "$kills" =~ ^[1-9][0-9]*$ ]] || fail "crash: --kills needs a number" 2
    [[ "$engine" =~ ^(sqlite|postgresql|)$ ]] || fail "crash: --store is sqlite or postgresql" 2
    [[ "$engine" == sqlite ]] || packages+=(postgresql)
    set_up_for "$preset"
    build "$preset" janus_installed
    run_system_test "$preset" cluster/posts.py "$kills" ${engine:+"$engine"}
}

command_crash() {
    local preset=gcc
    ! choose_build "${1:-}" || shift
    packages+=(python3)
    if [[ "${1:-}" == posts ]]; then
        crash_posts "$preset" "${@:2}"
        return
    fi
    set_up_for "$preset"
    build "$preset" crash_ledgers
    run_system_test "$preset" crash/crash.py "$@"
}

command_faults() {
    local preset=gcc
    ! choose_build "${1:-}" || shift
    packages+=(python3 postgresql pgbouncer "${fault_lab_packages[@]}")
    set_up_for "$preset"
    build "$preset" janus_installed faults_{service,tables,transactions}
    as_root env SEED="${SEED:-1}" python3 -B "$root/tests/system/faults/faults.py" \
        --programs "$root/build/$preset/bin" "$@"
}

command_production() {
    local preset=gcc
    ! choose_build "${1:-}" || shift
    packages+=(python3 postgresql pgbouncer "${fault_lab_packages[@]}")
    set_up_for "$preset"
    build "$preset" janus_installed
    as_root python3 -B "$root/tests/system/production/production.py" \
        --programs "$root/build/$preset/bin" --keep "$root/build/production" "$@"
}

command_oracle() {
    local first=1 seeds=1000 split=""
    while (($# > 0)); do
        case "$1" in
        --split) split=yes ;;
        --seeds) seeds="${2:-}" && shift ;;
        --first) first="${2:-}" && shift ;;
        --seed) first="${2:-}" seeds=1 && shift ;;
        *) fail "oracle: unknown argument '$1' (see ./dev oracle --help)" 2 ;;
        esac
        shift
    done
    [[ "$seeds" =~ ^[1-9][0-9]*$ && "$first" =~ ^(0|[1-9][0-9]*)$ ]] ||
        fail "oracle: --seeds, --first and --seed need a number" 2
    if [[ -n "$split" ]]; then
        packages+=(python3)
        set_up_for dev
        build dev oracle janus_installed
        exec python3 -B "$root/tests/compiler/oracle/split/compare.py" "$root/build/dev" \
            "$first" "$seeds" --jobs "$jobs" --optimised 12
    fi
    set_up_for address
    build address oracle janus_installed
    JOBS="$jobs" bash "$root/tests/compiler/oracle/oracle.sh" "$root/build/address" \
        "$first" "$seeds" \
        "$(sed -n 's/^compiler //p' "$root"/build/address/lib*/janus/toolchain.txt)" g++
}
