package io.quorate.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a member reports about itself and its cluster.
 *
 * @param address the endpoint that was asked
 * @param engine {@code raft} or {@code paxos}
 * @param leader the leader's id; empty if none is known
 * @param firstIndex the first index that its journal still holds
 * @param members as this member sees them
 * @param phase how far a change of the members is
 * @param removedIds the ids of removed members, which the cluster never accepts again
 * @param compactedRevision the first revision that can be read; 0 if the history was never
 *     compacted
 * @param removedRevision up to here the member has removed compacted history from its disk; it is
 *     done when this reaches {@code compactedRevision}
 * @param clusterVersion the version of the formats that all members understand. The leader raises
 *     it when every member runs a newer release; older releases then cannot take part any more
 * @param writeQuorum how many voters must hold a write, if fewer than a majority; 0 for a majority
 * @param lastTerm the highest term in its log; 0 from an older release. Of two logs, that with the
 *     higher one is newer, and only if these are equal that with the higher {@code lastIndex}
 * @param problems what is wrong with the member in any group or quorum keyspace, for people. Each
 *     continues a sentence that begins with its id. Only the status of group 1 has them
 * @param buildCommit the git commit that the member was built from; empty if it is unknown
 */
public record MemberStatus(
        String address,
        Header header,
        String version,
        String engine,
        Role role,
        String leader,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        long firstIndex,
        long journalBytes,
        long storeBytes,
        List<Peer> members,
        Phase phase,
        List<String> removedIds,
        long compactedRevision,
        long removedRevision,
        int clusterVersion,
        int writeQuorum,
        long lastTerm,
        List<String> problems,
        String buildCommit)
        implements CallResult {

    /** The status of a member that names no last term, no problems and no commit. */
    public MemberStatus(
            String address,
            Header header,
            String version,
            String engine,
            Role role,
            String leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            long firstIndex,
            long journalBytes,
            long storeBytes,
            List<Peer> members,
            Phase phase,
            List<String> removedIds,
            long compactedRevision,
            long removedRevision,
            int clusterVersion,
            int writeQuorum) {
        this(
                address,
                header,
                version,
                engine,
                role,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                firstIndex,
                journalBytes,
                storeBytes,
                members,
                phase,
                removedIds,
                compactedRevision,
                removedRevision,
                clusterVersion,
                writeQuorum,
                0,
                List.of(),
                "");
    }

    /** The status in a group that writes to a majority. */
    public MemberStatus(
            String address,
            Header header,
            String version,
            String engine,
            Role role,
            String leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            long firstIndex,
            long journalBytes,
            long storeBytes,
            List<Peer> members,
            Phase phase,
            List<String> removedIds,
            long compactedRevision,
            long removedRevision,
            int clusterVersion) {
        this(
                address,
                header,
                version,
                engine,
                role,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                firstIndex,
                journalBytes,
                storeBytes,
                members,
                phase,
                removedIds,
                compactedRevision,
                removedRevision,
                clusterVersion,
                0);
    }

    /** The status in a cluster of version 1. */
    public MemberStatus(
            String address,
            Header header,
            String version,
            String engine,
            Role role,
            String leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            long firstIndex,
            long journalBytes,
            long storeBytes,
            List<Peer> members,
            Phase phase,
            List<String> removedIds,
            long compactedRevision,
            long removedRevision) {
        this(
                address,
                header,
                version,
                engine,
                role,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                firstIndex,
                journalBytes,
                storeBytes,
                members,
                phase,
                removedIds,
                compactedRevision,
                removedRevision,
                1);
    }

    /** What a member is at the moment. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        /** Not a member: not added yet, or removed. */
        OUTSIDER,
        /** The other members repair its corrupt journal. It does not vote meanwhile. */
        MENDING,
        /** The member named a role that this client does not know. */
        OTHER
    }

    /** How far a change of the members is. */
    public enum Phase {
        /** No change is under way. */
        SETTLED,
        /** New voters receive the log. They vote once they have caught up. */
        CATCHING_UP,
        /** Decisions need a majority of the old voters and one of the new voters. */
        JOINT,
        /** The member named a phase that this client does not know, or none. */
        OTHER
    }

    /** What the probes of one member say about another. */
    public enum Liveness {
        ALIVE,
        /** It has missed a probe, and may still answer. */
        SUSPECT,
        /** It has not answered in time. It is alive again as soon as it answers. */
        DEAD,
        /** Nothing is known yet, or one of the two runs a release without probes. */
        UNKNOWN
    }

    /**
     * How far a member's wall clock is ahead of the common time, which is the median of all.
     *
     * @param error the true offset is at most so far from {@code offset}
     */
    public record ClockOffset(Duration offset, Duration error) {}

    /** Whether a member votes. */
    public enum Standing {
        VOTER,
        LEARNER,
        GONE,
        /** The member named a standing that this client does not know, or none. */
        OTHER
    }

    /**
     * A member, as the member that answers sees it.
     *
     * @param clientAddress empty until the two have been connected
     * @param connected whether the member that answers has a live connection to it
     * @param matchIndex from a leader: the highest index known to be durable on it, else 0
     * @param standing its part until the current change of the members is complete
     * @param next its part after that change; equal to {@code standing} if there is none
     * @param incarnation a random number that names its data directory; 0 until the two have been
     *     connected
     * @param clock empty with fewer than three members, and until a majority's clocks were read
     * @param zone empty if it has none
     */
    public record Peer(
            String id,
            String peerAddress,
            String clientAddress,
            boolean learner,
            boolean connected,
            long matchIndex,
            Standing standing,
            Standing next,
            long incarnation,
            Liveness liveness,
            Optional<ClockOffset> clock,
            String zone) {

        /** A member whose clock and zone are unknown. */
        public Peer(
                String id,
                String peerAddress,
                String clientAddress,
                boolean learner,
                boolean connected,
                long matchIndex,
                Standing standing,
                Standing next,
                long incarnation,
                Liveness liveness) {
            this(
                    id,
                    peerAddress,
                    clientAddress,
                    learner,
                    connected,
                    matchIndex,
                    standing,
                    next,
                    incarnation,
                    liveness,
                    Optional.empty(),
                    "");
        }

        /** A member whose liveness is unknown. */
        public Peer(
                String id,
                String peerAddress,
                String clientAddress,
                boolean learner,
                boolean connected,
                long matchIndex,
                Standing standing,
                Standing next,
                long incarnation) {
            this(
                    id,
                    peerAddress,
                    clientAddress,
                    learner,
                    connected,
                    matchIndex,
                    standing,
                    next,
                    incarnation,
                    Liveness.UNKNOWN);
        }
    }
}
