#!/usr/bin/env bash
# Measures this build beside another release. See --help.
set -euo pipefail

usage() {
    cat <<'TEXT'
Usage: compare-release.sh DISTRIBUTION [--warmup 180] [--seconds 40] [--clients 64]

Runs 'kvctl bench put' and 'kvctl bench get' on three nodes of this build and on three of another
distribution, each with its own kvctl. The two sides take turns of 0.4 s, and the other side stands
still meanwhile. So a machine whose speed changes treats both alike. Each side has half of the
time, so compare the rates only with each other. It also prints the processor time of a request.

Needs 'mvn -q -DskipTests package' first, jq and curl.
TEXT
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
other=${1-}
if [[ -x $other/bin/kvd ]]; then shift; else other=''; fi
warmup=180 seconds=40 clients=64
read_numbers 'warmup seconds clients' "$@"
[[ -n $other ]] || fail "the first argument must be the directory of a distribution"
((seconds >= 10)) || fail "--seconds must be at least 10"

# Side 0 is this build, and side 1 the other.
# shellcheck source=deploy/bench/sides.sh
source "$bench_here/sides.sh"
homes[1]=$other
readonly KEYS=10000

# The clock ticks of processor time that these processes have used.
ticks() {
    local pid
    for pid; do cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'
}

note_ticks() {
    local side
    for side in 0 1; do
        echo "{\"nodes\": $(ticks "${pids[@]:4 * side:3}"), \"client\": $(ticks "${pids[4 * side + 3]}"),
            \"at\": $EPOCHREALTIME}" >>"$work/$side.json"
    done
}

# Lets the sides take turns until the shell's clock shows second $1.
take_turns() {
    while ((SECONDS < $1)); do take_turn 0.4; done
}

measure() {
    local kind=$1 side
    shift
    for side in 0 1; do
        : >"$work/$side.json"
        "${homes[side]}/bin/kvctl" bench "$kind" "$@" --endpoints "${addresses[side]}" -o json \
            --warmup "$warmup" --seconds "$seconds" --clients "$clients" --keys "$KEYS" \
            >>"$work/$side.json" &
        pids[4 * side + 3]=$!
    done
    SECONDS=0
    take_turns $((warmup + 5))
    note_ticks
    take_turns $((warmup + seconds - 2))
    note_ticks
    take_turns $((warmup + seconds + 5))
    for side in 0 1; do signal CONT "$side"; done
    for side in 0 1; do
        wait "${pids[4 * side + 3]}" || fail "the load failed"
        jq -rs --arg name "$kind, ${homes[side]}" --argjson hertz "$(getconf CLK_TCK)" '
            . as [$from, $to, $result] | (($to.at - $from.at) * $result.per_second) as $requests
            | def cost(f): (($to | f) - ($from | f)) / $hertz / $requests * 1e7 | round / 10;
            "\($name): \($result.per_second | round) a second; for each request \(cost(.client)) µs"
                + " in the client, \(cost(.nodes)) µs in the nodes"' "$work/$side.json"
    done
}

prepare
warn_if_busy
start_side 1
start_side 0
measure put
measure get --no-load
