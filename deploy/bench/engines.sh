#!/usr/bin/env bash
# Measures Raft beside Paxos. See --help.
set -euo pipefail

usage() {
    cat <<'END'
Usage: engines.sh [--rounds 9] [--seconds 4] [--warmup 60] [--clients 64]

Measures unary puts on three nodes under Raft and on three under Paxos. The two clusters take turns
of one second, and the other stands still meanwhile. --seconds and --warmup count the time of each.
Prints the median and the range of the rounds. The slowest answers are those that span a turn, so
it leaves them out.

Needs 'mvn -q -DskipTests package' first, jq and curl.
END
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
# shellcheck source=deploy/bench/sides.sh
source "$bench_here/sides.sh"

rounds=9 seconds=4 warmup=60 clients=64
read_numbers 'rounds seconds warmup clients' "$@"
readonly KEYS=10000 VALUE_BYTES=256
orders=()

start_load_of() {
    local side=$1 way
    local work=$work/$side endpoints=${addresses[side]} load
    start_load "$clients" "$KEYS" "$VALUE_BYTES"
    exec {way}>&3 3>&-
    orders[side]=$way
    pids[4 * side + 3]=$load
}

# Begins phase $1 on each side with that side's turn, and gives each $2 seconds.
run_phase() {
    local side turn
    for side in 0 1; do signal STOP "$side"; done
    for side in 0 1; do echo "$1" >&"${orders[side]}"; done
    for ((turn = 0; turn < $2; turn++)); do take_turn 1; done
}

prepare
warn_if_busy
start_side 1 --engine paxos
start_side 0 --engine raft
for side in 0 1; do start_load_of "$side"; done
run_phase warmup "$warmup"
for ((round = 0; round < rounds; round++)); do run_phase round "$seconds"; done
run_phase end 2
signal CONT 0

# A load's clock goes on while it stands still, which is half of the time.
jq -rn --slurpfile raft "$work/0/load.jsonl" --slurpfile paxos "$work/1/load.jsonl" '
    def rounds: map(select(.phase == "round"));
    def spread(f): map(f) | sort | "\(.[length / 2 | floor]) (\(.[0]) to \(.[-1]))";
    def figures: "\(spread(2 * .per_second | round)) puts/s, p50 \(spread(.p50_ms)) ms, "
        + "\(map(.errors) | add) errors in \(length) rounds";
    ($raft | rounds) as $raft | ($paxos | rounds) as $paxos
    | "raft: \($raft | figures)", "paxos: \($paxos | figures)",
        "paxos in percent of raft, round by round: "
            + ([$paxos, $raft] | transpose | spread(100 * .[0].per_second / .[1].per_second | round))'
