package io.quorate.api.group;

import io.quorate.core.Bytes;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.watch.WatchHub;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A fake replica that handles or refuses all waiting requests in one turn. */
public final class FakeReplica implements ReplicaMailbox {

    public final List<ReplicaInput> waiting = new ArrayList<>();
    public Optional<Failure> failure = Optional.empty();
    public int capacity = Integer.MAX_VALUE;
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
    void attach(WatchHub hub) {
        watches = Optional.of(hub);
    }

    @Override
    public void post(ReplicaInput arrival) {
        if (waiting.size() < capacity) waiting.add(arrival);
        else fail(arrival, new Failure.Overloaded("mailbox"));
    }

    @Override
    public ReplicaStatus status() {
        throw new UnsupportedOperationException();
    }

    public void turn() {
        List<ReplicaInput> taken = List.copyOf(waiting);
        waiting.clear();
        for (ReplicaInput arrival : taken) {
            if (failure.isPresent()) fail(arrival, failure.get());
            else if (refusesNext) fail(arrival, new Failure.Overloaded("log"));
            else take(arrival);
            refusesNext = false;
        }
        watches.ifPresent(hub -> hub.turnEnds(3));
    }

    public void loseLeadership() {
        for (ReplicaInput each : waiting) ((ReplicaInput.Write) each).callback().leadershipEnded();
    }

    public Outcome apply(Bytes command) {
        long index = state.applied().index() + 1;
        Outcome outcome =
                state.apply(List.of(Entry.command(3, index, command))).orElseThrow().getFirst();
        watches.ifPresent(WatchHub::applied);
        return outcome;
    }

    private void fail(ReplicaInput arrival, Failure why) {
        switch (arrival) {
            case ReplicaInput.Write write -> write.callback().failed(why);
            case ReplicaInput.ReadRequest read -> read.callback().failed(why);
            default -> throw new IllegalStateException(arrival.toString());
        }
    }

    private void take(ReplicaInput arrival) {
        switch (arrival) {
            case ReplicaInput.Write(Bytes command, var response) -> {
                if (response.mayPropose()) response.done(apply(command), standing());
                else response.failed(new Failure.OutOfOrder());
            }
            case ReplicaInput.Read read
                    when read.level() == ReplicaInput.ReadLevel.LINEARIZABLE && !confirmsReads ->
                    fail(read, new Failure.NotConfirmed());
            case ReplicaInput.ReadRequest read -> read.callback().serve(state, standing());
            case ReplicaInput.FromWatch(var signal) -> watches.orElseThrow().handle(signal);
            default -> throw new IllegalStateException(arrival.toString());
        }
    }

    private ReplicaPosition standing() {
        return new ReplicaPosition(3, new Floor(0, state.revision() + changesBehind));
    }
}
