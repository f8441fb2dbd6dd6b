#!/usr/bin/env bash
# Checks that a node which does not belong to a cluster is refused with a reason, and that the
# cluster keeps running.
source "$(dirname "$0")/setting.sh"

refused "needs --cluster" env -u JANUS_CLUSTER shop --serve
refused "cannot share the store 'memory'" shop --store memory
refused "cannot share the store" shop --store :memory:
refused "Write postgresql://" shop --store "host=db dbname=shop"
refused "Write postgresql://" shop --store mysql://db/shop
refused "is not a valid address" shop --listen 7470
refused "could act as a node" shop --listen 0.0.0.0:0
refused "must be at least 5s" shop --store-grace-period 0s
refused "contradicts --tls" shop --tls x --insecure
refused "for example, 500ms or 30s (from JANUS_DRAIN)" env JANUS_DRAIN=soon shop
echo 'clutser = "shop"' >wrong.toml
refused "wrong.toml:1: 'clutser' is not an option" shop --config wrong.toml
refused "is not a valid address" shop --advertise nowhere
refused "cannot use 'none': it has no ca.pem or ca.crt" shop --tls none
refused "no cluster has used this store" janusc cluster nodes

janusc cert shop tls && janusc cert shop foreign && cp -r tls other && janusc cert other other
refused "does not name spiffe://DOMAIN/janus/shop" shop --tls other
export JANUS_TLS=tls
join_node a shop --serve
address=$(sed -n 's/.* is up at //p' a.log)
refused "cannot listen on '$address'" shop --listen "$address"
has_said said "for --listen" || give_up "the option is not named"
refused "it already has a node named 'a'" shop --node a
refused "is used by the cluster 'shop'" shop --cluster other --tls other
refused "still sends heartbeats" janusc cluster evict a
refused "there is no node 'b'" janusc cluster drain b
janusc cluster pause-rebalancing
expect '"rebalancing_paused":true' janusc cluster status --json
janusc cluster resume-rebalancing
expect '"rebalancing_paused":false' janusc cluster status --json

echo "hello there" >"/dev/tcp/${address/://}"
await has_said a "a connection is refused: TLS"
prints "" openssl s_client -connect "$address" -cert other/node.pem -key other/node.key
await has_said a "the certificate does not name"
start_node b shop --serve --tls foreign
await has_said b "a connection is refused: TLS"
! has_said b "this node 'b' is up" || give_up "a foreign certificate was accepted"
has_said b "node 'a' is listed at" || give_up "a node is called up before it has answered"
await prints "node 'b' could not join" janusc cluster doctor
# Once it has the right certificates, node b joins without being restarted.
cp tls/* foreign
await has_said b "this node 'b' is up"
await prints "no problems found" janusc cluster doctor
shop <<<"add ann apples" >said.log 2>&1
env -u JANUS_CLUSTER -u JANUS_TLS shop <<<"show" >said.log
has_said said ActiveElsewhere || give_up "a program without --cluster took a grain of the cluster"
# Conversely, the cluster must not take a grain from a program that runs without --cluster.
mkfifo orders
start_node stray sh -c 'unset JANUS_CLUSTER JANUS_TLS JANUS_NODE; exec shop <>orders >&2'
echo "add bob figs" >orders
await has_said stray "bob has figs"
expect "without --cluster" janusc cluster where main.Cart bob
shop <<<"add bob nuts" >said.log 2>&1
has_said said "process ${process[stray]} uses the store without --cluster" || give_up "no reason"
kill_nodes
expect "belonged to the cluster 'shop'" shop --cluster other --tls other
refused "no node is running" janusc cluster where main.Cart bob

server start
export JANUS_STORE="postgresql:///postgres?user=janus&host=$work" JANUS_LISTEN=127.0.0.1:0
join_node a shop --serve
server sql "CREATE USER guest; GRANT ALL ON janus_grains, janus_changes, janus_format TO guest"
refused "read and write those named janus_*" shop --store "${JANUS_STORE/user=janus/user=guest}"
server sql "CREATE USER reader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader"
shop <<<"add ann apples" >said.log 2>&1
expect janus_dump janusc state dump --store "${JANUS_STORE/user=janus/user=reader}"
server sql "UPDATE janus_members SET version = 0"
await has_said a "the store has lost its last writes"
expect "b>" shop --node b
# With PostgreSQL, killing the whole cluster leaves no proof in the store that its nodes are dead.
end_node a KILL
await prints "node 'a' sends no heartbeats" janusc cluster doctor
start_node a shop --serve
await has_said a "still runs, for up to 12 s. .* evict a"
# A node handles signals even before it joins. Otherwise a signal just after joining would end it
# without a drain.
kill "${process[a]}"
await has_said a "was stopped before it had joined"
start_node a shop --serve
janusc cluster evict a
await has_said a "this node 'a' is up"
expect "b>" shop --node b
