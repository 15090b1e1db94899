package io.quorate.client;

import io.quorate.client.internal.call.MemberLinks;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** How the client makes a call. Immutable, so many calls can share one. */
public final class RequestOptions {

    /** The shortest timeout. */
    public static final Duration TIMEOUT_MIN = Duration.ofMillis(1);

    /** The longest timeout. */
    public static final Duration TIMEOUT_MAX = Duration.ofHours(24);

    private static final RequestOptions DEFAULT =
            new RequestOptions(
                    Duration.ofSeconds(5),
                    Optional.empty(),
                    "",
                    Optional.empty(),
                    OptionalInt.empty(),
                    Optional.empty(),
                    MemberLinks.ANY,
                    Optional.empty(),
                    false);

    private final Duration timeout;
    private final Optional<Consistency> consistency;
    private final String keyspace;
    private final Optional<Fence> fence;
    private final OptionalInt group;
    private final Optional<io.quorate.v1.QuorumOptions> quorum;
    private final String member;
    private final Optional<Bytes> partitionKey;
    private final boolean isInPartition;
    private final RequestContext context;

    /** The last result of {@link #inRing}, which calls with the same time left share. */
    private volatile RequestContext lastInRing = RequestContext.getDefaultInstance();

    private RequestOptions(
            Duration timeout,
            Optional<Consistency> consistency,
            String keyspace,
            Optional<Fence> fence,
            OptionalInt group,
            Optional<io.quorate.v1.QuorumOptions> quorum,
            String member,
            Optional<Bytes> partitionKey,
            boolean isInPartition) {
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a timeout is from 1 ms to 24 h, not " + timeout.toNanos() + " ns");
        }
        this.timeout = timeout;
        this.consistency = consistency;
        this.keyspace = keyspace;
        this.fence = fence;
        this.group = group;
        this.quorum = quorum;
        this.member = member;
        this.partitionKey = partitionKey;
        this.isInPartition = isInPartition;
        var asked =
                RequestContext.newBuilder()
                        .setKeyspace(keyspace)
                        .setInPartition(isInPartition)
                        .setKnowsPartitions(true);
        ask(asked, consistency(), timeout);
        quorum.ifPresent(asked::setQuorum);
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

    /** The defaults: a timeout of five seconds, linearizable reads, the default keyspace. */
    public static RequestOptions defaults() {
        return DEFAULT;
    }

