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
final class RegistrationPool {

    /** How many places one client takes. */
    static final int REGISTRATIONS_MAX = 16;

    /** Those that are not answered yet count too, because any number of calls may come at once. */
    private final ArrayDeque<SharedLookup<Registration>> pool = new ArrayDeque<>();

    private final GroupContext group;

    RegistrationPool(GroupContext group) {
        this.group = group;
    }

    /** A new registration, or a shared one if there are enough. It is made when a call needs it. */
    SharedLookup<Registration> take() {
        pool.removeIf(place -> place.known().filter(Registration::isExpired).isPresent());
        SharedLookup<Registration> next =
                pool.size() < REGISTRATIONS_MAX
                        ? new SharedLookup<>(group.core(), this::register)
                        : pool.remove();
        pool.add(next);
        return next;
    }

    private void register(long deadlineNanos, Completion<Registration> response) {
        Completion<RegisterResult> adding =
                new Completion<>() {
                    @Override
                    public void succeeded(RegisterResult made) {
                        response.succeeded(
                                new Registration(group, made.id(), made.ttlMs()).startRenewing());
                    }

                    @Override
                    public void failed(KvException why) {
                        response.failed(why);
                    }
                };
        var method = ClientsGrpc.getRegisterMethod();
        var request = RegisterClientRequest.newBuilder().setUnordered(true).build();
        var machine = new CallMachine(group.routing(), CallKind.WRITE_ONCE, deadlineNanos);
        var counting = group.core().metrics().counting(method, adding);
        new UnaryCall<>(group, method, request, machine, Wire::registered, counting)
                .asBackground()
                .run();
    }
}
