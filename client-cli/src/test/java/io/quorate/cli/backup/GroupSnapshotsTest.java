package io.quorate.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.BackupPart;
import io.quorate.client.GroupSnapshot;
import io.quorate.client.KvClient;
import io.quorate.client.MemberSnapshots;
import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Which transactions with a group outside a backup make that backup torn. */
final class GroupSnapshotsTest {
    /** The backup has groups 1 and 2, and group 2 shares a transaction with group 3. */
    private static Set<GroupSnapshots.Tear> tears(int lastGroup) {
        try (var cluster = new FakeCluster(1);
                var client = KvClient.of(cluster.member(1).address());
                var snapshots = new GroupSnapshots()) {
            MemberSnapshots member = client.snapshotsOf(cluster.member(1).address());
            BackupPart part = member.takePart().join();
            var first = new GroupSnapshot(part, Map.of(), lastGroup);
            var second = new GroupSnapshot(part, Map.of(3, 5L), 0);
            snapshots.add(1, new HeldSnapshot(member, first, Optional.empty()));
            snapshots.add(2, new HeldSnapshot(member, second, Optional.empty()));
            return snapshots.tears();
        }
    }

    @Test
    void aTransactionWithAGroupThatIsNewerThanTheBackupIsTorn() {
        assertEquals(Set.of(new GroupSnapshots.Tear(2, 3, 5)), tears(2));
    }

    @Test
    void aTransactionWithADeletedGroupIsWhole() {
        assertEquals(Set.of(), tears(3));
    }
}
