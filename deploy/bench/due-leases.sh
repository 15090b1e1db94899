#!/usr/bin/env bash
# Measures how fast a cluster ends leases. See --help.
set -euo pipefail

usage() {
    cat <<'TEXT'
Usage: due-leases.sh

Starts three nodes on loopback. For two minutes, puts 10,000 keys a second that live for
one second, and prints how many are there. Then lets 100,000 leases fall due together,
and prints how long they take to end.

Needs 'mvn -q -DskipTests package' first, jq and curl.
TEXT
}

# shellcheck source=deploy/bench/nodes.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/nodes.sh"
load_class=io.quorate.cli.bench.LeaseBench
read_numbers '' "$@"
prepare
warn_if_busy
for i in 0 1 2; do start_node "$i"; done
for i in 0 1 2; do await_ready "$i"; done
start_load
end_load
cat "$work/load.jsonl"
