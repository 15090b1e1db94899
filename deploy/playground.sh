#!/usr/bin/env bash
# A few kvd nodes on this machine's loopback, to try Quorate out. See --help.
set -eu

usage() {
    cat <<'TEXT'
Usage: playground.sh [--fresh] [--demo] [--detach] [--relay | --tls] [--nodes N] [--port P]
       playground.sh --status | --stop  [--port P]
       playground.sh --end N | --kill N | --start N | --pause N | --resume N  [--port P]
       playground.sh --isolate N | --cut N M | --heal  [--port P]

Starts a cluster of three nodes on this machine and runs it until Ctrl-C. In a source tree
it first builds the distribution, if that is missing or older than the sources. It leaves
running nodes alone, so you can also use it to restart a node that you killed.

  --demo     add sample keys, and a light load in each kind of keyspace
  --detach   leave the nodes running in the background
  --status   show which nodes run, and which of them leads
  --stop     end the nodes
  --end N    end node N, such as 2; --start N starts it again
  --kill N   end node N at once, with SIGKILL
  --pause N  freeze node N; --resume N continues it
  --relay    connect the nodes through a proxy, which is slower but can cut their links:
             --isolate N cuts node N off from both others, --cut N M cuts one link, and
             --heal cuts none. Each of them heals the other links. Clients reach all nodes.
  --tls      use mutual TLS, with certificates that it makes for the nodes and for you,
             and turn users on; you are the user 'root'
  --nodes N  start N nodes, 3 to 7, to try groups that live on only some of them
  --fresh    begin with empty data
  --port P   use the ports from P+1 for clients, from P+101 for members, and from P+201 for
             HTTP (default 7100)
  --help     this text
TEXT
}

fail() {
    printf 'playground: %s\n' "$*" >&2
    exit 1
}

self=$(readlink -f -- "${BASH_SOURCE[0]}")
here=$(dirname -- "$self")
if [[ -x $here/kvd ]]; then # in a distribution's bin/
    tree=
    home=$(dirname -- "$here")
    root=${TMPDIR:-/tmp}/quorate-playground-$(id -u)
else # in the source tree's deploy/
    tree=$(dirname -- "$here")
    home=$here/target/quorate
    root=$here/target/playground
fi

action=run demo=no fresh=no relay=no tls=no base=7100 node='' other='' asked=''
while (($#)); do
    case $1 in
        --detach) action=detach ;;
        --status) action=status ;;
        --stop) action=stop ;;
        --demo) demo=yes ;;
        --fresh) fresh=yes ;;
        --relay) relay=yes ;;
        --tls) tls=yes ;;
        --heal) action=heal ;;
        --cut)
            action='cut' node=${2-} other=${3-}
            [[ $node$other =~ ^[123]{2}$ && $node == ? && $node != "$other" ]] ||
                fail "--cut takes two nodes, such as 1 2"
            shift 2
            ;;
        --end | --kill | --start | --pause | --resume | --isolate)
            action=${1#--} node=${2-}
            [[ $node =~ ^[1-7]$ ]] || fail "$1 takes a node, such as 1, 2 or 3"
            shift
            ;;
        --nodes)
            [[ ${2-} =~ ^[3-7]$ ]] || fail "--nodes takes a number from 3 to 7"
            asked=$2
            shift
            ;;
        --port)
            if ! [[ ${2-} =~ ^[1-9][0-9]{3,4}$ ]] || (($2 < 1024 || $2 > 65000)); then
                fail "--port takes a number from 1024 to 65000"
            fi
            base=$2
            shift
            ;;
        -h | --help)
            usage
            exit 0
            ;;
        *)
            usage >&2
            exit 2
            ;;
    esac
    shift
done
[[ $relay == no || $tls == no ]] || fail "--relay cannot tell the links of --tls apart; give one of them"
again=$0
if [[ $base != 7100 ]]; then
    root=$root-$base
    again="$0 --port $base"
