package io.quorate.api.kv;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.ClientWrite;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.auth.RightsSync;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.call.WireKeys;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.txn.TxnDriver;
import io.quorate.transport.Responses;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.Txn;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves transactions that span keyspaces. Of the consensus groups that store a transaction's
 * keyspaces, the lowest-numbered group coordinates the transaction. Runs on the event loop.
 *
 * @param first the state of the metadata group (group 1), which has the names of all keyspaces
 * @param directory supplies this node's newest copy of the map from keyspaces to their groups
 */
public record MultiTxns(
        GroupContext group,
        KeyValueMachine first,
        Supplier<Directory> directory,
        RightsSync sync,
        TxnDriver txns) {

    static String keyspace(MultiTxnPart part) {
        return part.getKeyspace().isEmpty() ? Keyspaces.DEFAULT_NAME : part.getKeyspace();
    }

    /**
     * Runs a transaction. If this node's copy of the cluster's metadata rules the transaction out,
     * for example because a keyspace is unknown, that copy may just be stale. So the node brings
     * its copy up to date and checks again before it refuses the transaction.
     */
    void run(Permit permit, MultiTxnRequest request, StreamObserver<MultiTxnResponse> responses) {
        check(request);
        if (whyNotHere(request).isEmpty()) {
            submit(permit, request, responses);
            return;
        }
        Consumer<Boolean> retry =
                isCurrent -> {
                    Optional<StatusRuntimeException> refusal = whyNotHere(request);
                    if (refusal.isEmpty()) submit(permit, request, responses);
                    else if (isCurrent) throw refusal.get();
                    else throw group.failures().of(new Failure.NotConfirmed());
                };
        Context call = Context.current();
        sync.catchUp(isCurrent ->
                Responses.checked(responses, call.wrap(() -> retry.accept(isCurrent))));
    }

    private static void check(MultiTxnRequest request) {
        if (request.getPartsCount() < 1 || request.getPartsCount() > Limits.TXN_TOTAL_MAX)
            throw GrpcErrors.invalid("a transaction has 1 to " + Limits.TXN_TOTAL_MAX + " parts");
        if (request.getContext().hasFence())
            throw GrpcErrors.invalid(
                    "a transaction across keyspaces has no fence:"
                            + " compare the create revision of the lock's key");
        if (request.getContext().hasQuorum())
            throw GrpcErrors.invalid("R, W and contexts are only for quorum keyspaces");
        Set<String> names = new HashSet<>();
        for (MultiTxnPart part : request.getPartsList()) {
            if (!names.add(keyspace(part)))
                throw GrpcErrors.invalid("keyspace '" + keyspace(part) + "' has two parts");
            Txn txn = part.getTxn();
            if (txn.getComparesCount() + txn.getSuccessCount() + txn.getFailureCount() == 0)
                throw GrpcErrors.invalid("the part in keyspace '" + keyspace(part) + "' is empty");
        }
    }

    private Optional<StatusRuntimeException> whyNotHere(MultiTxnRequest request) {
        if (first.clusterVersion() < ClusterVersion.WITH_MULTI_TXNS) {
            return Optional.of(
                    GrpcErrors.unsupported(
                            "transactions across keyspaces need cluster version "
                                    + ClusterVersion.WITH_MULTI_TXNS
                                    + ": finish the upgrade; not done"));
        }
        for (MultiTxnPart part : request.getPartsList()) {
            String name = keyspace(part);
            if (directory.get().named(name).flatMap(KeyspaceLocation::ring).isPresent())
                return Optional.of(
                        KeyspaceErrors.needsConsensus(
                                "part in a transaction, as '" + name + "' would have"));
            if (place(name).isEmpty()) return Optional.of(KeyspaceErrors.notFound(name));
        }
        MultiTxnParts parts = parts(request);
        for (GroupId part : parts.groups()) {
            if (directory.get().isLost(part))
                return directory.get().find(part).map(KeyspaceErrors::lost);
        }
        if (parts.coordinator().equals(group.failures().group())) return Optional.empty();
        return Optional.of(
                KeyspaceErrors.coordinatedBy(parts.coordinator(), parts.firstKeyspace()));
    }

    /**
     * Finds a keyspace's group and id; empty if the keyspace does not exist.
     *
     * <p>Looks in {@code directory} first, and then in {@code first}, this node's replica of the
     * metadata group (group 1). That replica is trusted only for keyspaces that group 1 itself
     * stores. It can be stale: while it replays its log after a restart, it can still list deleted
     * keyspaces of other groups.
     */
    private Optional<MultiTxnParts.Place> place(String name) {
        Optional<KeyspaceLocation> elsewhere = directory.get().named(name);
        if (elsewhere.isPresent())
            return elsewhere.map(location ->
                    new MultiTxnParts.Place(
                            location.group(),
                            location.keyspace().id(),
                            location.partition().map(WireKeys::partitioner)));
        return first.keyspaces()
                .named(name)
                .filter(_ -> first.directory().named(name).isEmpty())
                .map(keyspace ->
                        new MultiTxnParts.Place(GroupId.FIRST, keyspace.id(), Optional.empty()));
    }

    private MultiTxnParts parts(MultiTxnRequest request) {
        var places =
                request.getPartsList().stream().map(part -> place(keyspace(part)).orElseThrow());
        return new MultiTxnParts(request, places.toList());
    }

    private void submit(
            Permit permit, MultiTxnRequest request, StreamObserver<MultiTxnResponse> responses) {
        ResponseHeaders headers = group.headers();
        Optional<SessionTokenState> session = headers.session(request.getContext());
        MultiTxnParts parts = parts(request);
        Command.MultiTxn command = parts.command();
        Requests.check(Limits.whyInvalid(command));
        var write =
                new ClientWrite<>(
                        KvRequests.numbered(command, request.getContext()),
                        parts::matches,
                        (outcome, position) -> parts.response(outcome, position, headers, session));
        // This write only starts the two-phase commit. The call to txns.begin() wraps the write, so
        // that the response to the client is delayed until the whole transaction has ended.
        ReplicaInput.Write input = group.writes().toInput(permit, write, responses);
        group.mailbox().post(txns.begin(group.failures().group(), input));
    }
}
