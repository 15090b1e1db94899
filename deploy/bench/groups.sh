#!/usr/bin/env bash
# Measures what groups cost. See --help.
set -euo pipefail

usage() {
    cat <<'TEXT'
Usage: groups.sh [--warmup ROUNDS] [--rounds ROUNDS] [--callers N] [--crowd N]

Starts three nodes on loopback, with the default timeouts, and prints:
- what an idle node takes with group 1 alone, with 10 and with 100 groups, and how long all nodes
  then take to start again;
- how soon 20 groups write again when each node in turn is killed under load;
- puts a second over 1, 8 and 64 groups, of 256 callers and of a crowd of 4096, in 7 rounds each
  after 5 of warm-up;
- how long all nodes take to start again after that load.

Needs 'mvn -q -DskipTests package' first, jq and curl.
TEXT
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
load_class=io.quorate.cli.bench.GroupBench
patience=()
warmup=5 rounds=7 callers=256 crowd=4096
read_numbers 'warmup rounds callers crowd' "$@"

# Gives the load an order, and prints its answer.
order() {
    local before
    before=$(wc -l <"$work/load.jsonl")
    phase "$*"
    while (($(wc -l <"$work/load.jsonl") == before)); do
        kill -0 "$load" 2>/dev/null || fail "the load ended: $(tail -n 30 "$work/load.log")"
        sleep 0.2
    done
    tail -n 1 "$work/load.jsonl"
}

ticks() { awk '{ print $14 + $15 }' "/proc/${pids[0]}/stat"; }

# What n0 takes while it is idle.
idle() {
    local before sent written
    sleep 10 # After a change, the members of a group compare their states twice.
    sent=$(metric 0 quorate_network_peer_sent_bytes_total)
    written=$(metric 0 quorate_disk_wal_write_bytes_total)
    sleep 10
    before=$(ticks)
    sleep 10
    echo "$((($(ticks) - before) * 100 / $(getconf CLK_TCK))) ms of processor a second," \
        "$(awk '/^VmRSS/ { print int($2 / 1024) }' "/proc/${pids[0]}/status") MiB resident," \
        "$((($(metric 0 quorate_network_peer_sent_bytes_total) - sent) / 20)) bytes sent a second," \
        "$((($(metric 0 quorate_disk_wal_write_bytes_total) - written) / 20)) written to the journal"
}

start_cluster() {
    for i in 0 1 2; do start_node "$i"; done
    for i in 0 1 2; do await_ready "$i"; done
    start_load
}

# Prints how soon $1 groups write again.
restart_cluster() {
    for i in 0 1 2; do stop_node "$i"; done
    for i in 0 1 2; do start_node "$i"; done
    echo "all nodes started, $1 groups write again: $(order reach "$1")"
}

prepare
warn_if_busy

# These groups hold next to no data, which would fill the caches that all groups share.
start_cluster
echo "idle, group 1 alone: $(idle)"
for count in 10 100; do
    order create "$count" >/dev/null
    echo "idle, $count new groups: $(idle)"
done
restart_cluster 100
echo "idle, 100 groups after the start: $(idle)"
end_load
for i in 0 1 2; do stop_node "$i"; done
rm -r "$work"/data-* "$work/phases"
: >"$work/load.jsonl"

start_cluster
order create 20 >/dev/null
for i in 0 1 2; do
    sleep 4
    echo "n$i killed, 20 groups write again: $(order kill 20 "${pids[$i]}")"
    wait "${pids[$i]}" 2>/dev/null || true
    start_node "$i"
    await_ready "$i"
done
order create 64 >/dev/null
order compare "$warmup" "$callers" >/dev/null
for each in "$callers" "$crowd"; do
    echo "puts a second of $each callers, by number of groups: $(order compare "$rounds" "$each")"
done
restart_cluster 64
end_load
