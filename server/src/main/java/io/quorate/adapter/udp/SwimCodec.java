package io.quorate.adapter.udp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.NodeId;
import io.quorate.core.swim.MemberUpdate;
import io.quorate.core.swim.Probe;
import io.quorate.core.swim.SwimMessage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes the messages of the SWIM failure detector. Numbers are big-endian. An id or a
 * list begins with its length in one byte.
 *
 * <pre>
 * message = CRC-32C of the rest (4), format (1), cluster (8), from, to, kind (1), probe, updates
 * probe   = prober, target, number (4)
 * updates = a list of: member, incarnation (4), a list of accusers
 * </pre>
 */
public record SwimCodec(long clusterId) {

    /** The largest message, chosen so that a datagram fits the minimum MTU of IPv6. */
    private static final int BYTES_MAX = 1_200;

    private static final byte FORMAT = 1;
    private static final List<SwimMessage.Kind> KINDS = List.of(SwimMessage.Kind.values());

    public ByteBuffer encode(SwimMessage message) {
        var out = ByteBuffer.allocate(BYTES_MAX).putInt(0).put(FORMAT).putLong(clusterId);
        put(out, message.from());
        put(out, message.to());
        out.put((byte) KINDS.indexOf(message.kind()));
        put(out, message.probe().prober());
        put(out, message.probe().target());
        out.putInt(message.probe().number()).put((byte) message.updates().size());
        for (MemberUpdate update : message.updates()) {
            put(out, update.member());
            out.putInt(update.incarnation()).put((byte) update.accusers().size());
            for (NodeId accuser : update.accusers()) put(out, accuser);
        }
        return out.putInt(0, checksum(out.flip().position(Integer.BYTES))).rewind();
    }

    private static void put(ByteBuffer out, NodeId id) {
        out.put((byte) id.name().length()).put(id.name().getBytes(US_ASCII));
    }

    /** Decodes a message; empty unless the bytes are exactly one valid message of this cluster. */
    public Optional<SwimMessage> decode(ByteBuffer in) {
        try {
            if (in.remaining() > BYTES_MAX || in.getInt() != checksum(in)) return Optional.empty();
            if (in.get() != FORMAT || in.getLong() != clusterId) return Optional.empty();
            var message =
                    new SwimMessage(
                            id(in),
                            id(in),
                            KINDS.get(in.get()),
                            new Probe(id(in), id(in), in.getInt()),
                            list(in, SwimCodec::update));
            return in.hasRemaining() ? Optional.empty() : Optional.of(message);
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static MemberUpdate update(ByteBuffer in) {
        return new MemberUpdate(id(in), in.getInt(), list(in, SwimCodec::id));
    }

    private static NodeId id(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        return new NodeId(new String(name, US_ASCII));
    }

    private static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
        var list = new ArrayList<T>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) list.add(element.apply(in));
        return list;
    }

    private static int checksum(ByteBuffer rest) {
        var crc = new CRC32C();
        crc.update(rest.duplicate());
        return (int) crc.getValue();
    }
}
