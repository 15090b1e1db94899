package io.quorate.boot.config;

import io.quorate.core.placement.Sites;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * All settings of {@code kvd}. Each constant defines a setting's default and help text; its names
 * as a flag, in the environment and in a file follow from the constant's name.
 */
enum Setting {
    ID(
            Group.NODE,
            "NAME",
            "n1",
            "This node's name, one of those in --initial-cluster. Default: n1, without a cluster."),
    DATA_DIR(
            Group.NODE,
            "DIR",
            "The directory that holds all of the node's data; kvd makes it if it is missing."
                    + " Default: quorate-data/NAME."),
    ZONE(
            Group.NODE,
            "NAME",
            "The rack or availability zone of this node. The copies of a quorum keyspace or a"
                    + " placed group go to different zones."
                    + " Default: one zone for all nodes that name none."),
    HOST(
            Group.NODE,
            "NAME",
            "The machine that this node runs on. The copies of a placed group go to"
                    + " different machines. Default: the host of the peer address."),
    SITE(
            Group.NODE,
            "NAME",
            Sites.DEFAULT,
            "The data centre or region of this node. Learners in another site than the voters are a"
                    + " standby site: see 'kvctl standby'."),
    STANDBY_TIMEOUT(
            Group.NODE,
            "DURATION|off",
            "Members stop unless a majority of each site has answered them within this time, and a"
                    + " promotion waits for that. So two sites never both take writes, but the"
                    + " primary stops with its standby. The leader sets it for the cluster: give it"
                    + " to all members. Default: as it was set last, at first off."),
    INITIAL_CLUSTER(
            Group.CLUSTER,
            "N=H:P,...",
            "Each member's name, and the peer address where the other members dial it. Give every"
                    + " member the same list. Default: this node alone."),
    INITIAL_LEARNERS(
            Group.CLUSTER,
            "N,...",
            "The members of --initial-cluster that begin without a vote. At most 9 may have one."
                    + " Give every member the same list."),
    JOIN(
            Group.CLUSTER,
            "H:P,...",
            "Client addresses of members of a running cluster. This new node waits until `kvctl"
                    + " member add` adds it. Use this flag instead of --initial-cluster."),
    REPAIR_AFTER(
            Group.CLUSTER,
            "DURATION",
            "10m",
            "How long a member must be silent until its replicas of placed groups are made"
                    + " again on other members. The value of group 1's leader counts."),
    RESTORE_FROM(
            Group.CLUSTER,
            "FILE",
            "Begin a new cluster with the data in this file or directory from `kvctl snapshot"
                    + " save`. Give every member of --initial-cluster the same backup and an empty"
                    + " --data-dir. Leave the flag out after the first start."),
    REVISION_FLOOR(
            Group.CLUSTER,
            "REVISION",
            "With --restore-from: begin every keyspace above this revision. Give the highest"
                    + " that clients have seen, if the backup was restored before. Give every"
                    + " member the same."),
    RESTORE_WITHOUT_HISTORY(
            Group.CLUSTER,
            "KEYSPACES",
            "Restore only the current keys of these keyspaces, separated by commas, because their"
                    + " old revisions are damaged in the backup. `default` stands for all keyspaces"
                    + " of group 1. Give every member the same names."),
    NEW_CLUSTER_WAIT(
            Group.CLUSTER,
            "DURATION",
            "15s",
            "How long a member with a new --data-dir waits for members that do not answer, before"
                    + " it begins a cluster without them. They may know that the cluster exists"
                    + " already, and that this member's disk was lost."),
    CLUSTER_NAME(
            Group.CLUSTER,
            "NAME",
            "quorate",
            "The cluster's name. Members of clusters with different names refuse each other."),
    CLIENT_LISTEN(
            Group.ADDRESSES,
            "HOST:PORT",
            "127.0.0.1:7101",
            "The address where the node listens for clients. Port 0 lets the system choose."),
    ETCD_LISTEN(
            Group.ADDRESSES,
            "KEYSPACE=HOST:PORT,...",
            "More addresses for clients. Each serves only etcd's API, and only that"
                    + " keyspace. Default: none."),
    PEER_LISTEN(
            Group.ADDRESSES,
            "HOST:PORT",
            "The address where the node listens for the other members. Default: this node's address"
                    + " in --initial-cluster, or else 127.0.0.1:7201."),
    HTTP_LISTEN(
            Group.ADDRESSES,
            "HOST:PORT",
            "127.0.0.1:7301",
            "The address that serves /console, /livez, /readyz and /metrics. While users are off,"
                    + " anyone who can reach it sees all. Port 0 lets the system choose."),
    HTTP_HOSTS(
            Group.ADDRESSES,
            "NAME,...",
            "More host names by which the HTTP API and the console may be asked without TLS, such"
                    + " as that of a load balancer. Default: none."),
    ADVERTISE_CLIENT(
            Group.ADDRESSES,
            "HOST:PORT",
            "The address that the node tells clients to dial. Default: --client-listen; if that is"
                    + " a wildcard, its port on the host of this node's peer address."),
    ADVERTISE_PEER(
            Group.ADDRESSES,
            "HOST:PORT",
            "The address that the other members dial, if a forwarded port makes it differ from"
                    + " --peer-listen, or if that is a wildcard on a node with --join. It must be"
                    + " this node's address in --initial-cluster, or in `kvctl member add`."),
    MOVED_TO(
            Group.ADDRESSES,
            "N=H:P,...",
            "The new peer addresses of members that have moved, this node or others. Leave"
                    + " --initial-cluster as it was: it names the cluster. The members find each"
                    + " other and record the addresses."),
    TLS_DIR(
            Group.TLS,
            "DIR",
            "The directory with this node's certificate tls.crt, its key tls.key, and the CAs in"
                    + " ca.crt. The node reads them again every 10 seconds. Default: none, and no"
                    + " TLS."),
    CLIENT_TLS(
            Group.TLS,
            "off|both|only",
            "Whether clients speak plain text, either, or TLS. Default: only with --tls-dir, else"
                    + " off."),
    PEER_TLS(
            Group.TLS,
            "off|both|only",
            "The same for the other members. To turn TLS on in a running cluster, restart each"
                    + " member with both, and then each with only. Default: only with --tls-dir,"
                    + " else off."),
    HTTP_TLS(
            Group.TLS,
            "off|both|only",
            "The same for --http-listen. /livez and /readyz always answer plain text too. Default:"
                    + " only with --tls-dir or --http-tls-dir, else off."),
    HTTP_TLS_DIR(
            Group.TLS,
            "DIR",
            "A directory with another tls.crt and tls.key for --http-listen, such as a certificate"
                    + " that browsers trust. Default: --tls-dir."),
    CLIENT_CA(
            Group.TLS,
            "FILE",
            "The CAs that sign the certificates of users. Default: ca.crt in --tls-dir."),
    CLIENT_CERTS(
            Group.TLS,
            "ask|demand",
            "ask",
            "Whether a client that speaks TLS may come without a certificate, or must show one."),
    CERT_NAMES(
            Group.TLS,
            "uri|cn",
            "uri",
            "Where a certificate names its user: in the URI quorate://CLUSTER-NAME/user/NAME, or in"
                    + " its common name."),
    REQUIRE_USERS(
            Group.USERS,
            "on|off",
            "off",
            "Whether this member refuses anonymous callers, whatever their rights. While users are"
                    + " off, it then serves only its status and 'kvctl auth enable'."),
    RIGHTS_STALE_MAX(
            Group.USERS,
            "DURATION|off",
            "1h",
            "How long a member without a leader of group 1 goes on by the users and rights that it"
                    + " knows. Then it refuses all but status and metrics."),
    PASSWORD_ROUNDS(
            Group.USERS,
            "N",
            "600000",
            "The rounds of PBKDF2 for each new password, from 1000 to 10000000. Give all members"
                    + " the same, and lower it only in tests."),
    METRICS_OPEN(
            Group.USERS,
            "on|off",
            "off",
            "Whether /metrics answers everybody while users are on, and not only users with the"
                    + " right observe."),
    AUDIT(
            Group.USERS,
            "FILE",
            "Append a line of JSON to this file for each call: who has asked for what, and the"
                    + " outcome. Default: none."),
    OIDC_ISSUER(
            Group.USERS,
            "URL",
            "Accept the JWTs of this OpenID Connect provider, such as Kubernetes. It needs"
                    + " --oidc-audience and --oidc-roles. Default: none."),
    OIDC_AUDIENCE(Group.USERS, "TEXT", "The audience that each JWT must name."),
    OIDC_ROLES(
            Group.USERS,
            "ROLE:CLAIM=VALUE,...",
            "Give a role to each JWT whose claim has the value, such as ops:groups=admins."
                    + " A final * matches any rest. Of scope and scp, one word is enough."),
    OIDC_USER_CLAIM(Group.USERS, "CLAIM", "sub", "The claim that names the user of a JWT."),
    OIDC_CA(
            Group.USERS,
            "FILE",
            "The CAs of the provider's certificate, in PEM. Default: the public CAs."),
    OIDC_TOKEN_FILE(
            Group.USERS,
            "FILE",
            "A bearer token with which to fetch the provider's keys. Default: none."),
    RESET_ROOT(
            Group.USERS,
            "FILE",
            "Give the user root the password in this file, once. Set it on one member, and remove"
                    + " it afterwards."),
    USER_REQUEST_RATE(
            Group.USERS,
            "N|off",
            "off",
            "How many requests per second each user but root may send to this member."),
    USER_BYTE_RATE(
            Group.USERS,
            "SIZE|off",
            "off",
            "How many bytes of requests and responses per second each user but root may exchange"
                    + " with this member."),
    USER_CONNECTIONS_MAX(
            Group.USERS,
            "N|off",
            "off",
            "On how many connections to this member each user but root may make calls."),
    USER_WATCHES_MAX(
            Group.USERS,
            "N|off",
            "off",
            "How many watches each user but root may have open at this member."),
    USER_MEMORY_PERCENT(
            Group.USERS,
            "N|off",
            "off",
            "How much of this member's memory for requests, and of that for responses, each user"
                    + " but root may hold: 1 to 100."),
    ENGINE(
            Group.CONSENSUS,
            "ENGINE",
            "raft",
            "The consensus algorithm: raft or paxos. All members need the same one, at every"
                    + " start."),
    ELECTION_TIMEOUT(
            Group.CONSENSUS,
            "DURATION",
            "300ms",
            "A member stands for election when it has heard nothing from the leader for this long,"
                    + " or for up to twice as long, and up to 2s more on a busy machine. Must be"
                    + " more than twice --heartbeat."),
    LEADER_LEASE(
            Group.CONSENSUS,
            "on|off",
            "off",
            "Whether the leader answers linearizable reads without asking the other members, while"
                    + " they have promised to elect nobody. This is safe only if no two members'"
                    + " clocks differ in rate by more than 5 percent."),
    HEARTBEAT(
            Group.CONSENSUS,
            "DURATION",
            "50ms",
            "How often an idle leader sends a heartbeat; at least the time of a round trip."),
    JOURNAL_SEGMENT_SIZE(
            Group.STORAGE,
            "SIZE",
            "64MiB",
            "The size of each journal file. The node fills the files ahead of use."),
    JOURNAL_TAIL(
            Group.STORAGE,
            "SIZE",
            "128MiB",
            "How much of the journal the node keeps for members that lag. A member that lags"
                    + " further gets a snapshot."),
    HISTORY_KEEP(
            Group.STORAGE,
            "DURATION|N",
            "0",
            "How much history the leader keeps: a time, as in 24h, or a number of revisions. Give"
                    + " every member the same value. 0 keeps all history until `kvctl compact`"
                    + " removes it."),
    SNAPSHOT_RATE(
            Group.STORAGE,
            "SIZE",
            "64MiB",
            "How much snapshot data the node sends per second to all members together, and as much"
                    + " again to clients that save a snapshot."),
    SCRUB_RATE(
            Group.STORAGE,
            "SIZE",
            "2MiB",
            "How much of the store the node reads per second, again and again, to find rows that"
                    + " differ from what was written. 0 turns that off."),
    STORE_CACHE_SIZE(
            Group.STORAGE,
            "SIZE",
            "32MiB",
            "How much of the store's files the node keeps in memory. This cache may also use the"
                    + " free part of --store-memtable-size."),
    STORE_MEMTABLE_SIZE(
            Group.STORAGE,
            "SIZE",
            "48MiB",
            "How much new data the store gathers in memory before it writes files."),
    CONSOLE_WRITES(
            Group.OPERATION,
            "on|off",
            "off",
            "Whether the page /console may put and delete keys. While users are off, anyone who"
                    + " can reach --http-listen then may."),
    ETCD_VERSION(
            Group.OPERATION,
            "X.Y.Z",
            "3.6.7",
            "The version that etcd's API reports. Its clients choose features by it."),
    LOG_LEVEL(
            Group.OPERATION,
            "LEVEL",
            "info",
            "How much the node logs on standard error: error, warn, info, debug or trace."),
    CONFIG(
            Group.OPERATION,
            "FILE",
            "A file of settings, one on each line, as in `data-dir: /var/lib/quorate`.");

