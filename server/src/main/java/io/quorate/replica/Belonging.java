package io.quorate.replica;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps a node that lost its disk from taking part in its cluster. A node with a new data directory may be new
 * itself. Or it may have lost an earlier directory, and with it votes and entries that it had
 * promised to keep. The node cannot tell, but the other members can: each remembers the data
 * directory with which it first met the node. So the node stays isolated until every member has
 * accepted it. It neither receives nor sends messages, and thus neither votes nor leads. This keeps
 * two nodes that lost their disks from electing each other while a third member, which knows both,
 * is up.
 *
 * <p>A new cluster must be able to start while one member is still down. So the node waits only a
 * limited time for silent members. If such a member appears later and refuses the node, the node
 * obeys.
 *
 * <p>Owned by the node's loop.
 */
public final class Belonging {

    /** Acts on the status of the data directory, and stores it durably. */
    public interface Owner {

        /**
         * Sets the status of the data directory. If the disk is full, it becomes durable later. If the node
         * restarts before that, it begins with the earlier status, and asks the members again.
         */
        void stands(Footing footing);
    }

    private final NodeId self;
    private final long patienceNanos;
    private final Owner owner;
    private final Set<NodeId> takenBy = new TreeSet<>();
    private Members members;
    private Footing footing;
    private Optional<Long> firstTakenNanos = Optional.empty();

    /**
     * @param footing the status that was stored last
     * @param members the members that the node knows when it starts; empty if it waits to be added
     * @param patienceNanos how long the node waits for silent members after another member has
     *     accepted it
     */
    public Belonging(
            NodeId self, Footing footing, Members members, long patienceNanos, Owner owner) {
        this.self = self;
        this.footing = footing;
        this.members = members;
        this.patienceNanos = patienceNanos;
        this.owner = owner;
        settle();
    }

    /** The current status of the data directory. */
    public Footing footing() {
        return footing;
    }

    /** Whether the node may exchange messages with its peers. */
    public boolean takesPart() {
        return switch (footing) {
            case Footing.Sure _, Footing.Unconfirmed _ -> true;
            case Footing.New _, Footing.Refused _ -> false;
        };
    }

    /** Time has passed. */
    public void tick(long nowNanos) {
        if (!(footing instanceof Footing.New) || firstTakenNanos.isEmpty()) return;
        if (nowNanos - firstTakenNanos.get() >= patienceNanos) stand(new Footing.Unconfirmed());
    }

    /** Takes the current members, which may or may not have changed. */
    public void members(Members now) {
        if (now == members) return;
        members = now;
        settle();
    }

    /** A peer accepted the node with its current data directory. */
    public void taken(long nowNanos, NodeId by) {
        if (footing instanceof Footing.Sure) return;
        takenBy.add(by);
        if (firstTakenNanos.isEmpty()) firstTakenNanos = Optional.of(nowNanos);
        if (footing.equals(new Footing.Refused(by))) stand(new Footing.New());
        // Nobody asks a node for its vote before it is a member, and its log comes from a leader.
        if (footing instanceof Footing.New && members.isEmpty()) stand(new Footing.Unconfirmed());
        settle();
    }

    /**
     * A peer refused the node, because it knows the node by another data directory. If all members
     * have already accepted the node, the peer is wrong.
     */
    public void refused(NodeId by) {
        takenBy.remove(by);
        switch (footing) {
            case Footing.New _, Footing.Unconfirmed _ -> stand(new Footing.Refused(by));
            case Footing.Sure _, Footing.Refused _ -> {}
        }
    }

    /**
     * A peer says that the node was removed. If its own log does not say so, the node was removed
     * with another data directory. Members that lost their disks could then elect it beside the
     * real cluster.
     */
    public void removed(NodeId by) {
        if (!members.isRemoved(self)) refused(by);
    }

    private void settle() {
        boolean isOpen = footing instanceof Footing.New || footing instanceof Footing.Unconfirmed;
        if (isOpen && isTakenByAll()) stand(new Footing.Sure());
    }

    private boolean isTakenByAll() {
        if (members.isEmpty()) return false;
        return members.ids().stream().allMatch(id -> id.equals(self) || takenBy.contains(id));
    }

    private void stand(Footing next) {
        footing = next;
        owner.stands(next);
    }
}
