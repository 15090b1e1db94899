package io.quorate.api.etcd;

import io.netty.channel.EventLoop;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.RightsSync;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaMailbox;

import java.util.function.BooleanSupplier;

/** This node's replica of a consensus group, as etcd's API reads it. Runs on the event loop. */
public final class EtcdGroup {

    /**
     * @param serves whether the replica takes calls. One that is being moved may not
     */
    public record Replica(
            GroupId id,
            KeyValueMachine state,
            EngineView engine,
            ReplicaMailbox mailbox,
            ViewReads reads,
            BooleanSupplier serves) {}

    final GroupId id;
    final KeyValueMachine state;
    final EngineView engine;
    final ReplicaMailbox mailbox;
    final ViewReads reads;

    /** Catches up with this group's leader, by reads that all waiting calls share. */
    final RightsSync sync;

    private final EtcdApi.Membership membership;
    private final BooleanSupplier serves;
    private final EtcdAvailability availability;
    private boolean isDropped;

    EtcdGroup(Replica replica, RightsSync sync, EtcdApi.Membership membership, EventLoop loop) {
        this.id = replica.id();
        this.state = replica.state();
        this.engine = replica.engine();
        this.mailbox = replica.mailbox();
        this.reads = replica.reads();
        this.serves = replica.serves();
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
}
