package io.quorate.deploy.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

@Command(
        name = "engines",
        header = "Puts under Raft and under Paxos.",
        description =
                """
        Two clusters take turns of one second under single puts. Prints the median and
        the range of the rounds. The slowest answers are those that span a turn, so it
        leaves them out.
        """)
final class EngineComparison extends Scenario {

    @Option(names = "--rounds", description = "How many rounds.")
    int rounds = 9;

    @Option(names = "--seconds", description = "Seconds of each side in a round.")
    int seconds = 4;

    @Option(names = "--warmup", description = "Seconds of each side before the rounds.")
    int warmup = 60;

    @Option(names = "--clients", description = "Requests under way.")
    int clients = 64;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster ofPaxos = patientCluster("--engine=paxos");
        List<Side> sides = List.of(withLoad(patientCluster("--engine=raft")), withLoad(ofPaxos));
        run(sides, "warm-up", warmup);
        for (int round = 0; round < rounds; round++) run(sides, "round", seconds);
        run(sides, "end", 2);
        sides.forEach(side -> side.signal("CONT"));
        List<Phase> raft = report("raft", sides.getFirst());
        List<Phase> paxos = report("paxos", sides.getLast());
        var percent =
                Samples.of(
                        IntStream.range(0, rounds).boxed().toList(),
                        i -> 100 * paxos.get(i).perSecond() / raft.get(i).perSecond());
        System.out.println("paxos in percent of raft, round by round: " + percent.spread("%.0f"));
    }

    private Side withLoad(Cluster cluster) throws IOException {
        return new Side(
                cluster, Program.bench("phased-load " + cluster.endpoints() + " " + clients));
    }

    /** Begins a phase on each side with that side's turn. */
    private static void run(List<Side> sides, String phase, int turns)
            throws IOException, InterruptedException {
        sides.forEach(side -> side.signal("STOP"));
        for (Side side : sides) side.load().send(phase);
        for (int turn = 0; turn < turns; turn++) Side.takeTurns(sides, Duration.ofSeconds(1));
    }

    /** A load's clock goes on while it stands still, which is half of the time. */
    private static List<Phase> report(String engine, Side side)
            throws IOException, InterruptedException {
        List<Phase> all = Phase.named("round", side.load().awaitPhases());
        print(
                "%s: %s puts/s, p50 %s ms, %d errors in %d rounds",
                engine,
                Samples.of(all, round -> 2 * round.perSecond()).spread("%.0f"),
                Samples.of(all, Phase::p50).spread("%.3f"),
                Phase.errorsOf(all),
                all.size());
        return all;
    }
}