    /** The sections of {@code kvd --help}, in order. */
    enum Group {
        NODE("This node"),
        CLUSTER("Its cluster"),
        ADDRESSES("Addresses"),
        TLS("TLS"),
        USERS("Users"),
        CONSENSUS("Consensus"),
        STORAGE("Storage"),
        OPERATION("Operation");

        private final String heading;

        Group(String heading) {
            this.heading = heading;
        }

        String heading() {
            return heading;
        }
    }

    private final Group group;
    private final String placeholder;
    private final String defaultValue;
    private final String help;

    /** A setting without a fixed default: it is unset, or its default depends on other settings. */
    Setting(Group group, String placeholder, String help) {
        this(group, placeholder, "", help);
    }

    Setting(Group group, String placeholder, String defaultValue, String help) {
        this.group = group;
        this.placeholder = placeholder;
        this.defaultValue = defaultValue;
        this.help = help;
    }

    Group group() {
        return group;
    }

    String placeholder() {
        return placeholder;
    }

    /** The default; empty if there is none, or if it depends on other settings. */
    Optional<String> defaultValue() {
        return Optional.of(defaultValue).filter(text -> !text.isEmpty());
    }

    String help() {
        return help;
    }

    /** The name in a config file, as in {@code data-dir}. */
    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The name on the command line, as in {@code --data-dir}. */
    String flag() {
        return "--" + key();
    }

    /** The name of the environment variable, as in {@code KVD_DATA_DIR}. */
    String variable() {
        return VARIABLE_PREFIX + name();
    }

    static final String VARIABLE_PREFIX = "KVD_";

    /** Finds the setting that has exactly this name in a config file. */
    static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values()).filter(setting -> setting.key().equals(key)).findFirst();
    }

    /** The names of all settings, as spelled by the given function, such as {@link #flag}. */
    static List<String> names(Function<Setting, String> spelling) {
        return Arrays.stream(values()).map(spelling).toList();
    }
}
