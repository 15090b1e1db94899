#!/usr/bin/env bash
# Measures the processor time of idle nodes. See --help.
set -euo pipefail

usage() {
    cat <<'TEXT'
Usage: idle.sh [--minutes N]

Starts three nodes on loopback, with the default timeouts and group 1 alone. For each of 30 minutes
it prints the percent of a core that each node has taken. The figures fall while the JVM compiles
the code that an idle node runs.

Needs 'mvn -q -DskipTests package' first, jq and curl.
TEXT
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
patience=()
minutes=30
read_numbers minutes "$@"

# The clock ticks that each node has taken.
ticks() {
    local pid
    for pid in "${pids[@]}"; do
        awk '{ printf "%d ", $14 + $15 }' "/proc/$pid/stat" || fail "a node has ended"
    done
}

prepare
warn_if_busy
for i in 0 1 2; do start_node "$i"; done
for i in 0 1 2; do await_ready "$i"; done
echo "n$(leader) leads"
for ((minute = 1; minute <= minutes; minute++)); do
    before=$(ticks)
    sleep 60
    after=$(ticks)
    echo "$minute $before $after" | awk -v percent="$(($(getconf CLK_TCK) * 60))e-2" '{
        printf "minute %d: n0 %.2f, n1 %.2f, n2 %.2f\n", $1,
            ($5 - $2) / percent, ($6 - $3) / percent, ($7 - $4) / percent }'
done
echo "n$(leader) leads"
