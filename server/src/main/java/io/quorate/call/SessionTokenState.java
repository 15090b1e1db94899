package io.quorate.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;

import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.v1.GroupFloor;
import io.quorate.v1.RingFloor;
import io.quorate.v1.SessionFloors;
import io.quorate.v1.SessionGuarantee;
import io.quorate.v1.SessionToken;
import io.quorate.wire.TokenText;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A decoded session token, as one group sees it. This class parses a request's token, and builds
 * the updated token for the response. The entries for other groups and quorum keyspaces, and any
 * fields of later releases, are passed through unchanged.
 */
public final class SessionTokenState {

    /** The token size limit, far above what all groups and 16 quorum keyspaces need. */
    static final int BYTES_MAX = 64 << 10;

    /** The greatest number of quorum keyspaces in one token. */
    static final int VECTORS_MAX = 16;

    /**
     * The limit on unknown fields in a token. A later release may add some, but thousands would
     * keep the event loop busy on each request.
     */
    private static final int UNKNOWN_FIELDS_MAX = 1_024;

    /**
     * The token's content: for each group and quorum keyspace, the oldest state that the session
     * may see. Kept serialized, because the parsed form can take a hundred times the memory.
     */
    private final ByteString content;

    private final GroupId groupId;
    private final long epoch;
    private final long readFloor;
    private final long writeFloor;

    private SessionTokenState(SessionFloors floors, GroupId groupId) {
        this.groupId = groupId;
        this.content = floors.toByteString();
        this.epoch = floors.getEpoch();
        GroupFloor group =
                floors.getGroupsList().stream()
                        .filter(this::isOfThisGroup)
                        .findFirst()
                        .orElse(GroupFloor.getDefaultInstance());
        this.readFloor = group.getRead();
        this.writeFloor = group.getWrite();
    }

