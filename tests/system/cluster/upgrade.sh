#!/usr/bin/env bash
# Upgrades three nodes to the next version and rolls them back, under load. No call may fail.
source "$(dirname "$0")/setting.sh"
mkdir old new
cp "$root/tests/system/cluster/counters.jan" old
sed 's|//next ||' old/counters.jan >new/counters.jan
program() { exec janusc run --store shop.db "$1/counters.jan" -- "${@:2}"; }
caller() { program old <>keyboard; }

expect "Counter needs a node with --offers abacus" janusc check old/counters.jan
prints NoCapableNode janusc run --store shop.db old/counters.jan || give_up "no NoCapableNode"
echo 'store = "named.db"' >named.toml
JANUS_STORE='' expect named.db janusc run old/counters.jan -- --config named.toml --print-config

for node in a b c; do join_node $node program old --serve --offers abacus; done
mkfifo keyboard
join_node caller caller
await has_said caller counting
for version in new old; do
    for node in a b c; do
        end_node $node TERM
        join_node $node program $version --serve --offers abacus
    done
done
refused "does not offer" janusc cluster migrate counters.Counter 1 caller
has_said caller "down c shutdown" || give_up "the watcher was not told"
echo 1<>keyboard
end_node caller 0

# A reminder fires after its grain's node has died, even if the grain gets no message.
kill_nodes
join_node d program old --serve --offers abacus
await has_said d ring

# A supervisor does not treat the death of that node as a crash of its child.
join_node e program old --serve --offers abacus
join_node caller program old idle
await has_said caller supervising
end_node d KILL
await has_said e ring
end_node caller TERM

# A reminder also survives the renaming of its grain.
kill_nodes
mkdir renamed
sed 's/\bCounter\b/Meter/; s/^grain/@was("counters.Counter")\n&/' old/counters.jan \
    >renamed/counters.jan
join_node f program renamed --serve --offers abacus
await has_said f ring
# A program that uses the former name cannot activate the grain a second time.
prints ActiveElsewhere janusc run --store shop.db old/counters.jan -- --offers abacus ||
    give_up "a renamed grain has two owners"
