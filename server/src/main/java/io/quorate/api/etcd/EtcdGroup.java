package io.quorate.api.etcd;

import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.RightsSync;
import io.quorate.call.EtcdError;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.watch.WatchLimits;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** This node's replica of a consensus group, as etcd's API reads it. Runs on the event loop. */
public final class EtcdGroup {

    /**
     * The parts of this node's replica that etcd's API uses.
     *
     * @param serves whether the replica accepts calls. This can be false while the replica is being
     *     moved to another member
     * @param leaderlessNanos how long the replica has been unable to receive writes, because it has
     *     no leader or its disk is full or hung; 0 if it can receive writes
     */
    public record Replica(
            GroupId id,
            KeyValueMachine state,
            EngineView engine,
            ReplicaMailbox mailbox,
            ViewReads reads,
            BooleanSupplier serves,
            Duration electionTimeout,
            LongSupplier leaderlessNanos) {}

    /**
     * The lower bound on {@link #electionNanos()}, the estimate of how long an election can take.
     * The bound is needed because disk latency slows an election down even if the election timeout
     * is very short.
     */
    private static final long ELECTION_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    final GroupId id;
    final KeyValueMachine state;
    final EngineView engine;
    final ReplicaMailbox mailbox;
    final ViewReads reads;

    /**
     * Lets calls wait until this replica has caught up with the group's leader. The replica catches
     * up by making one linearizable read for all the waiting calls. Despite its name, {@link
     * RightsSync} works for any group, and not only for the group that stores users' permissions.
     */
    final RightsSync sync;

    private final EtcdApi.Membership membership;
    private final BooleanSupplier serves;
    private final long electionNanos;
    private final LongSupplier leaderlessNanos;
    private final EtcdAvailability availability;
    private boolean isDropped;

    EtcdGroup(Replica replica, RightsSync sync, EtcdApi.Membership membership, EventLoop loop) {
        this.id = replica.id();
        this.state = replica.state();
        this.engine = replica.engine();
        this.mailbox = replica.mailbox();
        this.reads = replica.reads();
        this.serves = replica.serves();
        this.electionNanos = Math.max(ELECTION_NANOS_MIN, 2 * replica.electionTimeout().toNanos());
        this.leaderlessNanos = replica.leaderlessNanos();
        this.sync = sync;
        this.membership = membership;
        this.availability = new EtcdAvailability(loop, this);
    }

    EtcdAvailability availability() {
        return availability;
    }

    void drop() {
        isDropped = true;
    }

    boolean isDropped() {
        return isDropped;
    }

    boolean serves() {
        return !isDropped && (id.isFirst() || serves.getAsBoolean());
    }

    boolean isFenced() {
        return membership.isFenced().getAsBoolean();
    }

    boolean isExcluded() {
        return membership.isExcluded().getAsBoolean();
    }

    boolean mayGetLeader() {
        return !isFenced() && !isExcluded() && serves();
    }

    boolean hasLeader() {
        return engine.leader().isPresent() && !isFenced();
    }

    /**
     * How long this replica has had no leader. Unlike {@code Replica.leaderlessNanos}, this is 0
     * for a follower whose only problem is a full or hung disk. That follower must keep forwarding
     * lease renewals and reads to its leader.
     */
    long leaderlessNanos() {
        return hasLeader() && !isExcluded() ? 0 : leaderlessNanos.getAsLong();
    }

    /** The longest time for which an ordinary election leaves this replica without a leader. */
    long electionNanos() {
        return electionNanos;
    }

    /** Whether this replica has had no leader for longer than an election takes. */
    boolean hasLostLeader() {
        return leaderlessNanos() >= electionNanos;
    }

    /**
     * Whether this node seems cut off from the network: it is not the leader, and has heard from no
     * other member for 1.25 times {@link #electionNanos()}. Members ping each other once a second,
     * so such silence is abnormal.
     *
     * <p>This check detects isolation more reliably than {@link #hasLostLeader}, which also returns
     * true during a long election, and can react late on a busy machine.
     */
    boolean isCutOff() {
        return membership.silenceNanos().getAsLong() >= electionNanos * 5 / 4 && !engine.leads();
    }

    /**
     * The error for a call that this replica cannot serve for lack of a leader. For the first few
     * seconds without a leader ({@link WatchLimits#leaderlessNanos()}), returns an error that makes
     * the client retry at another member. After that, returns etcd's "no leader" error. Watches
     * fail at that point too.
     *
     * <p>The delay protects leases. If the application has set the require-leader header, etcd's Go
     * client stops renewing its leases when it gets "no leader".
     */
    StatusRuntimeException leaderlessError() {
        return leaderlessNanos() < WatchLimits.defaults().leaderlessNanos()
                ? EtcdAvailability.turnedAway()
                : EtcdError.NO_LEADER.exception();
    }

    /** Whether this replica has applied all that it knows to be committed. */
    boolean hasAppliedCommitted() {
        return state.applied().index() >= engine.commitIndex();
    }
}
