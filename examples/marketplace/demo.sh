#!/usr/bin/env bash
# demo.sh MARKETPLACE [FIRST_PORT]: starts the payment provider and three nodes, and offers some
# products. `./dev demo marketplace` runs this script, after it has generated public/api.js.
set -euo pipefail
program=$(realpath "$1") first_port=${2:-8080}
provider_port=$((first_port + 9))
cd "$(dirname "${BASH_SOURCE[0]}")"
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null; wait; rm -rf "$work"' EXIT
trap 'exit 0' INT TERM

random_text() { head -c "$1" /dev/urandom | base64 | tr '+/' 'xy'; }
JANUS_SESSION_KEY=$(random_text 33) JANUS_SELLER_CODE=$(random_text 9)
export JANUS_SESSION_KEY JANUS_SELLER_CODE JANUS_PROVIDER_URL="http://127.0.0.1:$provider_port"

start() { # PORT ARGUMENT...
    "$program" --port "$@" >"$work/$1.log" 2>&1 &
    until grep -qs "^listening on" "$work/$1.log"; do
        kill -0 $! 2>/dev/null || { cat "$work/$1.log" >&2 && exit 1; }
        sleep 0.1
    done
}

post() { # PATH JSON
    curl -fsS -o /dev/null --noproxy '*' -b "$work/cookies" -c "$work/cookies" \
        -H 'content-type: application/json' -d "$2" "http://127.0.0.1:$first_port/$1"
}

offer() { # SELLER PRODUCT CENTS QUANTITY
    local secrets="\"password\": \"$JANUS_SELLER_CODE\", \"seller_code\": \"$JANUS_SELLER_CODE\""
    post sign-in "{\"name\": \"$1\", $secrets}"
    post "api/Product/$1/$2/Offer" "{\"price\": $3, \"quantity\": $4}"
}

start "$provider_port" --store "$work/provider.db" provider
for port in $(seq "$first_port" $((first_port + 2))); do
    start "$port" --cluster marketplace --store "$work/marketplace.db" --node "$port"
    echo "http://localhost:$port is served by process $!"
done
offer ann Tea 450 40
offer ann Teapot 2900 3
offer bob Honey 780 12
offer bob Shortbread 320 25

echo "Open the first address, sign in under a new name, and buy something."
echo "To see the sales of ann or bob, use $JANUS_SELLER_CODE as the password and the seller code."
echo "Kill another node with kill -9, and your orders continue. Press Ctrl-C to end."
wait
