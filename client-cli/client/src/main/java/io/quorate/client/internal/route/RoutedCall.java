package io.quorate.client.internal.route;

import io.quorate.client.core.Failure;
import io.quorate.client.core.Floors;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.CallerTask;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.Failures.NotSentException;
import io.quorate.client.internal.call.GroupHandle;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.Registration;
import io.quorate.wire.Partitioner;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Routes a call to the consensus group of its keyspace. If a group refuses the call because it does
 * not hold the keyspace, the call is sent to the group that holds it now. The call is never sent
 * twice to the same group, except to group 1, which stores the routing table. Runs on the client's
 * event loop.
 *
 * @param <C> the call within one group
 */
public final class RoutedCall<C extends LoopTask> extends CallerTask {

    private static final String NEEDS_PARTITION_KEY =
            "each partition of the keyspace has leases and revisions of its own:"
                    + " choose one with partitionOf(key), or with kvctl's --partition-key";

    private final String keyspace;
    private final OptionalInt given;
    private final RoutingMode mode;
    private final CallKeys keys;
    private final Optional<GroupRegistrations> registrations;
    private final Function<CallInGroup, C> maker;
    private final Consumer<Failure> failed;
    private long deadlineNanos;
    private Optional<PipelineOrder.Operation<?>> inPipeline = Optional.empty();
    private Map<Integer, Failure> refusals = Map.of();
    private Optional<C> call = Optional.empty();
    private GroupHandle group;

    /** The group that the keyspace's route names. That of a partition may have a higher number. */
    private int routed;

    /** The partitions that the call needs, if these are several. A member then merges them. */
    Optional<CallInGroup.Spread> spread = Optional.empty();

    /** The call's place in the order in which the client's calls began on the event loop. */
    long turn;

    /**
     * @param given the group to call; if empty, the client has to find the keyspace's group
     * @param registrations present if the client must first register for exactly-once writes
     * @param maker creates the call for one group; may throw a {@link NotSentException}
     * @param failed is called if the call fails before it is sent to a group, or while it is
     *     rerouted
     */
    public RoutedCall(
            ClientContext core,
            String keyspace,
            OptionalInt given,
            long deadlineNanos,
            RoutingMode mode,
            CallKeys keys,
            Optional<GroupRegistrations> registrations,
            Function<CallInGroup, C> maker,
            Consumer<Failure> failed) {
        super(core);
        this.keyspace = keyspace;
        this.given = given;
        this.mode = mode;
        this.keys = keys;
        this.registrations = registrations;
        this.maker = maker;
        this.failed = failed;
        this.deadlineNanos = deadlineNanos;
    }

    /** Makes the call wait for the earlier operations of its pipeline. Use it before it begins. */
    public RoutedCall<C> as(PipelineOrder.Operation<?> operation) {
        inPipeline = Optional.of(operation);
        return this;
    }

    @Override
    public void run() {
        if (core.isClosed()) {
            failed.accept(Failures.CLIENT_IS_CLOSED);
            return;
        }
        turn = core.routes.nextTurn();
        if (inPipeline.isPresent()) inPipeline.get().enqueue(turn);
        if (given.isPresent()) enter(given.getAsInt());
        else if (triesFirstGroup()) enter(Floors.FIRST_GROUP);
        else find();
    }

    /**
     * Whether to send the call to group 1, the default, without looking up the keyspace's group.
     * Under load the client looks the group up, because a wrong guess would get many calls refused.
     */
    private boolean triesFirstGroup() {
        return switch (mode) {
            case GUESSED -> !core.isBatchingWorthwhile() && core.routes.known(keyspace).isEmpty();
            case BY_DIRECTORY -> true;
            case KNOWN, CONFIRMED, EXISTING -> false;
        };
    }

    private void find() {
        boolean asksAnew = mode == RoutingMode.CONFIRMED || mode == RoutingMode.EXISTING;
        var lookup = asksAnew ? core.routes.confirmed(keyspace) : core.routes.of(keyspace);
        await(lookup, deadlineNanos, this::enter, this::lookupFailed);
    }

    private void enter(int number) {
        if (refusals.containsKey(number)) {
            failed.accept(refusals.get(number));
            return;
        }
        routed = number;
        Optional<Partitioner> partitioner =
                given.isPresent() ? Optional.empty() : core.routes.partitioner(number);
        spread = Optional.empty();
        if (partitioner.isPresent()) enterPartition(partitioner.get());
        else enterGroup(number);
    }

