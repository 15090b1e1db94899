package io.quorate.core.engine;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member.Suffrage;
import io.quorate.core.engine.Members.Phase;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes a membership. Numbers are big-endian. Texts are ASCII, each after its length.
 *
 * <pre>
 *   format (1) = 2, phase (1), members (2), removed (2)
 *   each member: id (1 + n), address (2 + n), now (1), next (1), incarnation (8), 0 if not known
 *   each removed: id (1 + n)
 * </pre>
 *
 * <p>Format 1 has no incarnations. Nodes still read it, but do not write it. Format 3 ends with the
 * write quorum (1), and is written only if that is no majority. Format 4 goes on with the
 * switchovers (8) and the epoch (8), and is written only after a switchover or a promotion.
 */
public final class MembersCodec {

    private static final byte FORMAT = 2;
    private static final byte FORMAT_WITHOUT_INCARNATIONS = 1;
    private static final byte FORMAT_WITH_WRITE_QUORUM = 3;
    private static final byte FORMAT_WITH_SWITCHOVERS = 4;
    private static final int HEAD_BYTES = 6;

    // A phase or suffrage (voting status) is stored as its position in these lists, from 1.
    private static final List<Phase> PHASES =
            List.of(Phase.SETTLED, Phase.CATCHING_UP, Phase.JOINT);
    private static final List<Suffrage> SUFFRAGES =
            List.of(Suffrage.VOTER, Suffrage.LEARNER, Suffrage.GONE);

    private MembersCodec() {}

    /** Encodes a membership. Equal memberships have equal bytes. */
    public static Bytes encode(Members members) {
        byte format = format(members);
        int size = HEAD_BYTES;
        if (format >= FORMAT_WITH_WRITE_QUORUM) size += 1;
        if (format >= FORMAT_WITH_SWITCHOVERS) size += 2 * Long.BYTES;
        for (Member member : members.members()) {
            size += 1 + member.id().name().length() + 2 + member.address().length() + 2 + 8;
        }
        for (NodeId id : members.removed()) size += 1 + id.name().length();
        ByteBuffer to = ByteBuffer.allocate(size);
        to.put(format).put(code(PHASES, members.phase()));
        to.putShort((short) members.members().size());
        to.putShort((short) members.removed().size());
        for (Member member : members.members()) {
            put(to, member.id());
            to.putShort((short) member.address().length());
            to.put(member.address().getBytes(StandardCharsets.US_ASCII));
            to.put(code(SUFFRAGES, member.now())).put(code(SUFFRAGES, member.next()));
            to.putLong(member.incarnation().orElse(0));
        }
        for (NodeId id : members.removed()) put(to, id);
        if (format >= FORMAT_WITH_WRITE_QUORUM) to.put((byte) members.writeQuorum());
        if (format >= FORMAT_WITH_SWITCHOVERS)
            to.putLong(members.switchovers()).putLong(members.epoch());
        return Bytes.wrap(to.array());
    }

    private static byte format(Members members) {
        if (members.switchovers() > 0 || members.epoch() > 0) return FORMAT_WITH_SWITCHOVERS;
        return members.writeQuorum() == Members.MAJORITY ? FORMAT : FORMAT_WITH_WRITE_QUORUM;
    }

    private static void put(ByteBuffer to, NodeId id) {
        to.put((byte) id.name().length());
        to.put(id.name().getBytes(StandardCharsets.US_ASCII));
    }

    /** Decodes bytes from this node's own disk, whose checksum was already checked. */
    public static Members decode(Bytes bytes) {
        return read(bytes).orElseThrow(() -> new InvariantViolation("not a membership: " + bytes));
    }

    /** Decodes bytes from any source; empty if they are not a membership. */
    public static Optional<Members> read(Bytes bytes) {
        ByteBuffer from = ByteBuffer.wrap(bytes.array(), bytes.arrayOffset(), bytes.size());
        try {
            byte format = from.get();
            if (format < FORMAT_WITHOUT_INCARNATIONS || format > FORMAT_WITH_SWITCHOVERS)
                return Optional.empty();
            Phase phase = constant(PHASES, from.get());
            int members = Short.toUnsignedInt(from.getShort());
            int removed = Short.toUnsignedInt(from.getShort());
            if (members > Members.MEMBERS_MAX || removed > Members.REMOVED_MAX) {
                return Optional.empty();
            }
            List<Member> list = new ArrayList<>(members);
            for (int i = 0; i < members; i++) list.add(member(from, format));
            List<NodeId> gone = new ArrayList<>(removed);
            for (int i = 0; i < removed; i++) gone.add(id(from));
            int writeQuorum = format >= FORMAT_WITH_WRITE_QUORUM ? from.get() : Members.MAJORITY;
            long switchovers = format >= FORMAT_WITH_SWITCHOVERS ? from.getLong() : 0;
            long epoch = format >= FORMAT_WITH_SWITCHOVERS ? from.getLong() : 0;
            return from.hasRemaining()
                    ? Optional.empty()
                    : Optional.of(new Members(phase, list, gone, writeQuorum, switchovers, epoch));
        } catch (BufferUnderflowException | IllegalArgumentException bad) {
            return Optional.empty();
        }
    }

    private static Member member(ByteBuffer from, byte format) {
        NodeId id = id(from);
        String address = text(from, Short.toUnsignedInt(from.getShort()));
        Suffrage now = constant(SUFFRAGES, from.get());
        Suffrage next = constant(SUFFRAGES, from.get());
        long incarnation = format == FORMAT_WITHOUT_INCARNATIONS ? 0 : from.getLong();
        var known = incarnation == 0 ? OptionalLong.empty() : OptionalLong.of(incarnation);
        return new Member(id, address, known, now, next);
    }

    private static NodeId id(ByteBuffer from) {
        return new NodeId(text(from, Byte.toUnsignedInt(from.get())));
    }

    private static String text(ByteBuffer from, int length) {
        if (length > from.remaining()) throw new BufferUnderflowException();
        byte[] characters = new byte[length];
        from.get(characters);
        return new String(characters, StandardCharsets.US_ASCII);
    }

    private static <T> byte code(List<T> constants, T constant) {
        return (byte) (constants.indexOf(constant) + 1);
    }

    private static <T> T constant(List<T> constants, byte code) {
        if (code < 1 || code > constants.size()) throw new IllegalArgumentException("code " + code);
        return constants.get(code - 1);
    }
}