fi

# The data has as many nodes as it was begun with.
stored=3
while [[ -d $root/n$((stored + 1)) ]]; do stored=$((stored + 1)); done
count=$stored
if [[ $action == run || $action == detach ]]; then
    if [[ $fresh == yes ]]; then count=${asked:-3}; else count=${asked:-$stored}; fi
fi
[[ $fresh == yes || ! -d $root/n1 || $count == "$stored" ]] ||
    fail "this data has $stored nodes; begin again with --fresh"
[[ $relay == no || $count == 3 ]] || fail "--relay connects only three nodes"
((${node:-1} <= count)) || fail "there is no node $node; the nodes are 1 to $count"
mapfile -t nodes < <(seq "$count")
# The relay is started, found and ended like a node with this number. Its directory names the cut links.
readonly RELAY=0
# So is the load of --demo.
readonly LOAD=9
client_port() { echo $((base + $1)); }
peer_port() { echo $((base + 100 + $1)); }
http_port() { echo $((base + 200 + $1)); }

endpoints='' members=''
for i in "${nodes[@]}"; do
    endpoints+=${endpoints:+,}127.0.0.1:$(client_port "$i")
    members+=${members:+,}n$i=127.0.0.1:$(peer_port "$i")
done

# Prints the pid of a node's process; fails if it does not run. A pid counts only while it belongs
# to a process that was given this node's data directory.
running() {
    local pid
    pid=$(cat -- "$root/n$1.pid" 2>/dev/null) && [[ $pid =~ ^[0-9]+$ ]] || return 1
    tr '\0' '\n' 2>/dev/null <"/proc/$pid/cmdline" | grep -Fxq -- "$root/n$1" || return 1
    echo "$pid"
}

listens() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Prints the body of a node's page; fails unless the answer is 200.
fetch() {
    (
        exec 3<>"/dev/tcp/127.0.0.1/$(http_port "$1")" || exit 1
        printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' "$2" >&3
        IFS= read -r -t 5 first <&3 && [[ $first == HTTP/1.?" 200"* ]] || exit 1
        timeout 5 cat <&3
    ) 2>/dev/null
}