    private SessionFloors floors() {
        try {
            return SessionFloors.parseFrom(content);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private boolean isOfThisGroup(GroupFloor floor) {
        return floor.getGroup() == groupId.value();
    }

    /**
     * Decodes a token from its binary or text form. An empty one begins a new session.
     *
     * @param clusterId the cluster to which the token must belong
     * @param groupId the group whose floors (the session's last read and written revisions) are
     *     used
     */
    public static SessionTokenState read(ByteString token, long clusterId, GroupId groupId) {
        ByteString bytes = binary(token);
        if (bytes.isEmpty()) {
            return new SessionTokenState(
                    SessionFloors.newBuilder().setClusterId(clusterId).build(), groupId);
        }
        SessionFloors floors = floors(bytes);
        if (floors.getClusterId() != clusterId) {
            throw ApiError.FOREIGN_TOKEN.exception(
                    "the session's token belongs to cluster %016x, and this is cluster %016x"
                            .formatted(floors.getClusterId(), clusterId));
        }
        return new SessionTokenState(floors, groupId);
    }

    private static ByteString binary(ByteString token) {
        try {
            return TokenText.isText(token) ? TokenText.decode(token.toStringUtf8()) : token;
        } catch (IllegalArgumentException noToken) {
            throw malformed(noToken.getMessage());
        }
    }

    private static SessionFloors floors(ByteString bytes) {
        if (bytes.size() > BYTES_MAX) throw malformed("it has " + bytes.size() + " bytes");
        try {
            checkUnknownFields(SessionToken.getDescriptor(), bytes);
            SessionToken sealed = SessionToken.parseFrom(bytes);
            if (sealed.getCrc32C() != crc(sealed.getFloors())) {
                throw malformed("its checksum is wrong");
            }
            checkUnknownFields(SessionFloors.getDescriptor(), sealed.getFloors());
            SessionFloors floors = SessionFloors.parseFrom(sealed.getFloors());
            validate(floors);
            return floors;
        } catch (IOException cut) {
            throw malformed("it is cut short, or it is no token");
        }
    }

    private static void checkUnknownFields(Descriptor type, ByteString wire) throws IOException {
        if (wire.size() > UNKNOWN_FIELDS_MAX
                && FieldCount.of(type, wire.toByteArray(), wire.size()).unknown()
                        > UNKNOWN_FIELDS_MAX)
            throw malformed("it has more than " + UNKNOWN_FIELDS_MAX + " unknown fields");
    }

    /**
     * Validates a token's content. A correct checksum shows only that the token was not corrupted
     * in transit, not that it was valid to begin with.
     */
    private static void validate(SessionFloors floors) {
        var groups = new TreeSet<Integer>();
        for (GroupFloor group : floors.getGroupsList()) {
            if (!groups.add(group.getGroup())) throw malformed("it names a group twice");
            if (group.getRead() < 0 || group.getWrite() < 0)
                throw malformed("a revision over 2^63");
        }
        for (RingFloor ring : floors.getRingsList()) {
            if (!groups.add(ring.getGroup())) throw malformed("it names a group twice");
        }
        if (floors.getEpoch() < 0) throw malformed("an epoch over 2^63");
        if (floors.getVectorsCount() > VECTORS_MAX) {
            throw malformed("it names more than " + VECTORS_MAX + " keyspaces");
        }
    }

    /**
     * If the session token is full, drops its entries for deleted groups. The entry with the
     * highest group number stays even if that group is deleted. It lets a member that has not yet
     * heard of that group detect that its own list of keyspaces is stale.
     */
    SessionTokenState without(Predicate<GroupId> hasEnded) {
        SessionFloors floors = floors();
        boolean isFull =
                floors.getRingsCount() >= VECTORS_MAX
                        || floors.getGroupsCount() > Directory.LOCATIONS_MAX + 1;
        if (!isFull) return this;
        int last =
                IntStream.concat(
                                floors.getGroupsList().stream().mapToInt(GroupFloor::getGroup),
                                floors.getRingsList().stream().mapToInt(RingFloor::getGroup))
                        .max()
                        .orElseThrow();
        IntPredicate stays =
                number -> number < 1 || number == last || !hasEnded.test(new GroupId(number));
        var kept = floors.toBuilder().clearGroups().clearRings();
        floors.getGroupsList().stream()
                .filter(floor -> stays.test(floor.getGroup()))
                .forEach(kept::addGroups);
        floors.getRingsList().stream()
                .filter(floor -> stays.test(floor.getGroup()))
                .forEach(kept::addRings);
        return new SessionTokenState(kept.build(), groupId);
    }

    public static RuntimeException malformed(String why) {
        return GrpcErrors.invalid("the session token is damaged: " + why);
    }

    /** The same token, as another group sees it. */
    SessionTokenState in(GroupId other) {
        return new SessionTokenState(floors(), other);
    }

    /** The minimum epoch and revision for a read with these guarantees; an empty list means all. */
    public Floor requiredFloor(Collection<SessionGuarantee> guarantees) {
        long written = includes(guarantees, SessionGuarantee.READ_YOUR_WRITES) ? writeFloor : 0;
        long read = includes(guarantees, SessionGuarantee.MONOTONIC_READS) ? readFloor : 0;
        return new Floor(epoch, Math.max(written, read));
    }

    private static boolean includes(Collection<SessionGuarantee> guarantees, SessionGuarantee one) {
        return guarantees.isEmpty() || guarantees.contains(one);
    }

    /**
     * The writes that the client's session must see in this call's quorum keyspace. Throws a gRPC
     * error if the session token does not list this keyspace yet and has no room for another.
     */
    public RingFloor inRing() {
        SessionFloors floors = floors();
        for (RingFloor ring : floors.getRingsList()) {
            if (ring.getGroup() == groupId.value()) return ring;
        }
        if (floors.getRingsCount() < VECTORS_MAX) return RingFloor.getDefaultInstance();
        throw GrpcErrors.unsupported(
                "a session spans at most "
                        + VECTORS_MAX
                        + " quorum keyspaces: begin another one; not done");
    }

    /**
     * Returns the session's token, updated for this call's quorum keyspace. {@code floor} holds the
     * writes that the session must see in that keyspace from now on.
     */
    public ByteString withRing(long ringEpoch, RingFloor.Builder floor) {
        return sealed(
                floors().toBuilder()
                        .setEpoch(ringEpoch)
                        .clearRings()
                        .addAllRings(otherRings())
                        .addRings(floor.setGroup(groupId.value()))
                        .build());
    }

    private List<RingFloor> otherRings() {
        return floors().getRingsList().stream()
                .filter(ring -> ring.getGroup() != groupId.value())
                .toList();
    }

    /**
     * Throws a gRPC error unless the session belongs to the given epoch. A restore or a site
     * promotion starts a new epoch, and may lose writes. If a session could go on writing in the
     * new epoch, it would never notice that its earlier writes are gone.
     */
    public void requireEpoch(long here) {
        if (epoch > here) throw GrpcErrors.epochNotReached(epoch);
        if (epoch < here && !isNew()) throw GrpcErrors.otherEpoch(epoch, here);
    }

    /**
     * Throws a gRPC error if the session guarantees require this write to be ordered after the
     * session's reads or writes in another quorum keyspace. The cluster cannot enforce that order.
     */
    public void refuseOrderAfterRings(Collection<SessionGuarantee> guarantees) {
        List<RingFloor> others = otherRings();
        refuseOrder(
                guarantees,
                others.stream().anyMatch(ring -> ring.getReadCount() > 0),
                others.stream().anyMatch(ring -> ring.getWrittenCount() > 0));
    }

    /**
     * Checks a write to a quorum keyspace. Throws a gRPC error if the session guarantees require
     * that write to follow the session's earlier reads or writes in a consensus group. Nothing can
     * enforce such an order.
     */
    public void refuseOrderAfterGroups(Collection<SessionGuarantee> guarantees) {
        SessionFloors floors = floors();
        refuseOrder(
                guarantees,
                floors.getGroupsList().stream().anyMatch(other -> other.getRead() > 0),
                floors.getGroupsList().stream().anyMatch(other -> other.getWrite() > 0));
    }

    private static void refuseOrder(
            Collection<SessionGuarantee> guarantees, boolean hasRead, boolean hasWritten) {
        if ((hasWritten && includes(guarantees, SessionGuarantee.MONOTONIC_WRITES))
                || (hasRead && includes(guarantees, SessionGuarantee.WRITES_FOLLOW_READS))) {
            throw GrpcErrors.unsupported(
                    "nothing orders writes between a quorum keyspace and another"
                            + " keyspace: use a session for each, or ask only for"
                            + " read-your-writes and monotonic-reads; not done");
        }
    }

    /** Whether the session has used a group or quorum keyspace numbered above {@code last}. */
    public boolean usesGroupAfter(GroupId last) {
        SessionFloors floors = floors();
        return floors.getGroupsList().stream().anyMatch(used -> used.getGroup() > last.value())
                || floors.getRingsList().stream().anyMatch(used -> used.getGroup() > last.value());
    }

    /** Whether the session has read and written nothing yet, so that it accepts any state. */
    public boolean isNew() {
        SessionFloors floors = floors();
        return floors.getGroupsCount() == 0
                && floors.getRingsCount() == 0
                && floors.getEpoch() == 0;
    }

    public ByteString afterRead(Floor observed) {
        return sealed(with(observed, Math.max(readFloor, observed.revision()), writeFloor));
    }

    /** The token after reads in several groups, which showed these revisions. */
    public ByteString afterReads(long shownEpoch, SortedMap<GroupId, Long> revisions) {
        SessionFloors floors = floors();
        if (shownEpoch < epoch) return sealed(floors);
        var groups = new TreeMap<Integer, GroupFloor.Builder>();
        floors.getGroupsList().forEach(floor -> groups.put(floor.getGroup(), floor.toBuilder()));
        revisions.forEach((group, revision) -> {
            GroupFloor.Builder floor =
                    groups.computeIfAbsent(
                            group.value(), number -> GroupFloor.newBuilder().setGroup(number));
            floor.setRead(Math.max(floor.getRead(), revision));
        });
        var next = floors.toBuilder().setEpoch(shownEpoch).clearGroups();
        groups.values().forEach(next::addGroups);
        return sealed(next.build());
    }

    /** The highest revision that the session has read in each of its groups. */
    public SortedMap<GroupId, Long> reads() {
        var reads = new TreeMap<GroupId, Long>();
        for (GroupFloor floor : floors().getGroupsList()) {
            if (floor.getGroup() > 0) reads.put(new GroupId(floor.getGroup()), floor.getRead());
        }
        return reads;
    }

    public ByteString afterWrite(Floor made) {
        return sealed(with(made, readFloor, Math.max(writeFloor, made.revision())));
    }

    /** The session token after a command that both read and wrote at {@code met}'s revision. */
    ByteString afterBoth(Floor met) {
        return sealed(withBoth(met));
    }

    /** The session's token after a command that has read and written in several groups. */
    ByteString afterBoth(Map<GroupId, Floor> met) {
        SessionFloors next = floors();
        for (var each : met.entrySet())
            next = new SessionTokenState(next, each.getKey()).withBoth(each.getValue());
        return sealed(next);
    }

    private SessionFloors withBoth(Floor met) {
        long read = Math.max(readFloor, met.revision());
        return with(met, read, Math.max(writeFloor, met.revision()));
    }

    /**
     * The session token's revisions, with this group's replaced by {@code read} and {@code write}.
     * Returns them unchanged if {@code now} is from an earlier epoch than the token.
     */
    private SessionFloors with(Floor now, long read, long write) {
        SessionFloors floors = floors();
        if (now.epoch() < epoch) return floors;
        var next = floors.toBuilder().setEpoch(now.epoch()).clearGroups();
        next.addGroups(
                GroupFloor.newBuilder().setGroup(groupId.value()).setRead(read).setWrite(write));
        for (GroupFloor other : floors.getGroupsList()) {
            if (!isOfThisGroup(other)) next.addGroups(other);
        }
        return next.build();
    }

    private static ByteString sealed(SessionFloors floors) {
        ByteString content = floors.toByteString();
        return SessionToken.newBuilder()
                .setFloors(content)
                .setCrc32C(crc(content))
                .build()
                .toByteString();
    }

    private static int crc(ByteString content) {
        var crc = new CRC32C();
        crc.update(content.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }
}
