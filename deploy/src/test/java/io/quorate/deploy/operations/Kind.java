package io.quorate.deploy.operations;

import java.util.Locale;

/** The table of the kinds of keyspaces. The cluster has one keyspace of each, under load. */
enum Kind {
    GROUP_1(Model.REGISTER, "", 0),
    RAFT(Model.REGISTER, "--group new --engine raft", 0),
    PAXOS(Model.REGISTER, "--group new --engine paxos", 2),
    SIBLINGS(Model.SIBLINGS, "--replication quorum --conflict siblings", 0),
    LWW(Model.REGISTER, "--replication quorum --conflict lww", 0);

    /** What a read of a key may show. */
    final Model model;

    /** The options of {@code kvctl keyspace create}. */
    final String options;

    /** What the operator sets for its group after a creation or a restore; 0 for nothing. */
    final int writeQuorum;

    Kind(Model model, String options, int writeQuorum) {
        this.model = model;
        this.options = options;
        this.writeQuorum = writeQuorum;
    }

    String keyspace() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isRing() {
        return options.contains("--replication quorum");
    }
}
