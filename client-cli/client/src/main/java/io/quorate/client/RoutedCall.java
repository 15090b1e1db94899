package io.quorate.client;

import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.LoopTask;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Routes a call to the group of its keyspace. If a group answers that the keyspace is not there,
 * and did nothing, the call is remade for the group that has it now. No group but group 1 is asked
 * twice. Runs on the client's event loop.
 *
 * @param <C> the call within one group
 */
final class RoutedCall<C extends LoopTask> extends CallerTask implements GroupLeg {

    private final RequestOptions options;
    private final RoutingMode mode;
    private final Optional<GroupRegistrations> registrations;
    private final Function<GroupLeg, C> maker;
    private final Consumer<KvException> failed;
    private final long deadlineNanos;
    private Map<Integer, KvException> refusals = Map.of();
    private Optional<SharedLookup<?>.Waiter> waiter = Optional.empty();
    private Optional<Registration> registration = Optional.empty();
    private Optional<C> call = Optional.empty();
    private GroupContext group;
    private long turn;
    private boolean isCancelled;

    /**
     * @param registrations present if the call needs an exactly-once registration
     * @param maker creates the call for one group; may throw a {@link KvException}
     * @param failed is called if the call fails before it is sent to a group, or while it is
     *     rerouted
     */
    RoutedCall(
            ClientContext core,
            RequestOptions options,
            RoutingMode mode,
            Optional<GroupRegistrations> registrations,
            Function<GroupLeg, C> maker,
            Consumer<KvException> failed) {
        super(core);
        this.options = options;
        this.mode = mode;
        this.registrations = registrations;
        this.maker = maker;
        this.failed = failed;
        this.deadlineNanos = System.nanoTime() + options.timeoutNanos();
    }

    @Override
    public void run() {
        if (core.isClosed()) {
            failed.accept(KvException.of(Call.CLIENT_IS_CLOSED));
            return;
        }
        turn = core.routes().nextTurn();
        OptionalInt given = options.group();
        if (given.isPresent()) enter(given.getAsInt());
        else if (triesFirstGroup()) enter(Groups.FIRST);
        else find();
    }

    /**
     * Whether to send the call to group 1 without looking up the keyspace's group. The client does
     * not guess under load, when a wrong guess would get many calls refused.
     */
    private boolean triesFirstGroup() {
        return switch (mode) {
            case GUESSED ->
                    !core.isBatchingWorthwhile()
                            && core.routes().known(options.keyspace()).isEmpty();
            case BY_DIRECTORY -> true;
            case KNOWN, CONFIRMED, EXISTING -> false;
        };
    }

    private void find() {
        Routes routes = core.routes();
        String keyspace = options.keyspace();
        boolean asksAnew = mode == RoutingMode.CONFIRMED || mode == RoutingMode.EXISTING;
        await(asksAnew ? routes.confirmed(keyspace) : routes.of(keyspace), this::enter);
    }

    private void enter(int number) {
        if (refusals.containsKey(number)) {
            failed.accept(refusals.get(number));
            return;
        }
        group = core.routes().group(number);
        if (registrations.isPresent()) await(registrations.get().in(group), this::registered);
        else send();
    }

    private void registered(Registration there) {
        registrations.orElseThrow().registered(group, there);
        registration = Optional.of(there);
        send();
    }

    private <T> void await(SharedLookup<T> lookup, Consumer<T> then) {
        Optional<T> known = lookup.known();
        if (known.isPresent()) {
            then.accept(known.get());
            return;
        }
        SharedLookup<T>.Waiter waiting = lookup.new Waiter(deadlineNanos, then, this::lookupFailed);
        waiter = Optional.of(waiting);
        waiting.begin();
    }

    /** Handles a failed route lookup or, if the group is already known, a failed registration. */
    private void lookupFailed(KvException why) {
        if (group == null && firstGroupStandsIn(why)) enter(Groups.FIRST);
        else if (group == null || !reroutes(why)) failed.accept(why);
    }

    /**
     * Whether a call goes to group 1 although its keyspace no longer exists. All keyspaces of group
     * 1 share its leases and history, which therefore outlive them. False if the keyspace had its
     * own group.
     */
    private boolean firstGroupStandsIn(KvException why) {
        boolean isMissing =
                why.reason() == Reason.KEYSPACE_NOT_FOUND || why.reason() == Reason.INVALID;
        return isMissing
                && mode != RoutingMode.EXISTING
                && !core.routes().hadOwnGroup(options.keyspace());
    }

    private void send() {
        inCallerContext(this::makeCall);
        call.ifPresent(LoopTask::run);
    }

    private void makeCall() {
        try {
            call = Optional.of(maker.apply(this));
        } catch (KvException notSent) {
            failed.accept(notSent);
        }
    }

    @Override
    public boolean reroutes(KvException why) {
        if (options.group().isPresent()) return false;
        int asked = group.number();
        boolean isMissing = why.reason() == Reason.KEYSPACE_NOT_FOUND;
        // "Lease not found" may mean that the keyspace has moved to another group. A lease request
        // names no keyspace, so group 1 cannot report the move.
        boolean mayBeOld =
                asked == Groups.FIRST
                        && mode == RoutingMode.KNOWN
                        && why.reason() == Reason.LEASE_NOT_FOUND;
        if (!isMissing && !mayBeOld) return false;
        core.routes().invalidate(options.keyspace(), asked);
        boolean isNowhere =
                isMissing
                        && asked == Groups.FIRST
                        && core.routes().known(options.keyspace()).isEmpty();
        if (isNowhere || isCancelled || why.outcome() != Outcome.NOT_DONE) return false;
        refusals = new HashMap<>(refusals);
        // Let the call ask group 1 again: the group that it redirected to was deleted, and the
        // keyspace may have been recreated in group 1.
        if (asked != Groups.FIRST) refusals.remove(Groups.FIRST);
        refusals.put(asked, why);
        group = null;
        call = Optional.empty();
        find();
        return true;
    }

    /**
     * Runs an action on the call to the current group, if there is one. May be called from any
     * thread.
     */
    void onCurrentLeg(Consumer<C> action) {
        core.execute(() -> call.ifPresent(action));
    }

    @Override
    void cancel() {
        isCancelled = true;
        waiter.ifPresent(waiting -> waiting.cancel());
        call.ifPresent(LoopTask::cancelFromOutside);
    }

    @Override
    public GroupContext group() {
        return group;
    }

    @Override
    public Optional<Registration> registration() {
        return registration;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public long turn() {
        return turn;
    }
}
