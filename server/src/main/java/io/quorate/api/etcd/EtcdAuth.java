package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.function.Predicate.not;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.quorate.api.users.RolesService;
import io.quorate.api.users.UsersService;
import io.quorate.call.EtcdError;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.User;
import io.quorate.etcd.Etcd;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.ListRolesRequest;
import io.quorate.v1.ListRolesResponse;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.Right;
import io.quorate.v1.RoleDescription;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Implements etcd's calls for users and roles on top of Quorate's own API. Quorate represents
 * callers without credentials by a user named "anonymous". That user and its role are left out of
 * the lists that etcd clients get. Runs on the event loop.
 */
final class EtcdAuth {

    private EtcdAuth() {}

    /**
     * Adds a user. Quorate creates the user root by itself as soon as an etcd client begins to set
     * up users or roles (see {@link AuthSwitch}). So if the client adds root before it enables
     * authentication, the call only sets root's password.
     */
    static CompletableFuture<Etcd.HeaderResponse> addUser(
            EtcdCall call, Etcd.UserPasswordRequest request) {
        String name = request.getName();
        boolean isRoot = name.equals(User.ROOT) && AuthSwitch.isOpen(call);
        boolean hasPassword = !request.getPassword().isEmpty();
        boolean givesFirstPassword =
                hasPassword
                        && AuthSwitch.accounts(call)
                                .named(name)
                                .filter(not(User::hasPassword))
                                .isPresent();
        if (isRoot && (givesFirstPassword || isUnaddedRoot(AuthSwitch.accounts(call), name)))
            return storePassword(call, request);
        var add = AddUserRequest.newBuilder().setName(name).setPassword(request.getPassword());
        var added = change(call, UsersGrpc.getAddMethod(), add.build(), EtcdError.USER_EXISTS);
        return isRoot && !hasPassword
                ? added.thenCompose(_ -> storePassword(call, request))
                : added;
    }

    /**
     * Whether {@code name} is an automatically created root user that is still hidden from etcd
     * clients. Root stays hidden until a client adds it or enables authentication. If root were
     * visible earlier, the clients' setup scripts would skip adding it.
     *
     * <p>An empty password hash shows that no client has added root, because adding root always
     * stores a hash ({@link User#NO_PASSWORD} if there is no password).
     */
    private static boolean isUnaddedRoot(Accounts accounts, String name) {
        return name.equals(User.ROOT)
                && (!accounts.isEnabled() || accounts.isOpen())
                && accounts.named(name).filter(root -> root.passwordHash().isEmpty()).isPresent();
    }

    /**
     * Whether etcd clients can see this user. The automatically created root is hidden until a
     * client adds it or enables authentication.
     */
    static boolean hasUser(Accounts accounts, String name) {
        return accounts.named(name).isPresent() && !isUnaddedRoot(accounts, name);
    }

    private static void refuseUnaddedRoot(EtcdCall call, String name) {
        if (isUnaddedRoot(AuthSwitch.accounts(call), name))
            throw EtcdError.USER_NOT_FOUND.exception();
    }

    static CompletableFuture<Etcd.HeaderResponse> deleteUser(
            EtcdCall call, Etcd.NameRequest request) {
        refuseUnaddedRoot(call, request.getName());
        var user = UserRequest.newBuilder().setName(request.getName()).build();
        return change(call, UsersGrpc.getDeleteMethod(), user, EtcdError.USER_NOT_FOUND);
    }

    static CompletableFuture<Etcd.HeaderResponse> setPassword(
            EtcdCall call, Etcd.UserPasswordRequest request) {
        refuseUnaddedRoot(call, request.getName());
        return storePassword(call, request);
    }

    private static CompletableFuture<Etcd.HeaderResponse> storePassword(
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
        var method = UsersGrpc.getGrantRoleMethod();
        return user(call, request.getUser())
                .thenCompose(_ -> change(call, method, grant.build(), EtcdError.ROLE_NOT_FOUND));
    }

    static CompletableFuture<Etcd.HeaderResponse> revokeRole(
            EtcdCall call, String user, String role) {
        var revoke = UserRoleRequest.newBuilder().setName(user).setRole(role);
        var method = UsersGrpc.getRevokeRoleMethod();
        return user(call, user)
                .thenCompose(found -> {
                    if (!found.getRolesList().contains(role))
                        throw EtcdError.ROLE_NOT_GRANTED.exception();
                    return change(call, method, revoke.build(), EtcdError.ROLE_NOT_GRANTED);
                });
    }

