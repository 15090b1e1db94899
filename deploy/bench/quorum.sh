#!/usr/bin/env bash
# Measures a quorum keyspace beside a consensus keyspace. See --help.
set -euo pipefail

usage() {
    cat <<'TEXT'
Usage: quorum.sh [--seconds S] [--warmup S] [--clients N] [--keys K]

Starts three nodes on loopback, and prints a table of puts and gets a second with their p99: for a
consensus keyspace, and for a quorum keyspace with R=W=1 and R=W=2 in which the last writer wins.
First all nodes are well. Then a follower is slow: it stands still for 100 ms of every 200. Then it
is down. The clients send single requests to the leader's node.

  --seconds S   how long each of the 18 figures is measured (default 8)
  --warmup S    how long its load runs before that (default 6)
  --clients N   how many requests are under way (default 64)
  --keys K      how many keys of 256 bytes there are (default 20000)

Needs 'mvn -q -DskipTests package' first, jq and curl.
TEXT
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
seconds=8 warmup=6 clients=64 keys=20000
read_numbers 'seconds warmup clients keys' "$@"

kvctl() { "$home/bin/kvctl" --endpoints "$(address "$leader")" --timeout 30s "$@"; }

cells() {
    kvctl bench "$@" --seconds "$seconds" --warmup "$warmup" --clients "$clients" --keys "$keys" \
        -o json | jq -j '" \(.per_second | round) | \(.milliseconds.p99 * 10 | round / 10)"
            + (if .errors == {} then "" else ", errors: \(.errors)" end) + " |"'
}

row() {
    printf '| %s | %s |' "$1" "$2"
    shift 2
    cells put "$@"
    cells get --no-load "$@"
    echo
}

rows() {
    row "$1" consensus
    for n in 1 2; do row "$1" "R=W=$n" --keyspace ring --r "$n" --w "$n"; done
}

stutter() {
    while kill -STOP "$1" && sleep 0.1 && kill -CONT "$1"; do sleep 0.1; done
}

prepare
warn_if_busy
for i in 0 1 2; do start_node "$i"; done
for i in 0 1 2; do await_ready "$i"; done
leader=$(leader)
follower=$(((leader + 1) % 3))
kvctl bench load --keys "$keys" >/dev/null
kvctl keyspace create ring --replication quorum --conflict lww >/dev/null
kvctl bench load --keys "$keys" --keyspace ring >/dev/null
rows warm-up >/dev/null

echo '| nodes | keyspace | puts a second | p99, ms | gets a second | p99, ms |'
echo '|---|---|---|---|---|---|'
rows 'all well'
stutter "${pids[$follower]}" &
load=$!
rows 'one slow'
end "$load"
load=''
kill_node "$follower"
rows 'one down'
