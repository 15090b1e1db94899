package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.quorate.core.command.Keyspaces;
import io.quorate.etcd.Etcd;
import io.quorate.v1.KeyRange;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps etcd's permissions to Quorate grants in the default keyspace. etcd's write permission also
 * grants the rights to use locks and leases.
 */
final class Permissions {

    private Permissions() {}

    static List<RoleGrant> toGrants(Etcd.Permission permission) {
        KeyRange keys = range(permission.getKey(), permission.getRangeEnd());
        var grant = RoleGrant.newBuilder().setStart(keys.getStart()).setEnd(keys.getEnd());
        Etcd.Permission.Type type = permission.getPermType();
        if (type == Etcd.Permission.Type.UNRECOGNIZED)
            throw Status.INVALID_ARGUMENT
                    .withDescription("the permission has an unknown type")
                    .asRuntimeException();
        List<RoleGrant> grants = new ArrayList<>();
        if (type != Etcd.Permission.Type.WRITE)
            grants.add(grant.setRight(Right.RIGHT_READ).build());
        if (type != Etcd.Permission.Type.READ) {
            grants.add(grant.setRight(Right.RIGHT_WRITE).build());
            grants.add(grant.setRight(Right.RIGHT_LOCK).build());
            grants.add(RoleGrant.newBuilder().setRight(Right.RIGHT_LEASE).build());
        }
        return grants;
    }

    /** Converts etcd's key or key range. A range with an empty start begins at the lowest key. */
    private static KeyRange range(ByteString key, ByteString end) {
        boolean isFromFirst = !end.isEmpty() && (key.isEmpty() || key.equals(EtcdKeys.ZERO));
        var keys =
                new EtcdKeys(
                        isFromFirst ? EtcdKeys.ZERO : key,
                        end.isEmpty() ? key.concat(EtcdKeys.ZERO) : end);
        return isFromFirst ? keys.range().toBuilder().clearStart().build() : keys.range();
    }

    /** The grants in the default keyspace whose key range is exactly the given one. */
    static List<RoleGrant> onKeys(List<RoleGrant> grants, ByteString key, ByteString end) {
        KeyRange keys = range(key, end);
        return grants.stream()
                .filter(grant -> grant.getKeyspace().equals(Keyspaces.DEFAULT_NAME))
                .filter(grant -> keysOf(grant).equals(keys))
                .toList();
    }

    private static KeyRange keysOf(RoleGrant grant) {
        return KeyRange.newBuilder().setStart(grant.getStart()).setEnd(grant.getEnd()).build();
    }

    static List<Etcd.Permission> toEtcd(List<RoleGrant> grants) {
        Map<KeyRange, Etcd.Permission.Type> types = new LinkedHashMap<>();
        for (RoleGrant grant : grants) {
            boolean reads = grant.getRight() == Right.RIGHT_READ;
            if (List.of(Keyspaces.DEFAULT_NAME, "*").contains(grant.getKeyspace())
                    && (reads || grant.getRight() == Right.RIGHT_WRITE))
                types.merge(
                        keysOf(grant),
                        reads ? Etcd.Permission.Type.READ : Etcd.Permission.Type.WRITE,
                        (one, other) -> one == other ? one : Etcd.Permission.Type.READWRITE);
        }
        var byBytes = ByteString.unsignedLexicographicalComparator();
        return types.entrySet().stream()
                .map(entry -> permission(entry.getKey()).setPermType(entry.getValue()).build())
                .sorted(Comparator.comparing(Etcd.Permission::getKey, byBytes))
                .toList();
    }

    private static Etcd.Permission.Builder permission(KeyRange keys) {
        var permission =
                Etcd.Permission.newBuilder()
                        .setKey(keys.getStart().isEmpty() ? EtcdKeys.ZERO : keys.getStart());
        if (keys.getEnd().equals(keys.getStart().concat(EtcdKeys.ZERO))) return permission;
        return permission.setRangeEnd(keys.getEnd().isEmpty() ? EtcdKeys.ZERO : keys.getEnd());
    }
}