    static CompletableFuture<Etcd.RolesResponse> getUser(EtcdCall call, Etcd.NameRequest request) {
        return user(call, request.getName())
                .thenApply(user -> rolesResponse(call, user.getRolesList()));
    }

    private static Etcd.RolesResponse rolesResponse(EtcdCall call, List<String> roles) {
        return Etcd.RolesResponse.newBuilder().setHeader(call.header()).addAllRoles(roles).build();
    }

    static CompletableFuture<Etcd.UsersResponse> listUsers(EtcdCall call) {
        var response = Etcd.UsersResponse.newBuilder();
        return users(call)
                .thenApply(users -> users.stream().map(UserDescription::getName))
                .thenApply(names -> names.filter(not(User.ANONYMOUS::equals)).toList())
                .thenApply(names -> response.setHeader(call.header()).addAllUsers(names).build());
    }

    static CompletableFuture<Etcd.RolesResponse> listRoles(EtcdCall call) {
        return roles(call)
                .thenApply(roles -> roles.stream().map(RoleDescription::getName))
                .thenApply(names -> names.filter(not(AccountEditor.UNRESTRICTED_ROLE::equals)))
                .thenApply(names -> rolesResponse(call, names.toList()));
    }

    static CompletableFuture<Etcd.HeaderResponse> addRole(EtcdCall call, Etcd.NameRequest request) {
        if (request.getName().equals(AccountEditor.ROOT_ROLE) && AuthSwitch.isOpen(call))
            return unchanged(call);
        var role = RoleRequest.newBuilder().setName(request.getName()).build();
        return change(call, RolesGrpc.getAddMethod(), role, EtcdError.ROLE_EXISTS);
    }

    /**
     * Deletes a role.
     *
     * <p>Before an etcd client has enabled authentication, the role "root" is not really deleted,
     * because anonymous callers get their full access from it. Instead, the role is revoked from
     * all users that etcd clients can see.
     */
    static CompletableFuture<Etcd.HeaderResponse> deleteRole(
            EtcdCall call, Etcd.RoleRequest request) {
        String role = request.getRole();
        if (role.equals(AccountEditor.ROOT_ROLE) && AuthSwitch.isOpen(call)) {
            CompletableFuture<Etcd.HeaderResponse> revoked = unchanged(call);
            for (User user : AuthSwitch.accounts(call).users().values()) {
                if (!user.caller().isAnonymous()
                        && !isUnaddedRoot(AuthSwitch.accounts(call), user.name())
                        && user.roles().contains(role))
                    revoked = revoked.thenCompose(_ -> revokeRole(call, user.name(), role));
            }
            return revoked;
        }
        var delete = RoleRequest.newBuilder().setName(role).build();
        return change(call, RolesGrpc.getDeleteMethod(), delete, EtcdError.ROLE_NOT_FOUND);
    }

    static CompletableFuture<Etcd.PermissionsResponse> getRole(
            EtcdCall call, Etcd.RoleRequest request) {
        var response = Etcd.PermissionsResponse.newBuilder();
        return grants(call, request.getRole())
                .thenApply(Permissions::toEtcd)
                .thenApply(all -> response.setHeader(call.header()).addAllPerm(all).build());
    }

    /** Ignores a change to the root role's permissions. As in etcd, that role may do everything. */
    private static CompletableFuture<Etcd.HeaderResponse> ofRoleRoot(EtcdCall call) {
        return grants(call, AccountEditor.ROOT_ROLE).thenCompose(_ -> unchanged(call));
    }

    /** Grants a permission, replacing the one that the role has for the same keys. */
    static CompletableFuture<Etcd.HeaderResponse> grant(
            EtcdCall call, Etcd.RoleGrantPermissionRequest request) {
        List<RoleGrant> wanted = Permissions.toGrants(request.getPerm());
        String role = request.getName();
        if (role.equals(AccountEditor.ROOT_ROLE)) return ofRoleRoot(call);
        return grants(call, role, request.getPerm().getKey(), request.getPerm().getRangeEnd())
                .thenCompose(held -> replace(call, role, held, wanted));
    }

