package io.quorate.boot;

import static io.quorate.boot.GrpcCalls.done;

import io.grpc.Channel;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.util.List;

/**
 * Changes users and roles. It repeats a call while the cluster has no leader.
 *
 * @param root a connection on which the caller is root
 */
public record UserAdmin(Channel root) {

    public UsersGrpc.UsersBlockingV2Stub users() {
        return UsersGrpc.newBlockingV2Stub(root);
    }

    private RolesGrpc.RolesBlockingV2Stub roles() {
        return RolesGrpc.newBlockingV2Stub(root);
    }

    /** Adds a user with a role of its own name, and returns its API key. */
    public String add(String name, RoleGrant... grants) throws Exception {
        done(() -> roles().add(RoleRequest.newBuilder().setName(name).build()));
        done(() -> users().add(AddUserRequest.newBuilder().setName(name).addRoles(name).build()));
        String key = createKey(name);
        if (grants.length > 0) grant(name, grants);
        return key;
    }

    public String createKey(String user) throws Exception {
        var request = ApiKeyRequest.newBuilder().setName(user).setKeyName("key").build();
        return done(() -> users().createKey(request)).getApiKey();
    }

    public AccountsResponse grant(String role, RoleGrant... grants) throws Exception {
        return done(() -> roles().grant(change(role, grants)));
    }

    public AccountsResponse revoke(String role, RoleGrant... grants) throws Exception {
        return done(() -> roles().revoke(change(role, grants)));
    }

    private static RoleGrantRequest change(String role, RoleGrant... grants) {
        return RoleGrantRequest.newBuilder().setName(role).addAllGrants(List.of(grants)).build();
    }

    public void revokeRole(String user, String role) throws Exception {
        var request = UserRoleRequest.newBuilder().setName(user).setRole(role).build();
        done(() -> users().revokeRole(request));
    }

    public void setPassword(String user, String password) throws Exception {
        var request = SetPasswordRequest.newBuilder().setName(user).setPassword(password).build();
        done(() -> users().setPassword(request));
    }
}
