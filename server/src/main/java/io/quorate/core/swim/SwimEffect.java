package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** What {@link Swim} asks for. */
public sealed interface SwimEffect {

    /** Send a message, or drop it if that transport is closed. */
    record Send(SwimMessage message, SwimTransport transport) implements SwimEffect {}

    /** The liveness of a member has changed. The first and the last one are unknown. */
    record LivenessChanged(NodeId member, MemberLiveness before, MemberLiveness now)
            implements SwimEffect {}
}
