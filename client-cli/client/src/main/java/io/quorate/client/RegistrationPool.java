package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.RegisterClientRequest;
import io.quorate.v1.RegisterClientResponse;

import java.util.ArrayDeque;

/**
 * The registrations of this client with one group. All clients share the group's table of
 * registrations, so one client takes only a few slots, however often it calls {@link
 * KvClient#exactlyOnce}. Owned by the event loop.
 */
final class RegistrationPool {

    /** The most registrations that one client holds with a group. */
    static final int REGISTRATIONS_MAX = 16;

    /** The registrations, including pending ones, because any number of calls may come at once. */
    private final ArrayDeque<SharedLookup<Registration>> pool = new ArrayDeque<>();

    private final GroupContext group;

    RegistrationPool(GroupContext group) {
        this.group = group;
    }

    /** A new registration, or a shared one if the pool is full. It registers on first use. */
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
        Completion<Reply<RegisterClientResponse>> adding =
                new FunctionCompletion<>(
                        made -> response.succeeded(renewing(made.value())), response::failed);
        var method = ClientsGrpc.getRegisterMethod();
        var request = RegisterClientRequest.newBuilder().setUnordered(true).build();
        var machine = new CallMachine(group.routing(), CallKind.WRITE_ONCE, deadlineNanos);
        var counting = group.core().metrics().counting(method, adding);
        new UnaryCall<>(group, method, request, machine, Wire::registered, counting)
                .asBackground()
                .run();
    }

    private Registration renewing(RegisterClientResponse made) {
        return new Registration(group, made.getClientId(), made.getTtlMs()).startRenewing();
    }
}
