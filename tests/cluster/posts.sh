#!/usr/bin/env bash
# Posts conserve money when their nodes are killed, and in a dump that is made while they flow.
# JANUS_KILLS sets the number of kills for each engine and each size of cluster.
source "$(dirname "$0")/setting.sh"
kills=${JANUS_KILLS:-3}
export JANUS_LISTEN=127.0.0.1:0
janusc build "$root/tests/cluster/bank.jan" -o bank

settles() { expect "the total is 0" env -u JANUS_CLUSTER -u JANUS_LISTEN "$@" ./bank; }
start_paying() { # NODE [COMMAND...]
    start_node "$1" "${@:2}" ./bank pay
    await has_said "$1" paying
}

check_store() {
    for ((kill = 0; kill < kills; ++kill)); do
        start_paying alone env -u JANUS_CLUSTER -u JANUS_LISTEN -u JANUS_NODE
        end_node alone KILL
    done
    settles

    local nodes=(a b c) node
    for node in "${nodes[@]}"; do start_paying "$node"; done
    for ((kill = 0; kill < kills; ++kill)); do
        node=${nodes[kill % 3]}
        end_node "$node" KILL
        start_paying "$node"
    done
    janusc state dump >bank.dump
    kill_nodes
    expect "the total is 0" ./bank

    rm -f copy.db*
    janusc state restore bank.dump --store copy.db >/dev/null
    settles JANUS_STORE=copy.db
}

check_store
server start
JANUS_STORE="postgresql:///postgres?user=janus&host=$work" check_store
