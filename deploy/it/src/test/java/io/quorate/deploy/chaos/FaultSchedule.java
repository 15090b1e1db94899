package io.quorate.deploy.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults of a round. Each round has every kind of fault. The seed chooses their order, victims,
 * durations and combinations.
 */
final class FaultSchedule {

    /**
     * In a long round, each kind of fault strikes both a leader and a follower. In a short round,
     * it strikes one of the two, and in the round of the next seed the other.
     */
    static final boolean IS_LONG = Boolean.getBoolean("chaos.long");

    /** The soak has 15. */
    static final int KILLS_OF_LEADERS = Integer.getInteger("chaos.kills", IS_LONG ? 3 : 1);

    private static final int KILLS_OF_FOLLOWERS = Math.ceilDiv(KILLS_OF_LEADERS, 3);

    /** Beside those, the leader and a follower are killed together, and all members of a few. */
    static final int KILLS_OF_LEADERS_MIN = KILLS_OF_LEADERS + 2;

    static final int KILLS_MIN = KILLS_OF_LEADERS + KILLS_OF_FOLLOWERS + 2 + 3;

    private static final int DURATION_MILLIS_MIN = 50;
    private static final int DURATION_MILLIS_MAX = 1_500;

    private final SplittableRandom random;
    private final List<FaultType> types;

    /** A short round strikes the leader when this count, which starts at the seed, is even. */
    private long turns;

    private FaultSchedule(long seed, Set<FaultType> types) {
        this.turns = seed;
        this.random = new SplittableRandom(seed);
        this.types = List.copyOf(EnumSet.copyOf(types)); // in the order of their declaration
    }

    /**
     * The faults that a seed draws.
     *
     * @param types the fault types that the target supports
     */
    static List<Fault> of(long seed, Set<FaultType> types) {
        return new FaultSchedule(seed, types).shuffled();
    }

    private List<Fault> shuffled() {
        List<Fault> deck = deck();
        for (int i = deck.size() - 1; i > 0; i--) {
            int other = random.nextInt(i + 1);
            deck.set(i, deck.set(other, deck.get(i)));
        }
        return deck;
    }

    private List<Fault> deck() {
        List<Fault> deck = new ArrayList<>();
        for (int i = 0; i < KILLS_OF_LEADERS; i++) deck.add(leader(FaultType.KILL));
        for (int i = 0; i < KILLS_OF_FOLLOWERS; i++) deck.add(follower(FaultType.KILL));
        for (FaultType type : types) {
            if (type == FaultType.KILL) continue;
            deck.addAll(bothOrInTurn(leader(type), follower(type)));
        }
        deck.add(new Fault.Two(FaultType.KILL, FaultType.KILL, follower(), duration()));
        deck.add(new Fault.Two(any(), any(), follower(), duration()));
        deck.add(new Fault.All(FaultType.KILL, duration()));
        deck.add(new Fault.All(any(), duration()));
        if (types.contains(FaultType.DEAF)) { // then to some, too
            deck.addAll(
                    bothOrInTurn(
                            new Fault.OneWay(true, follower(), duration()),
                            new Fault.OneWay(false, follower(), duration())));
            deck.addAll(
                    bothOrInTurn(
                            new Fault.Halves(true, follower(), duration()),
                            new Fault.Halves(false, follower(), duration())));
        }
        deck.add(new Fault.RollingRestart());
        return deck;
    }

    private List<Fault> bothOrInTurn(Fault ofLeader, Fault ofFollower) {
        if (IS_LONG) return List.of(ofLeader, ofFollower);
        return List.of(turns++ % 2 == 0 ? ofLeader : ofFollower);
    }

    private Fault leader(FaultType type) {
        return new Fault.One(type, new Victim.Leader(), duration());
    }

    private Fault follower(FaultType type) {
        return new Fault.One(type, follower(), duration());
    }

    private Victim.Follower follower() {
        return new Victim.Follower(random.nextInt(Integer.MAX_VALUE));
    }

    private FaultType any() {
        return types.get(random.nextInt(types.size()));
    }

    private Duration duration() {
        return Duration.ofMillis(random.nextInt(DURATION_MILLIS_MIN, DURATION_MILLIS_MAX));
    }
}