    private static CompletableFuture<Etcd.HeaderResponse> replace(
            EtcdCall call, String role, List<RoleGrant> held, List<RoleGrant> wanted) {
        List<Right> rights = wanted.stream().map(RoleGrant::getRight).toList();
        List<RoleGrant> surplus =
                held.stream().filter(grant -> !rights.contains(grant.getRight())).toList();
        var granted = change(call, RolesGrpc.getGrantMethod(), role, wanted);
        if (surplus.isEmpty()) return granted;
        return granted.thenCompose(_ -> change(call, RolesGrpc.getRevokeMethod(), role, surplus));
    }

    static CompletableFuture<Etcd.HeaderResponse> revoke(
            EtcdCall call, Etcd.RoleRevokePermissionRequest request) {
        String role = request.getRole();
        if (role.equals(AccountEditor.ROOT_ROLE)) return ofRoleRoot(call);
        return grants(call, role, request.getKey(), request.getRangeEnd())
                .thenCompose(held -> {
                    if (held.isEmpty()) throw EtcdError.PERMISSION_NOT_GRANTED.exception();
                    return change(call, RolesGrpc.getRevokeMethod(), role, held);
                });
    }

    /** Lists the users. As in etcd, anybody may see users and roles while authentication is off. */
    private static CompletableFuture<List<UserDescription>> users(EtcdCall call) {
        return EtcdErrors.recover(
                        call.ask(UsersGrpc.getListMethod(), ListUsersRequest.getDefaultInstance()),
                        ErrorReason.USERS_OFF,
                        () -> UsersService.describe(call.node().first().state).build())
                .thenApply(all ->
                        all.getUsersList().stream()
                                .filter(user ->
                                        !isUnaddedRoot(AuthSwitch.accounts(call), user.getName()))
                                .toList());
    }

    private static CompletableFuture<List<RoleDescription>> roles(EtcdCall call) {
        return EtcdErrors.recover(
                        call.ask(RolesGrpc.getListMethod(), ListRolesRequest.getDefaultInstance()),
                        ErrorReason.USERS_OFF,
                        () -> RolesService.describe(call.node().first().state).build())
                .thenApply(ListRolesResponse::getRolesList);
    }

    private static CompletableFuture<Etcd.HeaderResponse> unchanged(EtcdCall call) {
        return completedFuture(call.acknowledge());
    }

    static CompletableFuture<UserDescription> user(EtcdCall call, String name) {
        return users(call)
                .thenApply(all ->
                        all.stream()
                                .filter(description -> description.getName().equals(name))
                                .findAny())
                .thenApply(found -> found.orElseThrow(EtcdError.USER_NOT_FOUND::exception));
    }

    private static CompletableFuture<List<RoleGrant>> grants(EtcdCall call, String role) {
        return roles(call)
                .thenApply(all ->
                        all.stream()
                                .filter(description -> description.getName().equals(role))
                                .findAny())
                .thenApply(found -> found.orElseThrow(EtcdError.ROLE_NOT_FOUND::exception))
                .thenApply(RoleDescription::getGrantsList);
    }

    /** The role's grants whose key range is exactly the given one. */
    private static CompletableFuture<List<RoleGrant>> grants(
            EtcdCall call, String role, ByteString key, ByteString end) {
        return grants(call, role).thenApply(all -> Permissions.onKeys(all, key, end));
    }

    private static CompletableFuture<Etcd.HeaderResponse> change(
            EtcdCall call,
            MethodDescriptor<RoleGrantRequest, AccountsResponse> method,
            String role,
            List<RoleGrant> grants) {
        var request = RoleGrantRequest.newBuilder().setName(role).addAllGrants(grants).build();
        return change(call, method, request, EtcdError.ROLE_NOT_FOUND);
    }

    /**
     * Sends a change to users or roles.
     *
     * @param ofName the etcd error to report if Quorate refuses the change because the user or role
     *     already exists, because it does not exist, or because authentication is off
     */
    private static <Q extends Message> CompletableFuture<Etcd.HeaderResponse> change(
            EtcdCall call,
            MethodDescriptor<Q, AccountsResponse> method,
            Q request,
            EtcdError ofName) {
        var done = call.ask(method, request);
        for (ErrorReason reason :
                List.of(
                        ErrorReason.ACCOUNT_EXISTS,
                        ErrorReason.ACCOUNT_NOT_FOUND,
                        ErrorReason.USERS_OFF))
            done = EtcdErrors.replace(done, reason, ofName.status());
        return done.thenCompose(response -> call.acknowledge(response.getHeader()));
    }
}
