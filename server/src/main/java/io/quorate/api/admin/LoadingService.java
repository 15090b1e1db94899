package io.quorate.api.admin;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.auth.RightsSync;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceDump;
import io.quorate.call.Requests;
import io.quorate.call.SavedLeases;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Right;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.command.Version;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.table.LoadProgress;
import io.quorate.core.state.table.LoadTable;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpKeysResponse;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.DumpLeasesResponse;
import io.quorate.v1.HoldHistoryRequest;
import io.quorate.v1.HoldHistoryResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.LoadResponse;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SavedLease;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Dumps a keyspace and loads such a dump, preserving revisions and leases.
 *
 * @param own this node's state machine of the consensus group that stores the keyspace
 * @param first this node's state machine of group 1, which stores the cluster's metadata
 */
record LoadingService(
        GroupContext group, KeyValueMachine own, KeyValueMachine first, RightsSync sync)
        implements LoadingGrpc.AsyncService {

    /**
     * The most bytes of a load request that go into one log command. The first item is always
     * included, even if it is larger.
     */
    private static final int STEP_BYTES_MAX = 1 << 20;

    private static final Version REMOVED = new Version(Bytes.EMPTY, 0, 0, 0, 0);

    /**
     * Builds the response to a dump request from {@code view}, a snapshot of the store. {@code
     * owners} looks up the user who owns each lease. Runs in the thread pool for reads.
     */
    private interface Dump<T> {
        T read(
                ResponseHeader header,
                KeyValueView view,
                int keyspace,
                Supplier<SavedLeases> owners);
    }

    @Override
    public void dumpKeys(DumpKeysRequest request, StreamObserver<DumpKeysResponse> responses) {
        long wanted = request.getRevision();
        if (wanted < 0) throw GrpcErrors.invalid("the revision is over 2^63");
        Bytes after = Requests.bytes(request.getAfter());
        Requests.check(Limits.whyInvalidBound(after));
        Dump<DumpKeysResponse> page =
                (header, view, keyspace, _) -> {
                    Optional<LoadProgress> load = LoadTable.loading(view.store());
                    long at = wanted == 0 || load.isPresent() ? view.revision() : wanted;
                    long shown = load.map(progress -> progress.last().revision()).orElse(at);
                    return KeyspaceDump.keys(view.backTo(at), keyspace, at, after)
                            .setHeader(header.toBuilder().setRevision(shown))
                            .build();
                };
        dump(request.getContext(), wanted, responses, page);
    }

    @Override
    public void dumpLeases(
            DumpLeasesRequest request, StreamObserver<DumpLeasesResponse> responses) {
        Dump<DumpLeasesResponse> all =
                (header, view, keyspace, owners) ->
                        DumpLeasesResponse.newBuilder()
                                .setHeader(header)
                                .addAllLeases(KeyspaceDump.leases(view, keyspace, owners.get()))
                                .build();
        dump(request.getContext(), 0, responses, all);
    }

    private <T> void dump(
            RequestContext context, long revision, StreamObserver<T> responses, Dump<T> dump) {
        Permit permit = Permit.ofCall();
        ViewReads reads = group.reads();
        FailureCallback caller = group.names().failureCallback(responses);
        ViewReads.ViewReader reader =
                (header, view, keyspace) -> {
                    Supplier<SavedLeases> owners = ownersFor(permit, keyspace);
                    reads.onPool(
                            view,
                            caller,
                            valueView -> dump.read(header, valueView, keyspace, owners),
                            response -> Responses.send(responses, response));
                };
        var guard = new DumpGuard(this, permit, revision);
        reads.begin(ReadLevel.LINEARIZABLE, context.getKeyspace(), guard, caller, reader);
    }

    /**
     * Supplies the object that a dump uses to find the user who owns each lease. That object
     * reveals only the users that the caller may see. The supplier may be called on any thread.
     */
    private Supplier<SavedLeases> ownersFor(Permit permit, int keyspace) {
        Accounts accounts = accounts();
        Access all =
                permit.authorize(own, user -> user.has(Right.BACKUP) || user.has(Right.OPERATE));
        return all == Access.ALLOWED
                ? () -> new SavedLeases(accounts)
                : () -> SavedLeases.shownToTenant(accounts, keyspace);
    }

    private Accounts accounts() {
        return first.accounts().orNewer(own.accounts());
    }

    @Override
    public void holdHistory(
            HoldHistoryRequest request, StreamObserver<HoldHistoryResponse> responses) {
        Permit permit = Permit.ofCall();
        IntConsumer submit =
                keyspace -> {
                    if (!savesWhole())
                        throw GrpcErrors.unsupported(
                                ClusterVersion.neededFor(
                                        "a hold on history", ClusterVersion.WITH_WHOLE_SAVES));
                    var command =
                            new Command.HoldHistory(
                                    keyspace, request.getId(), request.getRelease());
                    group.writes()
                            .command(
                                    permit,
                                    command,
                                    responses,
                                    (_, at) ->
                                            HoldHistoryResponse.newBuilder()
                                                    .setHeader(group.headers().ofChange(at))
                                                    .build());
                };
        group.names().resolve(request.getContext().getKeyspace(), responses, submit);
    }

    /**
     * Whether the cluster version supports two features of keyspace dumps: protecting old revisions
     * from compaction, and restoring the owners of leases when a dump is loaded.
     *
     * <p>Each consensus group stores its own copy of the cluster version, but a new group's copy is
     * out of date until after its first election. So this method also reads the copy in the
     * metadata group (group 1), and uses the higher version.
     */
    private boolean savesWhole() {
        return Math.max(first.clusterVersion(), own.clusterVersion())
                >= ClusterVersion.WITH_WHOLE_SAVES;
    }

    /**
     * Checks that the caller may dump the keyspace, and that the requested revision can be read.
     * Revision 0 means the latest. A compacted revision can be read only if a {@code HoldHistory}
     * call has preserved it. The revision is not checked while a restore or import is loading data
     * into the consensus group.
     */
    private record DumpGuard(LoadingService service, Permit permit, long revision)
            implements ReadGuard {

        @Override
        public Access authorize(KeyValueMachine state, int keyspace) {
            return permit.authorize(state, user -> RequiredPermissions.mayDump(keyspace, user));
        }

        @Override
        public Optional<KeySpan> keys(int keyspace) {
            return revision == 0 ? Optional.of(KeySpan.ofKeyspace(keyspace)) : Optional.empty();
        }

        @Override
        public boolean admits(KeyValueMachine state, int keyspace, FailureCallback caller) {
            if (!allows(state, keyspace, caller)) return false;
            Optional<String> tooOld = service.whyTooOld();
            long first = Math.max(state.keptRevision(), state.jumps().readableFrom(revision));
            if (tooOld.isPresent()) caller.refused(GrpcErrors.invalid(tooOld.get()));
            else if (revision == 0 || state.loading().isPresent()) return true;
            else if (revision > state.revision())
                caller.failed(new Failure.FutureRevision(revision, state.revision()));
            else if (revision < first) caller.failed(new Failure.Compacted(revision, first));
            else return true;
            return false;
        }
    }

    private Optional<String> whyTooOld() {
        int needed = ClusterVersion.WITH_TENANTS;
        return first.clusterVersion() < needed
                ? Optional.of(ClusterVersion.neededFor("copying a keyspace", needed))
                : Optional.empty();
    }

    @Override
    public void load(LoadRequest request, StreamObserver<LoadResponse> responses) {
        if (!request.hasLeases() || !accounts().isEnabled()) {
            submit(request, responses);
            return;
        }
        // A lease's owner may be a user who was just created. So first catch up with group 1, which
        // stores the users.
        Runnable inCall = Context.current().wrap(() -> submit(request, responses));
        sync.catchUp(
                request.getSerializedSize(),
                isCurrent -> {
                    if (isCurrent) Responses.checked(responses, inCall);
                    else Responses.fail(responses, group.failures().of(new Failure.NotConfirmed()));
                });
    }

    private void submit(LoadRequest request, StreamObserver<LoadResponse> responses) {
        Permit permit = Permit.ofCall();
        IntConsumer submit =
                keyspace -> {
                    Requests.check(whyTooOld());
                    var command =
                            new Command.Load(
                                    keyspace,
                                    request.getSource(),
                                    request.getBaseRevision(),
                                    step(request, permit, keyspace));
                    group.writes().command(permit, command, responses, this::loaded);
                };
        group.names().resolve(request.getContext().getKeyspace(), responses, submit);
    }

    private LoadStep step(LoadRequest request, Permit permit, int keyspace) {
        return switch (request.getStepCase()) {
            case BEGIN -> new LoadStep.Begin();
            case KEYS ->
                    new LoadStep.BaseKeys(
                            fitting(request.getKeys().getKvsList(), LoadingService::key));
            case EVENTS ->
                    new LoadStep.Events(
                            fitting(request.getEvents().getEventsList(), LoadingService::event));
            case LEASES -> leases(request.getLeases(), permit, keyspace);
            case FINISH -> new LoadStep.Finish(request.getFinish().getRevision());
            case STEP_NOT_SET -> throw GrpcErrors.invalid("the request has no step");
        };
    }

    /** Converts the longest prefix of {@code items} that fits in one log command. */
    private static <W extends MessageLite, T> List<T> fitting(
            List<W> items, Function<W, T> convert) {
        List<T> taken = new ArrayList<>();
        long bytes = 0;
        for (W item : items) {
            bytes += item.getSerializedSize();
            if (taken.size() == Limits.ENTRY_KEYS_MAX
                    || (bytes > STEP_BYTES_MAX && !taken.isEmpty())) break;
            taken.add(convert.apply(item));
        }
        return taken;
    }

    private static KeyVersion key(KeyValue kv) {
        Version version =
                kv.getVersion() == 0
                        ? REMOVED
                        : new Version(
                                Payloads.fromWire(kv.getValue()),
                                kv.getModRevision(),
                                kv.getCreateRevision(),
                                kv.getVersion(),
                                kv.getLease());
        return new KeyVersion(Payloads.fromWire(kv.getKey()), version);
    }

    private static LoadStep.Event event(LoadRequest.Event event) {
        KeyValue kv = event.getKv();
        Optional<Bytes> value =
                kv.getVersion() == 0
                        ? Optional.empty()
                        : Optional.of(Payloads.fromWire(kv.getValue()));
        return new LoadStep.Event(
                kv.getModRevision(),
                event.getPosition(),
                Payloads.fromWire(kv.getKey()),
                value,
                kv.getLease());
    }

    private LoadStep leases(LoadRequest.Leases step, Permit permit, int keyspace) {
        SavedLeases owners =
                permit.authorize(own, user -> user.has(Right.OPERATE)) == Access.ALLOWED
                        ? new SavedLeases(accounts())
                        : SavedLeases.ofTenant(accounts(), keyspace);
        Function<SavedLease, LoadStep.SavedLease> convert =
                savesWhole()
                        ? lease -> owners.fromWire(lease, step.getDefaultUser())
                        : lease ->
                                new LoadStep.SavedLease(
                                        lease.getId(), Requests.nanos(lease.getTtlMs()));
        return new LoadStep.Leases(fitting(step.getLeasesList(), convert));
    }

    private LoadResponse loaded(Outcome outcome, ReplicaPosition position) {
        if (!(outcome instanceof Outcome.Loaded(int done)))
            throw new InvariantViolation("a step of a load came out as " + outcome);
        return LoadResponse.newBuilder()
                .setHeader(group.headers().ofChange(position))
                .setDone(done)
                .build();
    }

    static io.quorate.v1.LoadProgress toWire(LoadProgress load) {
        return io.quorate.v1.LoadProgress.newBuilder()
                .setSource(load.source())
                .setBaseRevision(load.base())
                .setRevision(load.last().revision())
                .build();
    }
}
