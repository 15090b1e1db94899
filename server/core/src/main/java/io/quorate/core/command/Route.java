package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collection;
import java.util.Optional;

/** How a keyspace outside group 1 is replicated: by its own group, or by quorums. */
public sealed interface Route {

    /**
     * The keyspace has its own consensus group.
     *
     * @param founders the group's initial members. Empty in a restored cluster, where all groups
     *     start with the cluster's initial members
     * @param placed the group's replicas; empty if it is on all members
     * @param load the load that the group begins with, if any. It stays after the load is finished,
     *     because a replica that is added later starts from the same initial state
     * @param partition present if the group holds only a part of its keyspace
     * @param firstRevision the revision at which the group begins. In a command that creates the
     *     group, any number but 0 is a floor, and asks group 1 to go above its high-water marks
     *     too. Since {@link ClusterVersion#WITH_REVISION_MARKS}
     * @param generation how often the group has lost its data and begun again. Since {@link
     *     ClusterVersion#WITH_SAFE_RECOVERY}
     */
    record InGroup(
            EngineKind engine,
            Members founders,
            Optional<ReplicaSet> placed,
            Optional<InitialLoad> load,
            Optional<Partition> partition,
            long firstRevision,
            int generation)
            implements Route {

        private static final int KIND = 1;
        private static final int KIND_IF_PLACED = 3;

        /** A bit of either kind. It says that a load follows. */
        private static final int HAS_LOAD = 4;

        /** Another such bit. It says that a partition follows. */
        private static final int HAS_PARTITION = 8;

        /** Another such bit. It says that a generation follows. */
        private static final int HAS_GENERATION = 16;

        /** Another such bit. It says that a first revision follows. */
        private static final int HAS_FIRST_REVISION = 64;

        /** A group on all members. */
        public InGroup(EngineKind engine, Members founders) {
            this(engine, founders, Optional.empty(), Optional.empty(), Optional.empty(), 0, 0);
        }

        /** A new group on some nodes. Its members need no addresses, because group 1 has them. */
        public static InGroup placedOn(
                EngineKind engine,
                int copies,
                Collection<NodeId> voters,
                Collection<NodeId> learners) {
            Members founders = Members.withoutAddresses(voters, learners);
            return new InGroup(
                    engine,
                    founders,
                    Optional.of(ReplicaSet.of(copies, founders)),
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    0);
        }

        /** This route for a group that begins in the given epoch of its cluster. */
        public InGroup inEpoch(long epoch) {
            return new InGroup(
                    engine,
                    founders.inEpoch(epoch),
                    placed,
                    load,
                    partition,
                    firstRevision,
                    generation);
        }

        public InGroup withLoad(Optional<InitialLoad> first) {
            return new InGroup(
                    engine, founders, placed, first, partition, firstRevision, generation);
        }

        public InGroup withPartition(Optional<Partition> part) {
            return new InGroup(engine, founders, placed, load, part, firstRevision, generation);
        }

        public InGroup withFirstRevision(long revision) {
            return new InGroup(engine, founders, placed, load, partition, revision, generation);
        }

        /** The route of this lost group once it begins again, empty, with these members. */
        public InGroup recreated(Members members, long revision, int losses) {
            return new InGroup(
                    engine,
                    members,
                    placed.map(lost -> lost.on(members)),
                    Optional.empty(),
                    partition,
                    revision,
                    losses);
        }

        public InGroup on(ReplicaSet replicas) {
            return new InGroup(
                    engine,
                    founders,
                    Optional.of(replicas),
                    load,
                    partition,
                    firstRevision,
                    generation);
        }

        /**
         * The membership with which {@code node} starts this group: the group's {@code founders}. A
         * group without founders uses {@code ofCluster}, the cluster's initial members. The result
         * is empty if the node is not in that membership; the node must then wait to be added.
         */
        public Members firstMembers(NodeId node, Members ofCluster) {
            Members first = founders.isEmpty() ? ofCluster : founders;
            return first.find(node).isPresent() ? first : Members.NONE;
        }
    }

    /** The source and base revision of a load. Since {@link ClusterVersion#WITH_TENANTS}. */
    record InitialLoad(String source, long base) {}

    /** The keyspace is replicated by quorums, without a leader. */
    record OnRing(Ring ring) implements Route {

        private static final int KIND = 2;
    }

    /** Encodes the route for commands and rows: one byte for its kind, and then its fields. */
    default void write(RowWriter to) {
        switch (this) {
            case InGroup(
                            EngineKind engine,
                            Members founders,
                            var placed,
                            var load,
                            var partition,
                            long firstRevision,
                            int generation) -> {
                int kind = placed.isPresent() ? InGroup.KIND_IF_PLACED : InGroup.KIND;
                if (partition.isPresent()) kind |= InGroup.HAS_PARTITION;
                if (firstRevision != 0) kind |= InGroup.HAS_FIRST_REVISION;
                if (generation != 0) kind |= InGroup.HAS_GENERATION;
                to.unsignedByte(load.isPresent() ? kind | InGroup.HAS_LOAD : kind);
                to.text(engine.word()).sized(founders.encode());
                placed.ifPresent(replicas -> replicas.write(to));
                load.ifPresent(its -> to.text(its.source()).varint(its.base()));
                partition.ifPresent(its -> its.write(to));
                if (firstRevision != 0) to.varint(firstRevision);
                if (generation != 0) to.varint(generation);
            }
            case OnRing(Ring ring) -> RingCodec.write(to.unsignedByte(OnRing.KIND), ring);
        }
    }

    static Route read(RowReader from) {
        int kind = from.unsignedByte();
        if (kind == OnRing.KIND) return new OnRing(RingCodec.ring(from));
        boolean hasLoad = (kind & InGroup.HAS_LOAD) != 0;
        boolean hasPartition = (kind & InGroup.HAS_PARTITION) != 0;
        int group =
                kind
                        & ~(InGroup.HAS_LOAD
                                | InGroup.HAS_PARTITION
                                | InGroup.HAS_FIRST_REVISION
                                | InGroup.HAS_GENERATION);
        boolean isPlaced = group == InGroup.KIND_IF_PLACED;
        if (group != InGroup.KIND && !isPlaced)
            throw from.malformed("has the unknown route " + kind);
        String word = from.text();
        Optional<EngineKind> engine = EngineKind.named(word);
        if (engine.isEmpty()) throw from.malformed("has the unknown engine " + word);
        Members founders = MembersCodec.decode(from.sized());
        return new InGroup(
                engine.get(),
                founders,
                isPlaced ? Optional.of(ReplicaSet.read(from)) : Optional.empty(),
                hasLoad
                        ? Optional.of(new InitialLoad(from.text(), from.varint()))
                        : Optional.empty(),
                hasPartition ? Optional.of(Partition.read(from)) : Optional.empty(),
                (kind & InGroup.HAS_FIRST_REVISION) != 0 ? from.varint() : 0,
                (kind & InGroup.HAS_GENERATION) != 0 ? from.intVarint() : 0);
    }

    static InGroup readPlaced(RowReader from) {
        if (read(from) instanceof InGroup group && group.placed().isPresent()) return group;
        throw from.malformed("has a partition that is no placed group");
    }
}
