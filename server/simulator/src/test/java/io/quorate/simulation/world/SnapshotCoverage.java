package io.quorate.simulation.world;

import io.quorate.replica.snapshot.SnapshotEvent;

/** Counts snapshot messages as covered situations. */
public final class SnapshotCoverage {

    private SnapshotCoverage() {}

    public static void hit(World world, SnapshotEvent event) {
        switch (event) {
            case SnapshotEvent.Taken _ -> world.hit(Situation.SNAPSHOT_TAKEN);
            case SnapshotEvent.NotTaken _ -> world.hit(Situation.SNAPSHOT_NOT_TAKEN);
            case SnapshotEvent.SendingBegan _ -> world.hit(Situation.SNAPSHOT_OFFERED);
            case SnapshotEvent.Sent _ -> world.hit(Situation.SNAPSHOT_SENT);
            case SnapshotEvent.NotSent _ -> world.hit(Situation.SNAPSHOT_NOT_SENT);
            case SnapshotEvent.ReceivingBegan began -> {
                world.hit(Situation.SNAPSHOT_BEGUN);
                if (began.bytesHeld() > 0) world.hit(Situation.SNAPSHOT_RESUMED);
            }
            case SnapshotEvent.CorruptFile _ -> world.hit(Situation.SNAPSHOT_DAMAGED);
            case SnapshotEvent.Installed _ -> world.hit(Situation.SNAPSHOT_INSTALLED);
            case SnapshotEvent.NotInstalled _ -> world.hit(Situation.SNAPSHOT_NOT_INSTALLED);
        }
    }
}
