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
     * @param leaderlessNanos for how long no writes could reach the replica, because it has no
     *     leader or its disk holds it back; 0 if they can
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
     * For how long this replica has had no leader. A follower with a full or hung disk still has
     * its leader, and must go on forwarding lease renewals and reads to it.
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
     * <p>{@link #hasLostLeader} is a less reliable sign of being cut off: a long election also
     * makes that method return true, and a busy machine can make it react late. Neither affects
     * this check.
     */
    boolean isCutOff() {
        return membership.silenceNanos().getAsLong() >= electionNanos * 5 / 4 && !engine.leads();
    }

    /**
     * The error for a call that this replica cannot serve because the replica has no leader. For
     * the first few seconds without a leader ({@link WatchLimits#leaderlessNanos()}), the error
     * makes the client retry at another member. After that time, calls get etcd's "no leader"
     * error, and watches fail too.
     *
     * <p>The "no leader" error is delayed to protect leases: etcd's Go client stops renewing its
     * leases on that error, if the application has set the require-leader header.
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
