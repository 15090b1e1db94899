package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.codec.PeerCodecs;
import io.quorate.simulation.world.GroupMessage;

import java.util.List;

/** Encodes and decodes some of the messages as the wire does, and demands that nothing changes. */
public final class CodecCheck {

    private final PeerCodec codec = PeerCodecs.ALL;
    private final int everyNth;
    private long messages;

    /**
     * @param everyNth of the messages is checked; 0 for none
     */
    public CodecCheck(int everyNth) {
        this.everyNth = everyNth;
    }

    public void check(List<GroupMessage> sent) {
        if (everyNth == 0) return;
        for (GroupMessage each : sent) {
            if (++messages % everyNth == 0) check(each.group(), each.message());
        }
    }

    private void check(GroupId group, PeerMessage message) {
        try {
            PeerMessage back = codec.decode(codec.encode(group, message));
            InvariantViolation.require(
                    back.equals(message), "the wire makes %s of %s", back, message);
        } catch (MalformedMessage malformed) {
            throw new InvariantViolation("the wire refuses " + message, malformed);
        }
    }
}
