package io.quorate.boot;

import io.quorate.adapter.http.Probe;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tests with a linearizable read whether clients should use this node. */
final class Readiness implements Probe {

    private final Arrivals arrivals;

    Readiness(Arrivals arrivals) {
        this.arrivals = arrivals;
    }

    @Override
    public CompletionStage<Answer> ask() {
        var answer = new CompletableFuture<Answer>();
        arrivals.post(
                new Arrival.Read(
                        Arrival.Level.LINEARIZABLE,
                        new ReadAnswer() {
                            @Override
                            public void serve(KeyValueMachine state, Standing standing) {
                                answer.complete(new Answer.Yes());
                            }

                            @Override
                            public void failed(Failure failure) {
                                answer.complete(new Answer.No(sentence(failure)));
                            }
                        }));
        return answer;
    }

    private static String sentence(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader notLeader ->
                    notLeader
                            .leader()
                            .map(leader -> leader + " leads")
                            .orElse("no leader is known");
            case Failure.Overloaded overloaded -> "overloaded: " + overloaded.queue();
            case Failure.OutOfTurn _ -> "an earlier operation was not done";
            case Failure.NoState _ -> "this node has no data yet";
            case Failure.NotConfirmed _ -> "no majority confirms that reads are current";
            case Failure.FutureRevision future -> "no revision " + future.revision();
            case Failure.Compacted compacted ->
                    "history before revision " + compacted.compacted() + " was compacted away";
            case Failure.Behind behind -> "this node is behind, at " + behind.here();
            case Failure.OtherEpoch other -> "another epoch, at " + other.here();
            case Failure.FutureFloor future -> "the cluster has not reached " + future.floor();
            case Failure.NoSpace _ -> "the disk is full";
            case Failure.StateUnsound _ -> "this node's data is wrong and is being replaced";
            case Failure.StatesDivided _ ->
                    "the members have different data, and no majority agrees";
            case Failure.DiskLost(var by) ->
                    "this node has lost its data directory: "
                            + by
                            + " knows it by another one. Replace this member, as docs/operating.md"
                            + " says under 'Recover from lost disks'";
            case Failure.ShuttingDown _ -> "the node is stopping";
            case Failure.OfChange _ -> "a change of the members or of the leader is under way";
            case Failure.OutcomeUnknown unknown -> unknown.why();
        };
    }
}
