#!/usr/bin/env bash
# posts.sh PROGRAMS [sqlite|postgresql]: checks that posts conserve money after each kill of a node,
# and in a dump that is made while they flow. JANUS_KILLS sets the number of kills for each engine
# and each size of cluster. `./dev crash posts` calls this script.
source "$(dirname "$0")/setting.sh"
kills=${JANUS_KILLS:-3} engine=${2:-}
janusc build "$root/tests/system/cluster/bank.jan" -o bank
alone=(env -u JANUS_CLUSTER -u JANUS_NODE)

# A node always returns to the same address, which proves that its predecessor is dead. The others
# would otherwise wait 3 s after each kill. The network is random, so that runs do not collide.
network=127.$((RANDOM % 250 + 2)).$((RANDOM % 256))

settles() { expect "the total is 0" "${alone[@]}" "$@" ./bank; }

# A new process pauses the payments of all nodes and checks the total. The process then pays again,
# so that the next kill finds posts on their way.
start_paying() { # NODE COMMAND...
    start_node "$@" ./bank pay
    await is_paying "$1"
}
is_paying() { # NODE
    kill -0 "${process[$1]}" 2>/dev/null || give_up "node $1 has ended"
    has_said "$1" paying
}
start_member() { start_paying "n$1" env "JANUS_LISTEN=$network.$1:7470"; } # NUMBER

check_store() { # ENGINE
    for ((kill = 0; kill < kills; ++kill)); do
        start_paying alone "${alone[@]}"
        end_node alone KILL
    done
    settles
    echo "$1, one node: the total was right after each of $kills kills"

    local number
    for number in 1 2 3; do start_member $number; done
    for ((kill = 0; kill < kills; ++kill)); do
        number=$((kill % 3 + 1))
        end_node "n$number" KILL
        start_member $number
    done
    echo "$1, three nodes: the total was right after each of $kills kills"

    janusc state dump >bank.dump
    for number in 1 2 3; do end_node "n$number" KILL; done
    expect "the total is 0" env JANUS_LISTEN=127.0.0.1:0 ./bank
    rm -f copy.db*
    janusc state restore bank.dump --store copy.db >/dev/null
    settles JANUS_STORE=copy.db
}

[[ $engine == postgresql ]] || check_store SQLite
if [[ $engine != sqlite ]]; then
    server start
    JANUS_STORE="postgresql:///postgres?user=janus&host=$work" check_store PostgreSQL
fi
