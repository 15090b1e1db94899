package io.quorate.simulation.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.simulation.world.World;

import java.util.function.Consumer;

/** Sends one participant's commands other than operations on keys, and counts those in flight. */
public final class PendingCommands {

    private final SimulatedClient client;
    private final World world;
    private int inFlight;

    public PendingCommands(SimulatedClient client, World world) {
        this.client = client;
        this.world = world;
    }

    /** Asks for a command, which must come to what is answered. */
    public void send(
            CallKind kind,
            Command command,
            long timeoutNanos,
            Consumer<Outcome> answered,
            Consumer<Failure> failed) {
        send(
                kind,
                new CommandRequest(command, world.history().state()),
                timeoutNanos,
                answered,
                failed);
    }

    /** Asks anything. One of both is told, once. */
    public <T> void send(
            CallKind kind,
            ClientRequest<T> request,
            long timeoutNanos,
            Consumer<T> answered,
            Consumer<Failure> failed) {
        inFlight++;
        var listener =
                new SimulatedCall.Listener<T>() {
                    @Override
                    public void succeeded(T reply) {
                        inFlight--;
                        answered.accept(reply);
                    }

                    @Override
                    public void failed(Failure failure) {
                        inFlight--;
                        failed.accept(failure);
                    }
                };
        new SimulatedCall<>(client, world, kind, timeoutNanos, request, listener).begin();
    }

    /** Whether all that was asked is answered. */
    public boolean isIdle() {
        return inFlight == 0;
    }
}
