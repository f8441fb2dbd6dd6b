#!/usr/bin/env bash
# wallet.sh WALLET: uses examples/wallet as its README does, and kills it while a webhook fails.
set -euo pipefail
wallet=$(realpath "$1")
work=$(mktemp -d)
source "$(dirname "$0")/../../harness/nodes.sh"
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"

# The receiver of the webhook responds with 503 until the file `is_up` exists.
cat >receiver.py <<'TEXT'
import http.server, os, sys

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        status = 200 if os.path.exists("is_up") else 503
        print(status, text, "with the key", self.headers["Idempotency-Key"], file=sys.stderr)
        self.send_response(status)
        self.end_headers()

server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
print("listening on port", server.server_port, file=sys.stderr)
server.serve_forever()
TEXT

port_of() { grep -o 'on port [0-9]*' "$1.log" | tail -1 | cut -d' ' -f3; }
start_wallet() { # NODE
    start_node "$1" env -u JANUS_NODE "$wallet" --store wallet.db 0
    await has_said "$1" "on port"
    site=127.0.0.1:$(port_of "$1")
}
responds() { [[ $(curl -s "$site/$2" "${@:3}") == "$1" ]]; } # BODY PATH [OPTION...]
expect() { responds "$@" || give_up "${*:2}: the response is not '$1'"; }
pay_rent() { expect "$1" accounts/ann/transfers -d "to=bob&amount=$2" -H 'Idempotency-Key: rent'; }

start_node receiver python3 receiver.py
await has_said receiver "on port"
start_wallet first
expect done accounts/ann -d city=Oslo
expect done accounts/bob -d city=Oslo -d "webhook=http://127.0.0.1:$(port_of receiver)/"
expect already_open accounts/ann -d city=Rome
expect bad_amount accounts/ann/transfers -d 'to=bob&amount=101'
expect done accounts/ann/transfers -d 'to=nobody&amount=5'
pay_rent done 30
await has_said receiver "503 bob: received 30 from ann"

end_node first KILL
touch is_up
start_wallet second
pay_rent done 30
pay_rent KeyReused 31
ann='{"owner":"ann","city":"Oslo","balance":70}' bob='{"owner":"bob","city":"Oslo","balance":130}'
await responds "[$ann,$bob]" cities/Oslo
await has_said receiver "200 bob: received 30 from ann"
(($(grep -o 'with the key .*' receiver.log | sort -u | wc -l) == 1)) ||
    give_up "the attempts of the webhook have different keys"
