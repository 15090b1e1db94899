package io.quorate.boot;

import io.quorate.adapter.rocks.RocksBudget;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.state.LatestCache;
import io.quorate.replica.Limits;
import io.quorate.replica.Rates;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.node.Shares;
import io.quorate.replica.snapshot.ByteRate;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchShares;

/**
 * What a node may use, however many groups it holds.
 *
 * @param limits those of each replica
 * @param shares each group takes {@link Shares#another}
 * @param backups the rate for clients that save snapshots
 */
record Budgets(
        Limits limits, RocksBudget stores, Shares shares, ByteRate backups, RingMemory rings) {

    static Budgets of(KvdConfig config) {
        KvdConfig.Storage storage = config.storage();
        SnapshotLimits snapshots =
                SnapshotLimits.defaults().withBytesPerSecond(storage.snapshotBytesPerSecond());
        Limits limits =
                Limits.defaults()
                        .with(storage.journalTailBytes(), snapshots)
                        .with(DigestLimits.defaults(storage.scrubBytesPerSecond()))
                        .keeping(storage.historyKeep());
        var shares =
                new Shares(
                        new LatestCache(LatestCache.BYTES_DEFAULT),
                        LogMemory.defaults(),
                        WatchShares.of(WatchLimits.defaults()),
                        Rates.of(limits));
        return new Budgets(
                limits,
                new RocksBudget(Storage.storeLimits(config)),
                shares,
                snapshots.newRate(),
                RingMemory.defaults());
    }
}
