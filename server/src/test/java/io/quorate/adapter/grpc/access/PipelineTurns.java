package io.quorate.adapter.grpc.access;

import io.quorate.core.Bytes;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReplicaStatus;
import io.quorate.replica.Standing;
import io.quorate.replica.watch.WatchHub;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A fake replica that handles or refuses all waiting requests in one turn. */
public final class PipelineTurns implements Arrivals {

    public final List<Arrival> waiting = new ArrayList<>();
    public Optional<Failure> failure = Optional.empty();
    public int roomFor = Integer.MAX_VALUE;
    public boolean refusesNext;
    public boolean confirmsReads = true;

    /** How many changes follow each write in its batch, as far as its response can tell. */
    public int changesBehind;

    private KeyValueMachine state;
    private Optional<WatchHub> watches = Optional.empty();

    /** Takes the state that its turns change. */
    public void drive(KeyValueMachine driven) {
        state = driven;
    }

    /** Takes the watches that learn of its changes. */
    void show(WatchHub hub) {
        watches = Optional.of(hub);
    }

    @Override
    public void post(Arrival arrival) {
        if (waiting.size() < roomFor) waiting.add(arrival);
        else fail(arrival, new Failure.Overloaded("mailbox"));
    }

    @Override
    public ReplicaStatus status() {
        throw new UnsupportedOperationException();
    }

    public void turn() {
        List<Arrival> taken = List.copyOf(waiting);
        waiting.clear();
        for (Arrival arrival : taken) {
            if (failure.isPresent()) fail(arrival, failure.get());
            else if (refusesNext) fail(arrival, new Failure.Overloaded("log"));
            else take(arrival);
            refusesNext = false;
        }
        watches.ifPresent(hub -> hub.turnEnds(3));
    }

    public void loseLeadership() {
        for (Arrival each : waiting) ((Arrival.Write) each).answer().leadershipEnded();
    }

    public Outcome apply(Bytes command) {
        long index = state.applied().index() + 1;
        Outcome outcome =
                state.apply(List.of(Entry.command(3, index, command))).orElseThrow().getFirst();
        watches.ifPresent(WatchHub::applied);
        return outcome;
    }

    private void fail(Arrival arrival, Failure why) {
        switch (arrival) {
            case Arrival.Write write -> write.answer().failed(why);
            case Arrival.Reading read -> read.answer().failed(why);
            default -> throw new IllegalStateException(arrival.toString());
        }
    }

    private void take(Arrival arrival) {
        switch (arrival) {
            case Arrival.Write(Bytes command, var answer) -> {
                if (answer.mayBeDone()) answer.done(apply(command), standing());
                else answer.failed(new Failure.OutOfTurn());
            }
            case Arrival.Read read
                    when read.level() == Arrival.Level.LINEARIZABLE && !confirmsReads ->
                    fail(read, new Failure.NotConfirmed());
            case Arrival.Reading read -> read.answer().serve(state, standing());
            case Arrival.OfWatch(var signal) -> watches.orElseThrow().take(signal);
            default -> throw new IllegalStateException(arrival.toString());
        }
    }

    private Standing standing() {
        return new Standing(3, new Floor(0, state.revision() + changesBehind));
    }
}
