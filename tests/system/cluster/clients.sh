#!/usr/bin/env bash
# Checks clients and `janusc call` against real nodes with TLS. The simulated network tests the
# protocol itself, in tests/runtime/cluster/client_test.cpp.
source "$(dirname "$0")/setting.sh"
unset JANUS_CLUSTER JANUS_STORE
cp "$root/tests/system/cluster/clients.jan" bank.jan
bank() { exec janusc run bank.jan -- "$@"; }
node() { bank --cluster shop --store shop.db --tls tls --serve "$@"; }
address_of() { sed -n "s/.*this node '$1' is up at //p" "$1.log"; }
fails() { # EXIT_CODE TEXT COMMAND...
    prints "${@:2}" && ((status == $1)) || give_up "${*:3}: not '$2' with $1 ($status)"
}

janusc cert shop tls && janusc cert shop tls --client
mkdir viewer && cp tls/{ca.pem,client.pem,client.key} viewer
join_node a node --admin 127.0.0.1:0
join_node b node
a=$(address_of a)

# The options come from flags, the environment and janus.toml.
expect 5 janusc call Account ann Deposit '{"amount": 5}' --connect "$a" --tls viewer
printf '%s\n' 'tls = "viewer"' 'setting_of_a_program = 1' >janus.toml
expect 5 janusc call Account ann Deposit '{"amount": 0, "note": "x"}' --connect "$a"
printf '%s\n' 'tls = "viewer"' 'serve = true' "listen = '0.0.0.0:${a##*:}'" >janus.toml # a node's
expect 5 janusc call Account ann Deposit '{"amount": 0, "note": "x"}'
JANUS_CONNECT=$a expect 5 janusc call Account ann Deposit '{"amount": 0, "note": "x"}'
janusc run bank.jan -- --connect "$a" <<<nodes 2>&1 | grep 'client of' || give_up "not a client"
echo 'tls = "viewer"' >janus.toml
export JANUS_CONNECT=127.0.0.1:1,$a
expect null janusc call bank.Account ann Promote '"Gold"'
expect 3 janusc call Account ann Withdraw '{"amount": 2}'
expect '{"balance":3,"tier":"Gold","notes":{"cash":5,"x":0},"last":"<secret>"}' \
    janusc call Account ann Show
expect '"last":null' janusc call Account ann Show --reveal
expect '"parts":[{"name":"b","tier":"Gold","limit":null,"parts":[]}]' \
    janusc call Account ann Echo '{"name": "a", "parts": [{"name": "b"}]}'
expect null janusc call Cell -1 2 Hello '"there"'
(($(janusc call Account ann Pad 3000000 | wc -c) == 3000003)) || give_up "a large reply is cut"
fails 1 '{"TooLow":{"balance":3}}' janusc call Account ann Withdraw '{"amount": 9}'
fails 1 'replied with an error: Closed { day: 7 }' janusc call Account ann Close
fails 1 'the handler crashed' janusc call Account bob Crash
fails 2 'not valid JSON' janusc call Account ann Deposit '{amount: 5}'
fails 2 "'amount' of Deposit: 1.5 is not a valid i64" \
    janusc call Account ann Deposit '{"amount": 1.5}'
fails 2 "the field 'amount' is missing" janusc call Account ann Deposit
fails 2 "struct { name, tier, limit, parts }: 'name' is missing" janusc call Account ann Echo '{}'
fails 2 'is not a valid struct {' janusc call Account ann Echo '{"name": "a", "teir": "Basic"}'
fails 3 'Promote(enum { Basic, Gold }), Echo(struct { name, ' janusc call Account ann Pay
fails 2 'the key of bank.Cell is (i64, i64)' janusc call Cell 1 Hello
fails 3 "no grain type 'Acount'; it has bank.Account, bank.Cell" janusc call Acount ann Show
fails 3 "no message 'Pay'; it has Deposit { amount: i64, note: String }, " \
    janusc call Account ann Pay
fails 3 "no field 'sum'" janusc call Account ann Deposit '{"sum": 5}'
fails 4 'nothing listens' janusc call Account ann Show --connect 127.0.0.1:1

# A wrong certificate is refused with the reason, and that of a client cannot act as a node.
janusc cert shop foreign --client
cp -r tls other && janusc cert other other --client
cp -r foreign unsigned && cat tls/ca.pem >>unsigned/ca.pem
fails 4 "the node's certificate is refused" janusc call Account ann Show --tls foreign
fails 4 'does not name spiffe://DOMAIN/janus/other' janusc call Account ann Show --tls other
fails 4 'certificates for one cluster from one authority' \
    janusc call Account ann Show --tls unsigned
fails 4 'only one side uses --tls' janusc call Account ann Show --config /dev/null
refused "the node's certificate is refused" janusc run bank.jan -- --connect "$a" --tls foreign
refused 'contradicts --serve' janusc run bank.jan -- --serve
unset JANUS_CONNECT
refused 'cannot act as a node' janusc run bank.jan -- --cluster shop --store shop.db
# This is an empty handshake, which has the form of a member's.
printf '\x03\0\0\0\x01\x0a\0' | timeout 60 openssl s_client -quiet -connect "$a" \
    -cert viewer/client.pem -key viewer/client.key >said.log 2>&1 || true
await has_said a "has the certificate of a client"

mkfifo orders
start_node client sh -c "exec janusc run bank.jan -- --connect $a --admin 127.0.0.1:0 <>orders >&2"
printf '%s\n' nodes 'deposit one' 'deposit one' greet list query 'busy done' >orders
await has_said client "depositing"
has_said client 'client of \["a", "b"\]' || give_up "the client does not know the nodes"
(($(grep -c 'one gives 4' client.log) == 2)) || give_up "a keyed ask has run twice"
has_said client "list failed: NotOnClient" && has_said client "query failed: NotOnClient" ||
    give_up "a query has not been refused"
await has_said client "hello from ann"
admin=$(sed -n 's/.*health and metrics are at //p' a.log)
await prints "janus_clients 1" curl -s "$admin/metrics"
# The client's own dashboard must not send what only nodes may send, which would end its link.
link=$(sed -n 's/.*dashboard: open //p' client.log)
expect "use the dashboard of a node" curl -sH "Authorization: Bearer ${link#*=}" \
    "${link%#*}api/drop" -d type=Account -d key=ann -d number=1

# The client outlives all nodes that it has started with.
join_node c node
end_node a TERM
join_node d node
end_node b TERM
touch done
await has_said client "no deposit has failed"
end_node c KILL
echo 'deposit two' >orders
await has_said client "two gives 5"
end_node client KILL
end_node d TERM

# A node without a cluster accepts clients too.
start_node single env -u JANUS_NODE janusc run bank.jan -- --serve --listen 127.0.0.1:0 --tls tls
await has_said single "clients can connect to"
export JANUS_CONNECT=$(sed -n 's/.*clients can connect to //p' single.log)
expect 7 janusc call Account eve Deposit '{"amount": 7, "note": "gift"}'
janusc run bank.jan <<<'deposit one' >said.log 2>&1
expect '"balance":1' janusc call Account ann Show
end_node single TERM
