#!/usr/bin/env bash
# Compares the durable counter on one node with SQLite to the same service on Cloudflare's workerd
# and on Restate. Both come from npm. The peers listen on fixed ports of the loopback interface. The
# table shows each system with the number of connections at which it was fastest.
#   peers.sh BUILD [--against OLDER] [--rounds N] [--json FILE]
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/counter.sh" "$@"
source "$here/../npm_peers.sh"

ulimit -n "$(ulimit -H -n)"
connection_counts=(24 96 768)

peers=()
if install_npm_peers "${builds[now]}/service-packages" workerd@1.20261211.1 \
    "${restate_packages[@]}"; then
    peers=(workerd restate)
fi

post() { curl --silent --fail --output /dev/null -X POST "http://127.0.0.1:$1" "${@:2}"; }

start_workerd() {
    mkdir peer
    start_node workerd "$NODE_PATH"/@cloudflare/workerd-*/bin/workerd serve "$here/workerd.capnp" \
        --directory-path disk=peer
    ports=8787
}

start_restate() {
    run_restate "$here/restate.js"
    ports=8080
}

for ((round = 0; round < rounds; ++round)); do
    for side in "${sides[@]}" "${peers[@]}"; do
        rm -rf peer
        if [[ -n ${builds[$side]:-} ]]; then start_service "$side" 1 sqlite; else "start_$side"; fi
        await post "$ports/C/1/add"
        # Every counter exists and the just-in-time compilers are warm before the measurement.
        curl --silent --parallel -X POST "http://127.0.0.1:$ports/C/[1-1000]/add" &>/dev/null
        closed_loop add 3 >/dev/null
        for connections in "${connection_counts[@]}"; do
            measure "$side-$connections" add "$connections"
        done
        kill_nodes
    done
done

declare -A best=()
for side in "${sides[@]}" "${peers[@]}"; do
    best[$side]=$(for connections in "${connection_counts[@]}"; do
        echo "$(rate_of "$side-$connections") $connections"
    done | sort -n | sed -n '$s/.* //p')
    cp "$side-${best[$side]}.figures" "$side.figures"
done

format='%-36s%12s%12s%16s%13s\n'
printf "$format" "durable requests on one node" requests/s "now / this" "CPU us/request" connections
for side in "${sides[@]}" "${peers[@]}"; do
    printf "$format" "$side" "$(rate_of "$side")" \
        "$(compute "$(rate_of now) / $(rate_of "$side")" 2)" "$(cpu_of "$side")" "${best[$side]}"
    printf '{"name": "one node: %s", "requests per second": %s, "CPU microseconds": %s}\n' \
        "$side" "$(rate_of "$side")" "$(cpu_of "$side")" >>"$json"
done
