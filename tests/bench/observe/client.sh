#!/usr/bin/env bash
# Compares the latency of an ask from a client with that from a node that does not host the grain.
# Both use TLS. The client is given only the address of a third node, so it must find the host by
# itself. observe.sh calls this script, which can also run alone.
#   client.sh BIN_DIR [ROUNDS]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
PATH=$(realpath "$1"):$PATH
rounds=${2:-5}
work="$(mktemp -d -p /var/tmp)"
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"

janusc build "$here/client.jan" -o echo
{ janusc cert bench tls && janusc cert bench tls --client; } >/dev/null
node=(./echo --cluster bench --store store.db --tls tls)
join_node host "${node[@]}" --serve --offers echo
join_node gateway "${node[@]}" --serve
address=$(sed -n "s/.*this node 'gateway' is up at //p" gateway.log)

as_node() { "${node[@]}" >>node.figures 2>node.log || give_up "the node's asks"; }
as_client() {
    ./echo --connect "$address" --tls tls >>client.figures 2>client.log ||
        give_up "the client's asks"
}
for ((round = 0; round < rounds; ++round)); do
    if ((round % 2 == 0)); then as_node && as_client; else as_client && as_node; fi
done

column() { paste -d' ' node.figures client.figures | awk "{ print $1 }" | median; }
row() { # TITLE NODE_COLUMN CLIENT_COLUMN
    printf '%-32s%12.1f%12.1f%16.2f\n' "$1" "$(column "\$$2")" "$(column "\$$3")" \
        "$(column "\$$3 / \$$2")"
}
printf '%-32s%12s%12s%16s\n' "microseconds for an ask" node client "client / node"
row "to one grain" 1 3
row "to 1,000 grains in turn" 2 4
