package io.quorate.core.engine;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member.Suffrage;
import io.quorate.core.engine.Members.Phase;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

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

    private static final int FORMAT = 2;
    private static final int FORMAT_WITHOUT_INCARNATIONS = 1;
    private static final int FORMAT_WITH_WRITE_QUORUM = 3;
    private static final int FORMAT_WITH_SWITCHOVERS = 4;

    // A phase or suffrage (voting status) is stored as its position in these lists, from 1.
    private static final List<Phase> PHASES =
            List.of(Phase.SETTLED, Phase.CATCHING_UP, Phase.JOINT);
    private static final List<Suffrage> SUFFRAGES =
            List.of(Suffrage.VOTER, Suffrage.LEARNER, Suffrage.GONE);

    private MembersCodec() {}

    /** Encodes a membership. Equal memberships have equal bytes. */
    public static Bytes encode(Members members) {
        int format = format(members);
        var to = new RowWriter(256).unsignedByte(format);
        to.unsignedByte(code(PHASES, members.phase()));
        to.fixedShort(members.members().size()).fixedShort(members.removed().size());
        for (Member member : members.members()) {
            Bytes address = Bytes.utf8(member.address());
            to.node(member.id()).fixedShort(address.size()).raw(address);
            to.unsignedByte(code(SUFFRAGES, member.now()));
            to.unsignedByte(code(SUFFRAGES, member.next()));
            to.fixedLong(member.incarnation().orElse(0));
        }
        members.removed().forEach(to::node);
        if (format >= FORMAT_WITH_WRITE_QUORUM) to.unsignedByte(members.writeQuorum());
        if (format >= FORMAT_WITH_SWITCHOVERS)
            to.fixedLong(members.switchovers()).fixedLong(members.epoch());
        return to.done();
    }

    private static int format(Members members) {
        if (members.switchovers() > 0 || members.epoch() > 0) return FORMAT_WITH_SWITCHOVERS;
        return members.writeQuorum() == Members.MAJORITY ? FORMAT : FORMAT_WITH_WRITE_QUORUM;
    }

    /** Decodes bytes from this node's own disk, whose checksum was already checked. */
    public static Members decode(Bytes bytes) {
        return read(bytes).orElseThrow(() -> new InvariantViolation("not a membership: " + bytes));
    }

    /** Decodes bytes from any source; empty if they are not a membership. */
    public static Optional<Members> read(Bytes bytes) {
        return RowReader.untrusted(bytes, MembersCodec::members);
    }

    private static Members members(RowReader from) {
        int format = from.unsignedByte();
        if (format < FORMAT_WITHOUT_INCARNATIONS || format > FORMAT_WITH_SWITCHOVERS)
            throw from.malformed("has the unknown format " + format);
        Phase phase = constant(PHASES, from);
        int members = from.fixedShort();
        int removed = from.fixedShort();
        if (members > Members.MEMBERS_MAX || removed > Members.REMOVED_MAX)
            throw from.malformed("has too many ids");
        List<Member> list = new ArrayList<>(members);
        for (int i = 0; i < members; i++) list.add(member(from, format));
        List<NodeId> gone = new ArrayList<>(removed);
        for (int i = 0; i < removed; i++) gone.add(from.node());
        int quorum = format >= FORMAT_WITH_WRITE_QUORUM ? from.unsignedByte() : Members.MAJORITY;
        long switchovers = format >= FORMAT_WITH_SWITCHOVERS ? from.fixedLong() : 0;
        long epoch = format >= FORMAT_WITH_SWITCHOVERS ? from.fixedLong() : 0;
        return new Members(phase, list, gone, quorum, switchovers, epoch);
    }

    private static Member member(RowReader from, int format) {
        NodeId id = from.node();
        var address = new String(from.take(from.fixedShort()).toArray(), StandardCharsets.US_ASCII);
        Suffrage now = constant(SUFFRAGES, from);
        Suffrage next = constant(SUFFRAGES, from);
        long incarnation = format == FORMAT_WITHOUT_INCARNATIONS ? 0 : from.fixedLong();
        var known = incarnation == 0 ? OptionalLong.empty() : OptionalLong.of(incarnation);
        return new Member(id, address, known, now, next);
    }

    private static <T> int code(List<T> constants, T constant) {
        return constants.indexOf(constant) + 1;
    }

    private static <T> T constant(List<T> constants, RowReader from) {
        int code = from.unsignedByte();
        if (code < 1 || code > constants.size()) throw from.malformed("has the code " + code);
        return constants.get(code - 1);
    }
}
