#!/usr/bin/env bash
# Measures exactly-once transfers between 1,000 accounts, beside plain durable turns and beside the
# same service on Restate and DBOS. A transfer counts only when its deposit is committed, and every
# run checks the total. Restate listens on fixed ports of the loopback interface.
#   transfers.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../npm_peers.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$1" --rounds 3 "${@:2}"
seconds=${SECONDS_PER_RUN:-2} work="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
ulimit -n "$(ulimit -H -n)"

"${builds[now]}/bin/janusc" build "$here/accounts.jan" -o accounts
declare -A store=([SQLite]=store.db [PostgreSQL]="postgresql:///postgres?user=janus&host=$work")
engines=(SQLite)
! postgresql start || engines+=(PostgreSQL)

# The data source of DBOS must have the same major version as its SDK.
peers=()
if install_npm_peers "${builds[now]}/durable-packages" "${restate_packages[@]}" \
    @dbos-inc/dbos-sdk@4.27.6 @dbos-inc/postgres-datasource@4.24.16; then
    peers+=(Restate)
    [[ ! -d data ]] || peers+=("DBOS, two transactions" "DBOS, one transaction")
fi

empty_stores() {
    rm -rf store.db* service.port
    [[ ! -d data ]] || postgresql sql "SET client_min_messages = error;
        DROP SCHEMA IF EXISTS public, dbos CASCADE; CREATE SCHEMA public"
}

# -- Callers inside the process

measure_workload() { # ENGINE WORKLOAD CALLERS
    empty_stores
    ./accounts --store "${store[$1]}" "$2" "$3" "$seconds" >>"$1 $2 $3.rates"
}
rate_of() { median <"$*.rates"; }

print_workloads() { # ENGINE
    local format='%-44s%12s%16s\n' workload rate ratio
    printf "$format" "$1, callers in the process" "per second" "this / write"
    for workload in write transfer hot_payer hot_payee; do
        rate=$(compute "$(rate_of "$1" $workload 200)")
        ratio=$(compute "$rate / $(rate_of "$1" write 200)" 2)
        printf "$format" "200 callers: $workload" "$rate" "$ratio"
        printf '{"name": "%s, 200 callers: %s", "per second": %s}\n' \
            "$1" $workload "$rate" >>"$json"
    done
    printf "$format" "" microseconds ""
    for workload in write awaited_transfer; do
        rate=$(rate_of "$1" $workload 1)
        ratio=$(compute "$(rate_of "$1" write 1) / $rate" 2)
        printf "$format" "one caller: $workload" "$(compute "1e6 / $rate")" "$ratio"
        printf '{"name": "%s, one caller: %s", "microseconds": %s}\n' \
            "$1" $workload "$(compute "1e6 / $rate")" >>"$json"
    done
    echo
}

# -- Services behind HTTP. Each has a function that starts it and sets `port`, and a function that
# prints the sum of the committed balances and the number of committed deposits.

start_janus() { # ENGINE
    start_node service env -u JANUS_NODE ./accounts --store "${store[$1]}" serve >service.port
    await test -s service.port
    port=$(<service.port)
}
totals_of_janus() { curl --silent --fail "http://127.0.0.1:$port/totals"; }

start_restate() {
    run_restate "$here/restate.js"
    port=8080
    await curl --silent --fail --json 1 http://127.0.0.1:$port/Account/0/pay
}
totals_of_restate() {
    ask_restate query '{"query": "SELECT value_utf8 FROM state"}' |
        grep -o -E '(balance|deposits)\\":-?[0-9]+' |
        awk -F : '{ sum[/^balance/] += $2 } END { print sum[1], sum[0] }'
}

start_dbos() { # steps|transaction
    postgresql sql "CREATE TABLE accounts (number int PRIMARY KEY, balance bigint, deposits bigint);
        INSERT INTO accounts SELECT generate_series(0, 999), 0, 0"
    start_node service node "$here/dbos.js" "$work" "$1" service.port >dbos.out
    await test -s service.port
    port=$(<service.port)
}
totals_of_dbos() { postgresql sql "SELECT sum(balance) || ' ' || sum(deposits) FROM accounts"; }

# Sets `deposits`, and succeeds if at least MINIMUM deposits are committed and no money is missing.
has_settled() { # SYSTEM MINIMUM
    local balance
    read -r balance deposits < <("totals_of_$1") && ((balance == 0 && deposits >= $2))
}

# Prints the transfers per second. The time includes the wait for the last deposit.
pay_over_http() { # SYSTEM CONNECTIONS SECONDS
    local deposits before begun succeeded failed
    await has_settled "$1" 0
    before=$deposits begun=${EPOCHREALTIME/,/.}
    read -r succeeded failed < <(wrk -t 1 -c "$2" -d "$3" --timeout 30 \
        -s "$here/transfers.lua" "http://127.0.0.1:$port" | sed -n 's/^result//p')
    ((failed == 0)) || give_up "$failed requests to $1 have failed"
    await has_settled "$1" $((before + succeeded))
    compute "($deposits - $before) / (${EPOCHREALTIME/,/.} - $begun)"
    # Each connection may have had one request without a response, in this run and in the previous.
    ((deposits <= before + succeeded + 2 * $2)) || give_up "$1 has repeated deposits"
}

# Each system has the number of connections, from 16 to 1,024, with which it was fastest.
measure_service() { # NAME
    local system connections
    empty_stores
    case "$1" in
    Janus*) system=janus connections=1024 && start_janus "${1#Janus, }" ;;
    Restate) system=restate connections=1024 && start_restate ;;
    DBOS*two*) system=dbos connections=64 && start_dbos steps ;;
    DBOS*one*) system=dbos connections=64 && start_dbos transaction ;;
    esac
    # The first run creates the accounts and warms the just-in-time compilers.
    pay_over_http $system $connections "$([[ $system == janus ]] && echo 2 || echo 6)" >/dev/null
    pay_over_http $system $connections $((2 * seconds)) >>"$1.rates"
    kill_nodes
}

print_services() {
    local format='%-44s%12s%16s%20s\n' service engine rate ratios
    printf "$format" "transfers over HTTP" "per second" "SQLite / this" "PostgreSQL / this"
    for service in "${services[@]}"; do
        rate=$(compute "$(rate_of "$service")") ratios=()
        for engine in "${engines[@]}"; do
            ratios+=("$(compute "$(rate_of "Janus, $engine") / $rate" 1)")
        done
        printf "$format" "$service" "$rate" "${ratios[@]}"
        printf '{"name": "over HTTP: %s", "per second": %s}\n' "$service" "$rate" >>"$json"
    done
}

services=("${engines[@]/#/Janus, }" "${peers[@]}")
for ((round = 0; round < rounds; ++round)); do
    for engine in "${engines[@]}"; do
        for workload in write transfer hot_payer hot_payee; do
            measure_workload "$engine" $workload 200
        done
        measure_workload "$engine" write 1
        measure_workload "$engine" awaited_transfer 1
    done
    for service in "${services[@]}"; do measure_service "$service"; done
done
for engine in "${engines[@]}"; do print_workloads "$engine"; done
print_services
