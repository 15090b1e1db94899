package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** An output of {@link Swim}, which its driver carries out. */
public sealed interface SwimEffect {

    /** Send a message over the given transport. Drop the message if that transport is closed. */
    record Send(SwimMessage message, SwimTransport transport) implements SwimEffect {}

    /** A member's liveness has changed. A member that was just added or removed is UNKNOWN. */
    record LivenessChanged(NodeId member, MemberLiveness before, MemberLiveness now)
            implements SwimEffect {}
}