    /** A call for several partitions goes to any of them, so that all members share the merging. */
    private void enterPartition(Partitioner partitioner) {
        BitSet partitions = keys.in(partitioner);
        if (partitions.isEmpty()) {
            failed.accept(
                    new Failure(
                            Outcome.NOT_DONE,
                            Reason.UNSUPPORTED,
                            NEEDS_PARTITION_KEY,
                            LeaderHint.NONE));
        } else if (partitions.cardinality() == 1) {
            enterGroup(routed + partitions.nextSetBit(0));
        } else {
            spread = Optional.of(new CallInGroup.Spread(routed, partitioner, partitions));
            enterGroup(routed + ThreadLocalRandom.current().nextInt(partitioner.count()));
        }
    }

    private void enterGroup(int number) {
        group = core.routes.group(number);
        if (inPipeline.isEmpty()) register();
        else start(inPipeline.get().sendTo(number, deadlineNanos, this::registerBy));
    }

    private void registerBy(long laterDeadlineNanos) {
        deadlineNanos = laterDeadlineNanos;
        register();
    }

    private void register() {
        // No call across partitions is numbered, and its group is chosen by chance.
        var lookup = registrations.filter(all -> spread.isEmpty()).map(all -> all.in(group));
        if (lookup.isEmpty()) send(Optional.empty());
        else await(lookup.get(), deadlineNanos, this::registered, this::lookupFailed);
    }

    private void registered(Registration there) {
        registrations.orElseThrow().registered(group, there);
        send(Optional.of(there));
    }

    /**
     * Handles a failure before the call is sent. If the group is unknown, the lookup of the
     * keyspace's group failed. Otherwise the registration for exactly-once writes failed.
     */
    private void lookupFailed(Failure why) {
        if (group == null && firstGroupStandsIn(why)) enter(Floors.FIRST_GROUP);
        else if (group == null || !reroutes(why)) failed.accept(why);
    }

    /**
     * Whether a call whose keyspace was not found should go to group 1, the default group, instead
     * of failing. All keyspaces in group 1 share their leases and MVCC history, so calls about
     * leases or history still work after the keyspace is deleted. False if the keyspace had its own
     * group.
     */
    private boolean firstGroupStandsIn(Failure why) {
        boolean isMissing =
                why.reason() == Reason.KEYSPACE_NOT_FOUND || why.reason() == Reason.INVALID;
        return isMissing && mode != RoutingMode.EXISTING && !core.routes.hadOwnGroup(keyspace);
    }

    private void send(Optional<Registration> registration) {
        var leg = new CallInGroup(group, registration, deadlineNanos, Optional.of(this));
        try {
            inCallerContext(() -> call = Optional.of(maker.apply(leg)));
        } catch (NotSentException notSent) {
            failed.accept(notSent.failure);
        }
        call.ifPresent(this::start);
    }

    /** Sends the call on to another group if its keyspace has moved. Returns whether it did. */
    boolean reroutes(Failure why) {
        if (given.isPresent()) return false;
        int asked = routed;
        boolean isMissing = why.reason() == Reason.KEYSPACE_NOT_FOUND;
        // "Lease not found" from group 1 may mean that the cached route is stale, and
        // the keyspace is now in another group. A lease request names no keyspace, so
        // group 1 cannot redirect the request.
        boolean mayBeOld =
                asked == Floors.FIRST_GROUP
                        && mode == RoutingMode.KNOWN
                        && why.reason() == Reason.LEASE_NOT_FOUND;
        if (!isMissing && !mayBeOld) return false;
        core.routes.invalidate(keyspace, asked);
        boolean isNowhere =
                isMissing && asked == Floors.FIRST_GROUP && core.routes.known(keyspace).isEmpty();
        if (isNowhere || isCancelled || why.outcome() != Outcome.NOT_DONE) return false;
        refusals = new HashMap<>(refusals);
        // Let the call ask group 1 again. The group that just refused it was deleted
        // with its keyspace, and the keyspace may have been recreated in group 1.
        if (asked != Floors.FIRST_GROUP) refusals.remove(Floors.FIRST_GROUP);
        refusals.put(asked, why);
        group = null;
        call = Optional.empty();
        if (inPipeline.isPresent()) inPipeline.get().enqueue(turn);
        find();
        return true;
    }

    /** Runs an action on the call to the current group, if any. Any thread may call this. */
    public void onCurrentLeg(Consumer<C> action) {
        core.loop.execute(() -> call.ifPresent(action));
    }
}
