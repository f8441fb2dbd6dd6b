# `crash.sh --nodes`: all nodes call and host, and write one history. Between the kills some are
# drained, stand still, or lose all that is sent to their port.

starts=0 drains=0 freezes=0 cuts=0
declare -A start_of
[[ -z ${own_network:-} ]] || ip link set lo up

start_writer() { # NODE
    start_of[$1]=$((++starts))
    join_node "$1" "$program" --cluster crash --store "$store" --listen "127.0.0.$(($1 + 1)):0" \
        --store-patience 20s write "$name" $starts >>history
}

has_written() { # NODE SINCE-BYTE
    grep -q "^done append . ${start_of[$1]}....... " < <(tail -c "+$2" history)
}

all_write() {
    local size node
    size=$(stat -c %s history)
    for node in "${!process[@]}"; do await has_written "$node" "$size"; done
}

deaths() { cat ./*.log | grep -c "this node .* is declared dead" || true; }
has_more_deaths() { (($(deaths) > $1)); }

run_and_kill() {
    local node victim=$((1 + RANDOM % nodes)) before
    for ((node = 1; node <= nodes; ++node)); do
        [[ -n ${process[$node]:-} ]] || start_writer $node
    done
    all_write
    if ((run % 100 == 1 && ++freezes)); then
        kill -STOP "${process[$victim]}"
        sleep "$freeze" # the fault itself
        kill -CONT "${process[$victim]}"
    elif [[ -n ${own_network:-} ]] && ((run % 50 == 2 && ++cuts)); then
        before=$(deaths)
        ip route add blackhole "127.0.0.$((victim + 1))" table local
        await has_more_deaths "$before"
        ip route del blackhole "127.0.0.$((victim + 1))" table local
    elif ((run % 10 == 3 && ++drains)); then
        end_node $victim TERM
        start_writer $victim
    elif [[ -d data ]] && ((run % 50 == 4)); then
        server kill && server start
    fi
    all_write
    victim=$((1 + RANDOM % nodes))
    end_node $victim KILL
    start_writer $victim
}
