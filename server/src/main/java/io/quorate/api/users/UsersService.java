package io.quorate.api.users;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.auth.Secrets;
import io.quorate.call.AccessErrors;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.StoredKey;
import io.quorate.core.access.User;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.ListUsersResponse;
import io.quorate.v1.RevokeCertificateRequest;
import io.quorate.v1.SetHomeRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.time.Duration;
import java.util.Comparator;
import java.util.function.Function;

public record UsersService(AccountChanges changes) implements UsersGrpc.AsyncService {

    private static final Duration KEY_LIFETIME_MAX = Duration.ofDays(36_525);

    @Override
    public void add(AddUserRequest request, StreamObserver<AccountsResponse> call) {
        Function<String, AccountChange> change =
                hash -> new AccountChange.AddUser(request.getName(), hash, request.getRolesList());
        changes.submit(Permit.ofCall(), request.getPassword(), change, call);
    }

    @Override
    public void delete(UserRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.DeleteUser(request.getName()), call);
    }

    @Override
    public void setPassword(SetPasswordRequest request, StreamObserver<AccountsResponse> call) {
        changes.setPassword(Permit.ofCall(), request.getName(), request.getPassword(), call);
    }

    @Override
    public void signOut(UserRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.SignOut(request.getName()), call);
    }

    @Override
    public void grantRole(UserRoleRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.GrantRole(request.getName(), request.getRole()), call);
    }

    @Override
    public void revokeRole(UserRoleRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.RevokeRole(request.getName(), request.getRole()), call);
    }

    @Override
    public void setHome(SetHomeRequest request, StreamObserver<AccountsResponse> call) {
        Permit permit = Permit.ofCall();
        changes.read(
                call,
                (state, _) ->
                        changes.submit(
                                permit,
                                new AccountChange.SetHome(
                                        request.getName(), home(request.getKeyspace(), state)),
                                call));
    }

    private static int home(String name, KeyValueMachine state) {
        if (state.clusterVersion() < ClusterVersion.WITH_TENANTS)
            throw GrpcErrors.unsupported(
                    ClusterVersion.neededFor("a home", ClusterVersion.WITH_TENANTS) + "; not done");
        if (name.isEmpty()) return User.NO_HOME;
        Requests.check(Keyspaces.whyInvalidName(name));
        Keyspace home =
                state.keyspaces().named(name).orElseThrow(() -> KeyspaceErrors.notFound(name));
        if (home.replication() == Keyspace.Replication.QUORUM)
            throw KeyspaceErrors.needsConsensus("owner");
        if (state.directory().named(name).flatMap(KeyspaceLocation::partition).isPresent())
            throw ApiError.UNSUPPORTED.notDone(
                    "a partitioned keyspace cannot be a home: grant a role the rights on it");
        return home.id();
    }

    @Override
    public void createKey(ApiKeyRequest request, StreamObserver<AccountsResponse> call) {
        String secret = Secrets.newApiKey();
        var key = new StoredKey(Secrets.hashApiKey(secret), expiryMillis(request.getTtlMs()));
        var change =
                new AccountChange.AddKey(request.getName(), request.getKeyName(), key.encode());
        var response = AccountsResponse.newBuilder().setApiKey(secret);
        if (request.getTtlMs() != 0) response.setApiKeyExpiresMs(key.expiresMillis());
        changes.submit(Permit.ofCall(), change, response, call);
    }

    private long expiryMillis(long ttlMs) {
        if (ttlMs == 0) return StoredKey.NEVER;
        if (ttlMs < 0 || ttlMs > KEY_LIFETIME_MAX.toMillis())
            throw GrpcErrors.invalid("an API key lasts at most 100 years, or for ever");
        if (changes.access().rights().clusterVersion() < ClusterVersion.WITH_SINGLE_SIGN_ON)
            throw AccessErrors.needsUpgrade("an API key that expires");
        return changes.access().clock().millis() + ttlMs;
    }

    @Override
    public void deleteKey(ApiKeyRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.DeleteKey(request.getName(), request.getKeyName()), call);
    }

    @Override
    public void revokeCertificate(
            RevokeCertificateRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.RevokeCertificate(request.getFingerprint()), call);
    }

    @Override
    public void list(ListUsersRequest request, StreamObserver<ListUsersResponse> call) {
        changes.read(
                call,
                (state, header) -> Responses.send(call, describe(state).setHeader(header).build()));
    }

    public static ListUsersResponse.Builder describe(KeyValueMachine state) {
        Accounts accounts = state.accounts();
        var response =
                ListUsersResponse.newBuilder()
                        .addAllRevokedCertificates(accounts.revokedCertificates());
        accounts.users().values().stream()
                .sorted(Comparator.comparing(User::name))
                .map(user -> describe(user, state))
                .forEach(response::addUsers);
        return response;
    }

    private static UserDescription describe(User user, KeyValueMachine state) {
        var described = UserDescription.newBuilder();
        if (user.hasHome())
            described.setHome(state.keyspaces().live(user.home()).map(Keyspace::name).orElse(""));
        user.apiKeys()
                .forEach((name, stored) -> {
                    long expires = StoredKey.decode(stored).expiresMillis();
                    if (expires != StoredKey.NEVER) described.putKeyExpiresMs(name, expires);
                });
        return described
                .setName(user.name())
                .addAllRoles(user.roles())
                .setHasPassword(user.hasPassword())
                .addAllKeyNames(user.apiKeys().keySet())
                .build();
    }
}
