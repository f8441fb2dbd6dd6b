#!/usr/bin/env bash
# Measures the CPU time of a supervisor's pool on one thread. It starts and stops 100,000 members,
# beside Erlang's simple_one_for_one, and then finds the cost of one member beside 100 and beside
# 100,000 others. Each figure is the difference between two runs, so that it leaves out the start of
# the process. `./dev bench pools` calls this script.
#   pools.sh BUILD [--rounds N]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_comparison "$@"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cd "$work"
"${builds[now]}/bin/janusc" build "$here/pools/pool.jan" -o pool
"${CXX:-g++}" "$here/actors/measure.cpp" -o measure
! command -v erlc >/dev/null || erlc "$here/pools/pool.erl"
members=100000 visitors=500000

janus() { ./measure usage ./pool --workers 1 "$@" && cut -d' ' -f1 usage; }
erlang() {
    ./measure usage erl +P 1000000 +S 1 +sbwt none -noshell -run pool main "$1" &&
        cut -d' ' -f1 usage
}

for ((round = 0; round < rounds; ++round)); do
    compute "$(janus $members 0) - $(janus 0 0)" 4 >>janus
    [[ ! -e pool.beam ]] || compute "$(erlang $members) - $(erlang 0)" 4 >>erlang
    for others in 100 $members; do
        compute "($(janus $others $visitors) - $(janus $others 0)) * 1e9 / $visitors" >>"$others"
    done
done

row() { printf '%-52s%10s%s\n' "$1" "$2" "${3:+  (target: at most $3)}"; }
row "CPU seconds to start and stop 100,000, Janus" "$(median <janus)"
if [[ -e erlang ]]; then
    row "CPU seconds to start and stop 100,000, Erlang" "$(median <erlang)"
    row "Janus / Erlang" "$(compute "$(median <janus) / $(median <erlang)" 2)" 0.5
fi
row "CPU ns for one member beside 100" "$(median <100)"
row "CPU ns for one member beside 100,000" "$(median <$members)"
row "beside 100,000 / beside 100" "$(compute "$(median <$members) / $(median <100)" 2)" 2
