package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.RegisterClientRequest;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The registrations of this client with one group. The group's table serves all clients, so one
 * client takes only a few places in it, however often it calls {@link KvClient#exactlyOnce}. Owned
 * by the event loop.
 */
final class Registrations {

    /** How many places one client takes; simultaneous calls may take a few more. */
    static final int PLACES_MAX = 16;

    private final ArrayDeque<Registration> known = new ArrayDeque<>();

    private final Group group;

    Registrations(Group group) {
        this.group = group;
    }

    /** Makes a registration, or shares one if there are enough. */
    void take(long deadlineNanos, Consumer<Registration> then, Consumer<KvException> failed) {
        shared().ifPresentOrElse(then, () -> register(deadlineNanos, then, failed));
    }

    /** An existing registration to share; empty if the client should make another. */
    private Optional<Registration> shared() {
        known.removeIf(Registration::isOver);
        if (known.size() < PLACES_MAX) return Optional.empty();
        Registration next = known.remove();
        known.add(next);
        return Optional.of(next);
    }

    private void register(
            long deadlineNanos, Consumer<Registration> then, Consumer<KvException> failed) {
        Completion<Registered> adding =
                new Completion<>() {
                    @Override
                    public void succeeded(Registered made) {
                        Registration added =
                                new Registration(group, made.id(), made.ttlMs()).kept();
                        known.add(added);
                        then.accept(added);
                    }

                    @Override
                    public void failed(KvException why) {
                        failed.accept(why);
                    }
                };
        var method = ClientsGrpc.getRegisterMethod();
        var request = RegisterClientRequest.newBuilder().setUnordered(true).build();
        var machine = new CallMachine(group.routing(), CallKind.WRITE_ONCE, deadlineNanos);
        var counting = group.core().metrics().counting(method, adding);
        new UnaryCall<>(group, method, request, machine, Wire::registered, counting)
                .asUpkeep()
                .run();
    }
}
