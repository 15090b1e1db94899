package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Routes;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.CreatePlacedKeyspaceRequest;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.ListKeyspacesResponse;
import io.quorate.v1.RecoverKeyspaceRequest;
import io.quorate.v1.RecoverKeyspaceResponse;
import io.quorate.v1.RepairKeyspaceRequest;
import io.quorate.v1.Replication;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Manages keyspaces. Each keyspace has its own keys and limits; {@link KvClient#keyspace} works in
 * one. A name is 1 to 64 of a-z, 0-9, '.', '_' and '-', and begins with a letter or a digit. Each
 * method throws a {@link KvException} if the operation failed or its outcome is unknown.
 */
public final class Keyspaces {

    private final KvClient client;

    /** Makes calls to group 1, which holds the directory of all keyspaces. */
    private final CallFactory directory;

    Keyspaces(KvClient client) {
        this.client = client;
        this.directory = client.inGroup(Groups.FIRST).calls;
    }

    /** Creates a keyspace. Fails with {@code KEYSPACE_EXISTS} if the name is taken. */
    public KeyspaceResult create(String name, KeyspaceLimits limits) {
        return result(created(KeyspacesGrpc.getCreateMethod(), creation(name, limits)));
    }

    /**
     * Creates a keyspace in a new consensus group, which has its own log, leader, revisions and
     * leases. Returns once the group accepts writes.
     *
     * @throws DoneException if the keyspace was created, but its group had no leader in time
     */
    public KeyspaceResult createInNewGroup(String name, KeyspaceLimits limits) {
        return createInNewGroup(name, limits, "");
    }

    /**
     * Creates a keyspace in a new group that runs the given consensus engine.
     *
     * @param engine its name, such as {@code raft}; empty: the engine of group 1
     */
    public KeyspaceResult createInNewGroup(String name, KeyspaceLimits limits, String engine) {
        return result(createTenant(name, limits, TenantSettings.DEFAULT.withEngine(engine)));
    }

    /**
     * Creates a keyspace in a new group that lives on only some of the members. The cluster chooses
     * them, and moves the replicas later: see {@link Placement}.
     *
     * @param copies how many members hold the group, from 1 to 7
     * @param engine as in {@link #createInNewGroup(String, KeyspaceLimits, String)}
     * @throws DoneException if the keyspace was created, but its group had no leader in time
     */
    public KeyspaceResult createPlaced(
            String name, KeyspaceLimits limits, int copies, String engine) {
        return result(
                createTenant(
                        name,
                        limits,
                        TenantSettings.DEFAULT.withCopies(copies).withEngine(engine)));
    }

    /**
     * Creates a keyspace in a new group, with all the settings that such a keyspace can have.
     *
     * @throws DoneException if the keyspace was created, but its group had no leader in time
     */
    public KeyspaceState createTenant(String name, KeyspaceLimits limits, TenantSettings settings) {
        return createTenant(creation(name, limits).toBuilder(), settings);
    }

    /**
     * Creates a keyspace that is spread over several placed groups, by a hash of its keys. Its
     * limits are divided among them. Returns once all accept writes.
     *
     * @param count how many partitions it has, from 2 to 128. That cannot be changed later
     * @param depth keys that are equal up to their n-th slash stay together; 0: the whole key
     *     counts
     * @param settings without a number of copies, each partition has three
     * @throws DoneException if the keyspace was created, but a group had no leader in time
     */
    public KeyspaceState createPartitioned(
            String name, KeyspaceLimits limits, int count, int depth, TenantSettings settings) {
        long deadline = System.nanoTime() + client.options().timeoutNanos();
        var request =
                CreatePlacedKeyspaceRequest.newBuilder()
                        .setKeyspace(creation(name, limits))
                        .setEngine(settings.engine())
                        .setCopies(settings.copies().orElse(0));
        request.getKeyspaceBuilder()
                .getLimitsBuilder()
                .setHistoryBytesMax(settings.historyBytesMax());
        request.getPartitioningBuilder().setCount(count).setDepth(depth);
        KeyspaceState made = created(KeyspacesGrpc.getCreatePlacedMethod(), request.build());
        return served(made, deadline);
    }

    /**
     * Like {@link #createTenant} and then {@link #beginLoad}, in one step. So the keyspace is never
     * open before its load is finished.
     */
    public KeyspaceLoader createLoading(
            String name,
            KeyspaceLimits limits,
            TenantSettings settings,
            String source,
            long baseRevision) {
        return createLoading(name, limits, settings, source, baseRevision, 0);
    }

    /**
     * Creates a loading keyspace whose revisions will also be above a floor. Without one, they are
     * above those that the source and this cluster have given out.
     *
     * @param revisionFloor the highest revision that clients have seen elsewhere, at most 2^52; or
     *     0
     */
    public KeyspaceLoader createLoading(
            String name,
            KeyspaceLimits limits,
            TenantSettings settings,
            String source,
            long baseRevision,
            long revisionFloor) {
        var request = creation(name, limits).toBuilder().setRevisionFloor(revisionFloor);
        request.getLoadingBuilder().setSource(source).setBaseRevision(baseRevision);
        KeyspaceState made = createTenant(request, settings);
        // A leader of an older release ignores the floor.
        if (revisionFloor != 0 && state(name).header().revision() < revisionFloor) {
            delete(name);
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "this cluster's release has no floor of revisions");
        }
        return new KeyspaceLoader(inGroupOf(made.keyspace()), source, baseRevision);
    }

    private KeyspaceState createTenant(
            CreateKeyspaceRequest.Builder keyspace, TenantSettings settings) {
        long deadline = System.nanoTime() + client.options().timeoutNanos();
        keyspace.getLimitsBuilder().setHistoryBytesMax(settings.historyBytesMax());
        KeyspaceState made =
                settings.copies().isPresent()
                        ? created(
                                KeyspacesGrpc.getCreatePlacedMethod(),
                                CreatePlacedKeyspaceRequest.newBuilder()
                                        .setKeyspace(keyspace)
                                        .setEngine(settings.engine())
                                        .setCopies(settings.copies().getAsInt())
                                        .build())
                        : created(
                                KeyspacesGrpc.getCreateInNewGroupMethod(),
                                CreateKeyspaceInNewGroupRequest.newBuilder()
                                        .setKeyspace(keyspace)
                                        .setEngine(settings.engine())
                                        .build());
        // A leader of an older release ignores both fields.
        if (made.historyBytesMax() != settings.historyBytesMax()
                || made.loading().isPresent() != keyspace.hasLoading()) {
            delete(keyspace.getName());
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "this cluster's release has no loads or limits on history");
        }
        return onceServed(made, deadline);
    }

    /**
     * Creates a leaderless keyspace, which accepts a write wherever W of its replicas are
     * reachable.
     *
     * @throws DoneException if the keyspace was created, but no member served it in time
     */
    public KeyspaceResult createQuorum(
            String name, KeyspaceLimits limits, QuorumSettings settings) {
        return createQuorum(name, limits, settings, List.of());
    }

    /**
     * Creates a leaderless keyspace on the given members. {@link #alter} can move it later.
     *
     * @param replicas the ids of the voting members that hold the replicas; empty: the cluster
     *     chooses. If the settings give a number of copies, the list must be that long
     * @throws DoneException if the keyspace was created, but no member served it in time
     */
    public KeyspaceResult createQuorum(
            String name, KeyspaceLimits limits, QuorumSettings settings, List<String> replicas) {
        long deadline = System.nanoTime() + client.options().timeoutNanos();
        var request =
                creation(name, limits).toBuilder()
                        .setReplication(Replication.QUORUM)
                        .setQuorum(QuorumWire.settings(settings))
                        .addAllReplicas(replicas)
                        .build();
        KeyspaceState made = created(KeyspacesGrpc.getCreateMethod(), request);
        // An older server ignores a request for counters or sets, and creates a plain quorum
        // keyspace. In that case, delete the keyspace and fail.
        Optional<Ring> ring = made.keyspace().ring();
        if (ring.isPresent() && ring.get().conflict() != settings.conflict()) {
            delete(name);
            throw KvException.notDone(
                    Reason.UNSUPPORTED, "this cluster's release has no counters or sets");
        }
        // A leader of an older release ignores the requested replicas. If the new keyspace was
        // placed on other members, delete the keyspace.
        List<String> placed = ring.map(Ring::replicas).orElse(replicas);
        if (!replicas.isEmpty() && !Set.copyOf(placed).equals(Set.copyOf(replicas))) {
            delete(name);
            throw KvException.notDone(
                    Reason.UNSUPPORTED,
                    "this cluster's release cannot create a keyspace on given members");
        }
        return result(onceServed(made, deadline));
    }

    private KeyspaceState onceServed(KeyspaceState made, long deadline) {
        var unused = served(made, deadline);
        return made;
    }

    /** Waits until a new keyspace answers, and returns how it describes itself. */
    private KeyspaceState served(KeyspaceState made, long deadline) {
        String name = made.keyspace().name();
        int group = made.keyspace().group();
        try {
            KvClient timed = client.withTimeoutNanos(deadline - System.nanoTime());
            return timed.inGroup(group).keyspaces().state(name);
        } catch (KvException why) {
            String facts =
                    "the keyspace exists, and its group "
                            + group
                            + " does not answer yet: "
                            + why.facts();
            var receipt = Optional.of(made.header().place());
            throw KvException.of(
                    new Failure(Outcome.DONE, why.reason(), facts, why.leader(), receipt));
        }
    }

    private static CreateKeyspaceRequest creation(String name, KeyspaceLimits limits) {
        var request = CreateKeyspaceRequest.newBuilder().setName(name);
        request.getLimitsBuilder()
                .setKeysMax(limits.keysMax().orElse(0))
                .setBytesMax(limits.bytesMax().orElse(0))
                .setValueBytesMax(limits.valueBytesMax().orElse(0));
        return request.build();
    }

    private <Q extends MessageLite> KeyspaceState created(
            MethodDescriptor<Q, KeyspaceResponse> method, Q request) {
        var made =
                directory
                        .request(
                                CallKind.WRITE,
                                method,
                                request,
                                response -> Reply.of(response.getHeader(), response))
                        .await();
        var route = Routes.routeOf(made.value().getKeyspace());
        client.execute(() -> client.core.routes.learn(route));
        return state(made.value());
    }

    /** Lists all keyspaces. */
    public KeyspaceList list() {
        var method = KeyspacesGrpc.getListMethod();
        var request = ListKeyspacesRequest.getDefaultInstance();
        return directory
                .request(CallKind.LINEARIZABLE_READ, method, request, Keyspaces::all)
                .await();
    }

    /** Describes one keyspace: its limits, and how much it holds. */
    public KeyspaceResult describe(String name) {
        return described(RoutingMode.BY_DIRECTORY, name).await();
    }

    /**
     * Prepares a request for the description of the client's own keyspace. The request goes to the
     * keyspace's group if the client has that group cached, and otherwise to group 1. Of a
     * partitioned keyspace, it describes the client's partition.
     */
    PreparedCall<KeyspaceResult> describeOwn() {
        return described(RoutingMode.GUESSED, MultiTxn.nameOf(client.options().keyspace()));
    }

    private PreparedCall<KeyspaceResult> described(RoutingMode mode, String name) {
        return described(mode, name, response -> result(state(response)));
    }

    private <T extends CallResult> PreparedCall<T> described(
            RoutingMode mode, String name, Function<KeyspaceResponse, T> reader) {
        var request = DescribeKeyspaceRequest.newBuilder().setName(name);
        request.getContextBuilder().setKnowsPartitions(true);
        if (client.options().context().getInPartition()
                || (mode == RoutingMode.GUESSED && client.options().partitionKey().isPresent()))
            request.getContextBuilder().setInPartition(true);
        var method = KeyspacesGrpc.getDescribeMethod();
        CallFactory calls = client.keyspace(name).calls;
        return calls.request(mode, CallKind.LINEARIZABLE_READ, method, request.build(), reader);
    }

    /**
     * Describes one keyspace, with the size of its history, the progress of its load, and its
     * partitions.
     */
    public KeyspaceState state(String name) {
        return described(RoutingMode.BY_DIRECTORY, name, Keyspaces::state).await();
    }

    /**
     * How a keyspace is partitioned; empty if it is not. This asks no partition, and the client
     * remembers the answer until a call finds the keyspace deleted.
     */
    public Optional<Partitioning> partitioning(String name) {
        Duration timeout = Duration.ofNanos(client.options().timeoutNanos());
        var options = RequestOptions.defaults().withTimeout(timeout).withKeyspace(name);
        // An eventual client also works with a member that has no leader.
        if (client.options().consistency().equals(Consistency.EVENTUAL))
            options = options.withConsistency(Consistency.EVENTUAL);
        return client.with(options).calls.partitioning().await();
    }

    private static KeyspaceState state(KeyspaceResponse response) {
        io.quorate.v1.Keyspace keyspace = response.getKeyspace();
        var load = keyspace.getLoading();
        var progress =
                new KeyspaceState.Progress(
                        load.getSource(), load.getBaseRevision(), load.getRevision());
        return new KeyspaceState(
                Wire.header(response.getHeader()),
                keyspace(keyspace),
                keyspace.getHistoryBytes(),
                keyspace.getLimits().getHistoryBytesMax(),
                keyspace.hasLoading() ? Optional.of(progress) : Optional.empty(),
                partitions(keyspace));
    }

    private static Optional<Partitions> partitions(io.quorate.v1.Keyspace keyspace) {
        if (keyspace.getPartitionsCount() == 0) return Optional.empty();
        List<Partitions.Partition> all =
                keyspace.getPartitionsList().stream()
                        .map(its ->
                                new Partitions.Partition(
                                        its.getGroup(),
                                        its.getKeys(),
                                        its.getBytes(),
                                        its.getRevision()))
                        .toList();
        return Optional.of(new Partitions(keyspace.getPartitioning().getDepth(), all));
    }

    /**
     * Writes a consensus keyspace as of one revision, in the format that {@code kvctl keyspace
     * restore} reads. The timeout limits each request. The stream is not closed.
     *
     * @throws KvException with {@code INVALID} for a quorum keyspace, with {@code KEYSPACE_LOADING}
     *     for a loading one, and with {@code COMPACTED} if a compaction passes the revision after
     *     the stream has stalled for five minutes, or the group has written 2 GiB
     */
    public SavedKeyspace save(String name, OutputStream out) throws IOException {
        KeyspaceState state = savable(name);
        Keyspace keyspace = state.keyspace();
        Runnable isStillThere =
                () -> {
                    if (savable(name).keyspace().id() != keyspace.id())
                        throw KvException.notDone(
                                Reason.KEYSPACE_NOT_FOUND, "it was deleted meanwhile");
                };
        return new KeyspaceDump(inGroupOf(keyspace)).save(state, out, isStillThere);
    }

    /**
     * Holds a consensus keyspace's history for a long read, until the result is closed. That needs
     * the rights of {@link #save}, cluster version 10, and a keyspace without partitions. If the
     * cluster refuses, the result holds nothing.
     */
    public HistoryHold holdHistory(Keyspace keyspace) {
        return new HistoryHold(inGroupOf(keyspace));
    }

    private KeyspaceState savable(String name) {
        KeyspaceState state = state(name);
        if (state.keyspace().ring().isPresent())
            throw KvException.invalid("a quorum keyspace has no revisions to save");
        if (state.loading().isPresent())
            throw KvException.notDone(
                    Reason.KEYSPACE_LOADING, "from " + state.loading().get().source());
        return state;
    }

    /**
     * Makes an empty keyspace with a group of its own loading. It then refuses other reads and
     * writes with {@code KEYSPACE_LOADING}. If it is loading from this source already, the load
     * begins again, and the keys stay.
     *
     * @param source names what is copied, in at most 200 ASCII characters
     * @param baseRevision the source's revision at which the keys are copied; not below the
     *     keyspace's own
     */
    public KeyspaceLoader beginLoad(Keyspace keyspace, String source, long baseRevision) {
        KeyspaceLoader loader = new KeyspaceLoader(inGroupOf(keyspace), source, baseRevision);
        loader.begin();
        return loader;
    }

    /** Continues a load that {@link #state} has shown. This call sends nothing. */
    public KeyspaceLoader continueLoad(Keyspace keyspace, KeyspaceState.Progress progress) {
        return new KeyspaceLoader(inGroupOf(keyspace), progress.source(), progress.baseRevision());
    }

    private KvClient inGroupOf(Keyspace keyspace) {
        return client.keyspace(keyspace.name()).inGroup(keyspace.group());
    }

    /** Changes the limits of a keyspace. A limit not set in {@code limits} stays as it is. */
    public KeyspaceResult alter(String name, KeyspaceLimits limits) {
        return alter(name, limits, RingAlteration.NONE);
    }

    /**
     * Changes the limits of a quorum keyspace, and starts to change its replicas, R or W. The
     * keyspace keeps serving. The change is complete when {@link #describe} shows a {@link Ring}
     * with an empty {@code target}, and with at least the {@code version} in this result.
     */
    public KeyspaceResult alter(String name, KeyspaceLimits limits, RingAlteration ring) {
        var request = alteration(name, limits).addAllReplicas(ring.replicas());
        ring.copies().ifPresent(request::setCopies);
        ring.r().ifPresent(request::setR);
        ring.w().ifPresent(request::setW);
        return result(change(name, KeyspacesGrpc.getAlterMethod(), request.build()));
    }

    /**
     * Like {@link #alter(String, KeyspaceLimits)}, and also sets the limit on the history of a
     * keyspace with a group of its own. History from before the keyspace had such a limit does not
     * count.
     *
     * @param historyBytesMax as in {@link TenantSettings}
     * @throws DoneException if a leader of an older release has changed only the other limits
     */
    public KeyspaceState alterTenant(String name, KeyspaceLimits limits, long historyBytesMax) {
        KeyspaceLimits.check(historyBytesMax);
        var request = alteration(name, limits).setHistoryBytesMax(historyBytesMax);
        KeyspaceState altered = change(name, KeyspacesGrpc.getAlterMethod(), request.build());
        if (altered.historyBytesMax() == historyBytesMax) return altered;
        throw KvException.of(
                new Failure(
                        Outcome.DONE,
                        Reason.UNSUPPORTED,
                        "this cluster's release has no limits on history,"
                                + " and has changed only the others",
                        LeaderHint.NONE,
                        Optional.of(altered.header().place())));
    }

    private static AlterKeyspaceRequest.Builder alteration(String name, KeyspaceLimits limits) {
        var request = AlterKeyspaceRequest.newBuilder().setName(name);
        limits.keysMax().ifPresent(request::setKeysMax);
        limits.bytesMax().ifPresent(request::setBytesMax);
        limits.valueBytesMax().ifPresent(request::setValueBytesMax);
        return request;
    }

    /**
     * Deletes a keyspace with all its keys, and ends the watches on them. If the keyspace has a
     * group of its own, that is deleted too.
     */
    public KeyspaceResult delete(String name) {
        var request = DeleteKeyspaceRequest.newBuilder().setName(name).build();
        KeyspaceResult deleted = result(change(name, KeyspacesGrpc.getDeleteMethod(), request));
        client.execute(() -> client.core.routes.deleted(name));
        return deleted;
    }

    /**
     * Runs anti-entropy in a quorum keyspace now. Returns when its replicas agree, or else shortly
     * before the timeout; the repair then continues in the background.
     */
    public RepairResult repair(String name) {
        long end =
                System.nanoTime() + client.options().timeoutNanos() - TimeUnit.SECONDS.toNanos(1);
        var request = RepairKeyspaceRequest.newBuilder().setName(name).build();
        PreparedCall<RepairResult> repair =
                client.keyspace(name)
                        .calls
                        .request(
                                RoutingMode.BY_DIRECTORY,
                                CallKind.LINEARIZABLE_READ,
                                KeyspacesGrpc.getRepairMethod(),
                                request,
                                QuorumWire::repaired);
        while (true) {
            RepairResult result = repair.await();
            if (result.agree() || System.nanoTime() - end >= 0) return result;
        }
    }

    /** Says what {@link #recoverWithDataLoss} would do, and changes nothing. */
    public RecoveryResult checkRecovery(String name) {
        return recover(CallKind.WAIT, RecoverKeyspaceRequest.newBuilder().setName(name));
    }

    /**
     * Makes a quorum keyspace stop waiting for removed replicas that do not answer. Writes that
     * only those replicas have are lost permanently. This can lose all of the keyspace's data. Of a
     * placed or partitioned keyspace, it begins the groups that have lost all replicas again,
     * empty.
     */
    public RecoveryResult recoverWithDataLoss(String name) {
        var request = RecoverKeyspaceRequest.newBuilder().setName(name).setAcceptDataLoss(true);
        return recover(CallKind.WRITE, request);
    }

    private RecoveryResult recover(CallKind kind, RecoverKeyspaceRequest.Builder request) {
        var method = KeyspacesGrpc.getRecoverMethod();
        return directory.request(kind, method, request.build(), Keyspaces::recovery).await();
    }

    private static RecoveryResult recovery(RecoverKeyspaceResponse response) {
        return new RecoveryResult(
                Wire.header(response.getHeader()),
                List.copyOf(response.getGivenUpList()),
                List.copyOf(response.getRemainingList()),
                List.copyOf(response.getAwaitedList()),
                List.copyOf(response.getLostGroupsList()),
                response.getIncomplete());
    }

    private <Q extends MessageLite> KeyspaceState change(
            String name, MethodDescriptor<Q, KeyspaceResponse> method, Q request) {
        return client.keyspace(name)
                .calls
                .request(
                        RoutingMode.BY_DIRECTORY, CallKind.WRITE, method, request, Keyspaces::state)
                .await();
    }

    private static KeyspaceResult result(KeyspaceState state) {
        return new KeyspaceResult(state.header(), state.keyspace());
    }

    private static KeyspaceList all(ListKeyspacesResponse response) {
        return new KeyspaceList(
                Wire.header(response.getHeader()),
                response.getKeyspacesList().stream().map(Keyspaces::keyspace).toList());
    }

    private static Keyspace keyspace(io.quorate.v1.Keyspace keyspace) {
        return new Keyspace(
                keyspace.getName(),
                keyspace.getId(),
                keyspace.getCreatedRevision(),
                keyspace.getKeys(),
                keyspace.getBytes(),
                keyspace.getLimits().getKeysMax(),
                keyspace.getLimits().getBytesMax(),
                keyspace.getLimits().getValueBytesMax(),
                Routes.groupNumber(keyspace.getGroup()),
                keyspace.hasRing()
                        ? Optional.of(QuorumWire.ring(keyspace.getRing()))
                        : Optional.empty(),
                condition(keyspace));
    }

    private static Keyspace.Condition condition(io.quorate.v1.Keyspace keyspace) {
        if (keyspace.getLost()) return Keyspace.Condition.LOST;
        return keyspace.getSizeUnknown() ? Keyspace.Condition.UNKNOWN : Keyspace.Condition.KNOWN;
    }
}
