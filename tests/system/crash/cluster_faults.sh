# Implements `crash.sh --nodes`. All nodes host grains, call them, and append to one shared history.
# Between the kills, some nodes are drained, are suspended, or lose all traffic to their port.

starts=0 drains=0 freezes=0 cuts=0
declare -A start_of port
cut=proxy
[[ -z ${own_network:-} ]] || { cut=route && ip link set lo up; }

host_of() { echo "127.0.0.$(($1 + 1))"; } # NODE

# A node always returns to the same port, which proves to it that its predecessor is dead. The
# others would otherwise wait 3 s after each kill, until their lease grants have expired.
start_writer() { # NODE
    local addresses=(--listen "$(host_of "$1"):7470")
    if [[ $cut == proxy ]]; then
        if [[ -z ${proxy[$1]:-} ]]; then
            read -r "port[$1]" < <(exec "${program%/*}/crash_proxy" "$(host_of "$1")" "127.0.1.$1")
            proxy[$1]=$!
        fi
        addresses=(--listen "127.0.1.$1:${port[$1]}" --advertise "$(host_of "$1"):${port[$1]}")
    fi
    start_of[$1]=$((++starts))
    join_node "$1" "$program" --cluster crash --store "$store" "${addresses[@]}" \
        write "$name" $starts >>history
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

cut_by_route() { ip route add blackhole "$(host_of "$1")" table local; }
heal_by_route() { ip route del blackhole "$(host_of "$1")" table local; }
cut_by_proxy() { kill -USR1 "${proxy[$1]}"; }
heal_by_proxy() { kill -USR2 "${proxy[$1]}"; }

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
    elif ((run % 50 == 2 && ++cuts)); then
        before=$(deaths)
        "cut_by_$cut" $victim
        await has_more_deaths "$before"
        "heal_by_$cut" $victim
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
