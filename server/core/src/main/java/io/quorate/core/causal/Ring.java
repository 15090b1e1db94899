package io.quorate.core.causal;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.placement.Placement;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.BigEndian;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The replica set of a quorum keyspace, as recorded in the keyspace directory.
 *
 * @param secret the random key that signs clients' causal contexts; never shown to a client
 * @param version grows with each change
 * @param seats one slot for each replica that the ring has ever had. Dots (write ids) refer to them
 *     by index
 * @param firstCopies the initial replica count; present only once the ring has been altered
 * @param target the goal of a running alteration (a change of quorums or replicas). The settings
 *     are then those of the alteration's current step
 */
public record Ring(
        RingSettings settings,
        Bytes secret,
        long version,
        List<Seat> seats,
        OptionalInt firstCopies,
        Optional<Target> target) {

    public static final int SECRET_BYTES = 16;

    /**
     * How much a restore from backup adds to the ring's version. It exceeds what all membership
     * changes in a ring's lifetime can add. So the restored ring is newer than any version that a
     * member may still know.
     */
    private static final long RESTORE_VERSION_JUMP = 4L * Dot.SEATS_MAX;

    /** The lifecycle of a replica slot: it starts as NEW, ADDED or FULL, and ends as GONE. */
    public enum Stage {
        /** The replica is still catching up by merging the other replicas' rows. */
        NEW,
        FULL,
        /** The node is no longer a replica, and only hands off its rows. */
        LEAVING,
        GONE,
        /** A new, extra replica that is catching up. It counts toward W, but serves no reads. */
        ADDED,
        /** The replica is about to leave. It still counts toward W, but serves no reads. */
        RETIRING,
        /** Like NEW, but the operator lets the replica serve even if no holder was complete. */
        RECOVERING;

        public boolean isReplica() {
            return this != LEAVING && this != GONE;
        }

        boolean isJoining() {
            return this == NEW || this == ADDED || this == RECOVERING;
        }
    }

    public record Seat(NodeId node, Stage stage) {}

    /**
     * The settings and replicas that the ring will have once its current change is complete. If one
     * of these replicas is removed from the cluster, another member replaces that replica.
     */
    public record Target(RingSettings settings, List<NodeId> replicas) {

        public Target {
            replicas = replicas.stream().distinct().sorted().toList();
            if (settings.copies() > RingSettings.COPIES_MAX || replicas.size() > settings.copies())
                throw new IllegalArgumentException("a target has too many replicas");
        }
    }

    public Ring {
        seats = List.copyOf(seats);
        if (secret.size() != SECRET_BYTES || seats.size() > Dot.SEATS_MAX) {
            throw new IllegalArgumentException("a ring has a bad secret or too many seats");
        }
    }

    /** Creates a ring that still has its original N, R, W and placement. */
    public Ring(RingSettings settings, Bytes secret, long version, List<Seat> seats) {
        this(settings, secret, version, seats, OptionalInt.empty(), Optional.empty());
    }

    /** Whether an operator ever changed N, R, W or placement (possible since cluster version 7). */
    public boolean isAltered() {
        return firstCopies.isPresent();
    }

    /** The target of the running alteration, or else the current settings and replicas. */
    public Target goal() {
        return target.orElseGet(() -> new Target(settings, replicas()));
    }

    /** Whether an alteration is running, or a replica is joining or leaving. */
    public boolean isChanging() {
        return target.isPresent() || !holders().equals(at(Stage.FULL));
    }

    /** The members that may hold a replica: the voters, and other members that hold one. */
    public SortedSet<NodeId> hosts(Collection<NodeId> voters, Collection<NodeId> members) {
        var hosts = new TreeSet<>(replicas());
        hosts.retainAll(members);
        hosts.addAll(voters);
        return hosts;
    }

    /** How many replicas the ring was created with. These never had to catch up. */
    public int founders() {
        return firstCopies.orElse(settings.copies());
    }

    /**
     * Creates a ring (the replica set of a quorum keyspace) on some of the members. The {@link
     * Placement} that picks them uses {@code secret} as its seed.
     *
     * @throws IllegalArgumentException with a message for users, if there are too few members
     */
    public static Ring create(
            RingSettings settings, Bytes secret, Collection<NodeId> members, Zones zones) {
        requireMembers(settings.copies(), members);
        var empty = new Ring(settings, secret, 0, List.of());
        return empty.with(empty.seatsFor(members, zones, Stage.FULL));
    }

    /** Throws IllegalArgumentException, worded for users, if there are too few members. */
    public static void requireMembers(int copies, Collection<NodeId> members) {
        if (members.size() >= copies) return;
        String why = " copies need as many voting members, and the cluster has ";
        throw new IllegalArgumentException(copies + why + members.size());
    }

    /**
     * Applies a change to this ring (replica set). Returns an equal ring if nothing changes.
     *
     * @param members the ring's {@link #hosts} at the point in group 1's log where the change is
     *     applied
     */
    public Ring after(RingChange change, Collection<NodeId> members, Zones zones) {
        return switch (change) {
            case RingChange.Follow() -> with(seatsFor(members, zones, Stage.NEW));
            case RingChange.Joined(int seat) -> with(withStage(seat, Stage::isJoining, Stage.FULL));
            case RingChange.Left(int seat) ->
                    with(withStage(seat, Stage.LEAVING::equals, Stage.GONE));
            case RingChange.Advance(long from) ->
                    from == version ? RingAlteration.advance(this, members, zones) : this;
            case RingChange.Recover() -> with(seats.stream().map(Ring::recovering).toList());
            case RingChange.Adopt(Ring later) -> later.isNewerThan(this) ? later : this;
        };
    }

    /**
     * Whether a change would modify this ring. The check needs no zones: they only decide which
     * nodes the change would pick as replicas.
     */
    public boolean isChangedBy(RingChange change, Collection<NodeId> members) {
        return !after(change, members, Zones.NONE).equals(this);
    }

    private Ring with(List<Seat> next) {
        if (next.equals(seats)) return this;
        return new Ring(settings, secret, version + 1, next, firstCopies, target);
    }

    private List<Seat> seatsFor(Collection<NodeId> members, Zones zones, Stage newSeatStage) {
        if (members.isEmpty()) return seats;
        List<Seat> next = new ArrayList<>();
        for (Seat seat : seats) {
            boolean leaves = seat.stage.isReplica() && !members.contains(seat.node);
            next.add(leaves ? new Seat(seat.node, Stage.LEAVING) : seat);
        }
        List<NodeId> staying = replicas().stream().filter(members::contains).toList();
        List<NodeId> free = new ArrayList<>(members);
        free.removeAll(holders());
        placement(zones).add(settings.copies(), staying, free).stream()
                .limit(Dot.SEATS_MAX - seats.size())
                .forEach(node -> next.add(new Seat(node, newSeatStage)));
        return next;
    }

    /** Chooses the nodes for this ring's copies. */
    public Placement placement(Zones zones) {
        return new Placement(zones, secret.at(0));
    }

    private static Seat recovering(Seat seat) {
        return seat.stage.isReplica() ? new Seat(seat.node, Stage.RECOVERING) : seat;
    }

    private List<Seat> withStage(int seat, Predicate<Stage> from, Stage to) {
        if (seat < 0 || seat >= seats.size() || !from.test(seats.get(seat).stage)) return seats;
        List<Seat> next = new ArrayList<>(seats);
        next.set(seat, new Seat(seats.get(seat).node, to));
        return next;
    }

    /**
     * The ring (replica set) after a restore from backup. All old replica slots are marked GONE,
     * and the members will take new slots. An unfinished change of N, R or W takes effect at once,
     * unless it would raise N. The secret that signs causal contexts changes, so old contexts are
     * rejected. This is needed because a context issued after the backup could name write ids that
     * the new replicas will use again.
     */
    public Ring restored(long clusterId) {
        List<Seat> gone = seats.stream().map(seat -> new Seat(seat.node, Stage.GONE)).toList();
        return new Ring(
                target.map(Target::settings)
                        .filter(goal -> goal.copies() <= settings.copies())
                        .orElse(settings),
                secretPlus(clusterId | 1),
                version + RESTORE_VERSION_JUMP,
                gone,
                firstCopies,
                Optional.empty());
    }

    /**
     * An empty replica set to replace this one after all replicas are lost. The new set is created
     * even if there are fewer members than the replication factor. It signs causal contexts with a
     * new secret, so contexts from the old set are rejected.
     */
    public Ring successor(long epoch, Collection<NodeId> members, Zones zones) {
        RingSettings goal = target.map(Target::settings).orElse(settings);
        var empty = new Ring(goal, secretPlus(epoch), 0, List.of());
        List<Seat> first = empty.seatsFor(members, zones, Stage.FULL);
        return new Ring(
                goal, empty.secret, 1, first, OptionalInt.of(first.size()), Optional.empty());
    }

    /**
     * Derives a new signing secret by adding a number to bytes 8 to 15 of this ring's secret. Bytes
     * 0 to 7 must not change, because they are also the random seed for replica placement.
     */
    private Bytes secretPlus(long number) {
        byte[] other = secret.toArray();
        BigEndian.putLong(other, Long.BYTES, BigEndian.getLong(secret, Long.BYTES) + number);
        return Bytes.wrap(other);
    }

    /** Whether this ring was restored from a backup and has not been assigned replicas yet. */
    public boolean awaitsPlacement(Collection<NodeId> members) {
        return holders().isEmpty() && isChangedBy(new RingChange.Follow(), members);
    }

    /**
     * Whether this replica set has caught up with a membership change: no replica remains to be
     * added or removed. {@code members} are those that may hold one.
     */
    public boolean hasFollowed(Collection<NodeId> members) {
        return !isChangedBy(new RingChange.Follow(), members)
                && at(Stage.NEW).isEmpty()
                && members.containsAll(holders());
    }

    /**
     * Whether the replica set is stable, given that the cluster's voters are {@code members}.
     * Stable means that the set needs no change, and no replica is joining or leaving.
     */
    public boolean matchesVoters(Collection<NodeId> members) {
        return !isChangedBy(new RingChange.Follow(), members) && holders().equals(at(Stage.FULL));
    }

    /** The nodes that get every write. Fewer than N if the cluster has become too small. */
    public List<NodeId> replicas() {
        return nodes(Stage::isReplica);
    }

    /** The replicas that reads are sent to. One that is still catching up declines them. */
    public List<NodeId> readers() {
        return nodes(
                stage -> stage == Stage.NEW || stage == Stage.FULL || stage == Stage.RECOVERING);
    }

    /**
     * How many replicas must be up to guarantee both the read and the write quorum. Some replicas
     * take writes but no reads, because they are being added or retired. If there are k of these, R
     * + k replicas must be up to be sure of R readers. So the result is max(W, R + k).
     */
    public int replicasNeeded() {
        return Math.max(settings.r() + replicas().size() - readers().size(), settings.w());
    }

    /** The replicas that are still catching up. */
    public List<NodeId> joining() {
        return nodes(Stage::isJoining);
    }

    /**
     * Whether a replica may serve what it has merged from incomplete holders. That needs the
     * operator, who has either accepted the loss, or given up all holders that ever served.
     */
    public boolean acceptsLoss(int seat) {
        return stage(seat) == Stage.RECOVERING || joining().equals(holders());
    }

    /** The nodes that hold rows: the replicas, and the nodes that are leaving. */
    public List<NodeId> holders() {
        return nodes(stage -> stage != Stage.GONE);
    }

    public List<NodeId> at(Stage stage) {
        return nodes(stage::equals);
    }

    private List<NodeId> nodes(Predicate<Stage> counts) {
        List<NodeId> nodes = new ArrayList<>();
        for (Seat seat : seats) {
            if (counts.test(seat.stage)) nodes.add(seat.node);
        }
        return nodes;
    }

    /** The lifecycle stage of the replica in slot {@code seat}; NEW if no such slot exists yet. */
    public Stage stage(int seat) {
        return seat < seats.size() ? seats.get(seat).stage : Stage.NEW;
    }

    /** Whether this is a later version of the same ring. */
    public boolean isNewerThan(Ring earlier) {
        return version > earlier.version
                && secret.equals(earlier.secret)
                && (isAltered()
                        ? settings.conflict() == earlier.settings.conflict()
                        : settings.equals(earlier.settings));
    }

    /** The node's position in the ring; empty unless it is a current or leaving replica. */
    public OptionalInt seatOf(NodeId node) {
        for (int index = seats.size() - 1; index >= 0; index--) {
            Seat seat = seats.get(index);
            if (seat.stage != Stage.GONE && seat.node.equals(node)) return OptionalInt.of(index);
        }
        return OptionalInt.empty();
    }

    /** Formats a write id as replica.incarnation:counter, such as {@code n1.10r5k2:42}. */
    public String name(Dot dot) {
        if (dot.seat() >= seats.size()) return dot.toString();
        return dot.format(seats.get(dot.seat()).node.name());
    }

    @Override
    public String toString() {
        var text = new StringJoiner(", ", "edition " + version + ": ", "");
        for (Seat seat : seats) {
            if (seat.stage != Stage.GONE) text.add(seat.node + " " + seat.stage);
        }
        if (!isAltered()) return text.toString();
        return text + "; N=" + settings.copies() + " R=" + settings.r() + " W=" + settings.w();
    }
}
