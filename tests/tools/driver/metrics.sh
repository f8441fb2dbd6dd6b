#!/usr/bin/env bash
# Checks a program's own metrics in tests and in the simulator, and that the transpiler and the
# runtime refuse the same declarations.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

valid=('counter("a_total", "h")' 'gauge("_b9", "h", ["type", "_x"])' 'gauge("janus", "h")'
    'histogram("c", "h", [], [0, 0.5, 1])')
invalid=('counter("a", "h")' 'counter("_total", "h")' 'counter("a_sum_total", "h")'
    'gauge("", "h")' 'gauge("9a", "h")' 'gauge("a-b", "h")' 'gauge("a:b", "h")' 'gauge("é", "h")'
    'gauge("janus_a", "h")' 'gauge("process_a", "h")' 'gauge("scrape_a", "h")' 'gauge("up", "h")'
    'gauge("a_total", "h")' 'gauge("a_count", "h")' 'gauge("a_bucket", "h")' 'gauge("d", "")'
    'gauge("a_created", "h")' 'gauge("d", "h", ["instance"])' 'gauge("d", "h", ["job"])'
    'gauge("d", "h", ["le"])' 'gauge("d", "h", ["quantile"])' 'gauge("d", "h", ["__a"])'
    'gauge("d", "h", ["a", "a"])' 'gauge("d", "h", ["a b"])' 'histogram("d", "h", [], [1, 1])'
    'gauge("d", "h", ["a", "b", "c", "d", "e", "f", "g", "h", "i"])'
    "histogram(\"d\", \"h\", [], [$(seq -s , 65)])" 'gauge("shop_orders", "h")')

for call in "${valid[@]}" "${invalid[@]}"; do
    echo "let m = metrics.$call; let n = metrics.counter(\"shop_orders_total\", \"h\")" >literal.jan
    run check literal.jan
    ((code == 0)) || echo "$call"
done >refused
diff refused <(printf '%s\n' "${invalid[@]}") || fail "the transpiler refuses other declarations"

# These functions hide the literals from the transpiler, so that the runtime has to check them.
cat "$here/metrics.jan" - >all.jan <<'TEXT'
func counter(name: String, help: String) do metrics.counter(name, help) end
func gauge(name: String, help: String, labels: [String] = []) do
    metrics.gauge(name, help, labels)
end
func histogram(name: String, help: String, labels: [String], buckets: [f64]) do
    metrics.histogram(name, help, labels, buckets)
end
test "refused: too few label values" do orders.increment("paid".split(" ")) end
test "refused: a counter that falls" do orders.add(-1, ["paid", "no"]) end
test "refused: not a number" do waits.observe(math.sqrt(-1.0)) end
TEXT
printf 'test "accepted: twice" do\n' >>all.jan
printf '    %s\n' "${valid[@]}" "${valid[@]}" >>all.jan
echo end >>all.jan
for i in "${!invalid[@]}"; do echo "test \"refused: $i\" do ${invalid[i]} end"; done >>all.jan

run test all.jan
cat output >>error
expect_code 1 "5 passed, $((${#invalid[@]} + 3)) failed" \
    'has the labels [status, country], so it needs 2 label values and not 1' \
    'needs an amount that is not negative, because it is a counter, but has got -1' \
    'the metric `shop_wait_seconds` needs a finite number'
[[ $(grep -c 'cannot declare the metric' error) == "${#invalid[@]}" ]] ||
    fail "the runtime refuses other declarations"

for title in "actors, grains" "a grain counts"; do
    run test --sim --nodes 3 --seeds 4 --faults yield,wake --filter "$title" all.jan
    expect_code 0
done

finish
