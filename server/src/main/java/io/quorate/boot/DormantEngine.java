package io.quorate.boot;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Input;

import java.util.List;

/**
 * The engine of a replica whose store did not open. Without the store, the replica knows neither
 * its members nor where its log begins. So it takes no part in consensus, as if it were down, and
 * leaves its votes and entries in the journal as they are. It only fetches a snapshot.
 *
 * @param empty an engine without a log or members, which refuses all requests
 * @param onInstalled restarts the replica, once a snapshot has replaced the store
 */
record DormantEngine(Engine empty, Runnable onInstalled) implements Engine {

    @Override
    public List<Effect> step(long nowNanos, Input input) {
        if (input instanceof Input.Received) return List.of();
        if (input instanceof Input.SnapshotInstalled) {
            onInstalled.run();
            return List.of();
        }
        return empty.step(nowNanos, input).stream()
                .filter(effect -> !(effect instanceof Effect.Persist))
                .toList();
    }

    @Override
    public long wakeNanos() {
        return empty.wakeNanos();
    }

    @Override
    public EngineView view() {
        return empty.view();
    }

    @Override
    public EngineStatus status() {
        return empty.status();
    }
}
