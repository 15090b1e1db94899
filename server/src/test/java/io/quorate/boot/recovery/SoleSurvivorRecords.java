package io.quorate.boot.recovery;

import io.quorate.boot.exit.StartupException;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.standby.PromotionState;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lets tests of other packages do what {@code kvd --sole-survivor} does, to a disk in memory. */
public final class SoleSurvivorRecords {

    private final List<GroupLog> logs = new ArrayList<>();

    /** Adds a group, group 1 first. */
    public void add(GroupId group, EngineKind engine, RecoveredState found) {
        logs.add(new GroupLog(group, engine, found));
    }

    public void write(NodeId self, long stateEpoch, Journal journal) {
        try {
            Members alone =
                    SurvivorMembership.soleMember(
                            self, logs.getFirst(), stateEpoch, PromotionState.NONE);
            List<GroupAppend> records =
                    SurvivorMembership.records(logs, alone, Map.of(), List.of(), List.of());
            if (!records.isEmpty()) journal.write(records);
        } catch (StartupException | IOException refused) {
            throw new AssertionError(self + " cannot go on alone", refused);
        }
    }
}
