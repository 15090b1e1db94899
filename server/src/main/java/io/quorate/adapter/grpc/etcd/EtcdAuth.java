package io.quorate.adapter.grpc.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.core.access.User;
import io.quorate.etcd.Etcd;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.AuthStatusRequest;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.ListRolesRequest;
import io.quorate.v1.ListRolesResponse;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.ListUsersResponse;
import io.quorate.v1.Right;
import io.quorate.v1.RoleDescription;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of etcd's Auth service, over Quorate's users and roles. On the loop. */
final class EtcdAuth {

    private static final Status ENABLE_FIRST =
            Status.FAILED_PRECONDITION.withDescription(
                    "users are off: turn them on with 'kvctl auth enable' first");

    private EtcdAuth() {}

    static CompletableFuture<Etcd.AuthenticateResponse> authenticate(
            EtcdCall call, Etcd.AuthenticateRequest request) {
        var signIn =
                SignInRequest.newBuilder()
                        .setUser(request.getName())
                        .setPassword(request.getPassword())
                        .build();
        return call.ask(AuthGrpc.getSignInMethod(), signIn)
                .thenApply(
                        signedIn ->
                                Etcd.AuthenticateResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .setToken(signedIn.getToken())
                                        .build());
    }

    static CompletableFuture<Etcd.AuthStatusResponse> authStatus(EtcdCall call) {
        return call.ask(AuthGrpc.getStatusMethod(), AuthStatusRequest.getDefaultInstance())
                .thenApply(
                        status ->
                                Etcd.AuthStatusResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .setEnabled(status.getEnabled())
                                        .build());
    }

    /** Users are on already. As in etcd, a caller without a credential may then do nothing. */
    static CompletableFuture<Etcd.HeaderResponse> enable(EtcdCall call) {
        return user(call, User.ANONYMOUS)
                .thenCompose(
                        anonymous -> {
                            var revoked = completedFuture(EtcdApi.response(call.node().header()));
                            for (String role : anonymous.getRolesList())
                                revoked =
                                        revoked.thenCompose(
                                                _ -> revokeRole(call, User.ANONYMOUS, role));
                            return revoked;
                        });
    }

    static CompletableFuture<Etcd.HeaderResponse> disable(EtcdCall call) {
        return EtcdErrors.recover(
                        call.ask(
                                        AuthGrpc.getDisableMethod(),
                                        DisableAuthRequest.getDefaultInstance())
                                .thenCompose(done -> call.applied(done.getHeader())),
                        ErrorReason.USERS_OFF,
                        call.node()::header)
                .thenApply(EtcdApi::response);
    }

    static CompletableFuture<Etcd.HeaderResponse> addUser(
            EtcdCall call, Etcd.UserPasswordRequest request) {
        var add =
                AddUserRequest.newBuilder()
                        .setName(request.getName())
                        .setPassword(request.getPassword());
        return change(call, UsersGrpc.getAddMethod(), add.build(), EtcdError.USER_EXISTS);
    }

    static CompletableFuture<Etcd.HeaderResponse> deleteUser(
            EtcdCall call, Etcd.NameRequest request) {
        return change(
                call,
                UsersGrpc.getDeleteMethod(),
                UserRequest.newBuilder().setName(request.getName()).build(),
                EtcdError.USER_NOT_FOUND);
    }

    static CompletableFuture<Etcd.HeaderResponse> setPassword(
            EtcdCall call, Etcd.UserPasswordRequest request) {
        var set =
                SetPasswordRequest.newBuilder()
                        .setName(request.getName())
                        .setPassword(request.getPassword());
        return change(
                call, UsersGrpc.getSetPasswordMethod(), set.build(), EtcdError.USER_NOT_FOUND);
    }

    static CompletableFuture<Etcd.HeaderResponse> grantRole(
            EtcdCall call, Etcd.UserGrantRoleRequest request) {
        var grant =
                UserRoleRequest.newBuilder().setName(request.getUser()).setRole(request.getRole());
        return user(call, request.getUser())
                .thenCompose(
                        _ ->
                                change(
                                        call,
                                        UsersGrpc.getGrantRoleMethod(),
                                        grant.build(),
                                        EtcdError.ROLE_NOT_FOUND));
    }

    static CompletableFuture<Etcd.HeaderResponse> revokeRole(
            EtcdCall call, String user, String role) {
        var revoke = UserRoleRequest.newBuilder().setName(user).setRole(role);
        return user(call, user)
                .thenCompose(
                        found -> {
                            if (!found.getRolesList().contains(role))
                                throw EtcdError.ROLE_NOT_GRANTED.exception();
                            return change(
                                    call,
                                    UsersGrpc.getRevokeRoleMethod(),
                                    revoke.build(),
                                    EtcdError.ROLE_NOT_GRANTED);
                        });
    }

    static CompletableFuture<Etcd.RolesResponse> getUser(EtcdCall call, Etcd.NameRequest request) {
        return user(call, request.getName())
                .thenApply(
                        user ->
                                Etcd.RolesResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .addAllRoles(user.getRolesList())
                                        .build());
    }

    static CompletableFuture<Etcd.UsersResponse> listUsers(EtcdCall call) {
        return EtcdErrors.recover(users(call), ErrorReason.USERS_OFF, List::of)
                .thenApply(
                        users ->
                                Etcd.UsersResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .addAllUsers(
                                                users.stream()
                                                        .map(UserDescription::getName)
                                                        .toList())
                                        .build());
    }

