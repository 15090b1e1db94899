package io.quorate.client;

import io.quorate.v1.ListRolesRequest;
import io.quorate.v1.RoleDescription;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;

import java.util.List;

/**
 * Manages roles, which hold the rights. The caller needs {@link Right#ROOT}. Role names follow the
 * same rules as the names of {@link Users}. Each method throws a {@link KvException} if the
 * operation failed or its outcome is unknown. Thread-safe. Made by {@link KvClient#roles}.
 */
public final class Roles {

    /** One role. */
    public record Role(String name, List<Grant> grants) {}

    /** All roles, ascending by name. */
    public record Listing(Header header, List<Role> roles) implements CallResult {}

    private final AccountsCalls calls;

    Roles(KvClient client) {
        this.calls = new AccountsCalls(client);
    }

    /** Adds a role without rights. Fails with {@code ACCOUNT_EXISTS} if the name is taken. */
    public AccountsResult add(String name) {
        return calls.change(RolesGrpc.getAddMethod(), role(name));
    }

    /** Deletes a role, and takes it from its users. */
    public AccountsResult delete(String name) {
        return calls.change(RolesGrpc.getDeleteMethod(), role(name));
    }

    /** Lists all roles. */
    public Listing list() {
        return calls.read(
                RolesGrpc.getListMethod(),
                ListRolesRequest.getDefaultInstance(),
                response ->
                        new Listing(
                                Wire.header(response.getHeader()),
                                response.getRolesList().stream().map(Roles::role).toList()));
    }

    /** Adds grants to a role, all or none. */
    public AccountsResult grant(String name, List<Grant> grants) {
        return calls.change(RolesGrpc.getGrantMethod(), grants(name, grants));
    }

    /**
     * Removes grants from a role, all or none. Fails with {@code ACCOUNT_NOT_FOUND} unless the role
     * has each of them exactly as it is named.
     */
    public AccountsResult revoke(String name, List<Grant> grants) {
        return calls.change(RolesGrpc.getRevokeMethod(), grants(name, grants));
    }

    private static RoleRequest role(String name) {
        return RoleRequest.newBuilder().setName(name).build();
    }

    private static Role role(RoleDescription role) {
        return new Role(role.getName(), role.getGrantsList().stream().map(Grant::of).toList());
    }

    private static RoleGrantRequest grants(String name, List<Grant> grants) {
        return RoleGrantRequest.newBuilder()
                .setName(name)
                .addAllGrants(grants.stream().map(Grant::message).toList())
                .build();
    }
}