# Maven prints thousands of lines; this leaves the modules, the errors and a count of the downloads.
# It is a loop of the shell, because Debian's awk holds its input back until a block is full.
build_progress() {
    local line files=0
    while IFS= read -r line; do
        case $line in
            '[INFO] Building '*\[*/*\]) echo "  ${SECONDS}s  ${line#'[INFO] '}" ;;
            '[INFO] --- '*'(assemble)'*) echo "  ${SECONDS}s  Assembling the distribution" ;;
            *'Downloaded from'*) ((++files % 25)) || echo "  ${SECONDS}s  $files files downloaded" ;;
            '[ERROR]'*) echo "$line" ;;
        esac
    done
}

build_if_needed() {
    [[ -n $tree ]] || return 0
    local built newer
    built=$(find "$here/target" -maxdepth 1 -name 'quorate-*.tar.gz' -print -quit 2>/dev/null) || true
    if [[ -n $built && -x $home/bin/kvd ]]; then
        newer=$(find "$tree"/pom.xml "$tree"/*/pom.xml "$tree"/*/src/main "$here/bin" "$here/build" \
            "$tree"/client-cli/{client,checkers}/{pom.xml,src/main} -type f -newer "$built" -print -quit)
        [[ -n $newer ]] || return 0
    fi
    command -v mvn >/dev/null || fail "the build needs Maven 3.10 or newer, and a JDK 25"
    echo "Building (mvn -Dmaven.test.skip package), about two minutes the first time..."
    (set -o pipefail && cd -- "$tree" && mvn -B -Dmaven.test.skip -pl deploy -am package </dev/null | build_progress) ||
        fail "the build failed"
}

# Two scripts that start nodes at once would take each other's nodes for their own, and leave some running.
# The lock ends with this script at the latest, because the nodes do not inherit it.
begin_alone() {
    exec 9>"$root/lock"
    flock --nonblock 9 || fail "another playground.sh starts nodes in $root at the moment"
}

require_free() {
    local port
    for port in "$@"; do
        if listens "$port"; then
            fail "port $port is taken by another program; choose others with --port P"
        fi
    done
}

start_relay() {
    local ports=("$(peer_port 1)" "$(peer_port 2)" "$(peer_port 3)")
    require_free "${ports[@]}"
    rm -rf -- "$root/n$RELAY"
    mkdir -- "$root/n$RELAY"
    setsid "$home/runtime/bin/java" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
        -cp "$home/lib/kvctl.jar" io.quorate.cli.PlaygroundRelay "$root/n$RELAY" "${ports[@]}" \
        </dev/null >"$root/relay.log" 2>&1 9>&- &
    echo $! >"$root/n$RELAY.pid"
    disown
    started+=("$RELAY")
    until listens "${ports[2]}"; do
        kill -0 $! 2>/dev/null || fail "the relay does not start; see $root/relay.log"
        sleep 0.05
    done
}

# Cuts the links between a node and some others, and heals all other links.
partition() {
    local a b
    running "$RELAY" >/dev/null || fail "only a playground that was started with --relay can be partitioned"
    for b in "${@:2}"; do touch -- "$root/n$RELAY/$1-$b" "$root/n$RELAY/$b-$1"; done
    for a in "${nodes[@]}"; do
        for b in "${nodes[@]}"; do
            [[ $a == "${1-}" && ${*:2} == *$b* || $b == "${1-}" && ${*:2} == *$a* ]] ||
                rm -f -- "$root/n$RELAY/$a-$b"
        done
    done
}

# All nodes use TLS if the first one did. This file says so.
uses_tls() { [[ -e $root/uses-tls ]]; }

choose_tls() {
    rm -f -- "$root/uses-tls"
    [[ $tls == yes ]] || return 0
    if ! [[ -e $root/certs/root/tls.crt && -e $root/certs/n$count/tls.crt ]]; then
        local names=("${nodes[@]/#/n}")
        rm -rf -- "$root/certs"
        "$home/bin/kvctl" cert dev "$root/certs" --days 3650 \
            --cluster-name "${KVD_CLUSTER_NAME:-quorate}" "${names[@]/%/=127.0.0.1,localhost}" >/dev/null ||
            fail "the certificates could not be made"
    fi
    touch -- "$root/uses-tls"
}

# The arguments with which this script runs kvctl, whatever cluster and user the environment names.
own_kvctl() {
    kvctl=(env KVCTL_CONTEXT= KVCTL_USER= KVCTL_PASSWORD_FILE= KVCTL_KEY_FILE= "$home/bin/kvctl"
        --endpoints "$endpoints" --timeout 30s)
    if uses_tls; then kvctl+=(--tls-dir "$root/certs/root"); fi
}

# Turns users on, once for the nodes' data. The file with root's password says that they are on.
enable_users() {
    uses_tls && ! [[ -e $root/root.password ]] || return 0
    local said deadline=$((SECONDS + 30))
    own_kvctl
    (umask 077 && head -c 15 /dev/urandom | base64 >"$root/new.password")
    # A new cluster needs a moment to reach the version that has users.
    until said=$("${kvctl[@]}" auth enable --new-password-file "$root/new.password" 2>&1); do
        ((SECONDS <= deadline)) || fail "$said"
        sleep 0.1
    done
    mv -- "$root/new.password" "$root/root.password"
    # This script reads the metrics without a credential.
    "${kvctl[@]}" shell --exit-on-failure >/dev/null <<'COMMANDS' || fail "the first roles could not be made; try --fresh"
user revoke-role anonymous unrestricted
role add visitors
role grant visitors observe
user grant-role anonymous visitors
COMMANDS
}

# Makes a keyspace of each kind, unless an earlier --demo has, and starts a few calls a second in each.
start_demo() {
    local said deadline=$((SECONDS + 60))
    own_kvctl
    # A new cluster needs a moment to reach the version that has all kinds.
    while true; do
        "${kvctl[@]}" shell <<<"$SAMPLE_KEYSPACES" >/dev/null 2>&1 || true
        if said=$("${kvctl[@]}" shell --exit-on-failure 2>&1 <<<"$SAMPLE_KEYS"); then break; fi
        ((SECONDS <= deadline)) || fail "--demo: $said"
    done
    stop_nodes "$LOAD"
    setsid bash -c "$DEMO_LOAD" "$root/n$LOAD" "${kvctl[@]}" </dev/null >/dev/null 2>&1 9>&- &
    echo $! >"$root/n$LOAD.pid"
    disown
    started+=("$LOAD")
}

readonly SAMPLE_KEYSPACES='
keyspace create orders --group new
keyspace create users --partitions 4
keyspace create carts --replication quorum --conflict lww
keyspace create views --replication quorum --conflict counter
keyspace create tags --replication quorum --conflict set'

readonly SAMPLE_KEYS='
put --keyspace orders 2027/1 packed
put --keyspace users ada/plan team
put --keyspace carts ada tea
incr --keyspace views home
sadd --keyspace tags tea green
put config/shop/currency EUR
put config/shop/theme dark
put config/mail/sender shop@example.com'

# shellcheck disable=SC2016
readonly DEMO_LOAD='
exec > >(exec "$@" shell >/dev/null)
trap "kill $!" EXIT
for ((i = 0; ; i++)); do
    echo "put --ttl 30s services/web/$((i % 3)) up"
    echo "get config/shop/theme"
    echo "put --keyspace orders 2027/$((i % 300)) packed"
    echo "put --keyspace users user-$((i % 50))/visit $i"
    echo "put --keyspace carts user-$((i % 50)) tea"
    echo "incr --keyspace views home"
    echo "sadd --keyspace tags tea tag-$((i % 5))"
    sleep 1
done'

start_node() {
    local i=$1 peer security=()
    # HTTP takes plain text too: for this script, and for a browser that does not know the CA.
    if uses_tls; then security=(--tls-dir "$root/certs/n$i" --client-certs demand --http-tls both); fi
    peer=(--peer-listen "127.0.0.1:$(peer_port "$i")")
    require_free "$(client_port "$i")" "$(http_port "$i")"
    if running "$RELAY" >/dev/null; then
        peer=(--peer-listen "127.0.0.2:$(peer_port "$i")" --advertise-peer "${peer[1]}")
    else
        require_free "$(peer_port "$i")"
    fi
    # The node runs in its own session, so that Ctrl-C reaches only this script, which then ends the nodes.
    setsid "$home/bin/kvd" --id "n$i" --data-dir "$root/n$i" \
        --client-listen "127.0.0.1:$(client_port "$i")" \
        "${peer[@]}" "${security[@]}" \
        --http-listen "127.0.0.1:$(http_port "$i")" \
        --console-writes "${KVD_CONSOLE_WRITES:-on}" \
        --history-keep "${KVD_HISTORY_KEEP:-24h}" \
        --initial-cluster "$members" </dev/null >>"$root/n$i.log" 2>&1 9>&- &
    echo $! >"$root/n$i.pid"
    started+=("$i")
    # The new process has this script's command line until it becomes kvd.
    while kill -0 $! 2>/dev/null && ! running "$i" >/dev/null; do sleep 0.01; done
}

stop_nodes() {
    local i pid deadline=$((SECONDS + 15))
    for i in "$@"; do
        # A paused node has to continue before it can react to SIGTERM.
        if pid=$(running "$i"); then kill -TERM "$pid" && kill -CONT "$pid"; fi 2>/dev/null || true
    done
    for i in "$@"; do
        while pid=$(running "$i"); do
            if ((SECONDS > deadline)); then
                echo "n$i (pid $pid) does not end: killed" >&2
                kill -KILL "$pid" 2>/dev/null || true
            fi
            sleep 0.1
        done
        rm -f -- "$root/n$i.pid"
    done
}

# Ends this script. After Ctrl-C, kvctl sends SIGTERM too: that must not stop the script from ending its nodes.
end() {
    trap '' INT TERM HUP
    exit "$1"
}

wait_ready() {
    local i deadline=$((SECONDS + 30))
    for i in "${nodes[@]}"; do
        until fetch "$i" /readyz >/dev/null; do
            if ! running "$i" >/dev/null; then
                tail -n 20 -- "$root/n$i.log" >&2
                fail "n$i ended; above is the end of $root/n$i.log"
            fi
            if ((SECONDS > deadline)); then
                tail -n 20 -- "$root/n$i.log" >&2
                fail "n$i is not ready after 30 s; above is the end of $root/n$i.log"
            fi
            sleep 0.1
        done
    done
}

# Waits until a node answers. A node answers even if no other node runs.
wait_live() {
    local deadline=$((SECONDS + 30))
    until fetch "$1" /livez >/dev/null && listens "$(client_port "$1")"; do
        running "$1" >/dev/null && ((SECONDS <= deadline)) ||
            fail "n$1 does not start; see $root/n$1.log"
        sleep 0.1
    done
}

# Does one thing to one node that runs.
signal_node() {
    local pid
    pid=$(running "$2") || fail "n$2 does not run"
    kill -"$1" "$pid"
}

status() {
    local i pid role any=1
    for i in "${nodes[@]}"; do
        if pid=$(running "$i"); then
            any=0
            role='not ready'
            if fetch "$i" /readyz >/dev/null; then role=follower; fi
            if fetch "$i" /metrics | grep -Eq '^quorate_server_is_leader(\{.*\})? 1(\.0)?'; then role=leader; fi
            printf '  n%s  %-9s  clients 127.0.0.1:%s  http://127.0.0.1:%s/metrics  pid %s\n' \
                "$i" "$role" "$(client_port "$i")" "$(http_port "$i")" "$pid"
        else
            printf '  n%s  %-9s\n' "$i" 'not running'
        fi
    done
    return $any
}

announce() {
    local options='' contexts=${XDG_CONFIG_HOME:-${HOME-}/.config}/quorate/contexts
    # kvctl's default is 7100, unless the user has named another cluster.
    if [[ $base != 7100 || -n ${KVCTL_CONTEXT-}${KVCTL_ENDPOINTS-} || -e $contexts ]]; then
        options=" --endpoints $endpoints"
    fi
    if uses_tls; then options+=" --tls-dir $(printf %q "$root/certs/root")"; fi
    echo
    local words=([3]=Three Four Five Six Seven)
    echo "${words[count]} nodes are running; data and logs are in $root"
    status || true
    cat <<TEXT

Watch them, and edit keys, in the console: http://127.0.0.1:$(http_port 1)/console

Paste these:
  alias kvctl='$(printf %q "$home/bin/kvctl")$options'
  kvctl put greeting 'hello, world'
  kvctl get greeting
  kvctl range --prefix greet
  kvctl ls
  kvctl status
  kvctl bench put --clients 64 --value-size 256 --keys 10000 --seconds 5

TEXT
    ((count == 3)) || cat <<TEXT
And these, to see groups that live on three of the nodes, and move:
  for name in a b c d; do kvctl keyspace create \$name --copies 3; done
  kvctl placement
  kvctl member drain n1 --wait

TEXT
    uses_tls || return 0
    cat <<TEXT
The nodes demand TLS and a client certificate, and users are on. You have the certificate of 'root',
whose password is in $root/root.password. Without a user, one can only observe.
  kvctl role add greeters
  kvctl role grant greeters read,write --prefix greet
  kvctl user add app --no-password --role greeters
  kvctl cert user $(printf %q "$root/certs") app    # makes the certificate of that user
  curl --cacert $(printf %q "$root/certs/ca.crt") https://127.0.0.1:$(http_port 1)/metrics
In Java: KvClient.builder().endpoints(...).tls(Tls.fromDirectory(Path.of("$root/certs/root")))

TEXT
}

case $action in
    end)
        running "$node" >/dev/null || fail "n$node does not run"
        stop_nodes "$node"
        exit
        ;;
    kill) signal_node KILL "$node" && stop_nodes "$node"; exit ;;
    pause) signal_node STOP "$node" && exit ;;
    resume) signal_node CONT "$node" && exit ;;
    isolate) partition "$node" "${nodes[@]}"; exit ;;
    cut) partition "$node" "$other"; exit ;;
    heal) partition; exit ;;
    start)
        [[ -d $root/n$node ]] || fail "n$node was never started; start all with --detach"
        begin_alone
        ! running "$node" >/dev/null || fail "n$node runs already"
        started=()
        start_node "$node"
        wait_live "$node"
        exit
        ;;
    status)
        echo "Nodes of $root"
        status
        exit
        ;;
    stop)
        stop_nodes "$LOAD"
        if ! status >/dev/null; then
            stop_nodes "$RELAY"
            echo "No node is running."
            exit 0
        fi
        stop_nodes "${nodes[@]}"
        stop_nodes "$RELAY"
        echo "Stopped. The data stays in $root; --fresh starts without it."
        exit 0
        ;;
esac

mkdir -p -- "$(dirname -- "$root")"
(umask 077 && mkdir -p -- "$root")
[[ -O $root ]] || fail "$root belongs to another user"
begin_alone
up=0
for i in $(seq "$stored"); do
    if running "$i" >/dev/null; then up=$((up + 1)); fi
done
((up < stored)) || fail "already running; see --status, end it with --stop"
[[ $fresh == no || $up == 0 ]] || fail "--fresh while nodes are running; end them first with --stop"
[[ $relay == no || $up == 0 ]] || fail "--relay while nodes are running; end them first with --stop"
[[ $tls == no || $up == 0 ]] || uses_tls || fail "--tls while nodes are running; end them first with --stop"
((up > 0)) || stop_nodes "$RELAY" "$LOAD"

build_if_needed
if [[ $fresh == yes ]]; then rm -rf -- "$root"/n[1-7] "$root"/n[1-7].log "$root/root.password"; fi
[[ $tls == yes || $up != 0 || ! -e $root/root.password ]] ||
    fail "users are on in this data; give --tls, or begin again with --fresh"
((up > 0)) || choose_tls

started=()
# When this script ends, it ends the nodes that it started, except with --detach.
trap 'stop_nodes "${started[@]}"' EXIT
trap 'end 130' INT
trap 'end 143' TERM HUP
if [[ $relay == yes ]]; then start_relay; fi
for i in "${nodes[@]}"; do
    if ! running "$i" >/dev/null; then start_node "$i"; fi
done
wait_ready
enable_users
if [[ $demo == yes ]]; then start_demo; fi
exec 9>&-
# From here on, nodes in the background live on even if nobody reads what follows, as with '| head'.
if [[ $action == detach ]]; then trap - EXIT; fi
announce

if [[ $action == detach ]]; then
    echo "They run in the background. End them with: $again --stop"
    exit 0
fi
echo "Ctrl-C ends them."
# You may kill a node to see the others go on. The script ends with the last node.
while [[ -n $(jobs -rp) ]]; do
    wait -n || true
    for i in "${started[@]}"; do
        if [[ $i != "$LOAD" && -e $root/n$i.pid ]] && ! running "$i" >/dev/null; then
            rm -f -- "$root/n$i.pid"
            echo "n$i has ended; to start it again, in another terminal: $again --detach"
        fi
    done
done
fail "all nodes have ended; see the logs in $root"
