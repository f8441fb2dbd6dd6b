#!/usr/bin/env bash
# demo.sh PROGRAM: tells the story of `./dev demo`. It starts real processes of the bank in
# main.jan, types commands into them, and shows what they print. The log of a process is shown only
# if that process fails.
set -euo pipefail
work=$(mktemp -d)
bank=$work/bank
ln -s "$(realpath "$1")" "$bank"
trap 'jobs -p | xargs -r kill -9; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
declare -A input output process

# Gives a reader at a terminal time to follow.
pause() { [[ ! -t 1 ]] || sleep "$1"; }

heading() {
    pause 2
    printf '\n%s\n%s\n' "$1" "${1//?/-}"
}

narrate() {
    pause 1
    printf '%s\n' "$@"
    pause 2
}

# Shows what a process prints until it is ready for the next command.
show_output() { # NAME
    local line
    while read -r -t 120 -u "${output[$1]}" line; do
        [[ $line != ready ]] || return 0
        echo "      $line"
    done
    cat "$1.log" >&2
    return 1
}

start() { # NAME OPTION...
    local name=$1 into from
    shift
    echo "    \$ bank $*"
    rm -f "$name.in" "$name.out"
    mkfifo "$name.in" "$name.out"
    "$bank" "$@" <"$name.in" >"$name.out" 2>"$name.log" &
    exec {into}>"$name.in" {from}<"$name.out"
    process[$name]=$! input[$name]=$into output[$name]=$from
    show_output "$name"
}

enter() { # NAME WORD...
    echo "    $1> ${*:2}"
    echo "${*:2}" >&"${input[$1]}"
    show_output "$1"
}

kill_quietly() { { kill -9 "${process[$1]}" && wait "${process[$1]}"; } 2>/dev/null || true; }

kill_process() { # NAME
    echo "    \$ kill -9 ${process[$1]}"
    kill_quietly "$1"
}

# The list of events that led to a failure is left out, because it fills the screen. The path of the
# source file is shortened to its name.
simulate() { # SCENARIO
    echo "    \$ bank --sim --seeds 100 $1"
    "$bank" --sim --seeds 100 "$1" 2>&1 |
        sed -E '/last events|^ +[0-9.]+ s /d; s|at /.*/|at |; s/^/      /' || true
}

echo "Janus runs services that must not lose data or go down. This demonstration is a small bank."

heading "1. State survives a crash"
narrate "Each account is a grain: an actor with a name, whose variables are stored before it" \
    "replies. The program contains no SQL, and no code that saves or loads anything."
start bank --store one.db
enter bank deposit ann 100
enter bank deposit ann 20
kill_process bank
start bank --store one.db
enter bank balance ann
kill_quietly bank

heading "2. A node dies, and the calls go on"
narrate "The same program now runs three times. The nodes find each other through the store."
for node in a b c; do
    start "$node" --store three.db --cluster bank --node "$node"
done
enter a customer bob b
enter a customer eve c
narrate "We kill node b, which holds bob's account, in the middle of these payments."
kill_process b
enter a report
narrate "Bob's account is on another node now, with every deposit that was confirmed. A call that" \
    "was on its way to b has failed with an error, and may or may not have been counted."
kill_quietly a
kill_quietly c

heading "3. The simulator finds a race"
narrate "Two shoppers share an account with 100. Each checks the balance and then withdraws 80." \
    "The simulator runs the unchanged program in a different order for each seed."
simulate race
narrate "That seed repeats the failure exactly. The fix is to check and withdraw in one message."
simulate fixed

heading "Where to go next"
echo "Read this program:   examples/demo/account.jan"
echo "Start your own:      ./dev janusc new shop"
echo "Learn the language:  docs/README.md"
