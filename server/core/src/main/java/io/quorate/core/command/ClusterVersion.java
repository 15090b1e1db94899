package io.quorate.core.command;

/**
 * The version that a cluster has agreed on, which every member understands. The log holds it
 * ({@link Command.RaiseVersion}), so it changes at one entry, and it only grows. The software knows
 * all versions up to {@link #NEWEST}.
 *
 * <p>What an existing kind of entry does never changes. New behavior is a new kind or flag, and a
 * leader writes it only once the cluster has the version that introduced it. So members of two
 * releases reach the same state during an upgrade, and a member can be downgraded until the version
 * is raised.
 *
 * <p>Group 1 decides the version. Each other group raises its own to match, and rings are notified
 * of it.
 *
 * <p>{@code docs/internals/storage.md} lists what each version added.
 */
public final class ClusterVersion {

    /** The version of a cluster whose log has never raised it. */
    public static final int FIRST = 1;

    /** The version that added the keyspace directory, and groups other than group 1. */
    public static final int WITH_GROUPS = 3;

    /** The first cluster version in which members answer the failure detector's probes. */
    public static final int WITH_PROBES = 3;

    /** The version that added the operator commands that repair groups and rings. */
    public static final int WITH_REPAIRS = 4;

    /** The version that brought users and roles. */
    public static final int WITH_USERS = 5;

    /** The version that brought bulk deletes, values over 1 MiB, and leases over 30 days. */
    public static final int WITH_HIGHER_LIMITS = 5;

    /** The version that brought transactions across groups. */
    public static final int WITH_MULTI_TXNS = 6;

    /** The version that added TTLs, counters, sets, limits and alterations to quorum keyspaces. */
    public static final int WITH_RING_TYPES = 7;

    /** The version that added sites (data centers), site failover, and message relays for them. */
    public static final int WITH_SITES = 8;

    /** The first cluster version in which no user can use up all leases or client registrations. */
    public static final int WITH_RESERVES = 9;

    /** The version since which the journal overwrites the files of released segments. */
    public static final int WITH_REUSED_SEGMENTS = 9;

    /** The version that brought {@link Command.SkipRevisions}. */
    public static final int WITH_REVISION_SKIPS = 9;

    /** The version since which members report their revisions when a standby site is promoted. */
    public static final int WITH_REPORTED_REVISIONS = 9;

    /**
     * The version that added three behaviors of etcd. Using a token extends the token's life. The
     * user "root" can be removed while the user "anonymous" has the root role. Locks need no
     * separate lock permission.
     */
    public static final int WITH_ETCD_USERS = 9;

    /** The version since which a store may keep large values apart from their keys. */
    public static final int WITH_SEPARATE_VALUES = 9;

    /** The version since which a leader confirms reads without a full heartbeat. */
    public static final int WITH_LEADERSHIP_CHECKS = 9;

    /** The version since which a ring sends several rows to a replica in one message. */
    public static final int WITH_RING_BATCHES = 9;

    /** The version that added groups on some of the members. */
    public static final int WITH_PLACEMENT = 9;

    /** The version that added users' home keyspaces, loads, and limits on history. */
    public static final int WITH_TENANTS = 9;

    /** The version that added keyspaces over several groups. */
    public static final int WITH_PARTITIONS = 9;

    /** The version that added external users, and API keys that expire. */
    public static final int WITH_SINGLE_SIGN_ON = 9;

    /** The version since which a recovery records what it has lost, and keeps all the rest. */
    public static final int WITH_SAFE_RECOVERY = 10;

    /** The version since which group 1 keeps the high-water marks of revisions. */
    public static final int WITH_REVISION_MARKS = 10;

    /** The version since which each history of a cluster has a random id. */
    public static final int WITH_HISTORY_IDS = 10;

    /** The version since which a save holds its history, and a load keeps the leases' owners. */
    public static final int WITH_WHOLE_SAVES = 10;

    /** The version since which a failed etcd Lock leaves the key of its repetition in the queue. */
    public static final int WITH_LOCK_TAKEOVER = 10;

    /** The highest version that this software understands. */
    public static final int NEWEST = 10;

    /**
     * The rules for applying a command, named after the cluster version that introduced them. All
     * replicas must apply a command by the same rules. Version 2's rules apply if the leader set a
     * flag in the command. Later rules apply to all entries after the upgrade to their version.
     */
    public enum ApplyRules {
        OF_VERSION_1,

        /**
         * The rules since cluster version 2. If one command ends a lease and creates another, the
         * ended lease does not count toward the lease limit. A generated lease id never collides
         * with an existing one. A command may read or remove only a limited number of bytes.
         */
        OF_VERSION_2,
        /**
         * The rules since cluster version 9. A user who owns few leases or registered clients can
         * add more, even when the overall limit is reached. Also, the size limit on a transaction's
         * response no longer limits the bytes that the transaction overwrites or deletes.
         */
        OF_VERSION_9,

        /** The rules since cluster version 10. A compare pays extra for each large value. */
        OF_VERSION_10;

        /** Whether these rules are those of {@code version} or later ones. */
        public boolean include(ApplyRules version) {
            return compareTo(version) >= 0;
        }
    }

    private ClusterVersion() {}

    /** The error message for a feature that needs a higher cluster version. */
    public static String neededFor(String feature, int version) {
        return feature
                + " needs cluster version "
                + version
                + ", which comes when all members are upgraded and connected";
    }
}
