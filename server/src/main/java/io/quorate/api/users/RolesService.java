package io.quorate.api.users;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.ListRolesRequest;
import io.quorate.v1.ListRolesResponse;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

public record RolesService(AccountChanges changes) implements RolesGrpc.AsyncService {

    private static final String ALL_KEYSPACES = "*";
    private static final String RIGHT_PREFIX = "RIGHT_";

    @Override
    public void add(RoleRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.AddRole(request.getName()), call);
    }

    @Override
    public void delete(RoleRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.DeleteRole(request.getName()), call);
    }

    @Override
    public void grant(RoleGrantRequest request, StreamObserver<AccountsResponse> call) {
        changeGrants(request, AccountChange.AddGrants::new, call);
    }

    @Override
    public void revoke(RoleGrantRequest request, StreamObserver<AccountsResponse> call) {
        changeGrants(request, AccountChange.RemoveGrants::new, call);
    }

    /** Changes a role's grants. Reads the state first, to resolve keyspace names to ids. */
    private void changeGrants(
            RoleGrantRequest request,
            BiFunction<String, List<Grant>, AccountChange> change,
            StreamObserver<AccountsResponse> call) {
        Permit permit = Permit.ofCall();
        changes.read(
                call,
                (state, _) -> {
                    List<Grant> grants =
                            request.getGrantsList().stream()
                                    .map(grant -> fromWire(grant, state))
                                    .toList();
                    changes.submit(permit, change.apply(request.getName(), grants), call);
                });
    }

    private static Grant fromWire(RoleGrant grant, KeyValueMachine state) {
        Right right = right(grant.getRight().name());
        String name = grant.getKeyspace();
        boolean isOfAll = name.equals(ALL_KEYSPACES) || (name.isEmpty() && !right.isOfKeys());
        return new Grant(
                right,
                isOfAll ? Grant.ALL_KEYSPACES : keyspace(name, state),
                Requests.bytes(grant.getStart()),
                Requests.bytes(grant.getEnd()));
    }

    private static Right right(String wireName) {
        for (Right right : Right.values()) {
            if (wireName.equals(RIGHT_PREFIX + right.name())) return right;
        }
        throw GrpcErrors.invalid("a grant has no right, or an unknown one");
    }

    private static int keyspace(String name, KeyValueMachine state) {
        if (name.isEmpty()) return Keyspaces.DEFAULT;
        Requests.check(Keyspaces.whyInvalidName(name));
        return state.keyspaces().named(name).orElseThrow(() -> KeyspaceErrors.notFound(name)).id();
    }

    @Override
    public void list(ListRolesRequest request, StreamObserver<ListRolesResponse> call) {
        changes.read(
                call,
                (state, header) -> Responses.send(call, describe(state).setHeader(header).build()));
    }

    public static ListRolesResponse.Builder describe(KeyValueMachine state) {
        Map<Integer, String> names = new HashMap<>(Map.of(Grant.ALL_KEYSPACES, ALL_KEYSPACES));
        state.keyspaces().all().forEach(keyspace -> names.put(keyspace.id(), keyspace.name()));
        var response = ListRolesResponse.newBuilder();
        for (var role : state.accounts().rolesIn(names::containsKey).entrySet()) {
            var wire = response.addRolesBuilder().setName(role.getKey());
            role.getValue().forEach(grant -> wire.addGrants(toWire(grant, names)));
        }
        return response;
    }

    private static RoleGrant toWire(Grant grant, Map<Integer, String> keyspaces) {
        return RoleGrant.newBuilder()
                .setRight(io.quorate.v1.Right.valueOf(RIGHT_PREFIX + grant.right().name()))
                .setKeyspace(grant.right().isOfKeys() ? keyspaces.get(grant.keyspace()) : "")
                .setStart(Payloads.toWire(grant.start()))
                .setEnd(Payloads.toWire(grant.endOrEmpty()))
                .build();
    }
}
