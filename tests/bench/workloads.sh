# Helpers for the benchmark scripts, and the actor workloads as name, program and arguments.

workloads=(
    "W1a ping_pong 1 1000000"
    "W1b ping_pong 100 10000"
    "W2 count 5000000"
    "W3 ring 100 1000000"
    "W4a create 1000000"
    "W4b idle 1000000"
    "W5 fork_join 60 100000 0"
    "W6 big 120 5000"
    "W7 chameneos 100 800000"
    "W8 bank 1000 500000 1000"
    "W8x bank 1000 50000 0"
)

# Succeeds if NAME is among WANTED, or if WANTED is empty.
is_wanted() { # NAME WANTED...
    local name="$1" other
    shift
    (($# > 0)) || return 0
    for other in "$@"; do [[ "$name" != "$other" ]] || return 0; done
    return 1
}

median() {
    sort -n | awk '{ all[NR] = $1 }
        END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

compute() { awk "BEGIN { printf \"%.${2:-0}f\n\", $1 }"; } # EXPRESSION [DIGITS]

# Prints the CPU seconds that the processes, and their children that have ended, have used so far.
cpu_seconds() { # PID...
    local pid
    for pid in "$@"; do cat "/proc/$pid/stat" 2>/dev/null || true; done |
        awk -v tick="$(getconf CLK_TCK)" '{ sum += $14 + $15 + $16 + $17 } END { print sum / tick }'
}

# Prints FOLDER or FOLDER/build/release, whichever contains the program.
older_build() { # FOLDER PROGRAM-IN-IT
    local folder
    for folder in "$1" "$1/build/release"; do
        [[ ! -x "$folder/$2" ]] || { realpath "$folder" && return; }
    done
    echo "bench: no $2 in '$1'; build it there with: ./dev bench W1a" >&2
    return 2
}

check_rounds() {
    [[ "$rounds" =~ ^[1-9][0-9]*$ ]] || { echo "bench: --rounds needs a number" >&2 && exit 2; }
}

# Sets builds[now], builds[before] if there is one, rounds and json.
read_comparison() { # [--with-json] BUILD [--against OLDER] [--rounds N] [--json FILE]
    json=""
    [[ "$1" != --with-json ]] || { json=/dev/null && shift; }
    declare -gA builds=([now]="$(realpath "$1")")
    shift
    rounds=5
    while (($# > 0)); do
        if [[ "$1" == --rounds ]]; then
            rounds="${2:-}"
        elif [[ "$1" == --against ]]; then
            builds[before]="$(older_build "${2:-}" bin/janusc)"
        elif [[ "$1" == --json && -n "$json" ]]; then
            json="$(realpath "${2:-}")"
        else
            echo "bench: unknown option '$1'" >&2 && exit 2
        fi
        shift 2 || break
    done
    check_rounds
}

# Reads the command line of a script that runs other scripts as its parts. OPTIONS and PARTS list
# the words that the script accepts. Sets build, rounds, parts, and the options to pass on.
read_parts() { # OPTIONS PARTS BUILD [OPTION VALUE | PART]...
    local known_options=$1 known_parts=$2
    build=$(realpath "$3") rounds=5 options=() parts=()
    shift 3
    while (($# > 0)); do
        if ! is_wanted "$1" $known_options $known_parts; then
            echo "bench: unknown option or part '$1' (see ./dev bench --help)" >&2 && exit 2
        fi
        case "$1" in
        --svg) export SVG=${2:-} && shift ;;
        --rounds) rounds=${2:-} && options+=("$1" "$rounds") && shift ;;
        --json) : >"${2:-}" && options+=("$1" "$2") && shift ;;
        --*) options+=("$1" "${2:-}") && shift ;;
        *) parts+=("$1") ;;
        esac
        shift || break
    done
    check_rounds
}
