#!/usr/bin/env bash
# Measures what `@index` costs a turn, and how long a query takes for a page of 100 rows out of a
# million grains, on SQLite and on PostgreSQL.
#   queries.sh BUILD [--rounds N] [--json FILE] [--grains N]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
build=$1 grains=1000000 options=()
shift
while (($# > 0)); do
    if [[ $1 == --grains ]]; then grains=${2:-} && shift; else options+=("$1"); fi
    shift || break
done
[[ $grains =~ ^[1-9][0-9]{3,7}$ ]] ||
    { echo "bench: --grains takes a number from 1000 to 99999999" >&2 && exit 2; }
read_comparison --with-json "$build" --rounds 3 "${options[@]}"
janusc="${builds[now]}/bin/janusc"
cities=$((grains / 1000))

work="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'postgresql kill >/dev/null || true; rm -rf "$work" "$server"' EXIT
cd "$work"

sed -E -e '/ \/\/indexed$/d' -e 's/@(index|column) //' "$here/queries.jan" >queries.jan
"$janusc" build queries.jan -o plain
"$janusc" build "$here/queries.jan" -o indexed

sql() { # reads the statements from standard input
    if [[ $engine == sqlite ]]; then
        sqlite3 -bail "$JANUS_STORE"
    else
        PGOPTIONS='-c client_min_messages=warning -c maintenance_work_mem=512MB' \
            psql -XqAt -v ON_ERROR_STOP=1 "$JANUS_STORE"
    fi
}

create_indexes() { "$janusc" schema sql "$engine" "$here/queries.jan" | sql; }

# Leaves a store with one grain.
new_store() { # PROGRAM
    if [[ $engine == sqlite ]]; then
        rm -f store.db*
    else
        sql <<<'DROP SCHEMA public CASCADE; CREATE SCHEMA public'
    fi
    "./$1" first
    [[ $1 == plain ]] || create_indexes
}

# The two programs alternate, so that a change in the machine's speed affects both.
turns() { # TITLE WORKLOAD TARGET
    local round program plain indexed ratio
    rm -f ./*.rates
    for ((round = 0; round < rounds; ++round)); do
        for program in plain indexed; do
            new_store $program
            "./$program" "$2" >>$program.rates
        done
    done
    plain=$(compute "$(median <plain.rates)") indexed=$(compute "$(median <indexed.rates)")
    ratio=$(compute "$indexed / $plain" 2)
    printf "$format" "$1" "$indexed" "$plain" "$ratio" "$3"
    printf '{"name": "%s: %s", "per second": %s, "without annotations": %s, "ratio": %s}\n' \
        "$engine" "$1" "$indexed" "$plain" "$ratio" >>"$json"
}

pages() { # TITLE WORKLOAD
    local round time
    time=$(for ((round = 0; round < rounds; ++round)); do
        ./indexed "$2" "$grains" "$cities" || exit
    done | median)
    printf "$format" "$1" "$(compute "$time" 2)" "" "" 5
    printf '{"name": "%s: %s", "grains": %s, "milliseconds": %s}\n' \
        "$engine" "$1" "$grains" "$time" >>"$json"
}

measure() {
    printf "$format" "$engine: turns of 200 callers" "per second" "no index" ratio target
    turns "no indexed field changes" visit 0.8
    turns "an indexed field changes" deposit 0.6
    new_store indexed
    ./indexed fill "$grains" "$cities"
    [[ $engine == sqlite ]] || sql <<<'VACUUM ANALYZE janus_grains; CHECKPOINT'
    printf "$format" "$engine: a page of 100 out of $grains" milliseconds "" "" target
    pages "a page with one value" city
    pages "a page of a range" balance
}

format='%-44s%14s%12s%8s%8s\n'

export JANUS_STORE=store.db
engine=sqlite measure
rm -f store.db*
postgresql start || exit 0
JANUS_STORE="postgresql:///postgres?user=janus&host=$server"
engine=postgresql measure
