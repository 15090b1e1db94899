package io.quorate.client;

import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** How the client makes a call. Immutable, so many calls can share one. */
public final class RequestOptions {

    /** The shortest timeout. */
    public static final Duration TIMEOUT_MIN = Duration.ofMillis(1);

    /** The longest timeout. */
    public static final Duration TIMEOUT_MAX = Duration.ofHours(24);

    private static final RequestOptions DEFAULT =
            new RequestOptions(
                    Duration.ofSeconds(5),
                    Consistency.LINEARIZABLE,
                    "",
                    Optional.empty(),
                    OptionalInt.empty());

    private final long timeoutNanos;
    private final Consistency consistency;
    private final String keyspace;
    private final Optional<Fence> fence;
    private final OptionalInt group;
    private final RequestContext context;

    private RequestOptions(
            Duration timeout,
            Consistency consistency,
            String keyspace,
            Optional<Fence> fence,
            OptionalInt group) {
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a timeout is from 1 ms to 24 h, not " + timeout.toNanos() + " ns");
        }
        this.timeoutNanos = timeout.toNanos();
        this.consistency = consistency;
        this.keyspace = keyspace;
        this.fence = fence;
        this.group = group;
        var asked = RequestContext.newBuilder().setKeyspace(keyspace);
        ask(asked, consistency, timeout);
        fence.ifPresent(behind -> asked.setFence(behind.message()));
        this.context = asked.build();
    }

    private static void ask(
            RequestContext.Builder context, Consistency consistency, Duration timeout) {
        if (consistency instanceof Consistency.Linearizable) {
            context.setLevel(ConsistencyLevel.LINEARIZABLE);
        } else if (consistency instanceof Consistency.Eventual) {
            context.setLevel(ConsistencyLevel.EVENTUAL);
        } else if (consistency instanceof Consistency.AtRevision at) {
            context.setLevel(ConsistencyLevel.AT_REVISION).setAtRevision(at.revision());
        } else if (consistency instanceof Consistency.InSession session) {
            context.setLevel(ConsistencyLevel.SESSION)
                    .setSessionToken(session.token().bytes())
                    .addAllGuarantees(Wire.guarantees(session.guarantees()))
                    .setWaitMs(timeout.toMillis());
        } else if (consistency instanceof Consistency.Bounded bounded) {
            context.setLevel(ConsistencyLevel.BOUNDED)
                    .setMaxStalenessMs(bounded.staleness().toMillis());
        } else {
            throw new IllegalStateException("no way to ask for " + consistency);
        }
    }

    /** Five seconds, linearizable, the default keyspace. */
    public static RequestOptions defaults() {
        return DEFAULT;
    }

    /** The same, with a time limit for the whole call, retries included. */
    public RequestOptions withTimeout(Duration timeout) {
        return new RequestOptions(timeout, consistency, keyspace, fence, group);
    }

    /** The same, with a level for reads; writes are always linearizable. */
    public RequestOptions withConsistency(Consistency level) {
        return new RequestOptions(Duration.ofNanos(timeoutNanos), level, keyspace, fence, group);
    }

    /** The same, in a keyspace; empty: the default one. */
    public RequestOptions withKeyspace(String name) {
        return new RequestOptions(Duration.ofNanos(timeoutNanos), consistency, name, fence, group);
    }

    /**
     * The same with a fence. The cluster applies each write only if the fence's lock is still held
     * at that moment. Otherwise the write fails with {@code FENCE_STALE} and changes nothing.
     */
    public RequestOptions withFence(Fence behind) {
        return new RequestOptions(
                Duration.ofNanos(timeoutNanos), consistency, keyspace, Optional.of(behind), group);
    }

    /** The time limit of the whole call, in nanoseconds. */
    public long timeoutNanos() {
        return timeoutNanos;
    }

    /** The level of reads. */
    public Consistency consistency() {
        return consistency;
    }

    /** The same for calls that go to a given group, wherever their keyspace lives. */
    RequestOptions withGroup(int number) {
        if (number < Groups.FIRST)
            throw new IllegalArgumentException("groups are numbered from 1, not " + number);
        return new RequestOptions(
                Duration.ofNanos(timeoutNanos),
                consistency,
                keyspace,
                fence,
                OptionalInt.of(number));
    }

    /** The group of the calls; empty if the client has to find that of the keyspace. */
    OptionalInt group() {
        return keyspace.isEmpty() || keyspace.equals("default")
                ? OptionalInt.of(groupOrFirst())
                : group;
    }

    /** The group of calls that do not concern the keyspace. */
    int groupOrFirst() {
        return group.orElse(Groups.FIRST);
    }

    String keyspace() {
        return keyspace;
    }

    /** A context that names only the keyspace. */
    RequestContext place() {
        return RequestContext.newBuilder().setKeyspace(keyspace).build();
    }

    RequestContext context() {
        return context;
    }
}
