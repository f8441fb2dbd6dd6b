#!/usr/bin/env bash
# Checks that a node behaves as the example's systemd unit and Kubernetes manifest expect, and that
# it exports the metrics listed in docs/guides/operating.md.
source "$(dirname "$0")/setting.sh"
unit=$root/examples/shop/shop.service manifest=$root/examples/shop/kubernetes.yaml
here='s|/etc/shop/||; s|:7471|:0|; s|"\?8080"\?|0|'
janusc cert shop tls
# The folder may also hold a certificate for HTTPS, which the cluster must not take for its own.
janusc cert test web && cp web/node.pem tls/cert.pem && cp web/node.key tls/key.pem

if command -v systemd-analyze >/dev/null; then
    sed "s|/usr/local/bin/shop|$(command -v shop)|" "$unit" >shop.service
    ! prints shop.service systemd-analyze verify ./shop.service || give_up "the unit is wrong"
fi
start_node systemd perl -MSocket -e 'socket S, AF_UNIX, SOCK_DGRAM, 0;
    bind S, pack_sockaddr_un "notify"; warn "$_\n" while defined recv S, $_, 99, 0'
await test -S notify
# shellcheck disable=SC2046
NOTIFY_SOCKET=$work/notify start_node a $(sed -n "$here; s|^ExecStart=/usr/local/bin/||p" "$unit")
await has_said systemd READY=1

# Kubernetes mounts a secret under its own file names, as links through `..data`.
mkdir -p secret/..1 && ln -s ..1 secret/..data
for names in ca.pem:ca.crt node.pem:tls.crt node.key:tls.key; do
    cp "tls/${names%:*}" "secret/..1/${names#*:}" && ln -s "..data/${names#*:}" secret/
done
# shellcheck disable=SC2046
POD_IP=127.0.0.9 join_node b shop --listen '[::]:0' \
    $(sed -n "s|/etc/shop/tls|secret|; $here; /args:/,/ports:/s|^ *- ||p" "$manifest")
has_said b '^{"time":[0-9]*,"level":"info","message":".* is up at 127.0.0.9:[0-9]*"}$' ||
    give_up "no JSON, or not the pod's address"
admin=127.0.0.1:$(sed -n 's|.*metrics are at http://0.0.0.0:\([0-9]*\).*|\1|p' b.log)
export no_proxy='*'
for path in $(grep -o 'path: /[a-z]*' "$manifest" | cut -c7-); do
    await prints ok curl -fs "$admin$path"
done

# Both nodes serve the same carts over HTTP.
cart_on() { # NODE
    await has_said "$1" "carts are served on port"
    echo "127.0.0.1:$(sed -n 's/.*carts are served on port \([0-9]*\).*/\1/p' "$1.log")/carts/bob"
}
expect '["bread"]' curl -fs -d bread "$(cart_on a)"
expect '["bread"]' curl -fs "$(cart_on b)"
expect '# TYPE shop_items_added_total counter' curl -fs "$admin/metrics"

# The types of ordinary actors are not known in advance, so their series appear later.
series() { curl -fs "$admin/metrics" | sed -E '/^#|^janus_(actor|.*mailbox)_/d; s/ [^ ]*$//'; }
series >series_at_start
shop --tls tls <<<$'move ann b\nadd ann apples\nmove ann a' >said.log 2>&1
join_node c shop --tls tls --serve
end_node c KILL
has_evicted() { curl -fs "$admin/metrics" | grep '^janus_evictions_total.* 1$' >/dev/null; }
await has_evicted
diff series_at_start <(series) || give_up "a series did not exist from the start"
diff <(sed -En 's/^\| `((janus|process)_[a-z_]*).*/\1/p' "$root/docs/guides/operating.md" | sort) \
    <(curl -fs "$admin/metrics" | awk '$2 == "HELP" && $3 !~ /^shop_/ { print $3 }' | sort) ||
    give_up "the manual and the node name different metrics"
expect 'janus_migrations_total{reason="requested",outcome="migrated"} 1' curl -fs "$admin/metrics"

kill "${process[b]}"
await prints "503 Service Unavailable" curl -is "$admin/readyz"
expect ok curl -fs "$admin/livez"
end_node b 0

# A node cannot join while the only member is frozen, but its admin port responds.
kill -STOP "${process[a]}"
start_node d shop --tls tls --serve --admin 127.0.0.1:0
await has_said d "health and metrics are at"
admin=$(grep -o -m 1 'http://[0-9.:]*' d.log)
expect ok curl -fs "$admin/livez"
expect "503 Service Unavailable" curl -sI "$admin/readyz"
end_node d KILL
kill -CONT "${process[a]}"
end_node a TERM
await has_said systemd STOPPING=1
