# shellcheck shell=bash
# Two clusters with a load each, which take turns; sourced after nodes.sh, not run. One side stands
# still while the other runs, so a machine whose speed changes treats both alike. Side s has the
# processes 4s to 4s + 3: three nodes, and the load.

homes=("$home" "$home")
addresses=()

# Starts the nodes of side $1; the other arguments are their flags. Side 1 comes first.
start_side() {
    local side=$1 i
    shift
    local home=${homes[side]} base=$((base + 100 * side)) work=$work/$side
    mkdir "$work"
    for i in 0 1 2; do start_node "$i" "$@"; done
    for i in 0 1 2; do await_ready "$i"; done
    # shellcheck disable=SC2034 # the scripts that source this one read it
    addresses[side]=$(address 0),$(address 1),$(address 2)
    ((side == 0)) || pids=('' '' '' '' "${pids[@]}")
}

signal() { kill "-$1" "${pids[@]:4 * $2:4}" 2>/dev/null || true; }

# Lets each side run for $1 seconds.
take_turn() {
    local side
    for side in 0 1; do
        signal STOP $((1 - side))
        signal CONT "$side"
        sleep "$1"
    done
}
