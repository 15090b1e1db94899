package io.quorate.core.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.paxos.synod.NoOpFiller;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ForcedMembershipTest {

    @Test
    void paxosAppliesTheCommandsBeforeAndAfterTheMembership() {
        var self = new NodeId("n1");
        List<JournalRecord> records =
                ForcedMembership.records(
                        self,
                        EngineKind.PAXOS,
                        RecoveredState.NOTHING,
                        Members.withoutAddresses(List.of(self), List.of()),
                        1,
                        List.of(Bytes.utf8("before")),
                        List.of(Bytes.utf8("after")));
        LogId last = RecoveredState.NOTHING.base();
        List<Bytes> commands = new ArrayList<>();
        for (JournalRecord record : records) {
            if (!(record instanceof JournalRecord.Written(List<Entry> entries))) continue;
            for (Entry entry : entries) {
                Entry applied = NoOpFiller.unlessInOrder(last, entry);
                if (applied.kind() == Entry.Kind.COMMAND) commands.add(applied.payload());
                last = applied.id();
            }
        }
        assertEquals(List.of(Bytes.utf8("before"), Bytes.utf8("after")), commands);
    }
}
