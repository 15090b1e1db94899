package io.quorate.deploy.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * What happened in a round, and when: writes that were acknowledged, changes of the leader, and
 * faults. All times are nanoseconds since its beginning. Thread-safe.
 */
final class Timeline {

    /** Several times what a round of the longest schedule acknowledges. */
    private static final int ACKNOWLEDGED_MAX = 4_000_000;

    /** A write that was acknowledged. */
    record Acknowledged(long beganNanos, long endedNanos) {

        long tookNanos() {
            return endedNanos - beganNanos;
        }
    }

    /** A member answered the first write of its term. */
    record LeaderChange(String member, long term, long atNanos) {}

    /** A fault of one member, from its injection until it was healed. */
    record FaultSpan(String member, FaultType type, Role role, long fromNanos, long toNanos) {}

    /** The role of a member when the fault was injected. */
    enum Role {
        LEADER,
        FOLLOWER
    }

    private final long startNanos = System.nanoTime();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final List<LeaderChange> leaders = new ArrayList<>();
    private final List<FaultSpan> faults = new ArrayList<>();

    /** The time. */
    long now() {
        return System.nanoTime() - startNanos;
    }

    /** A write that began then is acknowledged now, by a member in a term. */
    synchronized void acknowledged(long beganNanos, String member, long term) {
        if (acknowledged.size() == ACKNOWLEDGED_MAX) {
            throw new IllegalStateException("more than " + ACKNOWLEDGED_MAX + " writes");
        }
        acknowledged.add(new Acknowledged(beganNanos, now()));
        if (leaders.isEmpty() || leaders.getLast().term() < term) {
            leaders.add(new LeaderChange(member, term, now()));
        }
    }

    synchronized void record(FaultSpan type) {
        faults.add(type);
    }

    synchronized long acknowledgedSoFar() {
        return acknowledged.size();
    }

    synchronized List<Acknowledged> acknowledged() {
        return List.copyOf(acknowledged);
    }

    synchronized List<LeaderChange> leaders() {
        return List.copyOf(leaders);
    }

    synchronized List<FaultSpan> faults() {
        return List.copyOf(faults);
    }

    /** How many members were killed. */
    long kills() {
        return faults().stream().filter(record -> record.type() == FaultType.KILL).count();
    }

    /** The kills of members that led. */
    List<FaultSpan> killsOfLeaders() {
        return faults().stream()
                .filter(record -> record.type() == FaultType.KILL && record.role() == Role.LEADER)
                .toList();
    }

    /**
     * For each kill of a leader that left a majority alone: how long it was until a write that
     * began after it was acknowledged, in milliseconds, ascending.
     */
    List<Double> gapsMillis() {
        List<FaultSpan> all = faults();
        List<Acknowledged> writes = acknowledged();
        return killsOfLeaders().stream()
                .filter(kill -> all.stream().noneMatch(other -> overlap(kill, other)))
                .map(kill -> firstAfter(kill.fromNanos(), writes))
                .flatMapToLong(OptionalLong::stream)
                .sorted()
                .mapToObj(nanos -> nanos / 1e6)
                .toList();
    }

    private static boolean overlap(FaultSpan one, FaultSpan other) {
        return one != other
                && one.fromNanos() < other.toNanos()
                && other.fromNanos() < one.toNanos();
    }

    private static OptionalLong firstAfter(long nanos, List<Acknowledged> writes) {
        return writes.stream()
                .filter(write -> write.beganNanos() >= nanos)
                .mapToLong(write -> write.endedNanos() - nanos)
                .min();
    }
}
