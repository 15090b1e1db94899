package io.quorate.deploy.chaos;

import io.quorate.cli.verify.Finding;
import io.quorate.client.DigestComparison;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.verify.History;
import io.quorate.verify.Verdict;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One round: a cluster of its own, five kinds of clients, the faults that a seed draws, and the
 * verdict. What the mixed clients and those of a quorum keyspace saw is checked by the checkers of
 * {@code kvctl verify}, what was written once by each member's own state, and what was counted or
 * transferred by the sums. Then, without load, come {@link PartitionScenario} and {@link
 * ReadRepairScenario}.
 */
final class ChaosRound {

    /**
     * A keyspace with a group of its own, so that most faults meet a leader and a follower at once.
     */
    private static final String APART = "apart";

    private static final List<String> KEYSPACES = List.of("default", APART);

    private static final int TRANSFER_CLIENTS = 2;
    private static final Duration TRANSFER_PAUSE = Duration.ofMillis(100);

    private final long seed;
    private final ChaosTarget target;
    private final Timeline timeline = new Timeline();
    private final List<String> violations = new ArrayList<>();

    /** A round on a target, which stays the caller's. */
    ChaosRound(long seed, ChaosTarget target) {
        this.seed = seed;
        this.target = target;
    }

    /** Runs the round and checks the results. */
    Result run() {
        try (var client = LongTimeoutClient.of(String.join(",", target.addresses()))) {
            GroupKeyspaces.create(client, APART);
            try (var three = new ChaosRing(client, "three", 3, target.members());
                    var two = new ChaosRing(client, "two", 2, target.members())) {
                Result result = run(client);
                if (result.violations().isEmpty() && target.faultTypes().contains(FaultType.DEAF)) {
                    PartitionScenario.run(three);
                    ReadRepairScenario.run(two);
                }
                return result;
            }
        }
    }

    private Result run(KvClient client) {
        try (var quorum = new RingWorkload(target.addresses(), seed);
                var writers = new DurabilityWorkload(target.addresses(), timeline);
                var counters = new CounterWorkload(target.addresses(), KEYSPACES);
                var transfers = new TransferWorkload(client, KEYSPACES)) {
            transfers.start(TRANSFER_CLIENTS, TRANSFER_PAUSE, new SplittableRandom(seed));
            List<MixedWorkload> mixed =
                    KEYSPACES.stream()
                            .map(name -> new MixedWorkload(client, name, target.addresses(), seed))
                            .toList();
            try {
                mixed.forEach(each -> Polling.await("the mixed clients work", each::hasBegun));
                var nemesis = new Nemesis(target, timeline, quorum::soFar);
                nemesis.awaitRecovery();
                FaultSchedule.of(seed, target.faultTypes()).forEach(nemesis::inflict);
            } finally {
                mixed.forEach(MixedWorkload::stop);
            }
            counters.stop();
            writers.stop();
            List<Finding> ofTransfers = transfers.check();
            if (!Finding.worst(ofTransfers).holds()) violations.add("transactions: " + ofTransfers);
            violations.addAll(quorum.check());
            Map<String, History> seen = new TreeMap<>();
            for (MixedWorkload each : mixed) {
                seen.put(each.keyspace(), each.seen());
                violations.addAll(each.violations(target.members()));
            }
            Verdict durable = writers.check(target.members());
            if (!durable.holds()) violations.add("what was written: " + durable);
            target.members().forEach(member -> violations.addAll(counters.violationsAt(member)));
            if (counters.total() == 0) violations.add("nothing was counted");
            Polling.await("the states of all members are alike", () -> digestsMatch(client));
            List<String> ids = target.members().stream().map(ChaosMember::id).toList();
            return new Result(
                    seed, ids, timeline, seen, quorum.soFar(), counters.total(), violations);
        }
    }

    /** Whether all members have the same states in all groups, by their own account. */
    private boolean digestsMatch(KvClient client) {
        var asked =
                KEYSPACES.stream()
                        .map(name -> client.keyspace(name).digests().compareAsync())
                        .toList();
        return asked.stream().allMatch(each -> digestsMatch(each.join(), target.members().size()));
    }

    private static boolean digestsMatch(DigestComparison compared, int members) {
        return compared.verdict() == DigestComparison.Verdict.ALIKE
                && compared.members().size() == members
                && compared.members().stream()
                        .allMatch(member -> member.state() == DigestComparison.State.TOLD);
    }

    /**
     * The result of a round.
     *
     * @param seen all that the mixed clients saw, by keyspace
     * @param quorumOperations how many operations in the quorum keyspace were checked
     * @param increments how many increments were done
     * @param violations the consistency violations
     */
    record Result(
            long seed,
            List<String> members,
            Timeline timeline,
            Map<String, History> seen,
            long quorumOperations,
            long increments,
            List<String> violations) {

        /** Copies the lists. */
        Result {
            members = List.copyOf(members);
            violations = List.copyOf(violations);
        }
    }
}
