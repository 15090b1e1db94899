package io.quorate.adapter.grpc.dynamo;

import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Token;
import io.quorate.core.causal.Dots;
import io.quorate.core.dynamo.Session;
import io.quorate.v1.RingFloor;
import io.quorate.v1.SessionGuarantee;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Translates between a session in a ring and its part of a token. */
final class RingFloors {

    private RingFloors() {}

    /**
     * Throws the call's status if the floor is malformed or a guarantee is unknown.
     *
     * @param asked empty for all guarantees
     */
    static Session session(RingFloor floor, List<SessionGuarantee> asked) {
        var guarantees =
                asked.isEmpty()
                        ? EnumSet.allOf(Session.Guarantee.class)
                        : EnumSet.copyOf(asked.stream().map(RingFloors::guarantee).toList());
        return new Session(dots(floor.getReadList()), dots(floor.getWrittenList()), guarantees);
    }

    private static Session.Guarantee guarantee(SessionGuarantee asked) {
        return switch (asked) {
            case READ_YOUR_WRITES -> Session.Guarantee.READ_YOUR_WRITES;
            case MONOTONIC_READS -> Session.Guarantee.MONOTONIC_READS;
            case MONOTONIC_WRITES -> Session.Guarantee.MONOTONIC_WRITES;
            case WRITES_FOLLOW_READS -> Session.Guarantee.WRITES_FOLLOW_READS;
            case SESSION_GUARANTEE_UNSPECIFIED, UNRECOGNIZED ->
                    throw Failures.invalid("unknown session guarantee");
        };
    }

    private static Dots dots(List<Long> bounds) {
        if (bounds.size() % 2 != 0) throw Token.mangled("a run of writes has no end");
        List<Dots.Run> runs = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i += 2) {
            runs.add(new Dots.Run(bounds.get(i), bounds.get(i + 1)));
        }
        try {
            return Dots.of(runs);
        } catch (IllegalArgumentException impossible) {
            throw Token.mangled("it names writes that no ring can have");
        }
    }

    static RingFloor.Builder floor(Session session) {
        var floor = RingFloor.newBuilder();
        session.read().runs().forEach(run -> floor.addRead(run.from()).addRead(run.to()));
        session.written().runs().forEach(run -> floor.addWritten(run.from()).addWritten(run.to()));
        return floor;
    }
}
