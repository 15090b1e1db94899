package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.quorate.client.core.Floors;
import io.quorate.v1.GroupFloor;
import io.quorate.v1.RingFloor;
import io.quorate.v1.SessionFloors;
import io.quorate.v1.SessionToken;
import io.quorate.v1.VectorFloor;
import io.quorate.wire.TokenText;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Records what a session has seen and done, as a few numbers with a checksum. Another client,
 * process or language can continue the session from it. Immutable. Its text is letters, digits,
 * {@code -}, {@code _} and {@code .}, on one line.
 */
public final class Token {

    /** The token of a new session, which has seen nothing yet. */
    public static final Token NONE = new Token(Floors.NONE);

    private final Floors floors;
    private final ByteString bytes;

    private Token(Floors floors) {
        this.floors = floors;
        this.bytes = floors.isNone() ? ByteString.EMPTY : encode(floors);
    }

    /** The token of a session that has read and written up to these revisions. */
    public static Token of(Floors floors) {
        return floors.isNone() ? NONE : new Token(floors);
    }

    /**
     * Reads the text form.
     *
     * @throws IllegalArgumentException if it is not a token, or was cut or changed on its way
     */
    public static Token parse(String text) {
        ByteString bytes;
        try {
            bytes = TokenText.decode(text);
        } catch (IllegalArgumentException noToken) {
            throw mangled(noToken.getMessage());
        }
        return of(bytes);
    }

    /** Parses the binary form, as found in a response header or a file. */
    static Token of(ByteString bytes) {
        if (bytes.isEmpty()) return NONE;
        try {
            SessionToken sealed = SessionToken.parseFrom(bytes);
            if (sealed.getCrc32C() != crc(sealed.getFloors())) {
                throw mangled("its checksum does not match");
            }
            return of(decode(SessionFloors.parseFrom(sealed.getFloors())));
        } catch (InvalidProtocolBufferException cut) {
            throw mangled("it is cut short");
        }
    }

    private static IllegalArgumentException mangled(String why) {
        return new IllegalArgumentException("this is no session token: " + why);
    }

    private static Floors decode(SessionFloors floors) {
        SortedMap<Integer, Floors.Floor> groups = new TreeMap<>();
        for (GroupFloor group : floors.getGroupsList()) {
            if (group.getRead() < 0 || group.getWrite() < 0) throw mangled("a revision above 2^63");
            groups.put(group.getGroup(), new Floors.Floor(group.getRead(), group.getWrite()));
        }
        SortedMap<String, SortedMap<String, Long>> vectors = new TreeMap<>();
        for (VectorFloor vector : floors.getVectorsList()) {
            vectors.put(vector.getKeyspace(), new TreeMap<>(vector.getCountersMap()));
        }
        SortedMap<Integer, Floors.RingFloor> rings = new TreeMap<>();
        for (RingFloor ring : floors.getRingsList()) {
            rings.put(
                    ring.getGroup(),
                    new Floors.RingFloor(ring.getReadList(), ring.getWrittenList()));
        }
        return new Floors(floors.getClusterId(), floors.getEpoch(), groups, vectors, rings);
    }

    private static ByteString encode(Floors floors) {
        var message =
                SessionFloors.newBuilder()
                        .setClusterId(floors.clusterId())
                        .setEpoch(floors.epoch());
        for (var group : floors.groups().entrySet()) {
            Floors.Floor floor = group.getValue();
            message.addGroupsBuilder()
                    .setGroup(group.getKey())
                    .setRead(floor.read())
                    .setWrite(floor.write());
        }
        for (var vector : floors.vectors().entrySet())
            message.addVectorsBuilder()
                    .setKeyspace(vector.getKey())
                    .putAllCounters(vector.getValue());
        for (var ring : floors.rings().entrySet()) {
            message.addRingsBuilder()
                    .setGroup(ring.getKey())
                    .addAllRead(ring.getValue().read())
                    .addAllWritten(ring.getValue().written());
        }
        ByteString content = message.build().toByteString();
        var sealed = SessionToken.newBuilder().setFloors(content).setCrc32C(crc(content));
        return sealed.build().toByteString();
    }

    static int crc(ByteString content) {
        var crc = new CRC32C();
        crc.update(content.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }

    /**
     * Combines two tokens: the result covers all that either session has seen.
     *
     * @throws IllegalArgumentException if the tokens are from different clusters, or if one is from
     *     before a restore or failover and the other from after it
     */
    public Token merge(Token other) {
        return of(floors.join(other.floors));
    }

    /** The revisions that the token records. */
    public Floors floors() {
        return floors;
    }

    /** The binary form, which requests carry. */
    ByteString bytes() {
        return bytes;
    }

    /** Describes the token in one line, for people. */
    public String words() {
        if (floors.isNone()) return "a session that has met nothing yet";
        boolean spansGroups = toString().startsWith(TokenText.PREFIX_OF_GROUPS);
        var words = new StringBuilder();
        words.append(String.format("a session of cluster %016x", floors.clusterId()));
        if (floors.epoch() > 0) words.append(", restored ").append(floors.epoch()).append(" times");
        for (var group : floors.groups().entrySet()) {
            words.append(spansGroups ? "; in group " + group.getKey() : ":");
            words.append(" it has seen revision ").append(group.getValue().read());
            words.append(" and written revision ").append(group.getValue().write());
        }
        floors.rings().keySet().forEach(ring -> words.append("; it has used ring ").append(ring));
        if (!floors.vectors().isEmpty()) {
            words.append("; keyspaces without a leader: ").append(floors.vectors());
        }
        return words.toString();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Token token && floors.equals(token.floors);
    }

    @Override
    public int hashCode() {
        return floors.hashCode();
    }

    /** The text form, which {@link #parse} reads. */
    @Override
    public String toString() {
        return TokenText.encode(bytes);
    }
}
