package io.quorate.api.ring;

import io.quorate.call.GrpcErrors;
import io.quorate.call.SessionTokenState;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.v1.RingFloor;
import io.quorate.v1.SessionGuarantee;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Encodes and decodes the part of a session token that belongs to one quorum keyspace. */
final class RingSessionCodec {

    private RingSessionCodec() {}

    /**
     * Decodes a client's session for a quorum keyspace. Throws a gRPC error for an unknown
     * guarantee or a malformed {@code floor}.
     *
     * @param floor the writes that the session has read or made
     * @param requested the session guarantees that the client wants; an empty list means all
     */
    static RingSession session(RingFloor floor, List<SessionGuarantee> requested) {
        var guarantees = EnumSet.allOf(RingSession.Guarantee.class);
        if (!requested.isEmpty())
            guarantees.retainAll(requested.stream().map(RingSessionCodec::guarantee).toList());
        return new RingSession(dots(floor.getReadList()), dots(floor.getWrittenList()), guarantees);
    }

    private static RingSession.Guarantee guarantee(SessionGuarantee requested) {
        return switch (requested) {
            case READ_YOUR_WRITES -> RingSession.Guarantee.READ_YOUR_WRITES;
            case MONOTONIC_READS -> RingSession.Guarantee.MONOTONIC_READS;
            case MONOTONIC_WRITES -> RingSession.Guarantee.MONOTONIC_WRITES;
            case WRITES_FOLLOW_READS -> RingSession.Guarantee.WRITES_FOLLOW_READS;
            case SESSION_GUARANTEE_UNSPECIFIED, UNRECOGNIZED ->
                    throw GrpcErrors.invalid("unknown session guarantee");
        };
    }

    private static DotSet dots(List<Long> bounds) {
        if (bounds.size() % 2 != 0) throw SessionTokenState.malformed("a run of writes has no end");
        List<DotSet.Run> runs = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i += 2) {
            runs.add(new DotSet.Run(bounds.get(i), bounds.get(i + 1)));
        }
        try {
            return DotSet.of(runs);
        } catch (IllegalArgumentException impossible) {
            throw SessionTokenState.malformed("it names writes that no ring can have");
        }
    }

    static RingFloor.Builder floor(RingSession session) {
        var floor = RingFloor.newBuilder();
        session.read().runs().forEach(run -> floor.addRead(run.from()).addRead(run.to()));
        session.written().runs().forEach(run -> floor.addWritten(run.from()).addWritten(run.to()));
        return floor;
    }
}