    /** A copy with a timeout for the whole call, retries included. */
    public RequestOptions withTimeout(Duration timeout) {
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                group,
                quorum,
                member,
                partitionKey,
                isInPartition);
    }

    /** A copy with another timeout, clamped to the allowed range. */
    RequestOptions withTimeoutNanos(long nanos) {
        long atLeast = Math.max(TIMEOUT_MIN.toNanos(), nanos);
        return withTimeout(Duration.ofNanos(Math.min(TIMEOUT_MAX.toNanos(), atLeast)));
    }

    /** A copy with a consistency level for reads; writes are always linearizable. */
    public RequestOptions withConsistency(Consistency level) {
        return new RequestOptions(
                timeout,
                Optional.of(level),
                keyspace,
                fence,
                group,
                quorum,
                member,
                partitionKey,
                isInPartition);
    }

    /** A copy for another keyspace; an empty name means the default one. */
    public RequestOptions withKeyspace(String name) {
        return new RequestOptions(
                timeout,
                consistency,
                name,
                fence,
                group,
                quorum,
                member,
                partitionKey,
                isInPartition);
    }

    /**
     * A copy with a fence. The cluster applies each write only if the fence's lock is still held at
     * that moment. Otherwise the write fails with {@code FENCE_STALE} and changes nothing.
     */
    public RequestOptions withFence(Fence behind) {
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                Optional.of(behind),
                group,
                quorum,
                member,
                partitionKey,
                isInPartition);
    }

    /** A copy with R and W for a quorum keyspace. Other keyspaces reject writes that set R or W. */
    public RequestOptions withQuorum(QuorumOptions options) {
        boolean noContext = context.getQuorum().getNoContext();
        return with(QuorumWire.options(options).toBuilder().setNoContext(noContext).build());
    }

    /**
     * A copy whose results in a quorum keyspace may have {@link KeyContext#NONE}, which saves the
     * member time. A get's receipt then names no writes either. Use it only if no write will pass a
     * result's context, as where the last writer wins. Sessions and {@link Kv#resolve} still get
     * their contexts. Other keyspaces reject writes with this option.
     */
    public RequestOptions withoutContexts() {
        return with(context.getQuorum().toBuilder().setNoContext(true).build());
    }

    /** Undoes {@link #withoutContexts}. */
    RequestOptions withContexts() {
        if (!context.getQuorum().getNoContext()) return this;
        var rest = context.getQuorum().toBuilder().clearNoContext().build();
        // Even empty quorum options would make other kinds of keyspaces reject a write.
        var left = Optional.of(rest).filter(its -> its.getSerializedSize() > 0);
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                group,
                left,
                member,
                partitionKey,
                isInPartition);
    }

    /**
     * A copy of these options for a backup's read of a quorum keyspace. The read asks {@code r}
     * replicas. It records in the session's token exactly which writes those replicas have. {@link
     * MemberSnapshots#holds} can then check whether a single replica has all those writes.
     */
    public RequestOptions withBackupQuorum(int r) {
        var unconfirmed = QuorumWire.options(QuorumOptions.DEFAULT.withR(r).withBackgroundRepair());
        return with(unconfirmed.toBuilder().setForBackup(true).build());
    }

    /** A copy of these options for a write that replaces the values covered by a causal context. */
    RequestOptions replacing(KeyContext seen) {
        return with(context.getQuorum().toBuilder().setContext(seen.sealed().byteString()).build());
    }

    /** A copy in which a delete without a causal context first fetches the key's context. */
    RequestOptions askingForContext() {
        return with(context.getQuorum().toBuilder().setContextFirst(true).build());
    }

    private RequestOptions with(io.quorate.v1.QuorumOptions other) {
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                group,
                Optional.of(other),
                member,
                partitionKey,
                isInPartition);
    }

    /** The time limit of the whole call, in nanoseconds. */
    public long timeoutNanos() {
        return timeout.toNanos();
    }

    /**
     * The consistency level of reads; linearizable if none was set. Quorum keyspaces have another
     * default: if no level was set, they read from R replicas.
     */
    public Consistency consistency() {
        return consistency.orElse(Consistency.LINEARIZABLE);
    }

    /** A copy whose calls go to a given group, wherever their keyspace lives. */
    RequestOptions withGroup(int number) {
        return withGroup(number, false);
    }

    /** A copy for one group, which then answers for its partition alone. */
    RequestOptions withPartition(int group) {
        return withGroup(group, true);
    }

    private RequestOptions withGroup(int number, boolean isInPartition) {
        if (number < Groups.FIRST)
            throw new IllegalArgumentException("groups are numbered from 1, not " + number);
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                OptionalInt.of(number),
                quorum,
                member,
                partitionKey,
                isInPartition);
    }

    /** A copy in which only this member may answer member-specific calls, such as status calls. */
    RequestOptions withMember(String id) {
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                group,
                quorum,
                id,
                partitionKey,
                isInPartition);
    }

    /** A copy whose calls without keys go to the partition of this key. */
    RequestOptions withPartitionKey(Bytes key) {
        return new RequestOptions(
                timeout,
                consistency,
                keyspace,
                fence,
                group,
                quorum,
                member,
                Optional.of(key),
                isInPartition);
    }

    Optional<Bytes> partitionKey() {
        return partitionKey;
    }

    /** The id of the member that must answer a member-specific call, or {@link MemberLinks#ANY}. */
    String member() {
        return member;
    }

    /** The group that calls go to; empty if the client must look up the keyspace's group. */
    OptionalInt group() {
        return keyspace.isEmpty() || keyspace.equals("default")
                ? OptionalInt.of(groupOrFirst())
                : group;
    }

    /** For calls without a keyspace: the group in these options, or else group 1. */
    int groupOrFirst() {
        return group.orElse(Groups.FIRST);
    }

    String keyspace() {
        return keyspace;
    }

    /** A request context that names only the keyspace. */
    RequestContext place() {
        return RequestContext.newBuilder().setKeyspace(keyspace).build();
    }

    RequestContext context() {
        return context;
    }

    /**
     * The request context for a quorum keyspace. It gives the server half the call's remaining time
     * as a timeout, so that the client learns a write's outcome before the call times out.
     */
    RequestContext inRing(long deadlineNanos) {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        long timeoutMillis = Math.max(1, leftMillis / 2);
        RequestContext last = lastInRing;
        if (last.getQuorum().getTimeoutMs() == timeoutMillis) return last;
        var asked = context.toBuilder();
        if (consistency.isEmpty()) asked.clearLevel();
        asked.getQuorumBuilder().setTimeoutMs(timeoutMillis);
        RequestContext next = asked.build();
        lastInRing = next;
        return next;
    }

    /**
     * The options for a quorum keyspace, minus the causal context. Calls can share a batch only if
     * these are equal.
     */
    io.quorate.v1.QuorumOptions quorumWithoutContext() {
        var asked = context.getQuorum();
        return asked.getContext().isEmpty() ? asked : asked.toBuilder().clearContext().build();
    }
}
