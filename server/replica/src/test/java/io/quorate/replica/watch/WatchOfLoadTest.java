package io.quorate.replica.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.command.Command;
import io.quorate.core.command.LoadStep;
import io.quorate.core.state.TxnGroups;
import io.quorate.replica.Idle;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Optional;

class WatchOfLoadTest {

    private final TxnGroups.Group group = new TxnGroups(TxnGroups.Hardship.NONE).b;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoadEndsOpenWatches(boolean comesBySnapshot) {
        var limits = WatchLimits.defaults();
        var hub =
                new WatchHub(group.state, new ManualWatchPorts(), limits, Idle.watchShares(limits));
        RecordingSink sink = RecordingSink.endless();
        hub.open(WatchedMachine.all(group.keyspace), 0, 1, sink);
        group.apply(new Command.Load(group.keyspace, "etcd", 9, new LoadStep.Begin()));
        if (comesBySnapshot) {
            group.state.switchStore(group.store);
            hub.installed();
        } else {
            hub.applied();
        }
        assertEquals(Optional.of(new WatchEnd.Compacted(1, 10)), sink.end());
    }
}
