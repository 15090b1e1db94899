#!/usr/bin/env bash
set -euo pipefail

usage() {
    cat <<'END'
Usage: engines.sh [--rounds 9] [--seconds 10] [--warmup 20] [--clients 64]

Measures unary puts on three new nodes under Raft and under Paxos, in turns.
Needs 'mvn -q -DskipTests package' first, jq and curl.
END
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"

rounds=9 seconds=10 warmup=20 clients=64
read_numbers 'rounds seconds warmup clients' "$@"
prepare
warn_if_busy

for ((round = 0; round < rounds; round++)); do
    for engine in raft paxos; do
        for i in 0 1 2; do start_node "$i" --engine "$engine"; done
        for i in 0 1 2; do await_ready "$i"; done
        "$home/bin/kvctl" bench put --endpoints "$endpoints" -o json --seconds "$seconds" \
            --warmup "$warmup" --clients "$clients" >>"$work/$engine.jsonl"
        for i in 0 1 2; do kill_node "$i"; done
        rm -rf "$work"/data-*
    done
done

for engine in raft paxos; do
    jq -rs --arg engine "$engine" '
        def spread(f): map(f) | sort | "\(.[length / 2 | floor]) (\(.[0]) to \(.[-1]))";
        "\($engine): \(spread(.per_second)) puts/s, p50 \(spread(.milliseconds.p50)) ms, "
            + "p99 \(spread(.milliseconds.p99)) ms"' "$work/$engine.jsonl"
done
