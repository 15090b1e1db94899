package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps a node that lost its disk from taking part in its cluster. A node with a new data directory
 * may be new itself. Or it may have lost an earlier directory, and with it votes and entries that
 * it had promised to keep. The node cannot tell, but the other members can: each remembers the data
 * directory with which it first met the node. So the node stays isolated until every member has
 * accepted it. It neither receives nor sends messages, and thus neither votes nor leads. This keeps
 * two nodes that lost their disks from electing each other while a third member, which knows both,
 * is up.
 *
 * <p>A new cluster must be able to start while one member is still down. So the node waits only a
 * limited time for silent members. If such a member appears later and refuses the node, the node
 * obeys. The timeout does not apply to a member that holds the data of another cluster: while that
 * member refuses the node, the node begins no empty cluster.
 *
 * <p>Owned by the node's loop.
 */
public final class LostDiskGuard {

    /**
     * A member that has blocked this node counts as silent after so long without a refusal. A link
     * sends its hello many times in that span.
     */
    static final long BLOCK_NANOS = 5_000_000_000L;

    private final NodeId self;
    private final long timeoutNanos;
    private final Consumer<DataDirStatus> onChange;
    private final Set<NodeId> acceptedBy = new TreeSet<>();
    private Members members;
    private DataDirStatus status;
    private Optional<Long> firstAcceptedNanos = Optional.empty();
    private boolean foundsEmptyCluster;
    private long blockedNanos;

    /** Whether the directory was new at this start, and the node has been the only member since. */
    private boolean isNewAndAlone;

    /**
     * @param status the data directory's status, as last stored
     * @param members the members that the node knows when it starts; empty if it waits to be added
     * @param timeoutNanos how long to wait for silent members, once one member has accepted this
     *     node's data directory
     * @param onChange acts on each new status, and stores it. A full disk delays the storing; if
     *     the node restarts meanwhile, it asks the members again
     */
    public LostDiskGuard(
            NodeId self,
            DataDirStatus status,
            Members members,
            long timeoutNanos,
            Consumer<DataDirStatus> onChange) {
        this.self = self;
        this.status = status;
        this.members = members;
        this.timeoutNanos = timeoutNanos;
        this.onChange = onChange;
        isNewAndAlone = status instanceof DataDirStatus.New && isOnlyMember();
        confirmIfAllAccepted();
    }

    /** Declares that this node neither joined its cluster nor was restored from a backup. */
    public void foundsEmptyCluster() {
        foundsEmptyCluster = true;
    }

    public DataDirStatus status() {
        return status;
    }

    /** Whether the node may exchange messages with its peers. */
    public boolean participates() {
        return switch (status) {
            case DataDirStatus.Confirmed _, DataDirStatus.Unconfirmed _ -> true;
            case DataDirStatus.New _, DataDirStatus.Refused _, DataDirStatus.Blocked _ -> false;
        };
    }

    /**
     * Ends this node's isolation if it has waited long enough for all members to accept its new
     * data directory. The wait begins when the first member accepts. Without this timeout, one
     * member that is down would keep the node isolated.
     */
    public void tick(long nowNanos) {
        if (status instanceof DataDirStatus.Blocked && nowNanos - blockedNanos >= BLOCK_NANOS)
            unblock(nowNanos);
        if (!(status instanceof DataDirStatus.New) || firstAcceptedNanos.isEmpty()) return;
        if (nowNanos - firstAcceptedNanos.get() >= timeoutNanos)
            setStatus(new DataDirStatus.Unconfirmed());
    }

    /** Tells the guard the cluster's current members. Passing the same ones again does no harm. */
    @SuppressWarnings("ReferenceEquality") // An engine keeps the object until the members change.
    public void members(Members current) {
        if (current == members) return;
        members = current;
        isNewAndAlone &= isOnlyMember();
        confirmIfAllAccepted();
    }

    /** Records that a peer accepted this node's data directory id, and so suspects no lost disk. */
    public void accepted(long nowNanos, NodeId by) {
        if (status instanceof DataDirStatus.Confirmed) return;
        acceptedBy.add(by);
        if (firstAcceptedNanos.isEmpty()) firstAcceptedNanos = Optional.of(nowNanos);
        if (status.equals(new DataDirStatus.Refused(by))) setStatus(new DataDirStatus.New());
        if (status.equals(new DataDirStatus.Blocked(by))) unblock(nowNanos);
        // A node that knows no members is joining a running cluster, so one peer's acceptance is
        // enough. That is safe: the node has no vote yet, and gets its log from a leader.
        if (status instanceof DataDirStatus.New && members.isEmpty())
            setStatus(new DataDirStatus.Unconfirmed());
        confirmIfAllAccepted();
    }

    /**
     * Handles a peer that refuses this node because it remembers a different data directory for it.
     * The refusal is ignored if all members have already accepted this node's current directory.
     * But nobody has accepted a node that has just begun a cluster alone: that node may be the
     * first member of a cluster that has grown.
     */
    public void refused(NodeId by) {
        acceptedBy.remove(by);
        switch (status) {
            case DataDirStatus.New _, DataDirStatus.Unconfirmed _, DataDirStatus.Blocked _ ->
                    setStatus(new DataDirStatus.Refused(by));
            case DataDirStatus.Confirmed _ when foundsEmptyCluster && isNewAndAlone ->
                    setStatus(new DataDirStatus.Refused(by));
            case DataDirStatus.Confirmed _, DataDirStatus.Refused _ -> {}
        }
    }

    /**
     * Handles a refusal by a node that holds the data of another cluster. It counts only if that
     * node answers for a member that has never taken part in this node's cluster. Otherwise it has
     * merely been given that member's address.
     */
    public void refusedByOtherCluster(long nowNanos, NodeId by) {
        boolean isAwaited = members.find(by).filter(it -> it.incarnation().isEmpty()).isPresent();
        if (!foundsEmptyCluster || !isAwaited) return;
        acceptedBy.remove(by);
        blockedNanos = nowNanos;
        if (isUndecided()) setStatus(new DataDirStatus.Blocked(by));
    }

    /** Ends the block, and restarts the timeout for silent members. */
    private void unblock(long nowNanos) {
        firstAcceptedNanos = firstAcceptedNanos.map(_ -> nowNanos);
        setStatus(new DataDirStatus.New());
    }

    /**
     * Handles a peer's report that this node was removed from the cluster. If this node's own log
     * does not show the removal, the node must have lost its disk, so it stops taking part. If it
     * kept taking part, members that also lost their disks could elect it and form a second
     * cluster.
     */
    public void removed(NodeId by) {
        if (!members.isRemoved(self)) refused(by);
    }

    private boolean isOnlyMember() {
        return !members.isEmpty() && members.ids().stream().allMatch(self::equals);
    }

    private boolean isUndecided() {
        return status instanceof DataDirStatus.New || status instanceof DataDirStatus.Unconfirmed;
    }

    private void confirmIfAllAccepted() {
        if (!isUndecided() || members.isEmpty()) return;
        if (members.ids().stream().allMatch(id -> id.equals(self) || acceptedBy.contains(id)))
            setStatus(new DataDirStatus.Confirmed());
    }

    private void setStatus(DataDirStatus next) {
        status = next;
        onChange.accept(next);
    }
}
