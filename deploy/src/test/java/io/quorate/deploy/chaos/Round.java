package io.quorate.deploy.chaos;

import io.quorate.client.DigestComparison;
import io.quorate.client.KvClient;
import io.quorate.deploy.OwnGroup;
import io.quorate.deploy.PatientClient;
import io.quorate.verify.History;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One round: a cluster of its own, four kinds of clients, the faults that a seed draws, and the
 * verdict. What the mixed clients and those of a quorum keyspace saw is checked by the checkers of
 * {@code kvctl verify}, what was written once by each member's own state, and what was counted by
 * the sums. Then, without load, come {@link BothSides} and {@link ReadRepair}.
 */
final class Round {

    /**
     * A keyspace with a group of its own, so that most faults meet a leader and a follower at once.
     */
    private static final String APART = "apart";

    private static final List<String> KEYSPACES = List.of("default", APART);

    private final long seed;
    private final Target target;
    private final Timeline timeline = new Timeline();
    private final List<String> wrong = new ArrayList<>();

    /** A round on a target, which stays the caller's. */
    Round(long seed, Target target) {
        this.seed = seed;
        this.target = target;
    }

    /** Runs the round and checks the results. */
    Result play() {
        try (var client = PatientClient.of(String.join(",", target.addresses()))) {
            OwnGroup.create(client, APART);
            try (var three = new Ring(client, "three", 3, target.members());
                    var two = new Ring(client, "two", 2, target.members())) {
                Result result = play(client);
                if (result.wrong().isEmpty() && target.blows().contains(Blow.DEAF)) {
                    BothSides.show(three);
                    ReadRepair.show(two);
                }
                return result;
            }
        }
    }

    private Result play(KvClient client) {
        try (var quorum = new QuorumClients(target.addresses(), seed);
                var writers = new Writers(target.addresses(), timeline);
                var counters = new Counters(target.addresses(), KEYSPACES)) {
            List<Mixed> mixed =
                    KEYSPACES.stream()
                            .map(name -> new Mixed(client, name, target.addresses(), seed))
                            .toList();
            try {
                mixed.forEach(each -> Patience.await("the mixed clients work", each::hasBegun));
                var nemesis = new Nemesis(target, timeline, quorum::soFar);
                nemesis.settle();
                Schedule.of(seed, target.blows()).forEach(nemesis::inflict);
            } finally {
                mixed.forEach(Mixed::stop);
            }
            counters.stop();
            writers.stop();
            wrong.addAll(quorum.judge());
            Map<String, History> seen = new TreeMap<>();
            for (Mixed each : mixed) {
                seen.put(each.keyspace(), each.seen());
                wrong.addAll(each.wrong(target.members()));
            }
            Verdict durable = writers.judge(target.members());
            if (!durable.holds()) wrong.add("what was written: " + durable);
            target.members().forEach(member -> wrong.addAll(counters.wrongAt(member)));
            if (counters.total() == 0) wrong.add("nothing was counted");
            Patience.await("the states of all members are alike", () -> areAlike(client));
            List<String> ids = target.members().stream().map(Member::id).toList();
            return new Result(seed, ids, timeline, seen, quorum.soFar(), counters.total(), wrong);
        }
    }

    /** Whether all members have the same states in all groups, by their own account. */
    private boolean areAlike(KvClient client) {
        var asked =
                KEYSPACES.stream()
                        .map(name -> client.keyspace(name).digests().compareAsync())
                        .toList();
        return asked.stream().allMatch(each -> areAlike(each.join(), target.members().size()));
    }

    private static boolean areAlike(DigestComparison compared, int members) {
        return compared.verdict() == DigestComparison.Verdict.ALIKE
                && compared.members().size() == members
                && compared.members().stream()
                        .allMatch(member -> member.state() == DigestComparison.State.TOLD);
    }

    /**
     * The result of a round.
     *
     * @param seen all that the mixed clients saw, by keyspace
     * @param ofQuorum how many operations in the quorum keyspace were checked
     * @param counted how many increments were done
     * @param wrong the consistency violations
     */
    record Result(
            long seed,
            List<String> members,
            Timeline timeline,
            Map<String, History> seen,
            long ofQuorum,
            long counted,
            List<String> wrong) {

        /** Copies the lists. */
        Result {
            members = List.copyOf(members);
            wrong = List.copyOf(wrong);
        }
    }
}
