package io.quorate.api.users;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.auth.Secrets;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.User;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.ListUsersResponse;
import io.quorate.v1.RevokeCertificateRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.util.Comparator;
import java.util.function.Function;

public record UsersService(AccountChanges changes) implements UsersGrpc.AsyncService {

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
    public void createKey(ApiKeyRequest request, StreamObserver<AccountsResponse> call) {
        String secret = Secrets.newApiKey();
        var change =
                new AccountChange.AddKey(
                        request.getName(), request.getKeyName(), Secrets.hashApiKey(secret));
        changes.submit(
                Permit.ofCall(), change, AccountsResponse.newBuilder().setApiKey(secret), call);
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
                (state, header) ->
                        Responses.send(call, describe(state.accounts()).setHeader(header).build()));
    }

    public static ListUsersResponse.Builder describe(Accounts accounts) {
        var response =
                ListUsersResponse.newBuilder()
                        .addAllRevokedCertificates(accounts.revokedCertificates());
        accounts.users().values().stream()
                .sorted(Comparator.comparing(User::name))
                .map(UsersService::describe)
                .forEach(response::addUsers);
        return response;
    }

    private static UserDescription describe(User user) {
        return UserDescription.newBuilder()
                .setName(user.name())
                .addAllRoles(user.roles())
                .setHasPassword(!user.passwordHash().isEmpty())
                .addAllKeyNames(user.apiKeys().keySet())
                .build();
    }
}
