package io.quorate.replica.standby;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;

/**
 * Finds the replica moves that group 1's uncommitted entries end. A recovery keeps those entries,
 * so it cannot go on from a replica that they give up.
 */
final class ProposedMoveEnds {

    private ProposedMoveEnds() {}

    /** The directory in which the moves have ended as {@code tail} proposes. */
    static Directory apply(LogTail tail, Directory directory, Members cluster) {
        if (directory.replicaSets().values().stream().allMatch(set -> set.move().isEmpty()))
            return directory;
        Directory next = directory;
        for (LogTail.Accepted accepted : tail.entries()) {
            if (accepted.entry().kind() == Entry.Kind.COMMAND
                    && CommandCodec.decode(accepted.entry().payload())
                            instanceof Command.ChangePlacement(PlacementChange.EndMove end))
                next = PlacementRules.apply(end, next, cluster);
        }
        return next;
    }
}
