package io.quorate.boot.config;

import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.TlsSettings;
import io.quorate.auth.limit.UserLimits;
import io.quorate.auth.oidc.OidcSettings;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.store.BigEndian;
import io.quorate.replica.history.HistoryRetention;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A node's checked, complete, immutable configuration: one record per {@link Setting.Group}. */
public record KvdConfig(
        Node node,
        Cluster cluster,
        Addresses addresses,
        TlsSettings tls,
        Users users,
        Consensus consensus,
        Storage storage,
        Operation operation) {

    /**
     * This node's name, location and data directory.
     *
     * @param id this node; one of the cluster's initial members
     * @param dataDir the directory for all data of the node, which may not exist yet
     * @param zone empty if none is set
     * @param host the machine's name; empty if none is set
     * @param standbyTimeout the node stops serving if a majority of any one site has not answered
     *     for this long; zero for no limit, empty to keep the cluster's current value
     */
    public record Node(
            NodeId id,
            Path dataDir,
            String zone,
            String host,
            String site,
            Optional<Duration> standbyTimeout) {}

    /**
     * Which cluster this node belongs to, and how it first enters it.
     *
     * @param name distinguishes clusters that have the same members
     * @param id computed from the name, the members, and the snapshot from which the cluster was
     *     restored, if any. Every handshake contains it. 0 until a joining node has asked for it
     * @param initialMembers the first members with their peer addresses; for a joining node, only
     *     itself
     * @param initialLearners those of them that begin without a vote
     * @param join client addresses of members of the cluster to join; empty for a first member
     * @param restoreFrom the saved snapshot with which all first members begin at their first
     *     start; empty if there is none, or if the node has already begun
     * @param revisionFloor the restored keyspaces begin above this revision; 0 if none is given
     * @param restoreWithoutHistory the keyspaces whose history that restore leaves out
     * @param newClusterWait how long a member with a new data directory waits for silent members
     * @param repairAfter how long a member must be silent until its replicas are made again
     */
    public record Cluster(
            String name,
            long id,
            SortedMap<NodeId, Address> initialMembers,
            SortedSet<NodeId> initialLearners,
            List<Address> join,
            Optional<Path> restoreFrom,
            long revisionFloor,
            SortedSet<String> restoreWithoutHistory,
            Duration newClusterWait,
            Duration repairAfter) {

        private Cluster withMembers(SortedMap<NodeId, Address> voters) {
            return new Cluster(
                    name,
                    id,
                    voters,
                    new TreeSet<>(),
                    List.of(),
                    restoreFrom,
                    revisionFloor,
                    restoreWithoutHistory,
                    newClusterWait,
                    repairAfter);
        }

        private Cluster withId(long another) {
            return new Cluster(
                    name,
                    another,
                    initialMembers,
                    initialLearners,
                    join,
                    restoreFrom,
                    revisionFloor,
                    restoreWithoutHistory,
                    newClusterWait,
                    repairAfter);
        }
    }

    /**
     * Where this node listens, and where others connect.
     *
     * @param clientListen the address for clients; port 0 lets the system choose
     * @param etcdListen the addresses that serve etcd's API for one keyspace, by its name
     * @param peerListen the address for the other members
     * @param httpListen the address for probes, metrics and the console; port 0 lets the system
     *     choose
     * @param advertiseClient the address that clients are told to connect to
     * @param movedTo the new peer addresses of members that have moved, perhaps of this one
     */
    public record Addresses(
            Address clientListen,
            SortedMap<String, Address> etcdListen,
            Address peerListen,
            Address httpListen,
            Address advertiseClient,
            SortedMap<NodeId, Address> movedTo) {

        /** Where clients reach the keyspaces' ports. A wildcard gets the advertised client host. */
        public Map<String, String> advertisedEtcd() {
            var all = new TreeMap<String, String>();
            etcdListen.forEach((name, at) ->
                    all.put(
                            name,
                            (at.isWildcard() ? at.withHost(advertiseClient.host()) : at)
                                    .toString()));
            return all;
        }
    }

    /**
     * The settings of the consensus engine.
     *
     * @param electionTimeout the least time without a leader after which a follower campaigns
     * @param hasLeaderLease whether leaders serve reads under a lease
     * @param heartbeat how often an idle leader sends a heartbeat
     */
    public record Consensus(
            EngineKind engine,
            Duration electionTimeout,
            boolean hasLeaderLease,
            Duration heartbeat) {

        /**
         * The minimum election timeout of all groups except group 1. With a shorter one, a busy
         * node cannot finish the elections of a hundred groups in time, and each failed election
         * adds load.
         */
        private static final Duration OTHER_GROUP_TIMEOUT_MIN = Duration.ofSeconds(1);

        /**
         * The consensus settings for one group. Group 1 uses the configured timeouts. Other groups
         * use whole multiples of them, so that all groups send heartbeats together.
         */
        public Consensus forGroup(GroupId group) {
            if (group.isFirst()) return this;
            long factor =
                    Math.ceilDiv(OTHER_GROUP_TIMEOUT_MIN.toNanos(), electionTimeout.toNanos());
            return new Consensus(
                    engine,
                    electionTimeout.multipliedBy(factor),
                    hasLeaderLease,
                    heartbeat.multipliedBy(factor));
        }
    }

    /**
     * The sizes and rates of the journal, the store and snapshots.
     *
     * @param journalSegmentBytes the size of the journal's files
     * @param journalTailBytes how much of the journal is kept for lagging members
     * @param snapshotBytesPerSecond how fast snapshots are sent
     * @param scrubBytesPerSecond how fast the store is read to find corrupt rows
     * @param historyKeep how much history is kept
     * @param storeCacheBytes how much of the store's files is kept in memory
     * @param storeMemtableBytes how much new data the store collects in memory before it writes
     *     files
     */
    public record Storage(
            long journalSegmentBytes,
            long journalTailBytes,
            long snapshotBytesPerSecond,
            long scrubBytesPerSecond,
            HistoryRetention historyKeep,
            long storeCacheBytes,
            long storeMemtableBytes) {}

    /**
     * The settings of the console, the log, and the HTTP and etcd APIs.
     *
     * @param allowsConsoleWrites whether the console may change keys
     * @param etcdVersion the version that the etcd API reports
     * @param httpHosts extra Host header values accepted over plain HTTP, besides this node's
     *     addresses
     */
    public record Operation(
            boolean allowsConsoleWrites,
            LogLevel logLevel,
            String etcdVersion,
            List<String> httpHosts) {}

    /**
     * The settings for authentication and user limits.
     *
     * @param areRequired whether anonymous callers are refused even while authentication is off
     * @param rightsStaleMax how long known permissions stay valid while group 1, which stores them,
     *     has no leader; empty for no limit
     * @param passwordRounds the hash iterations for passwords that are set through this node
     * @param areMetricsOpen whether the metrics are public even while authentication is on
     * @param audit the file of the audit log
     * @param resetRoot the file with a new password for root
     * @param limits each user's resource limits on this node
     */
    public record Users(
            boolean areRequired,
            Optional<Duration> rightsStaleMax,
            int passwordRounds,
            boolean areMetricsOpen,
            Optional<Path> audit,
            Optional<OidcSettings> oidc,
            Optional<Path> resetRoot,
            UserLimits limits) {}

    /** How much is logged, least first. */
    public enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }

    public NodeId id() {
        return node.id();
    }

    /** The address at which the other members reach this one. */
    public Address advertisePeer() {
        return addresses.movedTo().getOrDefault(id(), cluster.initialMembers().get(id()));
    }

    /** The Host header values that a listener accepts over plain HTTP. */
    public List<String> httpHosts(Address listener) {
        var own =
                Stream.of(listener, addresses.advertiseClient(), advertisePeer())
                        .map(Address::host);
        return Stream.concat(own, operation.httpHosts().stream()).toList();
    }

    /** The names that this node's certificate must contain. */
    public NodeTls.Owner certificateOwner() {
        return new NodeTls.Owner(cluster.name(), id(), addresses.advertiseClient().host());
    }

    public boolean isJoining() {
        return !cluster.join().isEmpty();
    }

    /** A copy with this cluster id, for when the id cannot be computed from the settings alone. */
    public KvdConfig withClusterId(long id) {
        return new KvdConfig(
                node, cluster.withId(id), addresses, tls, users, consensus, storage, operation);
    }

    /** A copy for another node, which has begun its cluster alone. Its addresses stay these. */
    public KvdConfig aloneAs(NodeId other, EngineKind engine) {
        var renamed =
                new Node(other, node.dataDir, node.zone, node.host, node.site, node.standbyTimeout);
        var alone = cluster.withMembers(new TreeMap<>(Map.of(other, advertisePeer())));
        var eachConsensus =
                new Consensus(
                        engine,
                        consensus.electionTimeout,
                        consensus.hasLeaderLease,
                        consensus.heartbeat);
        return new KvdConfig(
                renamed, alone, addresses, tls, users, eachConsensus, storage, operation);
    }

    /** A copy for reading a data directory whose first members are unknown. It starts no node. */
    public KvdConfig withoutFirstMembers() {
        var none = cluster.withMembers(new TreeMap<>());
        return new KvdConfig(node, none, addresses, tls, users, consensus, storage, operation);
    }

    /** The initial members. They are ignored once the log contains a membership. */
    public Members firstMembers() {
        if (isJoining()) return Members.NONE;
        var voters = new TreeMap<NodeId, String>();
        var learners = new TreeMap<NodeId, String>();
        cluster.initialMembers()
                .forEach((member, address) ->
                        (cluster.initialLearners().contains(member) ? learners : voters)
                                .put(member, address.toString()));
        return Members.settled(voters, learners);
    }

    /**
     * Computes a cluster's id: the first eight bytes of the SHA-256 of its name and its sorted
     * members. Nodes with another name or member list therefore belong to another cluster.
     */
    static long clusterId(
            String clusterName, SortedMap<NodeId, Address> initialCluster, Set<NodeId> learners) {
        var text = new StringBuilder(clusterName);
        for (Map.Entry<NodeId, Address> member : initialCluster.entrySet()) {
            text.append('\n').append(member.getKey()).append('=');
            text.append(member.getValue().canonical());
            if (learners.contains(member.getKey())) text.append(" learner");
        }
        return BigEndian.getLong(ContentHash.of(Bytes.utf8(text.toString())), 0);
    }
}
