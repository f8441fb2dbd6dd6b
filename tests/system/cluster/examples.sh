#!/usr/bin/env bash
# Checks that programs written for one node print the same output on three nodes. Programs with
# sockets are tested in tests/system/net.
source "$(dirname "$0")/setting.sh"
for example in kv_store lobby; do
    JANUS_STORE=$example.db
    for node in a b; do join_node $node $example --serve; done
    diff <($example 2>main.log) <(sed -n 's|^// expect: ||p' "$root/examples/$example/main.jan")
    for node in a b; do end_node $node TERM; done
done
