package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.quorate.etcd.Etcd;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;

import org.junit.jupiter.api.Test;

import java.util.List;

final class PermissionsTest {

    @Test
    void aPermissionGivesOnlyTheRightsOfItsType() {
        assertEquals(List.of(Right.RIGHT_READ), rightsOf(Etcd.Permission.Type.READ));
        assertEquals(
                List.of(Right.RIGHT_WRITE, Right.RIGHT_LOCK, Right.RIGHT_LEASE),
                rightsOf(Etcd.Permission.Type.WRITE));
        assertEquals(
                List.of(Right.RIGHT_READ, Right.RIGHT_WRITE, Right.RIGHT_LOCK, Right.RIGHT_LEASE),
                rightsOf(Etcd.Permission.Type.READWRITE));
    }

    private static List<Right> rightsOf(Etcd.Permission.Type type) {
        var permission =
                Etcd.Permission.newBuilder().setKey(ByteString.copyFromUtf8("k")).setPermType(type);
        return Permissions.toGrants(permission.build()).stream().map(RoleGrant::getRight).toList();
    }
}
