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
 * @param firstIndex the first index that its write-ahead log still holds
 * @param members the cluster's members, as this member sees them
 * @param phase the phase of the current membership change
 * @param removedIds the ids of removed members, which the cluster never accepts again
 * @param compactedRevision the first revision that can be read; 0 if the history was never
 *     compacted
 * @param removedRevision the revision up to which the member has removed compacted history from its
 *     disk; it is done when this reaches {@code compactedRevision}
 * @param clusterVersion the version of the formats that all members understand. The leader raises
 *     it when every member runs a newer release; older releases then cannot take part any more
 * @param writeQuorum how many voters must hold a write, if fewer than a majority; 0 for a majority
 * @param lastTerm the highest term in its log; 0 from an older release. The log with the higher
 *     last term is newer, and {@code lastIndex} breaks a tie
 * @param problems human-readable problems of the member in any group or quorum keyspace, each
 *     worded to follow the member's id. Only the status of group 1 has them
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

    /** Creates a status without {@code lastTerm}, {@code problems} and {@code buildCommit}. */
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

    /** Creates the status of a member whose group uses the default write quorum, a majority. */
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

    /** A member's status with only the fields that exist at cluster version 1. */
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

    /** A member's current role in consensus. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        /** Not a member: not added yet, or removed. */
        OUTSIDER,
        /** The member's write-ahead log is corrupt. It does not vote until peers repair the log. */
        MENDING,
        /** The member named a role that this client does not know. */
        OTHER
    }

    /** The phase of a membership change. */
    public enum Phase {
        /** No change is under way. */
        SETTLED,
        /** New voters receive the log. They vote once they have caught up. */
        CATCHING_UP,
        /** Joint consensus: decisions need a majority of both the old and the new voters. */
        JOINT,
        /** The member reported no phase, or a phase that this client does not know. */
        OTHER
    }

    /** What one member's failure detector says about another member. */
    public enum Liveness {
        ALIVE,
        /** The member has missed a probe, but may still answer. */
        SUSPECT,
        /** The member has not answered in time. It counts as alive again as soon as it answers. */
        DEAD,
        /**
         * Nothing is known yet. Also used if the observing member or the observed member runs a
         * release without failure detection.
         */
        UNKNOWN
    }

    /**
     * How far a member's wall clock is ahead of the median of all members' clocks.
     *
     * @param error the most by which the true offset can differ from {@code offset}
     */
    public record ClockOffset(Duration offset, Duration error) {}

    /** Whether a member votes. */
    public enum Standing {
        VOTER,
        LEARNER,
        GONE,
        /** The member reported no membership status, or one that this client does not know. */
        OTHER
    }

    /**
     * One member (the peer), as seen by the member that answered the status request.
     *
     * @param clientAddress empty until the two members have been connected
     * @param connected whether the answering member has a live connection to the peer
     * @param matchIndex the highest index known to be durable on the peer; 0 unless the answering
     *     member leads
     * @param standing the peer's membership status until the current membership change is complete
     * @param next the peer's status after that change; equal to {@code standing} if there is none
     * @param incarnation a random number that names the peer's data directory; 0 until the two
     *     members have been connected
     * @param clock the peer's clock offset; empty with fewer than three members, and until a
     *     majority's clocks were read
     * @param zone empty if the peer has none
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

        /** Creates a peer whose liveness is unknown. */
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
