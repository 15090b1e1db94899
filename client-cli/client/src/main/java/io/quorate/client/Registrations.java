package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.RegisterClientRequest;

import java.util.ArrayDeque;

/**
 * The registrations of this client with one group. The group's table serves all clients, so one
 * client takes only a few places in it, however often it calls {@link KvClient#exactlyOnce}. Owned
 * by the event loop.
 */
final class Registrations {

    /** How many places one client takes. */
    static final int PLACES_MAX = 16;

    /** Those that are not answered yet count too, because any number of calls may come at once. */
    private final ArrayDeque<Inquiry<Registration>> places = new ArrayDeque<>();

    private final Group group;

    Registrations(Group group) {
        this.group = group;
    }

    /** A new registration, or a shared one if there are enough. It is made when a call needs it. */
    Inquiry<Registration> take() {
        places.removeIf(place -> place.known().filter(Registration::isOver).isPresent());
        Inquiry<Registration> next =
                places.size() < PLACES_MAX
                        ? new Inquiry<>(group.core(), this::register)
                        : places.remove();
        places.add(next);
        return next;
    }

    private void register(long deadlineNanos, Completion<Registration> answer) {
        Completion<Registered> adding =
                new Completion<>() {
                    @Override
                    public void succeeded(Registered made) {
                        answer.succeeded(new Registration(group, made.id(), made.ttlMs()).kept());
                    }

                    @Override
                    public void failed(KvException why) {
                        answer.failed(why);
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
