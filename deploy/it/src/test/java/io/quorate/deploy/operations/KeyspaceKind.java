package io.quorate.deploy.operations;

import io.quorate.client.QuorumSettings;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The table of the kinds of keyspaces. The cluster has one keyspace of each, under load. */
enum KeyspaceKind {
    GROUP_1(ConsistencyModel.REGISTER, "", 0),
    RAFT(ConsistencyModel.REGISTER, "--group new --engine raft", 0),
    PAXOS(ConsistencyModel.REGISTER, "--group new --engine paxos", 2),
    PLACED(ConsistencyModel.REGISTER, "--group new --copies 3", 0),
    PARTITIONED(ConsistencyModel.REGISTER, "--partitions 2 --partition-depth 2", 0),
    SIBLINGS(ConsistencyModel.SIBLINGS, "--replication quorum --conflict siblings", 0),
    LWW(ConsistencyModel.REGISTER, "--replication quorum --conflict lww", 0),
    COUNTER(QuorumSettings.Conflict.COUNTER),
    SET(QuorumSettings.Conflict.SET);

    /** What a read of a key may show. */
    final ConsistencyModel model;

    /** The options of {@code kvctl keyspace create}. */
    final String options;

    /** What the operator sets for its group after a creation or a restore; 0 for nothing. */
    final int writeQuorum;

    /** Counters and sets have a workload and a checker of their own. */
    @SuppressWarnings("ImmutableEnumChecker")
    final Optional<QuorumSettings.Conflict> dataType;

    KeyspaceKind(QuorumSettings.Conflict dataType) {
        this(
                ConsistencyModel.SIBLINGS,
                "--replication quorum --conflict " + dataType.name().toLowerCase(Locale.ROOT),
                0,
                Optional.of(dataType));
    }

    KeyspaceKind(ConsistencyModel model, String options, int writeQuorum) {
        this(model, options, writeQuorum, Optional.empty());
    }

    KeyspaceKind(
            ConsistencyModel model,
            String options,
            int writeQuorum,
            Optional<QuorumSettings.Conflict> dataType) {
        this.dataType = dataType;
        this.model = model;
        this.options = options;
        this.writeQuorum = writeQuorum;
    }

    /** Those that the servers of the operations campaign have. */
    static List<KeyspaceKind> operated() {
        return OperatedMember.isThisBuild() ? List.of(values()) : released();
    }

    /** The quorum keyspaces among {@link #operated}. */
    static List<KeyspaceKind> operatedRings() {
        return operated().stream().filter(KeyspaceKind::isRing).toList();
    }

    /** Those that release 0.2.0 has. */
    static List<KeyspaceKind> released() {
        return Arrays.stream(values())
                .filter(kind -> !kind.isDataType() && !kind.isPlaced())
                .toList();
    }

    String keyspace() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether the planner chooses the members of its groups. */
    boolean isPlaced() {
        return this == PLACED || this == PARTITIONED;
    }

    boolean isRing() {
        return options.contains("--replication quorum");
    }

    /** Whether its keys are counters or sets, which take no puts. */
    boolean isDataType() {
        return dataType.isPresent();
    }
}