    static CompletableFuture<Etcd.RolesResponse> listRoles(EtcdCall call) {
        return EtcdErrors.recover(roles(call), ErrorReason.USERS_OFF, List::of)
                .thenApply(
                        roles ->
                                Etcd.RolesResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .addAllRoles(
                                                roles.stream()
                                                        .map(RoleDescription::getName)
                                                        .toList())
                                        .build());
    }

    static CompletableFuture<Etcd.HeaderResponse> addRole(EtcdCall call, Etcd.NameRequest request) {
        return change(
                call,
                RolesGrpc.getAddMethod(),
                RoleRequest.newBuilder().setName(request.getName()).build(),
                EtcdError.ROLE_EXISTS);
    }

    static CompletableFuture<Etcd.HeaderResponse> deleteRole(
            EtcdCall call, Etcd.RoleRequest request) {
        return change(
                call,
                RolesGrpc.getDeleteMethod(),
                RoleRequest.newBuilder().setName(request.getRole()).build(),
                EtcdError.ROLE_NOT_FOUND);
    }

    static CompletableFuture<Etcd.PermissionsResponse> getRole(
            EtcdCall call, Etcd.RoleRequest request) {
        return grants(call, request.getRole())
                .thenApply(
                        grants ->
                                Etcd.PermissionsResponse.newBuilder()
                                        .setHeader(call.node().header())
                                        .addAllPerm(Permissions.toEtcd(grants))
                                        .build());
    }

    /** It takes the place of the permission that the role has for the same keys. */
    static CompletableFuture<Etcd.HeaderResponse> grant(
            EtcdCall call, Etcd.RoleGrantPermissionRequest request) {
        Etcd.Permission permission = request.getPerm();
        List<RoleGrant> wanted = Permissions.toGrants(permission);
        List<Right> rights = wanted.stream().map(RoleGrant::getRight).toList();
        return grants(call, request.getName())
                .thenCompose(
                        held -> {
                            List<RoleGrant> surplus =
                                    Permissions.onKeys(
                                                    held,
                                                    permission.getKey(),
                                                    permission.getRangeEnd())
                                            .stream()
                                            .filter(grant -> !rights.contains(grant.getRight()))
                                            .toList();
                            var granted =
                                    change(
                                            call,
                                            RolesGrpc.getGrantMethod(),
                                            request.getName(),
                                            wanted);
                            return surplus.isEmpty()
                                    ? granted
                                    : granted.thenCompose(
                                            _ ->
                                                    change(
                                                            call,
                                                            RolesGrpc.getRevokeMethod(),
                                                            request.getName(),
                                                            surplus));
                        });
    }

    static CompletableFuture<Etcd.HeaderResponse> revoke(
            EtcdCall call, Etcd.RoleRevokePermissionRequest request) {
        return grants(call, request.getRole())
                .thenCompose(
                        held -> {
                            List<RoleGrant> named =
                                    Permissions.onKeys(
                                            held, request.getKey(), request.getRangeEnd());
                            if (named.isEmpty()) throw EtcdError.PERMISSION_NOT_GRANTED.exception();
                            return change(
                                    call, RolesGrpc.getRevokeMethod(), request.getRole(), named);
                        });
    }

    private static CompletableFuture<List<UserDescription>> users(EtcdCall call) {
        return call.ask(UsersGrpc.getListMethod(), ListUsersRequest.getDefaultInstance())
                .thenApply(ListUsersResponse::getUsersList);
    }

    private static CompletableFuture<List<RoleDescription>> roles(EtcdCall call) {
        return call.ask(RolesGrpc.getListMethod(), ListRolesRequest.getDefaultInstance())
                .thenApply(ListRolesResponse::getRolesList);
    }

    private static CompletableFuture<UserDescription> user(EtcdCall call, String name) {
        return whileOn(users(call))
                .thenApply(
                        users ->
                                users.stream()
                                        .filter(its -> its.getName().equals(name))
                                        .findAny()
                                        .orElseThrow(EtcdError.USER_NOT_FOUND::exception));
    }

    private static CompletableFuture<List<RoleGrant>> grants(EtcdCall call, String role) {
        return whileOn(roles(call))
                .thenApply(
                        roles ->
                                roles.stream()
                                        .filter(its -> its.getName().equals(role))
                                        .findAny()
                                        .orElseThrow(EtcdError.ROLE_NOT_FOUND::exception)
                                        .getGrantsList());
    }

    private static <T> CompletableFuture<T> whileOn(CompletableFuture<T> attempt) {
        return EtcdErrors.replace(attempt, ErrorReason.USERS_OFF, ENABLE_FIRST);
    }

    private static CompletableFuture<Etcd.HeaderResponse> change(
            EtcdCall call,
            MethodDescriptor<RoleGrantRequest, AccountsResponse> method,
            String role,
            List<RoleGrant> grants) {
        return change(
                call,
                method,
                RoleGrantRequest.newBuilder().setName(role).addAllGrants(grants).build(),
                EtcdError.ROLE_NOT_FOUND);
    }

    /**
     * @param ofName the error if the name is taken, or unknown
     */
    private static <Q extends Message> CompletableFuture<Etcd.HeaderResponse> change(
            EtcdCall call,
            MethodDescriptor<Q, AccountsResponse> method,
            Q request,
            EtcdError ofName) {
        var done = whileOn(call.ask(method, request));
        for (ErrorReason reason :
                List.of(ErrorReason.ACCOUNT_EXISTS, ErrorReason.ACCOUNT_NOT_FOUND))
            done = EtcdErrors.replace(done, reason, ofName.status());
        return done.thenCompose(its -> call.applied(its.getHeader())).thenApply(EtcdApi::response);
    }
}
